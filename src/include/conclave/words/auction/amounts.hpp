// Formats amounts for messages, as in `13.95 EUR`.
#pragma once

#include <string>

#include "core/units.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

inline Millionths millionths(Factor factor) {
  return static_cast<Millionths>(factor.millionths);
}
/// Converts millionths to whole units.
inline double units(Millionths value) {
  return static_cast<double>(value) / static_cast<double>(kOne);
}
/// Formats an amount with at most two decimals, and without trailing zeros.
std::string amount(Millionths value);
/// Formats an amount with the unit of the criterion `cost`, if there is one.
std::string money(const AuctionTerms& terms, Millionths value);

}  // namespace conclave
