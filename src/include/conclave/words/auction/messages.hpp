// The messages of auctions, named after the acts of FIPA's contract net interaction protocol (SC00029H): cfp, propose,
// refuse, accept-proposal, reject-proposal, inform-result, failure, cancel. They are declared apart from the protocols,
// because the behaviours of Byzantine bidders and auctioneers create them too.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/codec.hpp"
#include "core/record.hpp"
#include "words/auction/terms.hpp"
#include "words/consensus/evidence.hpp"

namespace conclave {

/// The layer `auctioned` sends this to the auctioneer of the same agent, to have the work auctioned.
///
/// A protocol inside that layer may emit one directly before a computation, to describe it. The layer removes it, and
/// takes `operations` from the computation.
struct WorkWanted : RecordOf<WorkWanted> {
  static constexpr std::string_view kName = "work_wanted";
  std::uint64_t operations = 0;
  std::uint64_t input_bytes = 0;
  std::uint64_t result_bytes = 0;
  std::uint32_t cores = 1;
  std::uint64_t memory_bytes = 0;
  std::uint32_t priority = 0;
  /// The auctioneer takes the row of its `tasks` that has this name, if there is one. It is not encoded.
  std::string skill{};
  static void fields(auto& self, auto& field) {
    field("operations", self.operations);
    field("input_bytes", self.input_bytes);
    field("result_bytes", self.result_bytes);
    field("cores", self.cores);
    field("memory_bytes", self.memory_bytes);
    field("priority", self.priority);
  }
};

/// cfp: announces the tasks, the terms by which bids are scored, and the deadline.
struct CallForBids : RecordOf<CallForBids> {
  static constexpr std::string_view kName = "call_for_bids";
  std::uint64_t auction = 0;
  AuctionTerms terms;
  std::vector<AuctionTask> tasks;
  Time deadline;
  Time answer_by;    ///< losers are notified by this time
  Time valid_until;  ///< offers are binding until this time
  /// Present if only bidders that have room now may bid, although the mechanism confirms.
  std::optional<bool> needs_room{};
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("terms", self.terms);
    field("tasks", self.tasks);
    field("deadline", self.deadline);
    field("answer_by", self.answer_by);
    field("valid_until", self.valid_until);
    optional_part(field, "needs_room", self.needs_room);
  }
};

/// A bidder's offer for one task.
struct TaskOffer {
  std::uint64_t task = 0;
  Millionths price = 0;
  std::optional<Millionths> quality;
  std::optional<Millionths> performance;
  Duration duration{};
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("price", self.price);
    field("quality", self.quality);
    field("performance", self.performance);
    field("duration", self.duration);
  }
  bool operator==(const TaskOffer&) const = default;
};

/// The offers of several bidders for one task.
using TaskOffers = std::vector<std::pair<AgentId, TaskOffer>>;

/// propose: a signed bid. It names its auctioneer and its auction, so it cannot be replayed in another. A bidder may
/// sign one bid for each auction, or for each round if there are rounds; two different ones are equivocation.
struct Bid : RecordOf<Bid> {
  static constexpr std::string_view kName = "bid";
  AgentId auctioneer = kNobody;
  std::uint64_t auction = 0;
  /// The round, counted from 1, or 0 in an auction without rounds.
  std::uint32_t round = 0;
  AgentId bidder = kNobody;
  std::vector<TaskOffer> offers;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("auctioneer", self.auctioneer);
    field("auction", self.auction);
    field("round", self.round);
    field("bidder", self.bidder);
    field("offers", self.offers);
    field("signature", self.signature);
  }
  Pledge pledge() const;
};
using BidPtr = std::shared_ptr<const Bid>;

/// An auctioneer forwards a signed bid to other auctioneers, as evidence. A bid states the bidder's performance, which
/// must be the same in all auctions.
struct BidShown : RecordOf<BidShown> {
  static constexpr std::string_view kName = "bid_shown";
  BidPtr bid;
  static void fields(auto& self, auto& field) { field("bid", self.bid); }
  Pledge pledge() const;
  bool signed_by(AgentId bidder, Court& court) const;
};

/// The current price and holder of each task in an auction with rounds. A bidder that holds no task may undercut.
struct PriceQuote : RecordOf<PriceQuote> {
  static constexpr std::string_view kName = "price_quote";
  std::uint64_t auction = 0;
  std::uint32_t round = 0;
  std::vector<Millionths> prices;
  std::vector<AgentId> holders;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("round", self.round);
    field("prices", self.prices);
    field("holders", self.holders);
  }
};

/// The reason of a bidder that declines a call or an award for lack of room.
inline constexpr std::string_view kBusyReason = "busy";
inline constexpr const char* kTooExpensiveReason = "want more than the reserve";

/// refuse: the bidder does not bid.
struct BidDeclined : RecordOf<BidDeclined> {
  static constexpr std::string_view kName = "bid_declined";
  std::uint64_t auction = 0;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("reason", self.reason);
  }
};

/// A bid is withdrawn before the deadline.
struct BidWithdrawn : RecordOf<BidWithdrawn> {
  static constexpr std::string_view kName = "bid_withdrawn";
  std::uint64_t auction = 0;
  static void fields(auto& self, auto& field) { field("auction", self.auction); }
};

/// accept-proposal: awards a task to the bidder, which must answer by `answer_by`. If `acknowledged`, the work begins
/// with the ContractStart that follows the answer, and otherwise immediately.
struct Award : RecordOf<Award> {
  static constexpr std::string_view kName = "award";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  Millionths payment = 0;
  Time answer_by;
  bool acknowledged = false;
  /// When the contract expires. It is set only if the work begins immediately.
  Time until;
  /// Stands for the task's attached input (TaskNeeds). It is set only if the work begins immediately.
  std::optional<Filler> input{};
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("attempt", self.attempt);
    field("payment", self.payment);
    field("answer_by", self.answer_by);
    field("acknowledged", self.acknowledged);
    field("until", self.until);
    optional_part(field, "input", self.input);
  }
};
struct AwardAnswer : RecordOf<AwardAnswer> {
  static constexpr std::string_view kName = "award_answer";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  bool accepted = false;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("attempt", self.attempt);
    field("accepted", self.accepted);
    field("reason", self.reason);
  }
};
/// The winner may begin. Travels with the task's input data.
struct ContractStart : RecordOf<ContractStart> {
  static constexpr std::string_view kName = "contract_start";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  Time until;  ///< when the contract expires, even if the task is unfinished
  /// Stands for the task's input, if that is small enough to be attached (TaskNeeds).
  std::optional<Filler> input{};
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("attempt", self.attempt);
    field("until", self.until);
    optional_part(field, "input", self.input);
  }
};

/// reject-proposal: releases the bidder from its offer.
struct BidRejected : RecordOf<BidRejected> {
  static constexpr std::string_view kName = "bid_rejected";
  std::uint64_t auction = 0;
  static void fields(auto& self, auto& field) { field("auction", self.auction); }
};
/// cancel: the auctioneer ends the contract.
struct ContractCancelled : RecordOf<ContractCancelled> {
  static constexpr std::string_view kName = "contract_cancelled";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("attempt", self.attempt);
  }
};

/// inform-result or failure. `quality` models what the auctioneer would find by inspecting the result.
struct ContractResult : RecordOf<ContractResult> {
  static constexpr std::string_view kName = "contract_result";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  bool completed = false;
  Millionths quality = 0;
  /// The model's answer, for a task with calls.
  std::optional<std::uint64_t> answer{};
  /// Stands for the task's result, if that is small enough to be attached (TaskNeeds).
  std::optional<Filler> output{};
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("attempt", self.attempt);
    optional_part(field, "output", self.output);
    field("completed", self.completed);
    field("quality", self.quality);
    optional_part(field, "answer", self.answer);
  }
};
/// Carries a task's bulk input to the winner, before the winner is told to start.
struct TaskData : RecordOf<TaskData> {
  static constexpr std::string_view kName = "task_data";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
  }
};
/// Announces that the work is done, while its large result is still being transferred.
struct ResultReady : RecordOf<ResultReady> {
  static constexpr std::string_view kName = "result_ready";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("attempt", self.attempt);
  }
};
struct ContractPayment : RecordOf<ContractPayment> {
  static constexpr std::string_view kName = "contract_payment";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  Millionths amount = 0;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("amount", self.amount);
  }
};

/// The CBBA agents that have received one agent's updates up to `stamp`.
struct BundleReceipt {
  Time stamp{};
  /// The set of those agents, with one bit for each rank in the group.
  std::vector<std::uint64_t> witnesses{};
  static void fields(auto& self, auto& field) {
    field("stamp", self.stamp);
    field("witnesses", self.witnesses);
  }
};

/// A CBBA agent's state: the winning bid and the winner of each task, and the time of its latest news from each agent.
struct BundleTable : RecordOf<BundleTable> {
  static constexpr std::string_view kName = "bundle_table";
  std::vector<Millionths> bids;
  std::vector<AgentId> winners;
  /// The time of the latest news from each agent, by the agent's rank in the group.
  std::vector<Time> heard;
  /// The latest known receipt of each agent, by the agent's rank. Receipts are sent only with `quorum`.
  std::optional<std::vector<BundleReceipt>> receipts{};
  static void fields(auto& self, auto& field) {
    field("bids", self.bids);
    field("winners", self.winners);
    field("heard", self.heard);
    optional_part(field, "receipts", self.receipts);
  }
};

}  // namespace conclave
