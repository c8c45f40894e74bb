// A client of replicas that agree: Castro and Liskov, "Practical Byzantine Fault Tolerance", OSDI 1999, section 4.1.
//
// It sends a request to the primary and believes a result when f + 1 replicas report it: one of them is honest. If that
// takes too long it sends the request to all replicas, who answer again or pass it on to the primary. Where leaders
// change all the time (HotStuff, Tendermint) it asks all replicas at once, unless it is told otherwise. Where every
// replica proposes, it sends to one of them and moves on to others if that takes too long (replica_choice.hpp).
// If the replicas have stake, it counts their weight: a result needs more than one third of it.
// If their members change, it does not know the current configuration, and accepts that share of any planned one.
//
// One request is under way at a time, or `outstanding` of them, each in a session of its own (client_session.hpp).
// What the workload asks for meanwhile waits. That wait is part of the latency, unless the client is a `closed_loop`.
//
// An open loop opens a session whenever it needs one. During a stall their retries would multiply the load. So while no
// request completes, one is retried as a probe. The others are suspended until a result shows whether they were lost.
//
// Reads need not be ordered (section 5.1): a share of the requests only asks what the state is. All replicas answer at
// once from the state that they have, and a quorum of equal answers is believed. If they differ, because writes are
// under way, the request is ordered like any other. That a read sees every write that was answered before takes a
// quorum for writes too: f + 1 replicas that have executed a write need not meet the quorum of a read. For
// protocols that answer no unordered reads, the client has every read ordered at once. Raft's leader can answer a read
// alone, so there it goes to the leader and is retried like a write.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/clock.hpp"
#include "core/derivation.hpp"
#include "core/estimates/relay_estimate.hpp"
#include "core/groups/group_stake.hpp"
#include "core/member_plan.hpp"
#include "core/promises.hpp"
#include "core/quorum.hpp"
#include "core/stake.hpp"
#include "core/work/unpaced_workload.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "protocols/consensus/common_options.hpp"
#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/replica_choice.hpp"
#include "protocols/consensus/replica_queues.hpp"
#include "protocols/consensus/resilience.hpp"
#include "protocols/consensus/retry_backoff.hpp"
#include "protocols/consensus/retry_storm.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/request_queued.hpp"

namespace conclave {

/// Who hears of a request first.
enum class Asked { leader, all, nearest, spread };
template <>
struct Choices<Asked> {
  static constexpr std::pair<Asked, std::string_view> kNames[] = {
      {Asked::leader, "leader"}, {Asked::all, "all"}, {Asked::nearest, "nearest"}, {Asked::spread, "spread"}};
};

enum class ClientReads : std::uint8_t { ordered, unordered };
template <>
struct Choices<ClientReads> {
  static constexpr std::pair<ClientReads, std::string_view> kNames[] = {{ClientReads::ordered, "ordered"},
                                                                        {ClientReads::unordered, "unordered"}};
};

namespace {

constexpr std::string_view kConsensusClientName = "consensus_client";

/// If leaders rotate, a request that one replica alone has waits until that one leads.
Asked usually_asked(const Group& replicas) {
  if (replica_traits(replicas).every_replica_proposes) return Asked::nearest;
  return replica_traits(replicas).rotates_leader ? Asked::all : Asked::leader;
}

/// Nothing unless the client chooses one replica for each request.
std::optional<ReplicaChoice> choice_of_replicas(Asked ask, Duration retry, const Deployment& deployment,
                                                AgentRange replicas) {
  if (ask != Asked::nearest && ask != Asked::spread) return std::nullopt;
  std::vector<Duration> distances(replicas.count);
  const NetworkEstimate& direct = direct_estimate(deployment.estimate);
  for (std::uint32_t rank = 0; ask == Asked::nearest && rank < replicas.count; rank++)
    distances[rank] = direct.latency(deployment.self, replicas[rank]);
  return ReplicaChoice(std::move(distances), deployment.group.agents.rank(deployment.self), retry);
}

/// The weight of the equal replies that a result needs.
std::uint64_t replies_needed(const Stake& stake, std::uint32_t f, bool quorum) {
  if (!quorum) return stake.witness(f);
  return stake.weighted() ? stake.quorum() : byzantine_quorum(stake.members(), f);
}

bool only_leader_replies(const Group& replicas) {
  return replica_traits(replicas).votes == VotePattern::to_leader;
}

bool executes_requests(const Group& group) {
  const Traits& traits = traits_of(ProtocolKind::kName, group.protocol);
  return traits.replica.executes_requests && !traits.client;
}

/// The names of the consensus protocols that execute requests, for a message.
std::string replica_protocols() {
  std::string names;
  for (const ComponentInfo& each : all_components()) {
    const ReplicaTraits& replica = each.traits.replica;
    if (each.kind == ProtocolKind::kName && replica.quorum != QuorumRule::undeclared && replica.executes_requests)
      names += fmt::format("{}`{}`", names.empty() ? "" : ", ", each.name);
  }
  return names;
}

/// How a client sends its reads; nothing if it sends them as writes.
std::optional<ClientReads> reads_with(std::optional<ClientReads> given, const NetworkEstimate& estimate,
                                      const Group& replicas) {
  if (given) return given;
  if (!replica_traits(replicas).orders_reads) return ClientReads::unordered;
  const auto served = configured_option<std::string>(estimate, replicas, "reads");
  if (!served) return std::nullopt;
  return *served == "log" ? ClientReads::ordered : ClientReads::unordered;
}

/// True if reads are answered by a quorum of replicas, each from its own state.
bool reads_by_quorum(Probability read_only, std::optional<ClientReads> reads, const Group& replicas) {
  return read_only != Probability() && reads == ClientReads::unordered && !only_leader_replies(replicas);
}

/// The time that a request waits for disks. Each sync on its way can wait for one that is in progress.
Duration disk_latency(const Deployment& deployment, const Group& replicas) {
  const std::uint64_t syncs = replica_traits(replicas).syncs;
  return repeated(deployment.estimate.of(replicas.agents).sync, 2 * syncs) + client_load(deployment, replicas).writing;
}

/// The fault-free time from a request to its result, if every session of a closed loop has a request ahead of it. A
/// protocol without traits is assumed to vote twice among all replicas, as PBFT does.
Duration request_latency(const Deployment& deployment, const Group& replicas, std::uint32_t outstanding) {
  constexpr std::uint64_t kVoteBytes = 140;
  const PathEstimate peers = deployment.estimate.between(replicas.agents, replicas.agents);
  const PathEstimate back = deployment.estimate.between(replicas.agents, deployment.group.agents);
  const ClientLoad load = client_load(deployment, replicas);
  const MessageEstimate vote{.bytes = kVoteBytes, .signatures = 1};
  const MessageEstimate request{.bytes = load.request_bytes, .signatures = 1};
  const MessageEstimate mean{.bytes = load.mean_request_bytes, .signatures = 1};
  const ReplicaTraits& traits = replica_traits(replicas);
  const std::uint64_t sessions = std::max<std::uint64_t>(load.closed_sessions, 1);
  const std::uint64_t copies = sessions * (traits.every_replica_proposes ? 1 : replicas.agents.count);
  const Duration proposals = std::max(peers.broadcast(mean, copies), peers.broadcast(request)) + load.burst;
  if (only_leader_replies(replicas)) return 2 * back.message(request) + proposals + peers.fan_in({.bytes = kVoteBytes});
  const std::uint64_t replies = std::min<std::uint64_t>(outstanding, sessions) * replicas.agents.count;
  const Duration voting = repeated(
      traits.votes == VotePattern::through_leader ? peers.fan_in(vote) + peers.broadcast(vote) : peers.all_to_all(vote),
      traits.phases);
  return back.reversed().broadcast(request) + proposals + voting + back.fan_in(vote, replies);
}

/// The time that the busiest replica spends if every client retries one request. A fixed leader also receives the
/// copies that the others relay.
Duration retry_round_cost(const Deployment& deployment, const Group& replicas, bool counts_link) {
  const AgentsEstimate replica = deployment.estimate.of(replicas.agents);
  const std::uint64_t copies = usually_asked(replicas) == Asked::leader ? replica.count : 1;
  const std::uint64_t bytes = deployment.estimate.of(deployment.group.agents).payload_bytes + kRequestOverheadBytes;
  const Duration processing =
      replica.handling + replica.verify + repeated(duplicate_cost(deployment, replicas), copies - 1);
  return repeated(std::max(processing, counts_link ? replica.transmission(copies * bytes) : Duration::zero()),
                  std::max<std::uint64_t>(client_count(deployment, replicas), 1));
}

/// The time that a request occupies a replica's link while a fault limits it. It is zero without such a fault.
Duration limited_request_time(const Deployment& deployment, AgentRange replicas) {
  const PathEstimate peers = deployment.estimate.between(replicas, replicas);
  if (peers.bandwidth_share.lowest >= 1) return Duration::zero();
  const std::uint64_t bytes = deployment.estimate.of(deployment.group.agents).payload_bytes + kRequestOverheadBytes;
  const Duration unlimited = AgentsEstimate{.bandwidth = peers.bandwidth}.transmission(bytes);
  return std::chrono::duration_cast<Duration>(unlimited / peers.bandwidth_share.lowest);
}

/// The longest `retry` that does not dominate a failover.
Duration retry_for_failover(Asked ask, const NetworkEstimate& estimate, const Group& replicas) {
  const auto timeout = configured_option<Duration>(estimate, replicas, leader_timeout_option(estimate, replicas));
  if (ask == Asked::all || !timeout) return kLongestDuration;  // the next leader has the request already
  if (ask != Asked::leader) return *timeout;                   // the chosen replica may itself be waiting for a leader
  // Followers that miss heartbeats elect a leader, for which the client only polls. Backups suspect theirs after a
  // retry.
  return *timeout / (only_leader_replies(replicas) ? 4 : 2);
}

/// A `retry` that outwaits a backlog, or else lets the retries of all clients take a tenth of a replica's time.
Duration retry_for_backlog(Duration backlog, Duration round_cost) {
  return std::min(retransmission_period(backlog), repeated(round_cost, 10));
}

/// One of many clients cannot tell a queue from a dead leader, and even one retry of each can congest the replicas. So
/// it outwaits the backlog of an overload, and the queue that forms while all clients look for a new leader.
Duration retry_among_many(const ClientLoad& load, const Deployment& deployment, const Group& replicas) {
  const Duration backlog =
      retry_for_backlog(longest_backlog(deployment, replicas), retry_round_cost(deployment, replicas, true));
  if (replica_traits(replicas).every_replica_proposes) return backlog;
  const Duration cost = duplicate_cost(deployment, replicas),
                 round = repeated(cost, client_count(deployment, replicas));
  return std::max(backlog, repeated(cost, static_cast<std::uint64_t>(load.arrivals_per_s * seconds(round))));
}

class ConsensusClient final : public Protocol {
 public:
  struct Options {
    std::string replicas = "replica";
    std::optional<std::uint32_t> f;
    std::optional<Asked> ask;
    Duration retry = std::chrono::seconds(1);
    std::optional<std::uint32_t> outstanding;
    Probability read_only;
    std::optional<ClientReads> reads;
    bool quorum_replies = false;
    RetransmitMode retransmit = RetransmitMode::paced;
    std::optional<bool> closed_loop;  ///< read by observe/consensus/request_ledger.hpp
    std::optional<bool> extend_retry;
    std::optional<bool> follow_failover;
    static const ParamTable& params() {
      static const auto table = with_common_params(
          Params<Options>()
              .add("replicas", &Options::replicas, "name of the group that executes the requests")
              .add("f", &Options::f,
                   "number of Byzantine replicas to tolerate: a result needs f + 1 equal replies. By default the "
                   "maximum for the group, or 0 if its protocol tolerates only crashes. If the group has `stake`, a "
                   "result needs more than a third of that instead")
              .add("ask", &Options::ask,
                   "which replicas receive a new request. With `nearest` and `spread` it is one replica, and others "
                   "after a timeout. By default `nearest` if every replica proposes, `all` for protocols with rotating "
                   "leaders, such as `hotstuff`, otherwise `leader`")
              .add("retry", &Options::retry,
                   "time without a result after which the request is sent again, to all replicas unless `ask` is "
                   "`nearest` or `spread`. If not set, at least 1.5 "
                   "times the estimated latency of a request at the offered load",
                   {.least = std::chrono::nanoseconds(1)})
              .add("extend_retry", &Options::extend_retry,
                   "postpone a retry while earlier requests of this client complete and no later one has, which "
                   "shows a backlog and not a loss. By default true under an open loop, unless `retry` is set")
              .add("follow_failover", &Options::follow_failover,
                   "a `retry` that is not set follows the replicas: it is a part of their leader timeout up to 1s, "
                   "unless "
                   "the latency or the backlog of many clients needs more. Retries also back off if those of all "
                   "clients would load a "
                   "replica's link")
              .add("outstanding", &Options::outstanding,
                   "maximum number of concurrent requests; the agent acts as that many clients on one host and link. "
                   "If not set, 1; but each request is sent at once if the workload has `rate`, `arrivals`, "
                   "`phase`, `burst`, `profile`, `replay` or `every`",
                   {.least = 1, .most = kSessionsMax})
              .add("closed_loop", &Options::closed_loop,
                   "whether a request counts as offered only when the client issues it, so that its wait for a free "
                   "session is not part of its latency or of `progress`. By default true if the workload's `every` is "
                   "at most 1us. Stating true keeps all sessions busy unless the workload states a pace")
              .add("read_only", &Options::read_only,
                   "share of requests that are reads. `pbft` answers them without ordering, which implies "
                   "`quorum_replies`; `raft` follows its option `reads`; the other protocols order them like "
                   "writes")
              .add("reads", &Options::reads,
                   "`ordered`: reads go through the log, and results count them apart from writes. `unordered`: "
                   "replicas answer them from their state. By default as the replicas' protocol serves them")
              .only_if("read_only is not 0%")
              .add("quorum_replies", &Options::quorum_replies,
                   "accept a result after a quorum of equal replies instead of f + 1; if any client reads, all clients "
                   "need this"));
      return table;
    }
  };

  ConsensusClient(const Options& options, const Deployment& deployment)
      : replicas_(deployment.roster.find(options.replicas)->agents),
        stake_(*deployment.roster.find(options.replicas)),
        plan_(deployment.roster.find(options.replicas)->plan),
        trusts_replicas_(tolerates_only_crashes(*deployment.roster.find(options.replicas))),
        f_(options.f.value_or(most_liars(*deployment.roster.find(options.replicas)))),
        reads_(reads_with(options.reads, deployment.estimate, *deployment.roster.find(options.replicas))),
        read_only_(reads_ ? options.read_only : Probability()),
        quorum_reads_(reads_by_quorum(read_only_, reads_, *deployment.roster.find(options.replicas))),
        needs_quorum_(options.quorum_replies || quorum_reads_),
        witnesses_(replies_needed(stake_, f_, needs_quorum_)),
        ask_(options.ask.value_or(usually_asked(*deployment.roster.find(options.replicas)))),
        first_leader_(first_leader_rank(deployment.estimate, *deployment.roster.find(options.replicas))),
        retry_(options.retry),
        header_bytes_(deployment.estimate.between(replicas_, deployment.group.agents).header_bytes),
        extends_retry_(options.extend_retry.value_or(false)),
        watches_for_storm_(!extends_retry_ ||
                           !client_load(deployment, *deployment.roster.find(options.replicas)).open_loop),
        probes_(extends_retry_ && options.retransmit == RetransmitMode::paced &&
                utilisation_of(options, deployment) >= kProbingLoadMin),
        pacing_(options.retransmit, retry_, deployment, *deployment.roster.find(options.replicas)),
        backoff_(retry_, pacing_.paced() ? round_cost_of(options, deployment) : Duration::zero()),
        storm_(retry_, replicas_.count, leader_timeout(deployment.estimate, *deployment.roster.find(options.replicas)),
               limited_request_time(deployment, replicas_)),
        choice_(choice_of_replicas(ask_, retry_, deployment, replicas_)),
        reports_queue_(deployment.group.protocol != kConsensusClientName && !options.closed_loop.value_or(false)),
        unpaced_(deployment.group.protocol == kConsensusClientName &&
                 is_unpaced(offer_schedule(deployment.estimate, deployment.self))),
        sessions_max_(options.outstanding.value_or(1)) {
    if (const Group& replicas = *deployment.roster.find(options.replicas);
        !options.outstanding && is_open_loop(deployment, replicas)) {
      sessions_max_ = kSessionsMax;
      if (pacing_.paced()) usual_open_ = default_sessions(deployment, replicas);
    }
    if (probes_ && choice_ && replica_traits(*deployment.roster.find(options.replicas)).every_replica_proposes)
      queues_.emplace(replicas_.count, retry_);
  }

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    const Group* group = deployment.roster.find(options.replicas);
    const Value* key = written.find("replicas");
    if (!group) {
      std::vector<std::string> names;
      for (const Group& known : deployment.roster.groups()) names.push_back(known.name);
      diagnostics.error(key ? key->at : written.at, fmt::format("there is no group `{}` of replicas", options.replicas),
                        suggestion(options.replicas, names));
    } else if (!executes_requests(*group)) {
      diagnostics.error(
          key ? key->at : written.at,
          fmt::format("the group `{}` runs `{}`, which executes no requests", group->name, group->protocol),
          fmt::format("expected a group with one of {}", replica_protocols()));
    } else if (const Value* bound = written.find("f"); bound && options.f && group->plan) {
      diagnostics.error(bound->at,
                        fmt::format("`f` is fixed, but the group `{}` has `members` or `changes`", group->name),
                        "remove `f`: each configuration has its own fault bound");
    } else if (reject_f_with_stake(options.f, *group, written, diagnostics)) {
      return;
    } else if (only_leader_replies(*group) && group->agents.count > 1 && (options.quorum_replies || options.f > 0U)) {
      const std::string_view option = options.quorum_replies ? "quorum_replies" : "f";
      const Value* given = written.find(option);
      diagnostics.error(
          given ? given->at : written.at,
          fmt::format("`{}` waits for several replies, but with `{}` only the leader replies", option, group->protocol),
          fmt::format("remove `{}`", option));
    } else if (options.reads == ClientReads::unordered && usually_asked(*group) != Asked::leader) {
      const Value* given = written.find("reads");
      diagnostics.error(
          given ? given->at : written.at,
          fmt::format("`{}` answers no unordered reads, because it orders every request", group->protocol),
          "use `reads: ordered`, or replicas with `pbft` or `raft`");
    } else if (options.f && *options.f > most_faulty(group->agents.count)) {
      const Value* f = written.find("f");
      diagnostics.error(f ? f->at : written.at,
                        fmt::format("{} replicas cannot tolerate f = {}", group->agents.count, *options.f),
                        fmt::format("n >= 3f + 1: at least {} replicas are needed", least_replicas(*options.f)));
    }
  }

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    // A shorter `retry` costs traffic but still works, so there is no warning.
    const Group& replicas = *deployment.roster.find(options.replicas);
    if (!options.outstanding && !is_open_loop(deployment, replicas)) options.outstanding = 1;
    const std::uint32_t open = options.outstanding ? *options.outstanding : default_sessions(deployment, replicas);
    const Duration latency = request_latency(deployment, replicas, open) + disk_latency(deployment, replicas) +
                             commit_pause(deployment.estimate, replicas);
    const ClientLoad load = client_load(deployment, replicas);
    const Duration loaded = std::max(latency, load.latency_under_open_loops);
    if (options.follow_failover == true && !derivation.given("retry")) {
      const Duration wanted =
          retry_for_failover(options.ask.value_or(usually_asked(replicas)), deployment.estimate, replicas);
      options.retry =
          std::min(options.retry, rounded_up(std::max({wanted, repeated(loaded, kLatenciesPerRetry), Duration(1)})));
      derivation.at_least("retry", options.retry, retry_among_many(load, deployment, replicas));
    }
    derivation.at_least("retry", options.retry, retransmission_period(loaded));
    if (!options.extend_retry) options.extend_retry = load.open_loop && !derivation.given("retry");
    allow_for_limited_links(options, deployment, derivation);
    if (const Duration every = deployment.estimate.of(deployment.group.agents).every;
        options.closed_loop == true && derivation.given("outstanding") && repeated(every, open) > 2 * latency)
      derivation.note("closed_loop", fmt::format("does not measure the peak throughput, because the workload offers "
                                                 "each client only one request every {}",
                                                 rounded(every)));
    warn_about_peers(options, deployment, derivation);
  }

  /// Options of other groups that weaken this client's results or delay its requests.
  static void warn_about_peers(const Options& options, const Deployment& deployment, Derivation& derivation) {
    const Group& replicas = *deployment.roster.find(options.replicas);
    const NetworkEstimate& estimate = deployment.estimate;
    if (options.ask && options.ask != Asked::all &&
        configured_option<std::string>(estimate, replicas, "proposals") == "digests")
      derivation.warn("ask",
                      fmt::format("is `{}`, but `proposals: digests` needs `all`: replicas must fetch every block",
                                  ParamType<Asked>::write(*options.ask).text));
    if (options.quorum_replies ||
        reads_by_quorum(options.read_only, reads_with(options.reads, estimate, replicas), replicas))
      return;
    for (const Group* naming : estimate.groups_naming(deployment.roster, replicas)) {
      const Group& other = *naming;
      const auto reads = configured_option<Probability>(estimate, other, "read_only").value_or(Probability());
      const auto mode = reads_with(configured_option<ClientReads>(estimate, other, "reads"), estimate, replicas);
      if (configured_option<std::string>(estimate, other, "replicas") == options.replicas &&
          reads_by_quorum(reads, mode, replicas))
        return derivation.warn("quorum_replies",
                               fmt::format("is not set, so the reads of `{}` can miss completed writes", other.name));
    }
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input,
        [&](const Request& wanted) {
          asked_for_ -= asked_for_ > 0;
          waiting_.push_back(wanted);
          issue_waiting(view, out);
          if (reports_queue_ && !waiting_.empty()) out.emit(RequestQueued{.request = wanted.number});
        },
        [&](const Message& message) {
          if (const auto reply = reply_in(message.body)) on_reply(view, message, *reply, out);
        },
        [&](const Restarted&) {  // timers went with the host, and answers that came meanwhile
          probe_.reset();
          suspended_.clear();
          asked_for_ = 0;
          for (std::uint32_t rank = 0; rank < sessions_.size(); rank++)
            if (sessions_[rank].awaited() != 0) out.set_timer(retry_of(rank), retry_);
        },
        [&](const TimerFired& timer) {
          const auto rank = static_cast<std::uint32_t>(timer.key.id);
          if (rank >= sessions_.size()) return;  // of an earlier incarnation
          if (sessions_[rank].query && quorum_reads_) return order(view, rank, out);
          if (sessions_[rank].awaited() == 0) return;
          if (pacing_.paced() && !extends_retry())
            storm_.on_overdue(view.now, view.now - sessions_[rank].issued_at, requests_of_all_clients(),
                              completed_at_.has_value());
          if (const Time due = end_of_patience(view.now, sessions_[rank]); due > view.now)
            return out.set_timer(retry_of(rank), due - view.now);
          if (!waits_in_backlog(view, sessions_[rank])) return on_overdue(view, rank, out);
          out.set_timer(retry_of(rank), *completed_at_ + retry_ - view.now);
        });
    if (unpaced_) ask_for_requests(out);
    pacing_.record(view, out);
  }

 private:
  /// One request under way at a time.
  struct Session {
    Request wanted{};
    ClientRequestPtr request;                  ///< as a request that is ordered
    std::shared_ptr<const ClientQuery> query;  ///< or as a question
    WeightedVotes replied;
    std::map<Digest, WeightedVotes> replies;  ///< who reported which result
    std::uint64_t retries = 0;
    std::optional<std::uint32_t> chosen;  ///< the replica that has received the latest copy, if only one has
    Time issued_at{};
    Time sent_at{};          ///< of the latest copy
    std::uint64_t view = 0;  ///< whose leader has received the first copy

    /// The number that an answer must name; 0 if none is awaited.
    std::uint64_t awaited() const { return query ? query->number : request ? request->number : 0; }
    /// The largest weight that agrees on a result.
    std::uint64_t agreed() const {
      std::uint64_t most = 0;
      for (const auto& [result, voters] : replies) most = std::max(most, voters.weight());
      return most;
    }
  };

  /// A request of a backlog that has completed without a retry.
  struct FirstTry {
    Time sent_at;
    Time completed_at;
  };

  /// A question has another number than the request that may follow it, so that late answers to it mean nothing then.
  static constexpr std::uint64_t kQuestion = kUnorderedReadBit;

  /// The wait between retries of a request above one packet grows to this many times `retry`, whatever they cost.
  static constexpr std::uint64_t kPeriodsMax = 8;

  /// A `retry` that follows the failover is at least this many times the expected latency.
  static constexpr std::uint64_t kLatenciesPerRetry = 3;

  /// Below this share of the replicas' capacity, all sessions can afford to retry.
  static constexpr double kProbingLoadMin = 0.05;

  static constexpr TimerKey retry_of(std::uint32_t rank) { return {.id = rank}; }

  /// The time that one request or retry occupies the leader's link while a fault limits it. It is zero unless an open
  /// loop polls for an elected leader: such a client has a short `retry`, and does not watch for retry storms.
  static Duration limited_poll_cost(const Options& options, const Deployment& deployment) {
    const Group& replicas = *deployment.roster.find(options.replicas);
    if (options.retransmit != RetransmitMode::paced || options.extend_retry != true || !only_leader_replies(replicas))
      return Duration::zero();
    const Duration cost = repeated(limited_request_time(deployment, replicas.agents), replicas.agents.count);
    return cost > Duration::zero() && client_load(deployment, replicas).open_loop ? cost : Duration::zero();
  }
  /// Raises a derived `retry` that a request or its queue could outlast on a limited link, and reports the change.
  /// The value also holds outside the fault, so the queue of an overload raises it only to the plain default.
  static void allow_for_limited_links(Options& options, const Deployment& deployment, Derivation& derivation) {
    const Duration cost = limited_poll_cost(options, deployment);
    if (cost == Duration::zero()) return;
    const Duration backlog = longest_limited_backlog(deployment, *deployment.roster.find(options.replicas));
    const Duration queued = std::min(retry_for_backlog(backlog, round_cost_of(options, deployment)), Options().retry);
    const Duration usual = options.retry;
    derivation.at_least("retry", options.retry, std::max(repeated(cost, kLatenciesPerRetry), queued));
    if (options.retry == usual) return;
    derivation.note("retry_raised_by_fault", "retry",
                    fmt::format("is {} instead of {}, so that retries do not congest the links while a fault limits "
                                "the bandwidth; that value holds for the whole run, and can delay a failover",
                                rounded(options.retry), rounded(usual)),
                    {{"value_ns", options.retry}, {"usual_ns", usual}});
  }
  /// The share of the replicas' capacity that open loops take, also while a fault limits the leader's link.
  static double utilisation_of(const Options& options, const Deployment& deployment) {
    const ClientLoad load = client_load(deployment, *deployment.roster.find(options.replicas));
    return std::max(load.utilisation, load.arrivals_per_s * seconds(limited_poll_cost(options, deployment)));
  }
  /// The time that the busiest replica spends on a round of retries. On a limited link, only the clients that issue a
  /// request within one second count. Many idle clients would otherwise let a lost request wait for many seconds.
  static Duration round_cost_of(const Options& options, const Deployment& deployment) {
    const Group& replicas = *deployment.roster.find(options.replicas);
    const Duration usual = retry_round_cost(deployment, replicas, options.follow_failover == true);
    const Duration limited = limited_poll_cost(options, deployment);
    if (limited == Duration::zero()) return usual;
    const auto active = static_cast<std::uint64_t>(std::ceil(client_load(deployment, replicas).arrivals_per_s));
    return std::max(usual, repeated(limited, std::min(active, client_count(deployment, replicas))));
  }

  std::size_t open_requests() const { return sessions_.size() - idle_.size(); }
  std::uint64_t requests_of_all_clients() const { return std::max<std::uint64_t>(pacing_.sessions(), open_requests()); }
  /// True if an open loop has so many requests open that it must pace their retries, at any load and with any `retry`.
  bool has_backlog() const { return open_requests() > usual_open_; }
  bool extends_retry() const { return extends_retry_ || has_backlog(); }
  bool probes() const { return probes_ || has_backlog(); }

  /// Idle sessions come first, because replicas remember a reply for each session that was ever used.
  std::uint32_t take_session() {
    if (idle_.empty()) {
      sessions_.emplace_back();
      return static_cast<std::uint32_t>(sessions_.size() - 1);
    }
    const std::uint32_t rank = idle_.back();
    idle_.pop_back();
    return rank;
  }

  void ask_for_requests(Outbox& out) {
    const std::size_t taken = open_requests() + waiting_.size() + asked_for_;
    if (taken >= sessions_max_) return;
    const auto count = static_cast<std::uint32_t>(sessions_max_ - taken);
    asked_for_ += count;
    out.emit(RequestsWanted{.count = count});
  }

  void issue_waiting(const View& view, Outbox& out) {
    while (!waiting_.empty() && open_requests() < sessions_max_) {
      const std::uint32_t rank = take_session();
      sessions_[rank].wanted = waiting_.front();
      waiting_.pop_front();
      untested_before_ = {};
      const bool reads = read_only_ != Probability() && !sessions_[rank].wanted.subject && view.random.hits(read_only_);
      reads&& reads_ == ClientReads::unordered ? ask(view, rank, out) : order(view, rank, out, reads);
    }
  }

  /// How replicas know the request that the session wants.
  std::uint64_t number(const View& view, std::uint32_t rank) const {
    return ClientSession{view.self, rank}.number(sessions_[rank].wanted.number);
  }

  /// Issues what a session wants as a question that need not be ordered.
  void ask(const View& view, std::uint32_t rank, Outbox& out) {
    const Request wanted = sessions_[rank].wanted;
    const auto query = view.crypto.sign(ClientQuery{
        .client = view.self, .number = number(view, rank) | kQuestion, .operation = {wanted.payload_bytes}});
    sessions_[rank] = {.wanted = wanted, .query = query, .issued_at = view.now, .sent_at = view.now, .view = view_};
    out.emit(RequestIssued{.request = wanted.number, .digest = Digest::of(query->encode().bytes), .read_only = true});
    quorum_reads_ ? out.broadcast(replicas_, query) : send_first(view, sessions_[rank], query, out);
    pacing_.set_timer(retry_of(rank), retry_, out);
  }

  /// Issues what a session wants as a request that is ordered.
  void order(const View& view, std::uint32_t rank, Outbox& out, bool read_only = false) {
    const Request wanted = sessions_[rank].wanted;
    const ClientRequestPtr request = view.crypto.sign(ClientRequest{.client = view.self,
                                                                    .number = number(view, rank),
                                                                    .operation = {wanted.payload_bytes},
                                                                    .subject = wanted.subject});
    sessions_[rank] = {.wanted = wanted, .request = request, .issued_at = view.now, .sent_at = view.now, .view = view_};
    out.emit(RequestIssued{.request = wanted.number, .digest = request->digest(), .read_only = read_only});
    send_first(view, sessions_[rank], request, out);
    pacing_.set_timer(retry_of(rank), retry_, out);
  }

  /// The rank of the last known leader. If the plan excludes it by now and it has not replied lately, that of a member.
  std::uint32_t presumed_leader(const View& view) const {
    const auto leader = static_cast<std::uint32_t>((first_leader_ + view_) % replicas_.count);
    if (!plan_ || (completed_at_ && view.now - *completed_at_ < retry_)) return leader;
    const PlanStage stage = plan_->due_at(true_time(view));
    return plan_->is_member(leader, stage) ? leader : plan_->first_member(stage);
  }

  void send_first(const View& view, Session& session, const RecordPtr& request, Outbox& out) {
    if (choice_) {
      if (plan_) choice_->prefer_members(plan_->stake(plan_->due_at(true_time(view))));
      session.chosen = choose_replica();
      out.send(replicas_[*session.chosen], request);
    } else if (ask_ == Asked::all) {
      out.broadcast(replicas_, request);
    } else {
      out.send(replicas_[presumed_leader(view)], request);
    }
  }

  std::uint32_t choose_replica() {
    if (!queues_) return choice_->next();
    const std::uint32_t replica = queues_->disturbed() ? choice_->least_loaded(queues_->lengths()) : choice_->next();
    queues_->sent(replica);
    return replica;
  }

  /// True if the requests at other replicas have fared no better than this overdue one.
  bool all_queues_stalled(const Session& session) const {
    return queues_ && choice_->takes_turns() && !overtaken(session);
  }

  /// To avoid a replica for a stall of its whole group would leave its link unused while the backlog drains.
  void leave_replica(const View& view, Session& session) {
    const std::uint32_t replica = *std::exchange(session.chosen, std::nullopt);
    if (queues_) queues_->timed_out(replica);
    if (session.retries > 0 || !all_queues_stalled(session)) choice_->avoid(replica, view.now);
  }

  /// A client that chooses its replicas sends to 1, 4, 16 and so on, until that would be all. Returns their number.
  std::uint64_t send_again(const View& view, Session& session, Outbox& out) {
    const RecordPtr request = session.query ? RecordPtr(session.query) : session.request;
    if (session.chosen) leave_replica(view, session);
    const std::uint64_t count = std::uint64_t{1} << 2 * std::min<std::uint64_t>(session.retries, 16);
    const Time sent_at = std::exchange(session.sent_at, view.now);
    if (!choice_ || count >= replicas_.count)
      return pacing_.broadcast_again(view, replicas_, request, sent_at, out), replicas_.count;
    if (count == 1) return send_first(view, session, request, out), 1;
    std::vector<AgentId> receivers;
    for (const std::uint32_t replica : choice_->several(count)) receivers.push_back(replicas_[replica]);
    out.multicast(std::move(receivers), request);
    return count;
  }

  /// Replicas serve requests in order. So one that nothing has overtaken is queued, as long as earlier ones complete.
  bool waits_in_backlog(const View& view, const Session& session) const {
    if (!extends_retry() || is_stalled(view)) return false;
    if (queues_ && session.chosen && queues_->holds(*session.chosen, session.sent_at, view.now)) return true;
    return !at_former_leader(session) && !overtaken(session);
  }

  /// A client with few requests cannot see the queue move, so it judges by the latency of its last result. So does
  /// any client whose retries have congested the replicas.
  Time end_of_patience(Time now, const Session& session) const {
    const Duration patience =
        std::max(extends_retry() ? backoff_.patience() : Duration::zero(), storm_.patience(now - session.sent_at));
    const bool may_be_queued = patience > retry_ && !at_former_leader(session) && !overtaken(session);
    return may_be_queued ? session.sent_at + patience : kStartOfRun;
  }

  bool at_former_leader(const Session& session) const {
    return ask_ == Asked::leader && session.retries == 0 && session.view != view_;
  }
  /// A leader that has missed a backlog serves newer requests first. That shows no loss while older ones still
  /// complete.
  bool overtaken(const Session& session) const {
    const bool queue_moves = !first_tries_.empty() && first_tries_.front().sent_at <= session.sent_at;
    return latest_completed_issue_ > session.sent_at && !(queue_moves && has_backlog() && is_large(session));
  }
  bool is_large(const Session& session) const {
    return !pacing_.fits_packet(session.wanted.payload_bytes + kRequestOverheadBytes);
  }

  void update_first_tries(Time now, const Session& completed) {
    constexpr std::uint64_t kRetriesRemembered = 2;
    while (!first_tries_.empty() && now - first_tries_.front().completed_at > repeated(retry_, kRetriesRemembered))
      first_tries_.pop_front();
    if (completed.retries > 0 || choice_ || !has_backlog()) return;
    while (!first_tries_.empty() && first_tries_.back().sent_at >= completed.sent_at) first_tries_.pop_back();
    first_tries_.push_back({completed.sent_at, now});
  }

  /// To broadcast all large requests that an outage has lost would congest a leader that answers again.
  bool leader_suffices(const View& view, const Session& session) const {
    return has_backlog() && ask_ == Asked::leader && session.retries == 0 && session.sent_at < resumed_at_ &&
           !is_stalled(view) && is_large(session);
  }
  bool is_stalled(const View& view) const { return !completed_at_ || view.now - *completed_at_ >= retry_; }

  void on_overdue(const View& view, std::uint32_t rank, Outbox& out) {
    Session& session = sessions_[rank];
    if (probes() && at_former_leader(session)) return redirect(view, rank, out);
    if (leader_suffices(view, session)) return redirect(view, rank, out);
    // If the last result needed a retry, only a later request could show that the others do not.
    const bool probably_lost = overtaken(session) || session.sent_at < untested_before_;
    const bool suspects_replica = choice_ && session.retries == 0 && !all_queues_stalled(session);
    if (!probes() || probably_lost || suspects_replica) return retransmit(view, rank, out);
    if (probe_.value_or(rank) != rank) return suspended_.push_back(rank);
    if (probe_ && !suspended_.empty()) {  // sessions take turns, because replicas may refuse one request
      suspended_.push_back(std::exchange(rank, suspended_.front()));
      suspended_.pop_front();
    }
    probe_ = rank;
    retransmit(view, rank, out);
  }

  /// The leader is known, so it alone gets the request.
  void redirect(const View& view, std::uint32_t rank, Outbox& out) {
    Session& session = sessions_[rank];
    session.retries++;
    session.sent_at = view.now;
    send_first(view, session, session.query ? RecordPtr(session.query) : session.request, out);
    pacing_.set_timer(retry_of(rank), retry_, out);
  }

  /// If all sessions retry, each client sends a copy per replica and session, and each replica receives one per
  /// session.
  void retransmit(const View& view, std::uint32_t rank, Outbox& out) {
    Session& session = sessions_[rank];
    const std::uint64_t receivers = send_again(view, session, out);
    const std::uint64_t copies = std::max(receivers * open_requests(), pacing_.sessions());
    const std::uint64_t bytes = session.wanted.payload_bytes + kRequestOverheadBytes;
    Duration wait = pacing_.backoff(++session.retries, copies * bytes);
    // Even on a fast link: a reliable layer below keeps every retry during a long fault, and sends it afterwards.
    // During a stall, the requests of an open loop pile up, so their retries back off faster.
    const std::uint64_t periods =
        extends_retry() ? std::uint64_t{1} << std::min<std::uint64_t>(session.retries, 16) : session.retries / 2;
    if (!pacing_.fits_packet(bytes)) wait = std::max(wait, repeated(retry_, std::min(periods, kPeriodsMax)));
    // Only the probe can find a new leader, and no other session retries beside it.
    if (probe_ == rank && ask_ == Asked::leader) wait = pacing_.backoff(session.retries - 1, copies * bytes);
    wait = std::max(wait,
                    probe_ == rank ? backoff_.after_probe() : backoff_.after_retry(session.retries, open_requests()));
    pacing_.set_timer(retry_of(rank), wait, out);
  }

  void on_reply(const View& view, const Message& message, const ClientReply& reply, Outbox& out) {
    const AgentId from = message.from;
    if (choice_ && replicas_.contains(from)) choice_->heard(replicas_.rank(from), view.now);
    const std::uint32_t rank = ClientSession::of(reply.client, reply.number).rank;
    if (reply.client != view.self || rank >= sessions_.size()) return;
    Session& session = sessions_[rank];
    if (reply.number != session.awaited() && replicas_.contains(from))
      storm_.on_stale_reply(view.now, rank, reply.number, replicas_.rank(from));
    if (session.awaited() == 0 || reply.number != session.awaited() || reply.subject != session.wanted.subject) return;
    if (!replicas_.contains(from) || !view.crypto.verify(reply, from)) return;
    const std::uint32_t replica = replicas_.rank(from);
    if (!session.replied.add(replica, stake_)) return;
    WeightedVotes& voters = session.replies[reply.result];
    voters.add(replica, stake_);
    if (suffice(voters)) return believe(view, rank, reply, *message.body, out);
    const bool undecided = plan_ || session.agreed() + stake_.total() - session.replied.weight() >= witnesses_;
    if (session.query && !undecided) order(view, rank, out);
  }

  bool suffice(const WeightedVotes& replies) const {
    if (!plan_) return replies.weight() >= witnesses_;
    if (!needs_quorum_) return trusts_replicas_ || plan_->has_witness(replies.voters().words());
    for (PlanStage stage = 0; stage <= plan_->last_stage(); stage += 2)
      if (plan_->is_quorum(replies.voters().words(), stage)) return true;
    return false;
  }

  /// Tells the guard against retry storms that the session's request has completed.
  void watch_for_storm(const View& view, std::uint32_t rank, const Record& reply) {
    const Session& done = sessions_[rank];
    if (done.retries == 0) return storm_.on_first_try(view.now, rank, view.now - done.issued_at);
    const std::uint64_t round_bytes = requests_of_all_clients() * (done.wanted.payload_bytes + kRequestOverheadBytes);
    storm_.on_retried(view.now, rank, {done.awaited(), done.issued_at, done.sent_at, done.replied.voters()},
                      open_requests(), round_bytes / (reply.encode().wire_bytes() + header_bytes_));
  }

  void believe(const View& view, std::uint32_t rank, const ClientReply& reply, const Record& carrier, Outbox& out) {
    if (pacing_.paced() && watches_for_storm_) watch_for_storm(view, rank, carrier);
    if (is_stalled(view)) resumed_at_ = view.now;
    update_first_tries(view.now, sessions_[rank]);
    backoff_.on_result(view.now - sessions_[rank].issued_at);
    view_ = reply.view;
    completed_at_ = view.now;
    latest_completed_issue_ = std::max(latest_completed_issue_, sessions_[rank].issued_at);
    untested_before_ = sessions_[rank].retries > 0 ? sessions_[rank].sent_at : Time{};
    if (const Session& done = sessions_[rank]; queues_ && done.chosen)
      queues_->completed(*done.chosen, done.sent_at, view.now);
    probe_.reset();
    for (const std::uint32_t other : std::exchange(suspended_, {})) out.set_timer(retry_of(other), Duration::zero());
    out.cancel_timer(retry_of(rank));
    out.emit(RequestCompleted{.request = sessions_[rank].wanted.number, .result = reply.result});
    sessions_[rank] = {};
    idle_.push_back(rank);
    issue_waiting(view, out);
  }

  const AgentRange replicas_;
  const Stake stake_;
  const std::shared_ptr<const MemberPlan> plan_;
  const bool trusts_replicas_;
  const std::uint32_t f_;
  const std::optional<ClientReads> reads_;
  const Probability read_only_;
  const bool quorum_reads_;
  const bool needs_quorum_;
  const std::uint64_t witnesses_;  ///< the weight of equal replies that is believed
  const Asked ask_;
  const std::uint32_t first_leader_;
  const Duration retry_;
  const std::uint64_t header_bytes_;
  const bool extends_retry_;
  /// An open loop that extends its retries sees the queue move, and its retries must still expose a slow leader.
  const bool watches_for_storm_;
  const bool probes_;
  RetransmitPacing pacing_;
  RetryBackoff backoff_;
  RetryStormGuard storm_;
  std::optional<ReplicaChoice> choice_;
  std::optional<ReplicaQueues> queues_;  ///< under load, if every replica proposes
  const bool reports_queue_;             ///< it is embedded, so no workload says when its requests are offered
  const bool unpaced_;
  std::uint32_t asked_for_ = 0;  ///< requests that an unpaced workload has not offered yet
  std::uint32_t sessions_max_;
  std::uint32_t usual_open_ = kSessionsMax;
  std::uint64_t view_ = 0;
  std::optional<Time> completed_at_;  ///< of the last result
  Time resumed_at_{};                 ///< of the last result that ended a stall
  Time latest_completed_issue_{};     ///< when the youngest of the completed requests was issued
  Time untested_before_{};  ///< of the retry that brought the last result, if no request has been issued since
  std::optional<std::uint32_t> probe_;   ///< the session that retries during a stall
  std::deque<std::uint32_t> suspended_;  ///< overdue sessions without a timer
  std::deque<FirstTry> first_tries_;     ///< recent ones, ascending in both times
  std::deque<Request> waiting_;
  std::vector<Session> sessions_;    ///< by rank
  std::vector<std::uint32_t> idle_;  ///< ranks of those without a request, the next one last
};

constexpr EditionOption kConsensusClientEditionOptions[] = {{4, "follow_failover", "true"}};

const bool registered =
    ProtocolCatalog::add<ConsensusClient>({.name = kConsensusClientName,
                                           .family = "consensus",
                                           .summary = "sends the requests of its workload to a group of replicas",
                                           .traits = {.reads = "workload, workload.payload, crypto",
                                                      .client = true,
                                                      .serves = "requests",
                                                      .idle_when_silent = true,
                                                      .retry_timer = {"retry", 0},
                                                      .edition_options = kConsensusClientEditionOptions,
                                                      .known_peers = true,
                                                      .finite_work = true}}) &&
    declare_promises("consensus_client", {.checks = "progress"});

}  // namespace
}  // namespace conclave
