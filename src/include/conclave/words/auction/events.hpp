// The events that auctions emit, and that their checkers and their outcome read. An auction or a task is identified by
// its auctioneer and the number that this auctioneer gave it.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/choices.hpp"
#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/time.hpp"
#include "words/auction/bundle_worth.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

/// Bidders with consecutive numbers.
struct AskedBidders {
  AgentId first = kNobody;
  std::uint32_t count = 0;
  static void fields(auto& self, auto& field) {
    field("first", self.first);
    field("count", self.count);
  }
};

/// An auctioneer has called for bids.
struct AuctionOpened : RecordOf<AuctionOpened> {
  static constexpr std::string_view kName = "auction_opened";
  std::uint64_t auction = 0;
  AuctionTerms terms;
  std::vector<AuctionTask> tasks;
  std::uint32_t asked = 0;  ///< the number of bidders that were called
  std::vector<AskedBidders> bidders;
  Time deadline;           ///< bids that arrive later do not count
  Duration ends_within{};  ///< the time after the deadline within which every task is done or has failed
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("terms", self.terms);
    field("tasks", self.tasks);
    field("asked", self.asked);
    field("bidders", self.bidders);
    field("deadline", self.deadline);
    field("ends_within", self.ends_within);
  }
};

/// A bidder has decided its bid for a task. The event reveals its true cost and quality, which only observers see.
struct BidPlaced : RecordOf<BidPlaced> {
  static constexpr std::string_view kName = "bid_placed";
  AgentId auctioneer = kNobody;
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  Millionths price = 0;
  Millionths cost = 0;
  Millionths quality = 0;
  Millionths performance = 0;
  static void fields(auto& self, auto& field) {
    field("auctioneer", self.auctioneer);
    field("auction", self.auction);
    field("task", self.task);
    field("price", self.price);
    field("cost", self.cost);
    field("quality", self.quality);
    field("performance", self.performance);
  }
};

/// An auctioneer has admitted a bid. BidRefused reports one that it has rejected.
struct BidTaken : RecordOf<BidTaken> {
  static constexpr std::string_view kName = "bid_taken";
  std::uint64_t auction = 0;
  AgentId bidder = kNobody;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("bidder", self.bidder);
  }
};
struct BidRefused : RecordOf<BidRefused> {
  static constexpr std::string_view kName = "bid_refused";
  static constexpr const char *kLate = "after the deadline", *kOver = "the auction is over", *kWithdrawn = "withdrawn";
  std::uint64_t auction = 0;
  AgentId bidder = kNobody;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("bidder", self.bidder);
    field("reason", self.reason);
  }
};

/// An auctioneer's assessment of a bidder, from their past contracts.
struct CapabilityAssessed : RecordOf<CapabilityAssessed> {
  static constexpr std::string_view kName = "capability_assessed";
  std::uint64_t auction = 0;
  AgentId bidder = kNobody;
  /// The number of past contracts of the bidder with this auctioneer.
  std::uint64_t contracts = 0;
  Millionths quality_calibration = 0;  ///< the predicted ratio of delivered to promised quality
  Millionths performance_calibration = 0;
  /// A lower quantile of the posterior distribution of the bidder's reliability.
  Millionths reliability = 0;
  Millionths failure = 0;  ///< the mean probability of failure
  Millionths risk = 0;     ///< the expected loss in the worst cases
  /// With `records: per_task`, the name of the tasks that it is about. `contracts` then counts only those.
  std::optional<std::string> task_name{};
  /// Present if the bidder's record is old, so that its estimates are raised to those of the best recent winner.
  std::optional<bool> on_trial{};
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("bidder", self.bidder);
    optional_part(field, "task_name", self.task_name);
    field("contracts", self.contracts);
    optional_part(field, "on_trial", self.on_trial);
    field("quality_calibration", self.quality_calibration);
    field("performance_calibration", self.performance_calibration);
    field("reliability", self.reliability);
    field("failure", self.failure);
    field("risk", self.risk);
  }
};

/// The limit that an infeasible bid misses. `ability` is a bound of the criterion quality or performance.
enum class BidLimit : std::uint8_t { none, reserve, within, due, quality_least, ability, criteria };

/// The evaluation of a bid for one task after bidding has closed. An infeasible bid has a reason and no score.
struct BidScored : RecordOf<BidScored> {
  static constexpr std::string_view kName = "bid_scored";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  AgentId bidder = kNobody;
  /// The reason why the bid is infeasible, or empty if it is feasible.
  std::string infeasible;
  Millionths price = 0;
  /// The bid's value for each criterion, in the order of the criteria.
  std::vector<Millionths> measured;
  std::vector<Millionths> parts;  ///< The amount that each criterion adds to the score.
  Millionths risk = 0;
  Millionths score = 0;  ///< the sum of the parts, minus the penalty for risk
  std::uint64_t tie = 0;
  /// The limit that the bid misses, if it is infeasible. It is not encoded.
  BidLimit missed{};
  /// The bid's own claims, before the auctioneer's correction. They are not encoded.
  std::optional<Millionths> promised_quality{};
  std::optional<Millionths> promised_performance{};
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("bidder", self.bidder);
    field("infeasible", self.infeasible);
    field("price", self.price);
    field("measured", self.measured);
    field("parts", self.parts);
    field("risk", self.risk);
    field("score", self.score);
    field("tie", self.tie);
  }
};

/// An auction with rounds has ended, with this final price and holder for each task.
struct PricesAgreed : RecordOf<PricesAgreed> {
  static constexpr std::string_view kName = "prices_agreed";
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

/// A task has been awarded. `attempt` counts the bidders to which it has been offered.
struct TaskAwarded : RecordOf<TaskAwarded> {
  static constexpr std::string_view kName = "task_awarded";
  static constexpr bool kDecision = true;
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  AgentId bidder = kNobody;
  /// The amount that the winner is paid on delivery.
  Millionths payment = 0;
  Millionths score = 0;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("attempt", self.attempt);
    field("bidder", self.bidder);
    field("payment", self.payment);
    field("score", self.score);
    field("reason", self.reason);
  }
};

/// A bidder holds a task from this event until TaskLeft.
struct TaskHeld : RecordOf<TaskHeld> {
  static constexpr std::string_view kName = "task_held";
  AgentId auctioneer = kNobody;
  std::uint64_t task = 0;
  static void fields(auto& self, auto& field) {
    field("auctioneer", self.auctioneer);
    field("task", self.task);
  }
};
/// A bidder starts computing a task. This can be later than TaskHeld if the task had to queue.
struct TaskBegun : RecordOf<TaskBegun> {
  static constexpr std::string_view kName = "task_begun";
  AgentId auctioneer = kNobody;
  std::uint64_t task = 0;
  static void fields(auto& self, auto& field) {
    field("auctioneer", self.auctioneer);
    field("task", self.task);
  }
};
struct TaskLeft : RecordOf<TaskLeft> {
  static constexpr std::string_view kName = "task_left";
  AgentId auctioneer = kNobody;
  std::uint64_t task = 0;
  bool executed = false;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("auctioneer", self.auctioneer);
    field("task", self.task);
    field("executed", self.executed);
    field("reason", self.reason);
  }
};

/// How a contract ended for the auctioneer. `called_off` does not count against the bidder: the task was withdrawn, or
/// became due before the bidder had its promised time, for example after a slow transfer of its data.
enum class ContractEnd : std::uint8_t {
  fulfilled,
  declined,
  unanswered,
  failed,
  late,
  below_specification,
  called_off
};
template <>
struct Choices<ContractEnd> {
  static constexpr std::pair<ContractEnd, std::string_view> kNames[] = {
      {ContractEnd::fulfilled, "fulfilled"},
      {ContractEnd::declined, "declined"},
      {ContractEnd::unanswered, "unanswered"},
      {ContractEnd::failed, "failed"},
      {ContractEnd::late, "late"},
      {ContractEnd::below_specification, "below_specification"},
      {ContractEnd::called_off, "called_off"}};
};

inline constexpr std::string_view kContractEndNames[] = {
    "fulfilled", "declined", "unanswered", "failed", "late", "below specification", "called off"};
constexpr std::string_view name(ContractEnd end) {
  return kContractEndNames[static_cast<std::size_t>(end)];
}

struct ContractEnded : RecordOf<ContractEnded> {
  static constexpr std::string_view kName = "contract_ended";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  AgentId bidder = kNobody;
  ContractEnd end{};
  Millionths quality_promised = 0;
  Millionths quality_due = 0;  ///< the minimum quality that meets the specification
  Millionths quality_delivered = 0;
  Millionths performance_promised = 0;
  Millionths performance_delivered = 0;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("bidder", self.bidder);
    field("end", self.end);
    field("quality_promised", self.quality_promised);
    field("quality_due", self.quality_due);
    field("quality_delivered", self.quality_delivered);
    field("performance_promised", self.performance_promised);
    field("performance_delivered", self.performance_delivered);
  }
};

/// The auctioneer has paid a bidder.
struct BidderPaid : RecordOf<BidderPaid> {
  static constexpr std::string_view kName = "bidder_paid";
  static constexpr bool kDecision = true;
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  AgentId bidder = kNobody;
  Millionths amount = 0;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("bidder", self.bidder);
    field("amount", self.amount);
  }
};

/// Why an auction has ended without its task being done: the facts behind an event's `reason`. It is not encoded.
struct TaskSetback {
  enum Cause : std::uint8_t {
    unknown,
    no_bids,
    infeasible,
    not_worth,
    lot_too_large,
    all_failed,
    contracts_failed,
    link_busy
  };
  Cause cause = unknown;
  /// These numbers of bidders are set if the cause is `no_bids`.
  std::size_t asked = 0, busy = 0, silent = 0, too_expensive = 0;
  bool recalled = false;  ///< the task has failed after several auctions
  /// True if the time until the task's `due` has run out.
  bool due = false;
  /// The limits that the bids have missed, if the cause is `infeasible`.
  std::set<BidLimit> missed{};
};

/// The end of a task: done, or reported failed.
struct TaskClosed : RecordOf<TaskClosed> {
  static constexpr std::string_view kName = "task_closed";
  static constexpr bool kDecision = true;
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  bool done = false;
  /// The bidder that completed the task.
  AgentId bidder = kNobody;
  /// The reason why the task failed.
  std::string reason;
  TaskSetback setback{};
  /// True if the seller no longer wants the task, which is no failure. It is not encoded.
  bool withdrawn = false;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("done", self.done);
    field("bidder", self.bidder);
    field("reason", self.reason);
  }
};

/// A CBBA agent has started, with its valuation of each task, its capacity in tasks, and the diameter of its group.
struct BundlesBegun : RecordOf<BundlesBegun> {
  static constexpr std::string_view kName = "bundles_begun";
  /// The agent's valuation of the tasks, with task 1 at position 0.
  BundleWorth worth;
  std::uint32_t capacity = 0;
  /// The diameter of the communication graph.
  std::uint32_t diameter = 0;
  static void fields(auto& self, auto& field) {
    field("worth", self.worth);
    field("capacity", self.capacity);
    field("diameter", self.diameter);
  }
};

/// A CBBA agent's table has been stable for long enough, and it commits to these tasks.
struct BundleAgreed : RecordOf<BundleAgreed> {
  static constexpr std::string_view kName = "bundle_agreed";
  static constexpr bool kDecision = true;
  /// The number of rounds until the agent's table last changed.
  std::uint64_t rounds = 0;
  /// The agent's tasks, in the order in which it will do them.
  std::vector<std::uint64_t> tasks;
  static void fields(auto& self, auto& field) {
    field("rounds", self.rounds);
    field("tasks", self.tasks);
  }
  TaskRoute route() const {
    TaskRoute positions;
    for (const std::uint64_t task : tasks) positions.push_back(task - 1);
    return positions;
  }
};

}  // namespace conclave
