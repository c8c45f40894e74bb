// Total order over consensus, which survives the crash of any minority: Chandra and Toueg, "Unreliable Failure
// Detectors for Reliable Distributed Systems", Journal of the ACM 43(2), 1996, section 7. Every member of the group has
// a replica of Raft inside this layer. Messages travel by themselves; what the replicas agree on is whose are next.
//
//   author                          the others
//     |-- bundle(author, 7, …) -------->|  keep it
//     |== "7 of author" is next ========|  agreed by the replicas
//     |                                 |  hand over what bundle 7 holds
//     |<------------- progress ---------|  the author confirms its messages
//
// What an author writes while a bundle is under way goes with the next, so that the more there is to order, the less
// each message costs. A full bundle does not wait, so that the links stay busy while earlier ones are ordered.
//
// An author that is among the receivers gets its copy at its bundle's turn (own_copies.hpp). Messages to and from other
// groups have no place in the order (order_intake.hpp).
//
// A replica accepts a log entry only when its member has the bundle, so a majority has every ordered bundle. A member
// that misses one fetches it. The order therefore does not depend on the layers outside: they only make it faster.
//
// A member reports its progress only to the authors of the bundles that it has delivered, and to a bounded number of
// witnesses. So a bundle takes a number of messages that is linear in the size of the group.
//
// What is promised, as long as a majority of the group is up with its state and from heal_at on: total order without
// duplicates, first in, first out included, and without gaps for a member that is at most `history` bundles behind.
// A member that has lost its state gets the order again from its start.
// Not promised: anything among Byzantine members (`pbft` orders for them).
//
//   atomic_broadcast.cpp   inputs, delivery and progress reports
//   atomic_authoring.cpp   when a bundle is sent, and the requests for its place
//   atomic_ordering.cpp    the replica, and the rule that an entry needs its bundle
//   atomic_recovery.cpp    catching up, and rejoining after lost state
//   atomic_options.cpp     the options and their defaults

#include "protocols/delivery/total/atomic_broadcast.hpp"

#include <algorithm>
#include <utility>

#include "core/backoff.hpp"
#include "core/clock.hpp"
#include "core/estimates/layer_holds.hpp"
#include "core/groups/group_stack.hpp"
#include "core/messages/bundled_messages.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/reports.hpp"

namespace conclave::atomic {
namespace {

constexpr std::uint32_t kRetryDoublings = 2;
/// After this many unanswered heartbeats and reports, a member gets only one per `retry`. A reliable layer would
/// otherwise store them all and replay them when the member is back.
constexpr std::uint32_t kUnansweredPeriodicMax = 32;
/// In a group up to this size, all members are witnesses. In a larger one, a member has so many on either side.
constexpr std::uint32_t kAllWitnessesMembersMax = 9, kWitnessesPerSide = 2;

PathEstimate path_within(const Deployment& deployment) {
  return deployment.estimate.unheld().between(deployment.group.agents, deployment.group.agents);
}

}  // namespace

AtomicBroadcast::AtomicBroadcast(const Options& options, const Deployment& deployment)
    : options_(options),
      replaces_instance_(deployment.instance > 0),
      batch_bytes_(
          bytes_within(narrower(deployment.estimate.of(deployment.group.agents).bandwidth,
                                narrower(path_within(deployment).shared.each_sender,
                                         path_within(deployment).receivers.handling_rate())),
                       options.election_timeout / 3)),
      full_bytes_(full_bundle_bytes(options, deployment)),
      round_trip_(path_within(deployment).round_trip()),
      fetch_after_(options.election_timeout / 2 + repeated(path_within(deployment).repair(), 2)),
      reliable_(layer_with(deployment.estimate, deployment.group, StackRole::reliability) != nullptr),
      witnesses_(witnesses_of(deployment)),
      replica_(make_replica(options, without_holds(deployment))),
      log_(options.history),
      receipts_(deployment.group.agents),
      intake_(deployment.self, deployment.group.agents),
      own_copies_(deployment.self) {}

void AtomicBroadcast::on_input(const View& view, const Input& input, Outbox& out) {
  if (std::holds_alternative<Start>(input)) start(view, out);
  if (std::holds_alternative<Restarted>(input)) restart(view, out);
  const auto* message = std::get_if<Message>(&input);
  if (!message || !view.peers.contains(message->from)) {
    forward(view, input, out);
  } else if (message->from == view.self) {
    on_own(view, *message, out);
  } else {
    on_message(view, *message, out);
  }
  settle(view, out);
}

void AtomicBroadcast::start(const View& view, Outbox& out) {
  // An earlier incarnation has used fewer numbers than microseconds.
  number_ = static_cast<std::uint64_t>(nanoseconds(true_time(view))) / 1000;
  if (replaces_instance_ && true_time(view) > kStartOfRun && view.peers.count > 1) {
    rejoining_ = Rejoining();
    rejoining_->since = view.now;
    rejoining_->first_number = number_ + 1;
    ask_to_rejoin(view, out);
  }
  // The group needs no election timeout to find out that it has no leader yet.
  campaigns_at_once_ = !rejoining_ && view.self == view.peers.first;
  consult(view, Start{}, out);
}

/// The timers were lost with the host.
void AtomicBroadcast::restart(const View& view, Outbox& out) {
  leader_ = kNobody;
  blocked_.clear();
  catch_up_ = {};
  report_armed_ = true;
  out.set_timer(timer(kReport), options_.heartbeat);
  next_bundle_armed_ = false;
  if (!asked_.empty()) out.set_timer(timer(kRetry), options_.retry);
  if (rejoining_) ask_to_rejoin(view, out);
  consult(view, Restarted{}, out);
}

void AtomicBroadcast::on_effect(const View& view, const Effect& wanted, Outbox& out) {
  const auto* send = std::get_if<Send>(&wanted);
  if (send && to_itself(*send, view.self)) {
    if (const RecordPtr answer = without_token(*send)) return forward(view, Message{view.self, answer}, out);
  } else if (send) {
    inner_order_.note_sent(*send->body);
  }
  if (auto submission = intake_.admit(wanted, out)) write(std::move(*submission));
}

void AtomicBroadcast::on_timer(const View& view, TimerKey key, Outbox& out) {
  if (key.name == kRetry && !asked_.empty()) {
    retries_ = std::min(retries_ + 1, kRetryDoublings);
    out.broadcast(view.peers, open_requests());  // any member that knows the leader passes it on
    out.set_timer_after_send(timer(kRetry), backed_off(options_.retry, retries_));
  }
  if (key.name == kReport) report(view, out);
  if (key.name == kBlocked) on_blocked_timer(view, agent(key.id), out);
  if (key.name == kCatchUp) on_catch_up_timer(view, out);
  if (key.name == kRejoin) ask_to_rejoin(view, out);
  if (key.name == kNextBundle) {
    next_bundle_armed_ = false;
  } else if (key.name >= kReplica && rejoining_) {
    out.set_timer(key, options_.election_timeout);  // it must not become a candidate yet
  } else if (key.name >= kReplica) {
    consult(view, TimerFired{{.name = key.name - kReplica, .id = key.id}}, out);
  }
  settle(view, out);
}

/// A reliable layer may give up any message. Only progress reports are not repeated or fetched anyway.
void AtomicBroadcast::on_own(const View& view, const Message& message, Outbox& out) {
  // The reliable layer sees the envelopes that an inner ordering layer sends to other groups, but it must not follow
  // that layer. A member that has lost its state says so itself.
  const auto* forgotten = message.body->as<DeliveryForgotten>();
  if (message.body->as<DeliveryCarried>() || (forgotten && view.peers.contains(forgotten->to))) return;

  const auto* notice = message.body->as<DeliveryNotice>();
  if (!notice || !view.peers.contains(notice->to)) return forward(view, message, out);
  if (const auto* bundle = notice->body->as<Bundle>(); bundle && bundle->author == view.self)
    receipts_.transmitted(*notice, *bundle);
  const auto* progress = notice->body->as<BundleProgress>();
  if (!progress || notice->state == "delivered") return;
  Member& receiver = member(view, notice->to);
  if (progress->position.delivered < receiver.reported) return;
  receiver.reported = 0;
  unreported_.insert(notice->to);
  if (!std::exchange(report_armed_, true)) out.set_timer(timer(kReport), options_.heartbeat);
}

void AtomicBroadcast::on_message(const View& view, const Message& message, Outbox& out) {
  const AgentId from = message.from;
  const Record& body = *message.body;
  if (const auto* bulk = body.as<BulkEnvelope>(); bulk && bulk->body)
    return forward(view, Message{from, bulk->body}, out);
  member(view, from).unanswered = 0;
  if (body.as<Bundle>()) {
    on_bundle(view, from, std::static_pointer_cast<const Bundle>(message.body));
  } else if (const auto* progress = body.as<BundleProgress>()) {
    receipts_.reported(from, progress->position);
    note_committed(from, progress->position.delivered);
  } else if (const auto* wanted = body.as<BundleRequest>()) {
    on_bundle_request(view, from, *wanted, out);
  } else if (const auto* request = body.as<HistoryRequest>()) {
    on_history_request(view, from, *request, out);
  } else if (body.as<BundleHistory>()) {
    on_history(view, from, std::static_pointer_cast<const BundleHistory>(message.body), out);
  } else if (const auto* rejoin = body.as<Rejoin>()) {
    member(view, from).supplied.clear();
    on_rejoin(from, *rejoin, out);
    // The inner layer's declarations follow this author's earlier messages, so none of those need be listed.
    if (const RecordPtr notice = inner_order_.notice({.to = from, .awaited = {}}))
      forward(view, Message{view.self, notice}, out);
  } else if (const auto* answer = body.as<RejoinAnswer>()) {
    on_rejoin_answer(view, from, *answer);
  } else if (body.as<BarrierQuery>()) {
    out.send(from, share(BarrierAnswer{.executed = member(view, from).executed}));
  } else if (const auto* barrier = body.as<BarrierAnswer>()) {
    if (rejoining_ && barrier->executed >= rejoining_->first_number) rejoining_->electable.insert(from);
  } else if (const auto* reply = body.as<ClientReply>()) {
    on_reply(*reply, out);
  } else {
    on_consensus(view, message, out);
  }
}

/// Does everything that the step has made possible.
void AtomicBroadcast::settle(const View& view, Outbox& out) {
  bool sent = false;  // the view does not show the bundles of this step, so only one is sent ahead
  while (true) {
    unblock(view, out);
    for (OrderIntake::Submission& submission : intake_.take_unpaired()) write(std::move(submission));
    // A bundle that is no longer under way has been handed over, unless it lies in a gap that this member skipped.
    own_copies_.give_up_before(asked_.empty() ? number_ + 1 : asked_.front()->number);

    if (const RecordPtr notice_of_copy = own_copies_.next()) {
      forward(view, Message{view.self, notice_of_copy}, out);
    } else if (const auto next = log_.next()) {
      hand_over(view, *next, out);
    } else if (const std::vector<RecordPtr> notices = receipts_.take_notices(); !notices.empty()) {
      for (const RecordPtr& notice : notices) forward(view, Message{view.self, notice}, out);
    } else if (asked_.empty() && (!written_.empty() || (rejoining_ && rejoining_->barrier == 0))) {
      submit(view, out);
      sent = true;
    } else if (!sent && has_full_bundle() && send_buffer_wait(view) == Duration::zero()) {
      submit(view, out);
      sent = true;
    } else if (!asked_.empty() && leader_ != kNobody && std::exchange(request_due_, false)) {
      leader_ == view.self ? to_replica(view, view.self, open_requests(), out) : out.send(leader_, open_requests());
    } else {
      break;
    }
  }
  if (has_full_bundle() && !std::exchange(next_bundle_armed_, true))
    out.set_timer(timer(kNextBundle), send_buffer_wait(view));
  finish_rejoining();
  watch_for_gap(view, out);
}

void AtomicBroadcast::hand_over(const View& view, const OrderedBundle& ordered, Outbox& out) {
  const Bundle& bundle = *ordered.bundle;
  log_.deliver(ordered);
  to_report_ = ordered.index;
  unreported_.insert(witnesses_.begin(), witnesses_.end());
  if (view.peers.contains(bundle.author)) unreported_.insert(bundle.author);
  if (!std::exchange(report_armed_, true)) out.set_timer(timer(kReport), options_.heartbeat);
  if (bundle.author != view.self) {
    for (const BundledMessage& message : bundle.messages)
      if (message.body && message.to.contains(view.self)) forward(view, Message{bundle.author, message.body}, out);
    return;
  }

  if (is_under_way(bundle.number)) {
    complete(bundle.number, ordered.result, out);
    receipts_.ordered(bundle.number, ordered.index);
    if (rejoining_ && rejoining_->barrier == 0) rejoining_->barrier = ordered.index;
  }
  hand_over_own(view, bundle, out);
}

void AtomicBroadcast::hand_over_own(const View& view, const Bundle& bundle, Outbox& out) {
  for (std::size_t position = 0; position < bundle.messages.size(); position++) {
    const BundledMessage& message = bundle.messages[position];
    if (message.body && message.to.includes_author()) own_copies_.place({bundle.number, position}, message.body, false);
  }
  while (const RecordPtr copy = own_copies_.next()) forward(view, Message{view.self, copy}, out);
}

/// Neighbours by rank are each other's witnesses, so neither takes the other for silent.
std::vector<AgentId> AtomicBroadcast::witnesses_of(const Deployment& deployment) {
  const AgentRange members = deployment.group.agents;
  const std::uint32_t n = members.count, rank = members.rank(deployment.self);
  std::vector<AgentId> witnesses;
  for (std::uint32_t step = 1; step < n; step++)
    if (n <= kAllWitnessesMembersMax || std::min(step, n - step) <= kWitnessesPerSide)
      witnesses.push_back(members[(rank + step) % n]);
  return witnesses;
}

/// Says how far this member has delivered. Authors confirm messages by it, and a receiver that is behind notices its
/// gap.
void AtomicBroadcast::report(const View& view, Outbox& out) {
  report_armed_ = false;
  if (log_.floor() > forgotten_) receipts_.forget(forgotten_ = log_.floor());
  if (to_report_ == 0) return;
  std::vector<AgentId> receivers;
  for (const AgentId id : std::exchange(unreported_, {})) {
    if (id == view.self || member(view, id).reported >= to_report_) continue;
    if (admits_periodic(view, id)) {
      member(view, id).reported = to_report_;
      receivers.push_back(id);
    } else {
      unreported_.insert(id);
      report_armed_ = true;
    }
  }
  if (report_armed_) out.set_timer(timer(kReport), options_.heartbeat);
  if (!receivers.empty())
    out.multicast(std::move(receivers), share(BundleProgress{.position = {skipped_, to_report_}}));
}

/// Counts a message that a later one would supersede. Returns false if it should not be sent to this silent member.
bool AtomicBroadcast::admits_periodic(const View& view, AgentId to) {
  Member& receiver = member(view, to);
  if (receiver.unanswered >= kUnansweredPeriodicMax && view.now < receiver.last_sent + options_.retry) return false;
  receiver.unanswered = std::min(receiver.unanswered + 1, kUnansweredPeriodicMax);
  receiver.last_sent = view.now;
  return true;
}

namespace {

constexpr Assumption kAtomicBroadcastAssumptions[] = {
    {.condition = Assumed::connected_majority},
    {.condition = Assumed::honest_members, .reason = "its replicas run Raft"}};

const bool registered =
    LayerCatalog::add<AtomicBroadcast>(
        {.name = "atomic_broadcast",
         .family = "delivery",
         .summary = "total order within a group, agreed by consensus",
         .about =
             "Like `sequencer`, but each member runs a Raft replica, and the replicas agree on the order. Any minority "
             "may crash, be cut off or lose its state. Such members catch up afterwards, and one without state gets "
             "all messages again. Messages to and from other groups pass without a total order. Use it inside "
             "`exactly_once`.",
         .example = "- { group: peer, count: 5, stack: [exactly_once, atomic_broadcast, traffic], traffic: { "
                    "pattern: all } }",
         .traits = {.reads = "crypto",
                    .stack = {.role = StackRole::total_order},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .assumptions = kAtomicBroadcastAssumptions}}) &&
    declare_bundle(kRecordType<Bundle>) && declare_bundle(kRecordType<BundleHistory>) &&
    declare_rule_support("atomic_broadcast", {}) &&
    declare_promises("atomic_broadcast",
                     {.checks = "common_order if stack is traffic|witness", .timers = "election_timeout, retry"}) &&
    declare_timers("atomic_broadcast", AtomicBroadcast::timer_names());

}  // namespace
}  // namespace conclave::atomic
