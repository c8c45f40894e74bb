// The messages of auctions, named after the acts of FIPA's contract net interaction protocol (SC00029H): cfp, propose,
// refuse, accept-proposal, reject-proposal, inform-result, failure, cancel. Here rather than with the protocols,
// because misbehaving bidders and auctioneers make messages of their own.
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

/// From the layer `auctioned` to the auctioneer of the same agent: so much work is for sale.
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
  static void fields(auto& self, auto& field) {
    field("operations", self.operations);
    field("input_bytes", self.input_bytes);
    field("result_bytes", self.result_bytes);
    field("cores", self.cores);
    field("memory_bytes", self.memory_bytes);
    field("priority", self.priority);
  }
};

/// cfp: what is to be done, how bids will be judged, and until when.
struct CallForBids : RecordOf<CallForBids> {
  static constexpr std::string_view kName = "call_for_bids";
  std::uint64_t auction = 0;
  AuctionTerms terms;
  std::vector<AuctionTask> tasks;
  Time deadline;
  Time answer_by;    ///< losers know by then that they have lost
  Time valid_until;  ///< offers stand so long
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

/// What a bidder offers for one task.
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

/// Offers for one task.
using TaskOffers = std::vector<std::pair<AgentId, TaskOffer>>;

/// propose: signed, and bound to one auction of one auctioneer, so that nobody can bring it anywhere else. One bid for
/// each auction; where bidding goes on in rounds, one for each round. Who signs two has contradicted itself.
struct Bid : RecordOf<Bid> {
  static constexpr std::string_view kName = "bid";
  AgentId auctioneer = kNobody;
  std::uint64_t auction = 0;
  std::uint32_t round = 0;  ///< from 1 where bidding goes on in rounds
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

/// An auctioneer shows others of its trade what a bidder has told it. Read as testimony: a bid says how fast its bidder
/// is, and that is the same for all auctions.
struct BidShown : RecordOf<BidShown> {
  static constexpr std::string_view kName = "bid_shown";
  BidPtr bid;
  static void fields(auto& self, auto& field) { field("bid", self.bid); }
  Pledge pledge() const;
  bool signed_by(AgentId bidder, Court& court) const;
};

/// Where bidding goes on in rounds: what each task can be had for, and who holds it. Who holds nothing may undercut.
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

/// refuse: no bid, and why.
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

/// accept-proposal: the task is this bidder's, to be answered by then. Where awards are acknowledged, work begins with
/// the Start that follows the answer; otherwise at once.
struct Award : RecordOf<Award> {
  static constexpr std::string_view kName = "award";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  Millionths payment = 0;
  Time answer_by;
  bool acknowledged = false;
  Time until;                     ///< the contract ends then, done or not; where the award is the start
  std::optional<Filler> input{};  ///< as in ContractStart; where the award is the start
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
  Time until;                     ///< the contract ends then, done or not
  std::optional<Filler> input{};  ///< see TaskNeeds
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
    field("attempt", self.attempt);
    field("until", self.until);
    optional_part(field, "input", self.input);
  }
};

/// reject-proposal: nothing is expected of the bidder any more.
struct BidRejected : RecordOf<BidRejected> {
  static constexpr std::string_view kName = "bid_rejected";
  std::uint64_t auction = 0;
  static void fields(auto& self, auto& field) { field("auction", self.auction); }
};
/// cancel: the contract is over.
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

/// inform-result or failure. `quality` stands for what an examination of the result shows.
struct ContractResult : RecordOf<ContractResult> {
  static constexpr std::string_view kName = "contract_result";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  std::uint32_t attempt = 0;
  bool completed = false;
  Millionths quality = 0;
  std::optional<std::uint64_t> answer{};  ///< of the model, for a task with calls
  std::optional<Filler> output{};         ///< see TaskNeeds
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
/// With the bulk data of a task, to its winner before it is told to start.
struct TaskData : RecordOf<TaskData> {
  static constexpr std::string_view kName = "task_data";
  std::uint64_t auction = 0;
  std::uint64_t task = 0;
  static void fields(auto& self, auto& field) {
    field("auction", self.auction);
    field("task", self.task);
  }
};
/// The work is done and its result, which is large, under way.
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

/// The agents of CBBA that have one agent's news up to `stamp`.
struct BundleReceipt {
  Time stamp{};
  std::vector<std::uint64_t> witnesses{};  ///< one bit for each rank
  static void fields(auto& self, auto& field) {
    field("stamp", self.stamp);
    field("witnesses", self.witnesses);
  }
};

/// What an agent of CBBA knows: the winning bid of each task, by whom, and when it last had word of each agent.
struct BundleTable : RecordOf<BundleTable> {
  static constexpr std::string_view kName = "bundle_table";
  std::vector<Millionths> bids;
  std::vector<AgentId> winners;
  std::vector<Time> heard;                               ///< by rank in the group
  std::optional<std::vector<BundleReceipt>> receipts{};  ///< likewise; only with `quorum`
  static void fields(auto& self, auto& field) {
    field("bids", self.bids);
    field("winners", self.winners);
    field("heard", self.heard);
    optional_part(field, "receipts", self.receipts);
  }
};

}  // namespace conclave
