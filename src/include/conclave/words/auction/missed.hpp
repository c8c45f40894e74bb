// The events of auctions that end without the intended result.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/ids.hpp"
#include "core/record.hpp"
#include "words/auction/events.hpp"

namespace conclave {

/// An auction has ended without the task being done. Another auction will offer it under the same task number.
struct TaskPutOff : RecordOf<TaskPutOff> {
  static constexpr std::string_view kName = "task_put_off";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::string reason;
  /// The latest time of the task's next call.
  Time again;
  TaskSetback setback{};
  /// Every bidder that answered was busy, and the task would have failed if none had been silent. It is not encoded.
  bool is_for_silent_bidders = false;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("reason", self.reason);
    field("again", self.again);
  }
};

/// The deadline has ended an auction in rounds while a bidder still undercut, so these prices are not agreed.
struct PricesCutOff : RecordOf<PricesCutOff> {
  static constexpr std::string_view kName = "prices_cut_off";
  std::uint64_t auction = 0;
  std::uint64_t rounds = 0;
  std::vector<Millionths> prices;
  std::vector<AgentId> holders;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("rounds", self.rounds);
    field("prices", self.prices);
    field("holders", self.holders);
  }
};

}  // namespace conclave
