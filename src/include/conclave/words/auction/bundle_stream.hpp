// The message and the events of continuous CBBA, in which tasks arrive, finish and are allocated again.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/optional_part.hpp"
#include "core/record.hpp"
#include "words/auction/messages.hpp"

namespace conclave {

/// The initial tasks have the numbers from 1. The requests of all agents follow, interleaved by rank.
struct BundleNumbering {
  std::uint64_t initial = 0;
  std::uint32_t agents = 1;

  std::uint64_t task(std::uint32_t rank, std::uint64_t request) const {
    return initial + (request - 1) * agents + rank + 1;
  }
  /// These two require a task above `initial`.
  std::uint32_t rank(std::uint64_t task) const { return static_cast<std::uint32_t>((task - initial - 1) % agents); }
  std::uint64_t request(std::uint64_t task) const { return (task - initial - 1) / agents + 1; }
};

/// The right to do a task. An agent claims a task that it has won, and holds it once no earlier claim can exist.
struct BundleClaim {
  std::uint32_t attempt = 0;  ///< The number of times that the task was reopened.
  AgentId holder = kNobody;
  Time stamp{};
  bool held = false;
  static void fields(auto& self, auto& field) {
    field("attempt", self.attempt);
    field("holder", self.holder);
    field("stamp", self.stamp);
    field("held", self.held);
  }
};

/// An agent's knowledge of the unfinished tasks. A task that is not listed is finished, unless it is beyond `issued`.
struct BundleBoard : RecordOf<BundleBoard> {
  static constexpr std::string_view kName = "bundle_board";
  /// The numbers of the unfinished tasks, in ascending order.
  std::vector<std::uint64_t> tasks;
  /// `bids`, `winners` and `claims` have one entry for each of `tasks`.
  std::vector<Millionths> bids;
  std::vector<AgentId> winners;
  std::vector<BundleClaim> claims;
  /// The latest known stamp of each agent's logical clock, by the agent's rank.
  std::vector<Time> heard;
  /// The latest known request of each agent, by the agent's rank.
  std::vector<std::uint64_t> issued;
  bool awaits_reply = false;
  /// The latest known receipt of each agent, by the agent's rank. Receipts are sent only with `quorum`.
  std::optional<std::vector<BundleReceipt>> receipts{};
  static void fields(auto& self, auto& field) {
    field("tasks", self.tasks);
    field("bids", self.bids);
    field("winners", self.winners);
    field("claims", self.claims);
    field("heard", self.heard);
    field("issued", self.issued);
    field("awaits_reply", self.awaits_reply);
    optional_part(field, "receipts", self.receipts);
  }
};

/// Precedes `bundles_begun` at an agent that allocates continuously.
struct BundleStreamBegun : RecordOf<BundleStreamBegun> {
  static constexpr std::string_view kName = "bundle_stream_begun";
  bool reallocates = false;
  bool quorum = false;
  /// The time within which an idle agent gets a free task that it wants, if no further fault occurs.
  Duration allocates_within{};
  static void fields(auto& self, auto& field) {
    field("reallocates", self.reallocates);
    field("quorum", self.quorum);
    field("allocates_within", self.allocates_within);
  }
};

/// An agent has learnt of a task from a workload.
struct BundleTaskValued : RecordOf<BundleTaskValued> {
  static constexpr std::string_view kName = "bundle_task_valued";
  std::uint64_t task = 0;
  /// The task's score for the agent, which wants the task only if the score is above 0.
  Millionths score = 0;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("score", self.score);
  }
};

/// An agent has refused a request, because the limit of unfinished tasks is reached.
struct BundleTaskRefused : RecordOf<BundleTaskRefused> {
  static constexpr std::string_view kName = "bundle_task_refused";
  std::uint64_t task = 0;
  static void fields(auto& self, auto& field) { field("task", self.task); }
};

struct BundleTaskWon : RecordOf<BundleTaskWon> {
  static constexpr std::string_view kName = "bundle_task_won";
  static constexpr bool kDecision = true;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  /// The task's worth at its place in the agent's route.
  Millionths worth = 0;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("attempt", self.attempt);
    field("worth", self.worth);
  }
};

/// An agent has opened a task for bids again, because its holder is silent or has given it up.
struct BundleTaskReopened : RecordOf<BundleTaskReopened> {
  static constexpr std::string_view kName = "bundle_task_reopened";
  std::uint64_t task = 0;
  AgentId holder = kNobody;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("holder", self.holder);
  }
};

}  // namespace conclave
