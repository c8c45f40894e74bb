// The event of an auction that does not wait for silent bidders.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// An auctioneer has ended the bidding before its deadline, because the missing answers are overdue.
struct BiddingShortened : RecordOf<BiddingShortened> {
  static constexpr std::string_view kName = "bidding_shortened";
  std::uint64_t auction = 0;
  static void fields(auto& self, auto& field) { field("auction", self.auction); }
};

}  // namespace conclave
