#include "protocols/consensus/client/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/estimates/protocol_growth.hpp"
#include "core/estimates/relay_estimate.hpp"
#include "core/estimates/remembering_estimate.hpp"
#include "core/groups/group_stake.hpp"
#include "core/text/wording.hpp"
#include "core/work/unpaced_workload.hpp"
#include "protocols/consensus/client/request_load.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "protocols/consensus/resilience.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {

namespace {

/// Returns nothing unless the client chooses one replica for each request.
std::optional<ReplicaChoice> choice_of_replicas(Asked ask, Duration retry, const Deployment& deployment,
                                                AgentRange replicas) {
  if (ask != Asked::nearest && ask != Asked::spread) return std::nullopt;

  std::vector<Duration> distances(replicas.count);
  const NetworkEstimate& direct = direct_estimate(deployment.estimate);
  for (std::uint32_t rank = 0; ask == Asked::nearest && rank < replicas.count; rank++)
    distances[rank] = direct.latency(deployment.self, replicas[rank]);
  return ReplicaChoice(std::move(distances), deployment.group.agents.rank(deployment.self), retry);
}

/// Returns the way in which a client sends its reads, or nothing if it sends them as writes.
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
Duration retry_round_cost(const Deployment& deployment, const Group& replicas) {
  const AgentsEstimate replica = deployment.estimate.of(replicas.agents);
  const std::uint64_t copies = usually_asked(replicas) == Asked::leader ? replica.count : 1;
  const std::uint64_t bytes = request_load(deployment.estimate, deployment.group).payload_bytes + kRequestOverheadBytes;
  const Duration processing =
      replica.handling_of(bytes) + replica.verify + repeated(duplicate_cost(deployment, replicas), copies - 1);
  const PathEstimate path = direct_estimate(deployment.estimate).between(deployment.group.agents, replicas.agents);
  return repeated(std::max({processing, replica.transmission(copies * bytes), path.all_at_once().receiving(bytes)}),
                  std::max<std::uint64_t>(client_count(deployment, replicas), 1));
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
      retry_for_backlog(longest_backlog(deployment, replicas), retry_round_cost(deployment, replicas));
  if (replica_traits(replicas).every_replica_proposes) return backlog;
  const Duration cost = duplicate_cost(deployment, replicas),
                 round = repeated(cost, client_count(deployment, replicas));
  return std::max(backlog, repeated(cost, static_cast<std::uint64_t>(load.arrivals_per_s * seconds(round))));
}

/// The cost of a round of retries from which a client backs off. On a slow link, only the clients that issue a request
/// within one second count when they poll for a leader. Idle ones would let a lost request wait for many seconds.
Duration backoff_round_cost(const ClientLoad& load, const Deployment& deployment, const Group& replicas) {
  constexpr Duration kShortRound = std::chrono::seconds(1);
  const Duration all = retry_round_cost(deployment, replicas);
  if (!load.open_loop || !only_leader_replies(replicas) || all <= kShortRound) return all;

  const std::uint64_t clients = std::max<std::uint64_t>(client_count(deployment, replicas), 1);
  const std::uint64_t active = std::min(static_cast<std::uint64_t>(load.arrivals_per_s) + 1, clients);
  const Duration processing = repeated(duplicate_cost(deployment, replicas), clients * replicas.agents.count);
  return std::clamp(processing, repeated(all / static_cast<std::int64_t>(clients), active), all);
}

RetrySettings retry_settings(const ClientOptions& options, const Deployment& deployment, const Group& replicas) {
  const ClientLoad load = client_load(deployment, replicas);
  return {.retry = options.retry,
          .paced = options.retransmit == RetransmitMode::paced,
          .extends = options.extend_retry.value_or(false),
          .ask = options.ask.value_or(usually_asked(replicas)),
          .replicas = replicas.agents.count,
          .only_leader_replies = only_leader_replies(replicas),
          .leader_timeout = leader_timeout(deployment.estimate, replicas),
          .clients = client_count(deployment, replicas),
          .sessions = load.sessions,
          .open_loop = load.open_loop,
          .utilisation = load.utilisation,
          .arrivals_per_s = load.arrivals_per_s,
          .usual_round_cost = backoff_round_cost(load, deployment, replicas)};
}

RequestRouting routing_to(const Group& replicas, const RetrySettings& retries, const Deployment& deployment) {
  std::optional<ReplicaChoice> choice = choice_of_replicas(retries.ask, retries.retry, deployment, replicas.agents);
  std::optional<ReplicaQueues> queues;
  if (choice && retries.probes() && replica_traits(replicas).every_replica_proposes)
    queues.emplace(replicas.agents.count, retries.retry);
  return RequestRouting({replicas.agents, retries.ask, first_leader_rank(deployment.estimate, replicas), replicas.plan,
                         retries.only_leader_replies},
                        std::move(choice), std::move(queues));
}

/// The name of the first group whose reads these replicas answer by a quorum.
std::optional<std::string> first_quorum_readers(const Deployment& deployment, const Group& replicas) {
  const NetworkEstimate& estimate = deployment.estimate;
  for (const Group* group : estimate.groups_naming(deployment.roster, replicas)) {
    const auto reads = configured_option<Probability>(estimate, *group, "read_only").value_or(Probability());
    const auto mode = reads_with(configured_option<ClientReads>(estimate, *group, "reads"), estimate, replicas);
    if (configured_option<std::string>(estimate, *group, "replicas") == replicas.name &&
        reads_by_quorum(reads, mode, replicas))
      return group->name;
  }
  return std::nullopt;
}

/// Warns about options of other groups that weaken this client's results or delay its requests.
void warn_about_peers(const ClientOptions& options, const Deployment& deployment, Derivation& derivation) {
  const Group& replicas = *deployment.roster.find(options.replicas);
  const NetworkEstimate& estimate = deployment.estimate;
  if (options.ask && options.ask != Asked::all &&
      configured_option<std::string>(estimate, replicas, "proposals") == "digests")
    derivation.warn("ask", fmt::format("is `{}`, but `proposals: digests` needs `all`: replicas must fetch every block",
                                       ParamType<Asked>::write(*options.ask).text));

  if (options.quorum_replies ||
      reads_by_quorum(options.read_only, reads_with(options.reads, estimate, replicas), replicas))
    return;

  const auto readers = remembered(estimate, replicas, [&] { return first_quorum_readers(deployment, replicas); });
  if (*readers)
    derivation.warn("quorum_replies",
                    fmt::format("is not set, so the reads of `{}` can miss completed writes", **readers));
}

/// The requests of the run that could travel in bundles, and the first group that sends some of them.
struct UnbundledRequests {
  std::uint64_t count = 0;
  std::string first_group;
};

UnbundledRequests unbundled_requests(const Deployment& deployment, const Group& replicas) {
  const NetworkEstimate& estimate = deployment.estimate;
  UnbundledRequests all;
  for (const Group* group : estimate.groups_naming(deployment.roster, replicas)) {
    const OfferedLoad* offered = offered_load(estimate, group->agents);
    if (group->protocol != ProtocolCatalog::built_in_name(kConsensusClientName) || !offered || !offered->open_loop() ||
        !is_client_of(estimate, *group, replicas))
      continue;

    const Value* proposals = estimate.options(group->name, group->protocol)->find(kProposalsOption);
    const ClientOptions options = client_options_of(estimate, *group).value_or(ClientOptions());
    if (options.bundling() || options.closed_loop == true || options.read_only != Probability() ||
        (proposals && !proposals->items.empty()))
      continue;

    const Duration offering = std::max(offered->time_until_end(), Duration::zero());
    all.count += std::min(estimate.of(group->agents).requests, offered->most_within(offering));
    if (all.first_group.empty()) all.first_group = group->name;
  }
  return all;
}

/// Bundles change the results, so they are only suggested.
void suggest_bundles(const Deployment& deployment, const Group& replicas, Derivation& derivation) {
  constexpr std::uint64_t kExecutionsOfQuickRun = 5'000'000;
  const auto requests =
      remembered(deployment.estimate, replicas, [&] { return unbundled_requests(deployment, replicas); });
  if (requests->first_group != deployment.group.name ||
      requests->count * replicas.agents.count <= kExecutionsOfQuickRun)
    return;

  derivation.note(kProtocolGrowth, "bundle",
                  fmt::format("is not set, so the run can be very slow: each of {} handles {} one by one. With "
                              "`bundle: {{}}` one request carries many, which also changes the results",
                              counted(replicas.agents.count, "replica"), counted(requests->count, "request")),
                  {{"agents", replicas.agents.count}});
}

/// A refusal depends on no state, so it needs no quorum even if results do.
std::unique_ptr<RefusalVotes> refusal_votes(const Group& replicas, ReplyQuorum::Rules rules) {
  rules.needs_quorum = false;
  const Stake stake(replicas);
  return std::make_unique<RefusalVotes>(ReplyQuorum(stake, replicas.plan, rules));
}

}  // namespace

ClientParts resolve_client(const ClientOptions& options, const Deployment& deployment) {
  const Group& replicas = *deployment.roster.find(options.replicas);
  const std::optional<ClientReads> reads = reads_with(options.reads, deployment.estimate, replicas);
  const bool is_embedded = deployment.group.protocol != ProtocolCatalog::built_in_name(kConsensusClientName);
  const std::optional<BundleOptions> bundle = options.bundling();
  const ClientSettings settings{
      .replicas = replicas.agents,
      .retry = options.retry,
      .header_bytes = deployment.estimate.between(replicas.agents, deployment.group.agents).header_bytes,
      .read_only = reads ? options.read_only : Probability(),
      .unordered_reads = reads == ClientReads::unordered,
      .quorum_reads = reads_by_quorum(options.read_only, reads, replicas),
      .reports_queue = (is_embedded || bundle.has_value()) && !options.closed_loop.value_or(false),
      .unpaced = !is_embedded && is_unpaced(offer_schedule(deployment.estimate, deployment.self)),
      .mempool = options.mempool ? deployment.group.agents : AgentRange()};

  const ReplyQuorum::Rules quorum{.f = options.f.value_or(most_liars(replicas)),
                                  .needs_quorum = options.quorum_replies || settings.quorum_reads,
                                  .trusts_replicas = tolerates_only_crashes(replicas)};

  const bool is_unbounded = !options.outstanding && is_open_loop(deployment, replicas);
  RetrySettings retries = retry_settings(options, deployment, replicas);
  if (is_unbounded && retries.paced) retries.usual_open = default_sessions(deployment, replicas);

  return {.settings = settings,
          .sessions = ClientSessions(is_unbounded ? kSessionsMax : options.outstanding.value_or(1)),
          .quorum = ReplyQuorum(Stake(replicas), replicas.plan, quorum),
          .routing = routing_to(replicas, retries, deployment),
          .hints = CongestionHints(Stake(replicas), quorum.trusts_replicas),
          .retries = retries,
          .pacing = RetransmitPacing(options.retransmit, options.retry, deployment, replicas),
          .proposals = options.proposals.empty() ? std::nullopt : std::optional(options.proposals),
          .refusals = options.accept_refusals == true ? refusal_votes(replicas, quorum) : nullptr,
          .bundles = bundle ? std::make_unique<ClientBundles>(*bundle) : nullptr};
}

void derive_client_options(ClientOptions& options, const Deployment& deployment, Derivation& derivation) {
  // A shorter `retry` costs traffic but still works, so there is no warning.
  const Group& replicas = *deployment.roster.find(options.replicas);
  if (!options.outstanding && !is_open_loop(deployment, replicas)) options.outstanding = 1;
  const std::uint32_t open = options.outstanding ? *options.outstanding : default_sessions(deployment, replicas);

  const ClientLoad load = client_load(deployment, replicas);
  const Duration latency =
      request_latency(deployment, replicas, open) + disk_latency(deployment, replicas) +
      commit_pause(deployment.estimate, replicas) +
      execution_load(deployment, replicas).latency(std::max<std::uint64_t>(load.closed_sessions, 1));
  const Duration loaded = std::max(latency, load.latency_under_open_loops);

  if (!derivation.given("retry")) {
    const Duration wanted =
        retry_for_failover(options.ask.value_or(usually_asked(replicas)), deployment.estimate, replicas);
    options.retry =
        std::min(options.retry,
                 rounded_up(std::max({wanted, repeated(loaded, RetrySettings::kLatenciesPerRetry), Duration(1)})));
    derivation.at_least("retry", options.retry, retry_among_many(load, deployment, replicas));
  }
  derivation.at_least("retry", options.retry, retransmission_period(loaded));
  if (options.mempool)
    derivation.at_least("retry", options.retry,
                        retransmission_period(mempool_latency(deployment.estimate, deployment.group)));

  if (!options.extend_retry) options.extend_retry = load.open_loop && !derivation.given("retry");

  if (const Duration every = deployment.estimate.of(deployment.group.agents).every;
      options.closed_loop == true && derivation.given("outstanding") && repeated(every, open) > 2 * latency)
    derivation.note("closed_loop", fmt::format("does not measure the peak throughput, because the workload offers "
                                               "each client only one request every {}",
                                               rounded(every)));
  warn_about_peers(options, deployment, derivation);
  suggest_bundles(deployment, replicas, derivation);
}

}  // namespace conclave
