// An auctioneer. auctioneer.cpp tells how an auction goes up to the award, auctioneer_window.cpp when its bidding ends
// early, and auctioneer_contracts.cpp what follows the award. The parts in detail/ decide when a task is called.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/catalog.hpp"
#include "core/containers/prefetch.hpp"
#include "core/derivation.hpp"
#include "core/offers.hpp"
#include "core/timer_names.hpp"
#include "protocols/auction/assessment/testimony.hpp"
#include "protocols/auction/auction_options.hpp"
#include "protocols/auction/detail/auction_retries.hpp"
#include "protocols/auction/detail/auction_sessions.hpp"
#include "protocols/auction/detail/bidder_records.hpp"
#include "protocols/auction/detail/call_queue.hpp"
#include "protocols/auction/detail/call_schedule.hpp"
#include "protocols/auction/detail/call_times.hpp"
#include "protocols/auction/selling/model_tasks.hpp"
#include "protocols/auction/selling/session.hpp"
#include "protocols/auction/timing/deadlines.hpp"
#include "protocols/auction/timing/task_limits.hpp"
#include "protocols/auction/timing/timers.hpp"
#include "words/auction/follow_up.hpp"

namespace conclave {

/// The number after which an auctioneer counts its auctions, and its tasks if it has no workload. One that has lost its
/// state must not reuse numbers, because bidders ignore a call that they have answered before.
inline std::uint64_t numbering_base(bool restarted, Time start) {
  return restarted ? static_cast<std::uint64_t>(nanoseconds(start) / 1000) : 0;
}

class AdaptiveWindow;
class InputLink;
class Invitations;

class Auctioneer final : public Protocol, public Prefetchable {
 public:
  using Options = AuctioneerOptions;

  Auctioneer(const Options& options, const Deployment& deployment);
  ~Auctioneer() override;
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation);
  void step(const View& view, const Input& input, Outbox& out) override;
  std::size_t hot_bytes() const override { return kCacheLineBytes; }
  bool prefetch(int level, const ComingInput& input) const override;

  static std::vector<TimerName> timer_names() {
    return {{kDeadline, "bid_window"}, {kRound, "round"},     {kAnswer, "answer_within"}, {kResult, "result_deadline"},
            {kData, "data_within"},    {kCall, "call_again"}, {kOverdue, "overdue_bids"}};
  }

 private:
  enum Timer : std::uint32_t { kDeadline, kRound, kAnswer, kResult, kData, kCall, kOverdue };

  void on_message(const View& view, AgentId from, const RecordPtr& body, Outbox& out);
  void on_timer(const View& view, TimerKey key, Outbox& out);
  void set_timers_again(const View& view, Outbox& out);

  bool asks(AgentId bidder) const;
  std::uint32_t asked() const;
  void tell_bidders(const Session& session, const RecordPtr& body, Outbox& out) const;

  // Up to the award.
  /// `work` is null for a request of the workload, whose tasks the options describe.
  void on_request(const View& view, const WorkWanted* work, Outbox& out);
  void describe(AuctionTask& task, const WorkWanted& work) const;
  Duration time_limit(const AuctionTask& task) const;
  /// For the transfer of the task's input, and for that of its result.
  Duration data_limit(const AuctionTask& task) const;
  void on_call_timer(const View& view, std::uint64_t task, Outbox& out);
  void call_or_queue(const View& view, std::uint64_t task, Outbox& out);
  void open_scheduled(const View& view, std::vector<AuctionTask> tasks, Outbox& out);
  void open(const View& view, std::vector<AuctionTask> tasks, Outbox& out);
  void call(const View& view, const Session& session, Outbox& out) const;
  /// When all contracts of the auction are over at the latest.
  Time latest_end(const View& view, const Session& session) const;
  void quote(Session& session, Outbox& out) const;
  bool admits(const Session& session, AgentId bidder, const TaskOffer& offer) const;
  std::vector<TaskOffers> offers_after_rounds(const Session& session) const;
  void close_round(const View& view, Session& session, Outbox& out);
  void on_bid(const View& view, AgentId from, BidPtr bid, Outbox& out);
  /// The bid cannot count any more, but it can contradict an earlier one. `session` is null if the auction is over.
  void on_late_bid(const View& view, AgentId from, const BidPtr& bid, const Session* session, Outbox& out);
  std::string why_refused(const View& view, AgentId from, const Bid& bid, const Session* session) const;
  void on_withdrawn(const View& view, AgentId from, const BidWithdrawn& withdrawn, Outbox& out);
  void on_shown(const View& view, AgentId from, const BidShown& shown, Outbox& out);
  void on_declined(const View& view, AgentId from, const BidDeclined& declined, Outbox& out);
  void close_bidding(const View& view, Session& session, Outbox& out);
  Assessments assess_bidders(const Session& session, const std::string& task_name, Outbox& out) const;

  // An early end of the bidding.
  bool awaits_answers(const Session& session) const;
  void close_if_all_answered(const View& view, Session& session, Outbox& out);
  void close_answered_auctions(Time now, Outbox& out) const;
  void on_overdue(const View& view, Session& session, Outbox& out);
  void stop_waiting(const View& view, Session& session, Outbox& out);
  Duration round_length(const Session& session) const;

  // Contracts.
  void award(const View& view, Session& session, const std::vector<std::size_t>& open, Outbox& out);
  bool admit_input(Time now, Session& session, std::size_t at);
  void offer_contract(const View& view, Session& session, std::size_t at, AuctionContract contract, Outbox& out);
  void on_answer(const View& view, AgentId from, const AwardAnswer& answer, Outbox& out);
  void hand_out(const View& view, Session& session, std::size_t at, Outbox& out);
  void send_input(const Session& session, std::size_t at, Outbox& out) const;
  void on_data_through(const View& view, const WorkFinished& transfer, Outbox& out);
  void start(const View& view, Session& session, std::size_t at, Outbox& out);
  void await_result(const View& view, const Session& session, std::size_t at, Outbox& out) const;
  void on_ready(const View& view, AgentId from, const ResultReady& ready, Outbox& out);
  void on_result(const View& view, AgentId from, const ContractResult& result, Outbox& out);
  Millionths specification(const AuctionTask& task, const AuctionContract& contract) const;
  void end_contract(const View& view, Session& session, std::uint64_t task, ContractEnd end, Millionths quality,
                    Outbox& out);
  void learn(const View& view, const Session& session, std::size_t at, const AuctionContract& contract, ContractEnd end,
             Millionths quality, Outbox& out);
  void fail(const View& view, Session& session, std::size_t at, Outbox& out);
  bool put_off(const View& view, Session& session, std::size_t at, const std::string& reason, Outbox& out);
  std::pair<TaskSetback, std::string> why_failed(Time now, const Session& session, std::size_t at) const;
  void on_query(AgentId from, const ContractQuery& query, Outbox& out);
  void release_bidders(const View& view, Session& session, Outbox& out);
  void end_reservations(const View& view, Session& session, Outbox& out);
  void close(const View& view, Session& session, std::size_t at, AgentId bidder, std::string reason, Outbox& out);
  /// Closes a task at any stage, and ends its contract. Requires that it is alone in its auction.
  void withdraw(const View& view, std::uint64_t task, Outbox& out);
  void forget_task(std::uint64_t task);

  const Options options_;
  const AuctionTerms terms_;
  const std::shared_ptr<const Mechanism> mechanism_;
  const std::shared_ptr<const ScoringRule> scoring_;
  const CustomMeasures measures_;
  const bool restarted_;                   ///< it replaces an instance that has lost its state
  const OfferSchedule workload_;
  const std::vector<AgentRange> bidders_;  ///< of all groups that are asked
  const Stream task_draws_;
  const Stream lots_;
  const AuctionDeadlines deadlines_;
  const Duration contract_most_;  ///< of the plans
  TaskLimits limits_;
  CallTimes times_;
  const ModelTasks model_tasks_;
  BidderRecords records_;
  Testimony testimony_;
  std::uint64_t requests_ = 0;
  AuctionSessions sessions_;
  CallSchedule schedule_;
  std::uint64_t first_sale_ = 0;  ///< see numbering_base()
  const std::unique_ptr<InputLink> input_link_;
  const std::unique_ptr<AdaptiveWindow> window_;  ///< null unless the window adapts
  const std::unique_ptr<Invitations> invitations_;  ///< null without `invite`
  CallQueue queue_;
  AuctionRetries retries_;
};

}  // namespace conclave
