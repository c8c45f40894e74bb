// The state of a member of `atomic_broadcast`. atomic_broadcast.cpp describes the protocol.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "core/catalog.hpp"
#include "core/derivation.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "protocols/delivery/departures.hpp"
#include "protocols/delivery/detail/inner_order.hpp"
#include "protocols/delivery/flat_table.hpp"
#include "protocols/delivery/total/atomic_log.hpp"
#include "protocols/delivery/total/atomic_receipts.hpp"
#include "protocols/delivery/total/order_intake.hpp"

namespace conclave::atomic {

class AtomicBroadcast final : public Layer {
 public:
  struct Options {
    Duration election_timeout = std::chrono::milliseconds(500);
    Duration heartbeat = std::chrono::milliseconds(50);
    Duration retry = std::chrono::seconds(1);
    std::uint32_t history = 65'536;
    static const ParamTable& params();
  };

  AtomicBroadcast(const Options& options, const Deployment& deployment);
  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation);

  static std::vector<TimerName> timer_names() {
    return {{kRetry, "retry"},   {kReport, "heartbeat"},       {kBlocked, "blocked_sender"}, {kCatchUp, "catch_up"},
            {kRejoin, "rejoin"}, {kNextBundle, "next_bundle"}, {kOtherTimers, "consensus"}};
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override;
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override;
  void on_timer(const View& view, TimerKey key, Outbox& out) override;

 private:
  /// The replica's timers are numbered from kReplica, and below kNextBundle.
  enum Timer : std::uint32_t { kRetry, kReport, kBlocked, kCatchUp, kRejoin, kReplica, kNextBundle = 64 };

  struct Written {
    OrderIntake::Submission message;
    std::uint64_t bytes = 0;
  };

  struct Member {
    std::uint32_t unanswered = 0;  ///< the periodic messages sent to the member since it was last heard
    Time last_sent{};              ///< when the last periodic message was sent to the member
    std::uint64_t reported = 0;    ///< the delivered index that was last reported to the member
    std::uint64_t served_after = 0;
    std::optional<Time> served_at;  ///< when the member was last sent the history after `served_after`
    std::uint64_t executed = 0;     ///< the number of the member's last bundle that the replica has executed
    std::uint64_t streamed = 0;     ///< the number of the last bundle that has come directly from this author
    /// A bundle that came directly from this author was too large to be worth a second copy.
    bool streams_large = false;
    Time streamed_at{};
    /// The large bundles that the member has fetched here, each with the time until which it gets no further copy.
    std::map<BundleName, Time> supplied;
  };
  /// One sender's messages for the replica, of which the first names a missing bundle.
  struct Blocked {
    std::deque<RecordPtr> messages;
    bool requested = false;  ///< the sender has been asked for the bundles
    Time since{};            ///< when the first message reached the front of the queue
  };
  struct CatchUp {
    bool armed = false;
    std::uint64_t from = 0;   ///< the delivered index when the timer was set
    Time since{};             ///< when the wait for the next bundle began
    std::uint32_t tried = 0;  ///< the number of requests for the history since the last progress
    std::uint32_t named = 0;  ///< the rounds of requests for single bundles since the last progress
    AgentId source = kNobody;
    /// The answer that begins earliest, among those that begin after the next index to deliver.
    std::shared_ptr<const BundleHistory> beyond_gap;
  };
  /// Answers of the other members, until they include one of every majority.
  struct Census {
    std::map<AgentId, bool> voters;
    bool complete = false;
  };
  /// Present from a restart without state until the member may vote again.
  struct Rejoining {
    Time since;
    Census terms;
    std::uint64_t term = 0;
    std::uint64_t barrier = 0;       ///< the index of the member's first new bundle
    std::uint64_t matched = 0;       ///< the replica's log equals the leader's up to this index
    std::uint64_t first_number = 0;  ///< the number of the member's first new bundle
    std::set<AgentId> electable;     ///< candidates whose logs hold the barrier
  };

  // atomic_broadcast.cpp
  void start(const View& view, Outbox& out);
  void restart(const View& view, Outbox& out);
  void on_own(const View& view, const Message& message, Outbox& out);
  void on_message(const View& view, const Message& message, Outbox& out);
  void settle(const View& view, Outbox& out);
  void hand_over(const View& view, const OrderedBundle& ordered, Outbox& out);
  void hand_over_own(const View& view, const Bundle& bundle, Outbox& out);
  static std::vector<AgentId> witnesses_of(const Deployment& deployment);
  void report(const View& view, Outbox& out);
  bool admits_periodic(const View& view, AgentId to);
  Member& member(const View& view, AgentId id) {
    return members_.get(view.peers.rank(id), [] { return Member(); });
  }

  // atomic_authoring.cpp
  static std::uint64_t full_bundle_bytes(const Options& options, const Deployment& deployment);
  void write(OrderIntake::Submission message);
  bool has_full_bundle() const;
  Duration send_buffer_wait(const View& view);
  void submit(const View& view, Outbox& out);
  RecordPtr open_requests() const;
  bool is_under_way(std::uint64_t number) const;
  void complete(std::uint64_t number, const Digest& result, Outbox& out);

  // atomic_ordering.cpp
  static std::unique_ptr<Protocol> make_replica(const Options& options, const Deployment& deployment);
  void consult(const View& view, const Input& input, Outbox& out);
  void on_replica_event(const View& view, const Record& event);
  void on_replica_send(const View& view, const Send& send, bool answers_request, Outbox& out);
  void follow(AgentId leader);
  void on_reply(const ClientReply& reply, Outbox& out);
  void on_consensus(const View& view, const Message& message, Outbox& out);
  void to_replica(const View& view, AgentId from, const RecordPtr& body, Outbox& out);
  void propose(const View& view, AgentId from, const OrderRequests& list, Outbox& out);
  std::vector<BundleName> missing_in(const Record& message) const;
  void unblock(const View& view, Outbox& out);
  void on_blocked_timer(const View& view, AgentId sender, Outbox& out);

  // atomic_recovery.cpp
  static AgentId next_member(const View& view, AgentId after);
  bool has_backlog_to(const View& view, AgentId asker) const;
  void on_bundle(const View& view, AgentId from, const BundlePtr& bundle);
  bool is_streaming(const View& view, AgentId author, Time awaited_since) const;
  bool is_expected(const View& view, const BundleName& name, Time awaited_since) const;
  bool expects_next(const View& view) const;
  bool was_supplied(const View& view, AgentId asker, const BundleName& name);
  void note_supplied(const View& view, AgentId asker, const Bundle& bundle);
  void note_committed(AgentId from, std::uint64_t index);
  void watch_for_gap(const View& view, Outbox& out);
  void on_catch_up_timer(const View& view, Outbox& out);
  void try_next_source(const View& view, Outbox& out);
  bool request_isolated_gaps(const View& view, Outbox& out);
  void on_bundle_request(const View& view, AgentId from, const BundleRequest& request, Outbox& out);
  void request_history(const View& view, Outbox& out);
  void on_history_request(const View& view, AgentId from, const HistoryRequest& request, Outbox& out);
  void on_history(const View& view, AgentId from, const std::shared_ptr<const BundleHistory>& history, Outbox& out);
  void skip_gap(const View& view, Outbox& out);
  void apply(const View& view, const BundleHistory& history, Outbox& out);
  void ask_to_rejoin(const View& view, Outbox& out);
  void on_rejoin(AgentId from, const Rejoin& rejoin, Outbox& out) const;
  void owe_report_to_all(const View& view);
  void on_rejoin_answer(const View& view, AgentId from, const RejoinAnswer& answer);
  bool admits_while_rejoining(AgentId from, const Record& message, Outbox& out) const;
  void finish_rejoining();

  const Options options_;
  const bool replaces_instance_;     ///< an earlier instance of this agent may have run
  const std::uint64_t batch_bytes_;  ///< the bytes that the link sends in a third of an election timeout
  const std::uint64_t full_bytes_;   ///< a bundle of this size does not wait until earlier ones are ordered
  const Duration round_trip_;
  const Duration fetch_after_;  ///< a bundle that is missing for this long is requested
  const bool reliable_;         ///< a layer outside retransmits
  /// The members that get every report, by which they notice that they are behind.
  const std::vector<AgentId> witnesses_;
  const std::unique_ptr<Protocol> replica_;
  Departures sizes_;
  /// The key is the rank. An entry is made on demand, because most members of a large group never exchange a message.
  FlatTable<Member> members_;
  BundleLog log_;
  Receipts receipts_;

  // As an author.
  OrderIntake intake_;
  OwnCopies own_copies_;
  std::deque<Written> written_;  ///< the messages of the inner protocol that are not in a bundle yet
  std::uint64_t written_bytes_ = 0;
  InnerOrder inner_order_;
  std::uint64_t number_ = 0;  ///< the number of this member's last bundle
  /// The requests to order the bundles under way, whose numbers are consecutive up to `number_`.
  std::deque<ClientRequestPtr> asked_;
  bool request_due_ = false;         ///< the current leader has not been sent all of `asked_`
  std::uint64_t maybe_skipped_ = 0;  ///< bundles up to this number may lie in a gap that this member skipped
  bool next_bundle_armed_ = false;
  std::vector<Duration> backlogs_;  ///< scratch space of send_buffer_wait()
  std::uint32_t retries_ = 0;
  std::uint64_t forgotten_ = 0;  ///< the floor of the history that `receipts_` was last told

  // As a replica.
  AgentId leader_ = kNobody;
  std::uint64_t term_ = 0;
  std::map<AgentId, std::uint64_t> proposed_;  ///< each author's last bundle that this member has proposed in this term
  bool campaigns_at_once_ = false;
  std::map<AgentId, Blocked> blocked_;
  AgentId last_asked_ = kNobody;  ///< the member that was last asked for bundles which their sender did not supply

  // As a receiver.
  std::uint64_t committed_ = 0;   ///< the highest index that is known to be committed
  AgentId informant_ = kNobody;   ///< the member that last reported a committed index
  std::uint64_t skipped_ = 0;     ///< the `skipped` of this member's Position
  std::uint64_t to_report_ = 0;   ///< the index of the last bundle that was delivered or skipped
  std::set<AgentId> unreported_;  ///< the members that need a report
  bool report_armed_ = false;
  CatchUp catch_up_;
  std::optional<Rejoining> rejoining_;
};

}  // namespace conclave::atomic
