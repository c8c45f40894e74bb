// What a bidder commits itself to by signing a bid.
#pragma once

#include <optional>

#include "words/auction/messages.hpp"

namespace conclave {

/// What a bid says of its bidder rather than of the task; nothing if it says nothing.
inline std::optional<Millionths> speed_in(const BidPtr& bid) {
  return bid && !bid->offers.empty() ? bid->offers.front().performance : std::nullopt;
}

}  // namespace conclave
