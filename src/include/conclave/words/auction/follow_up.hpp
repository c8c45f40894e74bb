// Messages that follow the allocation: published results, and the questions of agents that have missed its end.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/record.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

/// The first award of a task.
struct PublishedTask {
  std::uint64_t task = 0;
  AgentId winner = kNobody;
  Millionths payment = 0;
  /// The prices of all considered bids in ascending order. They are empty unless the mechanism publishes them.
  std::vector<Millionths> prices;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("winner", self.winner);
    field("payment", self.payment);
    field("prices", self.prices);
  }
};

/// The auctioneer sends this to all bidders, if the mechanism publishes results.
struct AuctionResults : RecordOf<AuctionResults> {
  static constexpr std::string_view kName = "auction_results";
  std::uint64_t auction = 0;
  std::vector<PublishedTask> tasks;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("tasks", self.tasks);
  }
};

/// A winner sends this if its input data are overdue. If the contract is over, the auctioneer cancels it again.
struct ContractQuery : RecordOf<ContractQuery> {
  static constexpr std::string_view kName = "contract_query";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("attempt", self.attempt);
  }
};

/// A CBBA agent sends this after it was down or cut off. A neighbour that has agreed replies with its BundleFinal.
struct BundleQuery : RecordOf<BundleQuery> {
  static constexpr std::string_view kName = "bundle_query";
  static void fields(auto&, auto&) {}
};

/// The winner of each task, as the sender knew them when it agreed. The sender's own tasks no longer change.
struct BundleFinal : RecordOf<BundleFinal> {
  static constexpr std::string_view kName = "bundle_final";
  std::vector<AgentId> winners;
  static void fields(auto& self, auto& field) { field("winners", self.winners); }
};

}  // namespace conclave
