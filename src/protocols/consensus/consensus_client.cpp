// A client of replicas that agree: Castro and Liskov, "Practical Byzantine Fault Tolerance", OSDI 1999, section 4.1.
//
// It sends a request to the primary and believes a result when f + 1 replicas report it: one of them is honest. If that
// takes too long it sends the request to all replicas, who answer again or pass it on to the primary. Where leaders
// change all the time (HotStuff, Tendermint) it asks all replicas at once, unless it is told otherwise. Where every
// replica proposes, it sends to one of them and moves on to others if that takes too long (client/routing.hpp).
// If the replicas have stake, it counts their weight: a result needs more than one third of it.
// If their members change, it does not know the current configuration, and accepts that share of any planned one.
//
// One request is under way at a time, or `outstanding` of them, each in a session of its own (client_session.hpp).
// What the workload asks for meanwhile waits. That wait is part of the latency, unless the client is a `closed_loop`.
//
// An open loop opens a session whenever it needs one. During a stall their retries would multiply the load. So while no
// request completes, one is retried as a probe. The others are suspended until a result shows whether they were lost.
// client/retry_policy.hpp lists all rules for retries.
//
// Reads need not be ordered (section 5.1): a share of the requests only asks what the state is. All replicas answer at
// once from the state that they have, and a quorum of equal answers is believed. If they differ, because writes are
// under way, the request is ordered like any other. That a read sees every write that was answered before takes a
// quorum for writes too: f + 1 replicas that have executed a write need not meet the quorum of a read. For
// protocols that answer no unordered reads, the client has every read ordered at once. Raft's leader can answer a read
// alone, so there it goes to the leader and is retried like a write.
//
// With `proposals`, each request carries the digest of the next one. A replica whose context rejects a request says so
// at once, without consensus. The client then asks all replicas, and f + 1 equal refusals end the request.
//
// With `bundle`, the workload's requests are transactions, and each sealed bundle of them is one request. With
// `mempool`, the clients first spread each bundle among themselves, and the request only names it (client/mempool.hpp).

#include <memory>
#include <optional>
#include <utility>

#include "core/catalog.hpp"
#include "core/clock.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "core/work/unpaced_workload.hpp"
#include "protocols/consensus/client/mempool.hpp"
#include "protocols/consensus/client/request_load.hpp"
#include "protocols/consensus/client/settings.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "words/consensus/bundle_issued.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/refusals.hpp"
#include "words/consensus/request_queued.hpp"

namespace conclave {
namespace {

class ConsensusClient final : public Protocol {
 public:
  using Options = ClientOptions;

  ConsensusClient(const Options& options, const Deployment& deployment)
      : ConsensusClient(resolve_client(options, deployment)) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_client_options(options, deployment, written, diagnostics);
  }
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_client_options(options, deployment, derivation);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input,
        [&](const Request& wanted) {
          if (!bundles_) return submit(view, wanted, out);
          bundles_->add(view, wanted, out, [&](const SealedBundle& bundle) { on_sealed(view, bundle, out); });
        },
        [&](const Message& message) {
          if (const auto reply = reply_in(message.body)) return on_reply(view, message, *reply, out);
          if (const auto* refusal = message.body->as<ConsensusRefusal>()) on_refusal(view, message.from, *refusal, out);
          if (const auto* hint = message.body->as<CongestionHint>(); hint && settings_.replicas.contains(message.from))
            hints_.on_hint(view.now, settings_.replicas.rank(message.from), {hint->bits_per_second});
          if (!mempool_) return;
          mempool_->on_message(view, message, out);
          submit_certified(view, out);
        },
        [&](const Restarted&) {  // timers went with the host, and answers that came meanwhile
          retries_.on_restart();
          sessions_.on_restart();
          queued_ = {};
          for (std::uint32_t rank = 0; rank < sessions_.used(); rank++)
            if (sessions_.find(rank)) out.set_timer(retry_of(rank), settings_.retry);
          if (bundles_) bundles_->on_restart(view, out);
          if (mempool_) mempool_->on_timer(view, out);
        },
        [&](const TimerFired& timer) {
          if (mempool_ && timer.key.name == Mempool::kRetryTimer.name) return mempool_->on_timer(view, out);
          if (!bundles_ || timer.key.name != ClientBundles::kWaitTimer.name)
            return on_timer(view, static_cast<std::uint32_t>(timer.key.id), out);
          if (const SealedBundle* bundle = bundles_->on_timer(view, out)) on_sealed(view, *bundle, out);
        });
    if (const std::uint32_t count = settings_.unpaced ? sessions_.ask_for_requests() : 0)
      out.emit(RequestsWanted{.count = count});
    pacing_.record(view, out);
  }

 private:
  /// A question has another number than the request that may follow it, so that late answers to it mean nothing then.
  static constexpr std::uint64_t kQuestion = kUnorderedReadBit;

  static constexpr TimerKey retry_of(std::uint32_t rank) { return {.id = rank}; }

  explicit ConsensusClient(ClientParts parts)
      : settings_(parts.settings),
        quorum_(std::move(parts.quorum)),
        sessions_(std::move(parts.sessions)),
        routing_(std::move(parts.routing)),
        hints_(std::move(parts.hints)),
        retries_(parts.retries),
        pacing_(std::move(parts.pacing)),
        proposals_(std::move(parts.proposals)),
        refusals_(std::move(parts.refusals)),
        bundles_(std::move(parts.bundles)),
        mempool_(settings_.mempool.count > 0 ? std::make_unique<Mempool>(settings_.mempool, pacing_) : nullptr) {}

  // Sending.

  void on_sealed(const View& view, const SealedBundle& bundle, Outbox& out) {
    if (!mempool_) return submit(view, Request{bundle.number(), bundle.bytes}, out);
    mempool_->spread(
        view, {.number = bundle.number(), .transactions = bundle.transactions.size(), .body = {bundle.bytes}}, out);
    submit_certified(view, out);
  }

  void submit_certified(const View& view, Outbox& out) {
    while (const std::optional<Request> certified = mempool_->take_certified()) submit(view, *certified, out);
  }

  /// Requires ascending numbers, because replicas skip a request that follows a later one of its session.
  void submit(const View& view, const Request& wanted, Outbox& out) {
    sessions_.offer(wanted);
    issue_waiting(view, out);
    if (settings_.reports_queue && sessions_.has_waiting()) out.emit(RequestQueued{.request = wanted.number});
  }

  void issue_waiting(const View& view, Outbox& out) {
    while (OpenRequest* request = sessions_.open_next()) {
      retries_.on_new_request();
      if (proposals_) attach(proposals_->of_request(request->wanted.number), request->wanted, out);
      const bool reads =
          settings_.read_only != Probability() && !request->wanted.subject && view.random.hits(settings_.read_only);
      if (reads && settings_.unordered_reads)
        ask(view, *request, out);
      else
        order(view, *request, out, reads);
    }
  }

  static void attach(const NamedProposal& proposal, Request& wanted, Outbox& out) {
    wanted.subject = proposal.digest;
    out.emit(
        ProposalAttached{.request = wanted.number, .proposal = proposal.name, .operation_bytes = wanted.payload_bytes});
  }

  /// How replicas know the request that the session wants.
  static std::uint64_t number(const View& view, const OpenRequest& request) {
    return ClientSession{view.self, request.attempt.session}.number(request.wanted.number);
  }

  /// Issues what a session wants as a question that need not be ordered.
  void ask(const View& view, OpenRequest& request, Outbox& out) {
    const Request wanted = request.wanted;
    const auto query = view.crypto.sign(ClientQuery{
        .client = view.self, .number = number(view, request) | kQuestion, .operation = {wanted.payload_bytes}});
    sessions_.issue(request.attempt.session, query, query->number, true, view.now);
    out.emit(RequestIssued{.request = wanted.number, .digest = Digest::of(query->encode().bytes), .read_only = true});
    if (!settings_.quorum_reads) return send_first(view, request, out);
    out.broadcast(settings_.replicas, query);
    pacing_.set_timer(retry_of(request.attempt.session), settings_.retry, out);
  }

  /// Issues what a session wants as a request that is ordered.
  void order(const View& view, OpenRequest& request, Outbox& out, bool read_only = false) {
    leave_queue(request.attempt.session, out);
    const Request wanted = request.wanted;
    const auto transactions = bundles_ ? bundles_->stated_count(wanted.number) : std::nullopt;
    const ClientRequestPtr message = view.crypto.sign(ClientRequest{.client = view.self,
                                                                    .number = number(view, request),
                                                                    .operation = {wanted.payload_bytes},
                                                                    .subject = wanted.subject,
                                                                    .transactions = transactions});
    sessions_.issue(request.attempt.session, message, message->number, false, view.now);
    if (bundles_)
      out.emit(BundleIssued{
          .request = wanted.number, .transactions = transactions.value_or(1), .operation_bytes = wanted.payload_bytes});
    out.emit(RequestIssued{.request = wanted.number, .digest = message->digest(), .read_only = read_only});
    send_first(view, request, out);
  }

  void send_first(const View& view, OpenRequest& request, Outbox& out) {
    out.put(
        Send{routing_.first_copy(request.attempt, true_time(view), retries_.is_stalled(view.now)), request.message});
    pacing_.set_timer(retry_of(request.attempt.session), settings_.retry, out);
  }

  // Waiting for equal replies.

  void on_reply(const View& view, const Message& message, const ClientReply& reply, Outbox& out) {
    if (!settings_.replicas.contains(message.from)) return;
    const std::uint32_t replica = settings_.replicas.rank(message.from);
    routing_.on_reply(replica, view.now);
    if (reply.client != view.self) return;
    const std::uint32_t rank = ClientSession::of(reply.client, reply.number).rank;
    OpenRequest* request = sessions_.find(rank);
    if (!request || reply.number != request->attempt.number)
      return retries_.on_stale_reply(view.now, rank, reply.number, replica);
    if (reply.subject != request->wanted.subject || !view.crypto.verify(reply, message.from)) return;
    const ReplyQuorum::Tally tally = quorum_.add(request->replies, replica, reply.result);
    if (tally == ReplyQuorum::Tally::accepted) return believe(view, *request, reply, message, out);
    if (tally == ReplyQuorum::Tally::split && request->is_query) order(view, *request, out);
  }

  void believe(const View& view, const OpenRequest& request, const ClientReply& reply, const Message& carrier,
               Outbox& out) {
    const RequestAttempt& attempt = request.attempt;
    const std::uint64_t reply_bytes =
        attempt.retries > 0 ? carrier.body->encode().wire_bytes() + settings_.header_bytes : 0;
    hints_.on_result(settings_.replicas.rank(carrier.from));
    routing_.on_result(attempt, reply.view, view.now);
    for (const std::uint32_t suspended :
         retries_.on_result(view.now, attempt, request.replies.replied.voters(), reply_bytes, sessions_.open()))
      out.set_timer(retry_of(suspended), Duration::zero());
    leave_queue(attempt.session, out);
    out.cancel_timer(retry_of(attempt.session));
    out.emit(RequestCompleted{.request = request.wanted.number, .result = reply.result});
    if (bundles_) bundles_->complete(request.wanted.number, out);
    sessions_.close(attempt.session);
    issue_waiting(view, out);
  }

  // Waiting for equal refusals.

  void on_refusal(const View& view, AgentId from, const ConsensusRefusal& refusal, Outbox& out) {
    if (!refusals_ || !settings_.replicas.contains(from)) return;
    const OpenRequest* request = sessions_.find(ClientSession::of(view.self, refusal.number).rank);
    const auto* sent = request ? request->message->as<ClientRequest>() : nullptr;
    if (!sent || sent->digest() != refusal.request_digest || !view.crypto.verify(refusal, from)) return;
    const RefusalVotes::Tally tally = refusals_->add(request->attempt, settings_.replicas.rank(from), refusal.reason);
    if (tally == RefusalVotes::Tally::accepted) return accept_refusal(view, *request, refusal, out);
    if (tally == RefusalVotes::Tally::first && !routing_.asks_all())
      out.broadcast(settings_.replicas, request->message);
  }

  void accept_refusal(const View& view, const OpenRequest& request, const ConsensusRefusal& refusal, Outbox& out) {
    const std::uint32_t session = request.attempt.session;
    routing_.on_refused(request.attempt);
    for (const std::uint32_t woken : retries_.on_refused(session)) out.set_timer(retry_of(woken), Duration::zero());
    leave_queue(session, out);
    out.cancel_timer(retry_of(session));
    out.emit(RefusalAccepted{
        .request = request.wanted.number, .request_digest = refusal.request_digest, .reason = refusal.reason});
    if (bundles_) bundles_->fail(request.wanted.number, out);
    sessions_.close(session);
    issue_waiting(view, out);
  }

  // Retrying.

  /// If the oldest of the queued requests waits no longer, the next one takes its place and is examined at once.
  void on_timer(const View& view, std::uint32_t expired, Outbox& out) {
    std::optional<std::uint32_t> session = expired;
    while (session && sessions_.find(*session)) {
      const std::optional<std::uint32_t> successor = queued_.leave(*session);
      on_timeout(view, sessions_.at(*session), out);
      session = successor && queued_.is_oldest(*successor) ? successor : std::nullopt;
    }
  }

  void join_queue(const RequestAttempt& attempt, Duration wait, Outbox& out) {
    const auto relieved = queued_.join(retries_.line_of(attempt), attempt.sent_at, attempt.session);
    if (relieved == attempt.session) return;
    if (relieved) out.cancel_timer(retry_of(*relieved));
    out.set_timer(retry_of(attempt.session), wait);
  }

  /// The replicas have answered, so the successor sees a stall after `retry` at the earliest.
  void leave_queue(std::uint32_t session, Outbox& out) {
    if (const auto successor = queued_.leave(session)) out.set_timer(retry_of(*successor), settings_.retry);
  }

  void on_timeout(const View& view, OpenRequest& request, Outbox& out) {
    if (request.is_query && settings_.quorum_reads) return order(view, request, out);
    retries_.set_hinted_rate(hints_.rate(view.now), request.attempt.bytes);
    const CopyPosition position = routing_.position(request.attempt, view.now);
    const RetryDecision decision = retries_.on_timeout(view.now, request.attempt, position, sessions_.open());
    switch (decision.action) {
      case RetryDecision::Action::wait: return out.set_timer(retry_of(decision.session), decision.until - view.now);
      case RetryDecision::Action::queue: return join_queue(request.attempt, decision.until - view.now, out);
      case RetryDecision::Action::redirect: request.attempt.note_retry(view.now); return send_first(view, request, out);
      case RetryDecision::Action::resend: return resend(view, sessions_.at(decision.session), out);
      case RetryDecision::Action::suspend: return;
    }
  }

  void resend(const View& view, OpenRequest& request, Outbox& out) {
    RequestAttempt& attempt = request.attempt;
    const std::size_t open = sessions_.open();
    routing_.leave_replica(attempt, view.now,
                           retries_.suspects_replica(attempt, routing_.position(attempt, view.now), open));
    if (const std::optional<Recipients> chosen = routing_.retry(attempt, true_time(view)))
      out.put(Send{*chosen, request.message});
    else
      pacing_.broadcast_again(view, settings_.replicas, request.message, attempt.sent_at, out);
    const Duration link_time = pacing_.transmission(retries_.round_bytes(attempt, routing_.fan_out(attempt), open));
    attempt.note_retry(view.now);
    pacing_.set_timer(retry_of(attempt.session), retries_.on_resent(attempt, link_time, open), out);
  }

  const ClientSettings settings_;
  const ReplyQuorum quorum_;
  ClientSessions sessions_;
  RequestRouting routing_;
  CongestionHints hints_;
  RetryPolicy retries_;
  QueuedRequests queued_;
  RetransmitPacing pacing_;
  const std::optional<ProposalList> proposals_;
  const std::unique_ptr<RefusalVotes> refusals_;
  const std::unique_ptr<ClientBundles> bundles_;
  const std::unique_ptr<Mempool> mempool_;
};

const bool registered =
    ProtocolCatalog::add<ConsensusClient>(
        {.name = kConsensusClientName,
         .family = "consensus",
         .summary = "sends the requests of its workload to a group of replicas",
         .traits = {.reads = "workload, workload.payload, crypto",
                    .client = true,
                    .serves = "requests",
                    .idle_when_silent = true,
                    .retry_timer = {"retry", 0},
                    .known_peers = true,
                    .finite_work = true,
                    .serves_if = {kTransactionsKind, "bundle is given or mempool is true"}}}) &&
    declare_promises("consensus_client", {.checks = "progress, external_validity if accept_refusals is given, "
                                                    "justified_refusal if accept_refusals is true, "
                                                    "availability if mempool is true",
                                          .timers = "bundle.wait"}) &&
    declare_flow_describer(kConsensusClientName, client_message_flows) &&
    declare_timers(
        kConsensusClientName,
        {{0, "retry"}, {ClientBundles::kWaitTimer.name, "bundle.wait"}, {Mempool::kRetryTimer.name, "retry"}});

}  // namespace
}  // namespace conclave
