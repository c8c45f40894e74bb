// Amounts as people read them in reasons: `13.95 EUR`.
#pragma once

#include <string>

#include "core/units.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

inline Millionths millionths(Factor factor) {
  return static_cast<Millionths>(factor.millionths);
}
/// In whole units.
inline double units(Millionths value) {
  return static_cast<double>(value) / static_cast<double>(kOne);
}
/// To two decimals, and no more than it takes.
std::string amount(Millionths value);
/// In the unit of the criterion `cost`, if there is one.
std::string money(const AuctionTerms& terms, Millionths value);

}  // namespace conclave
