// The statements to which a bidder commits itself by signing a bid.
#pragma once

#include <optional>

#include "words/auction/messages.hpp"

namespace conclave {

/// Returns the speed that a bid declares, if any. It is the one claim about the bidder rather than about the task.
inline std::optional<Millionths> speed_in(const BidPtr& bid) {
  return bid && !bid->offers.empty() ? bid->offers.front().performance : std::nullopt;
}

}  // namespace conclave
