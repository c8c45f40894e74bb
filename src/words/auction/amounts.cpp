#include "words/auction/amounts.hpp"

#include <fmt/format.h>

namespace conclave {

std::string amount(Millionths value) {
  std::string text = fmt::format("{:.2f}", static_cast<double>(value) / static_cast<double>(kOne));
  text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return text;
}

std::string money(const AuctionTerms& terms, Millionths value) {
  for (const Criterion& criterion : terms.criteria)
    if (criterion.of == Measure::cost && !criterion.unit.empty()) return amount(value) + " " + criterion.unit;
  return amount(value);
}

}  // namespace conclave
