#include "protocols/consensus/client_load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/estimates/lossy_rate.hpp"
#include "core/estimates/remembering_estimate.hpp"
#include "core/estimates/tcp.hpp"
#include "core/groups/group_stack.hpp"
#include "core/member_plan.hpp"
#include "core/offers.hpp"
#include "protocols/consensus/client/options.hpp"
#include "protocols/consensus/client/request_load.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "protocols/consensus/execution_load.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {

namespace {

/// A group of agents that sends requests to the replicas.
struct Clients {
  const Group* group;
  /// It is null if the estimate does not know the workload.
  std::shared_ptr<const OfferedLoad> offered;
  PathEstimate path;      ///< the path to the replicas
  MessageEstimate mean;   ///< a request of the mean size
  Duration cost;          ///< a mean request's time on the leader's link, connection, processor, disk or executor
  Duration arrival_cost;  ///< the `cost` without sending the request on
  Duration idle_latency;  ///< the time from a request to its result, if it meets no queue
  std::optional<std::uint32_t> outstanding;
  bool open_loop;
  Duration latency{};          ///< a latency that few requests exceed, unless they queue
  std::uint64_t sessions = 0;  ///< the open requests of the whole group that timers allow for

  /// The number of requests that can be open if each stays open for this long.
  std::uint64_t open_within(Duration window) const {
    return offered ? std::min(sessions, offered->most_within(window)) : sessions;
  }
};

constexpr MessageEstimate kVoteEstimate{.bytes = 140, .signatures = 1};

/// The time that a request spends in syncs. Each can wait for one that is in progress.
Duration sync_latency(const Deployment& deployment, const Group& replicas) {
  return repeated(deployment.estimate.of(replicas.agents).sync, std::uint64_t{2} * replica_traits(replicas).syncs);
}

/// The time for which this many bytes occupy the disks. A leader that rotates syncs them before the others get
/// them, and no other proposal overlaps with that.
Duration disk_time(const Deployment& deployment, const Group& replicas, std::uint64_t bytes) {
  const auto bandwidth = option_in<Bandwidth>(deployment.estimate.options(replicas.name, "disk"), "bandwidth");
  return repeated(AgentsEstimate{.bandwidth = bandwidth.value_or(Bandwidth{0})}.transmission(bytes),
                  replica_traits(replicas).rotates_leader ? 2 : 1);
}

/// The time for which a replica processes the votes on this many open requests. They share a batch only as far as the
/// protocol limits its concurrent proposals.
Duration concurrent_votes(const Deployment& deployment, const Group& replicas, std::uint64_t requests) {
  const ReplicaTraits& traits = replica_traits(replicas);
  if (traits.rotates_leader) return {};

  const AgentsEstimate replica = deployment.estimate.of(replicas.agents);
  if (traits.votes == VotePattern::to_leader) {
    constexpr std::uint64_t kQueuedAppends = 3;  // a derived limit allows more only if their replies do not queue
    return repeated(replica.handling, std::min(requests, kQueuedAppends) * replica.count);
  }

  const std::uint64_t slots = configured_option<std::uint32_t>(deployment.estimate, replicas, "pipeline").value_or(1);
  return repeated(replica.handling + replica.verify, std::min(requests, slots) * traits.phases * replica.count);
}

Duration idle_latency(const Deployment& deployment, const Group& replicas, const PathEstimate& path) {
  const PathEstimate peers = deployment.estimate.between(replicas.agents, replicas.agents);
  const MessageEstimate request{.bytes = path.senders.payload_bytes + kRequestOverheadBytes, .signatures = 1};
  const ReplicaTraits& traits = replica_traits(replicas);

  const Duration phase = traits.votes == VotePattern::all_to_all
                             ? peers.all_to_all(kVoteEstimate)
                             : peers.fan_in(kVoteEstimate) + peers.broadcast(kVoteEstimate);
  const Duration voting =
      traits.votes == VotePattern::to_leader ? peers.fan_in(kVoteEstimate) : repeated(phase, traits.phases);
  const Duration sending = traits.every_replica_proposes ? path.message(request) : path.broadcast(request);

  Duration latency = sending + peers.broadcast(request) + voting + path.reversed().fan_in(kVoteEstimate) +
                     sync_latency(deployment, replicas) + execution_load(deployment, replicas).latency(1);
  for (const std::string_view pause : {"batch_delay", "timeout_commit"})
    latency += configured_option<Duration>(deployment.estimate, replicas, pause).value_or(Duration{});

  return std::clamp(latency, Duration(1), kLongestDuration);
}

/// The size of the largest configuration of a group with planned members.
std::uint32_t most_members(const MemberPlan& plan, std::uint32_t replicas) {
  std::uint32_t most = 0;
  for (PlanStage stage = 0; stage <= plan.last_stage(); stage += 2) {
    std::uint32_t members = 0;
    for (std::uint32_t rank = 0; rank < replicas; rank++) members += plan.is_member(rank, stage);
    most = std::max(most, members);
  }
  return most;
}

/// How often the busiest replica transmits a request under load.
std::uint64_t transmissions_per_request(const Deployment& deployment, const Group& replicas) {
  const ReplicaTraits& traits = replica_traits(replicas);
  const std::optional<BulkEstimate> bulk = bulk_estimate(deployment.estimate, replicas);
  // If every replica proposes, each sends its share of the requests to all and receives the others once.
  if (traits.every_replica_proposes) return bulk ? bulk->copies : 1;
  // A leader that only collects votes sends each follower a message of its own, which no layer relays.
  if (bulk && traits.votes != VotePattern::to_leader) return bulk->transmissions;

  // Such a leader sends nothing to the spare agents of its group.
  const bool has_spares = replicas.plan && traits.votes == VotePattern::to_leader;
  return std::max(has_spares ? most_members(*replicas.plan, replicas.agents.count) : replicas.agents.count, 2U) - 1;
}

/// The path on which requests reach all replicas. If all propose or relay them, each has only its share of the links.
PathEstimate path_of_proposals(const Deployment& deployment, const Group& replicas) {
  const ReplicaTraits& traits = replica_traits(replicas);
  const bool is_relayed = traits.votes != VotePattern::to_leader && bulk_estimate(deployment.estimate, replicas);
  const PathEstimate peers = direct_estimate(deployment.estimate).between(replicas.agents, replicas.agents);
  return traits.every_replica_proposes || is_relayed ? peers.all_at_once() : peers;
}

/// The replicas that share the messages of these clients. For `ask: nearest` it is a lower bound, from the first
/// client.
std::uint32_t receiving_replicas(const Deployment& deployment, const Group& clients, Asked ask, const Group& replicas) {
  const NetworkEstimate& estimate = deployment.estimate;
  if (!replica_traits(replicas).every_replica_proposes) return 1;
  if (ask != Asked::nearest) return ask == Asked::spread ? replicas.agents.count : 1;

  std::vector<Duration> distances;
  for (const AgentId replica : replicas.agents) distances.push_back(estimate.latency(clients.agents.first, replica));
  return static_cast<std::uint32_t>(std::ranges::count(distances, std::ranges::min(distances)));
}

/// The time that a request of this size takes on one of the TCP connections that carry the proposals.
Duration time_on_connection(const Deployment& deployment, const Group& replicas, std::uint64_t bytes) {
  const std::optional<BulkEstimate> bulk = bulk_estimate(deployment.estimate, replicas);
  const bool is_relayed = bulk && replica_traits(replicas).votes != VotePattern::to_leader;
  const Bandwidth rate = is_relayed ? bulk->relayed.connection : path_of_proposals(deployment, replicas).connection;
  return AgentsEstimate{.bandwidth = rate}.transmission(bytes);
}

/// Describes a group as clients of the replicas. Returns nothing if the group has no requests.
std::optional<Clients> clients_of(const Deployment& deployment, const Group& group, const Group& replicas) {
  PathEstimate path = deployment.estimate.between(group.agents, replicas.agents);
  const RequestLoad requests = request_load(deployment.estimate, group);
  path.senders.payload_bytes = requests.payload_bytes;
  path.senders.requests = requests.requests;
  path.senders.every = requests.every;

  const std::shared_ptr<const OfferedLoad>& offered = requests.offered;
  if (path.senders.requests == 0 || (offered && offered->time_until_end() < Duration::zero())) return std::nullopt;

  const std::optional<ClientOptions> options = client_options_of(deployment.estimate, group);
  const Asked ask = options ? options->ask.value_or(Asked::nearest) : Asked::spread;
  const bool is_shared = path.receivers.handling > Duration::zero() || path.window_bytes > 0;
  const std::uint32_t proposers = is_shared ? receiving_replicas(deployment, group, ask, replicas) : 1;
  if (options) path.receivers.handling /= proposers;

  // Requests that go to every replica cross a shared link once for each replica behind it.
  const bool asks_all = options && options->ask.value_or(usually_asked(replicas)) == Asked::all;
  if (asks_all) path.shared.fan_in = path.all_at_once().shared.fan_in;

  const std::uint64_t largest = path.senders.payload_bytes;
  const std::uint64_t bytes =
      std::min(offered ? offered->mean_payload_bytes() : largest, largest) + kRequestOverheadBytes;
  const AgentsEstimate& leader = path.receivers;

  const std::uint64_t copies = transmissions_per_request(deployment, replicas);
  const Duration processing = leader.handling_of(bytes) + leader.verify;
  const Duration writing = disk_time(deployment, replicas, bytes);
  // A replica that has a request from its client handles its bytes again in the proposal.
  const Duration following = processing + time_for_bytes(leader.handling_per_mb, asks_all ? bytes : 0);
  const Duration executing = ExecutionLoad(deployment.estimate, replicas, requests.transactions).request_cost();
  const Duration arrival_cost = std::max({processing, path.receiving(bytes), writing});
  const Duration proposing =
      std::max({leader.transmission(copies * bytes), path_of_proposals(deployment, replicas).sending(copies * bytes),
                time_on_connection(deployment, replicas, bytes) / proposers});

  return Clients{.group = &group,
                 .offered = offered,
                 .path = path,
                 .mean = {.bytes = bytes, .signatures = 1},
                 .cost = std::max({arrival_cost, proposing, following, executing}),
                 .arrival_cost = arrival_cost,
                 .idle_latency = idle_latency(deployment, replicas, path),
                 .outstanding = options ? options->outstanding : std::nullopt,
                 .open_loop = offered && offered->open_loop() && !(options && options->closed_loop == true)};
}

/// True if the group's requests reach the replicas as messages. Replicas that all propose spread their own workload
/// among themselves, and nobody verifies or answers it.
bool sends_requests(const Deployment& deployment, const Group& group, const Group& replicas) {
  if (group.name == replicas.name) return !replica_traits(replicas).every_replica_proposes;
  return is_client_of(deployment.estimate, group, replicas);
}

/// A view takes its empty time divided by 1 - utilisation, so timers would grow without bound near an overload.
constexpr std::int64_t kUtilisationPercentMax = 85;

/// A rate is measured over this time. Shorter peaks only queue.
Duration peak_window(const Clients& clients) {
  return repeated(clients.idle_latency, 20);
}

/// Batches grow until they carry the load. That slows down each sync, and each round if the leader rotates, because it
/// proposes nothing while the others vote.
Duration loaded_latency(const Deployment& deployment, const Group& replicas, Duration idle, std::int64_t percent) {
  const Duration batched =
      replica_traits(replicas).rotates_leader ? idle : std::min(sync_latency(deployment, replicas), idle);
  return idle - batched + batched * 100 / (100 - percent);
}

/// The share of the leader's time that open loops take in their busiest window, in percent.
std::int64_t peak_utilisation(const std::vector<Clients>& all) {
  std::int64_t percent = 0;
  for (const Clients& clients : all) {
    if (!clients.open_loop) continue;
    const Duration window = peak_window(clients);
    percent += std::min(repeated(clients.cost, clients.offered->most_within(window)), window) * 100 / window;
  }
  return std::min(percent, kUtilisationPercentMax);
}

/// The open requests of one client that timers allow for. Without this bound, an overload would lengthen every timeout.
std::uint32_t usual_backlog(const Clients& clients, const Deployment& deployment, const Group& replicas) {
  constexpr std::uint64_t kSessionsMin = 8;  // few arrivals vary by more than three standard deviations
  constexpr Duration kPlainTimeout = std::chrono::seconds(1);
  if (!clients.open_loop) return 1;

  // A faulty leader that rotates stalls the group in each turn. Only full batches drain the backlog between the turns.
  const ReplicaTraits& traits = replica_traits(replicas);
  const bool stalls_recur =
      traits.every_replica_proposes
          ? !configured_option<bool>(deployment.estimate, replicas, "skip_absent_leaders").value_or(true)
          : traits.rotates_leader;
  const Duration open_for = clients.latency + (stalls_recur ? kPlainTimeout : Duration::zero());
  const std::uint64_t needed = std::max(clients.offered->most_for_one_agent(open_for), kSessionsMin);

  // More than keep the leader busy for twice that time are an overload.
  const Duration cost_of_all = std::max(repeated(clients.cost, clients.path.senders.count), Duration(1));
  const auto useful = static_cast<std::uint64_t>(2 * open_for / cost_of_all) + 2;
  return static_cast<std::uint32_t>(std::min<std::uint64_t>({needed, useful, kSessionsMax}));
}

/// The groups with requests for these replicas.
std::vector<Clients> all_clients(const Deployment& deployment, const Group& replicas) {
  constexpr Duration kAllowance = std::chrono::milliseconds(100);  // for short queues and interruptions
  std::vector<Clients> all;
  for (const Group* group : deployment.estimate.groups_naming(deployment.roster, replicas))
    if (sends_requests(deployment, *group, replicas))
      if (const std::optional<Clients> clients = clients_of(deployment, *group, replicas)) all.push_back(*clients);

  const std::int64_t busy = peak_utilisation(all);
  for (Clients& clients : all) {
    const Duration loaded = loaded_latency(deployment, replicas, clients.idle_latency, busy);
    clients.latency = std::min(2 * loaded + kAllowance, kLongestDuration);
    const std::uint64_t each =
        clients.outstanding ? *clients.outstanding : usual_backlog(clients, deployment, replicas);
    clients.sessions = std::min(each * clients.group->agents.count, clients.path.senders.requests);
  }
  return all;
}

/// The longest queue for a resource without faults: the most by which the work offered in a window exceeds the window.
/// No group adds more than its `sessions`.
Duration longest_queue(const std::vector<Clients>& all, Duration Clients::*cost) {
  Duration longest{};
  for (Duration window{}; window <= kLongestDuration; window = std::max(2 * window, Duration(1'000'000))) {
    Duration work{}, most{};
    for (const Clients& clients : all) {
      const bool bounded = clients.open_within(clients.latency) == clients.sessions;
      const std::uint64_t offered = bounded ? clients.open_within(window) : clients.offered->most_within(window);
      work = std::min(work + repeated(clients.*cost, offered), kLongestDuration);
      most = std::min(most + repeated(clients.*cost, clients.sessions), kLongestDuration);
    }

    longest = std::clamp(work - window, longest, most);
    if (longest == most) break;
  }
  return longest;
}

/// Like longest_queue(), but only for the open loops that nothing bounds, and without a limit.
Duration unbounded_queue(const std::vector<Clients>& all) {
  Duration longest{};
  for (Duration window = std::chrono::milliseconds(1); window <= kLongestDuration; window += window / 4) {
    Duration work{};
    for (const Clients& clients : all) {
      if (!clients.open_loop || clients.outstanding) continue;
      const std::uint64_t offered = clients.offered->most_within(std::min(window, clients.offered->time_until_end()));
      work = std::min(work + repeated(clients.cost, offered), kLongestDuration);
    }
    longest = std::max(longest, work - window);
  }
  return longest;
}

double in_seconds(Duration duration) {
  return static_cast<double>(duration.count()) / 1e9;
}

/// Sets the members of `load` that describe the mean rate of open loops.
void add_open_loops(ClientLoad& load, std::vector<Clients> all, const Deployment& deployment, const Group& replicas) {
  if (replica_traits(replicas).every_replica_proposes)
    if (const std::optional<Clients> own = clients_of(deployment, replicas, replicas)) all.push_back(*own);

  double rate = 0, work = 0, bytes = 0;
  Duration idle{};
  for (const Clients& clients : all) {
    if (!clients.open_loop) continue;
    const Duration window = peak_window(clients);
    const double own =
        std::min(clients.path.senders.count / in_seconds(std::max(clients.path.senders.every, Duration(1))),
                 static_cast<double>(clients.offered->most_within(window)) / in_seconds(window));
    rate += own;
    work += own * in_seconds(clients.cost);
    bytes += own * static_cast<double>(clients.mean.bytes);
    idle = std::max(idle, clients.idle_latency);
  }

  if (rate == 0) return;
  load.open_loop = true;
  load.utilisation = std::min(work, kUtilisationPercentMax / 100.0);
  load.arrivals_per_s = work > load.utilisation ? rate * load.utilisation / work : rate;
  load.arrival_bytes = static_cast<std::uint64_t>(std::ceil(bytes / rate));
  load.latency_under_open_loops = loaded_latency(deployment, replicas, idle, std::lround(load.utilisation * 100));
}

/// A full batch occupies the leader for this long, as far as that leaves it 80% to 92% of the time of a view. A batch
/// of k empty views carries k / (k + 1) of the leader's link, and one that fits into 1 s would not carry 90% on a WAN.
constexpr Duration kFullBatchTime = std::chrono::milliseconds(1400);
constexpr std::uint64_t kEmptyViewsPerBatchMin = 4, kEmptyViewsPerBatchMax = 12;
/// A backlog drains if a batch can hold the arrivals of this many usual views.
constexpr double kViewsPerDrainingBatch = 3;

/// Returns the time of a view without its batch. Slow start and relays add time that does not grow in proportion to the
/// batch, so that part counts too.
Duration empty_view(const ViewTime& view_time, MessageEstimate batch) {
  const Duration once = view_time({.bytes = batch.bytes});
  return std::max(view_time({}), once - (view_time({.bytes = 2 * batch.bytes}) - once));
}

/// The requests of open loops in a usual batch.
double usual_arrivals(const ClientLoad& load, const ViewTime& view_time, std::uint64_t concurrent,
                      const std::function<MessageEstimate(double)>& batch_of) {
  const double per_empty_second = load.arrivals_per_s / (1 - load.utilisation) / static_cast<double>(concurrent);
  return per_empty_second * in_seconds(empty_view(view_time, batch_of(per_empty_second * in_seconds(view_time({})))));
}

/// Rounds down to two significant digits, so that a derived size is readable.
std::uint64_t two_digits_down(std::uint64_t number) {
  std::uint64_t unit = 1;
  while (number / unit >= 100) unit *= 10;
  return number / unit * unit;
}

/// Lowers `batch_bytes` to the size that lossy links carry, with a note if the clients can fill such a
/// batch.
void limit_batch_bytes(ByteCount& batch_bytes, std::uint64_t carried, const ClientLoad& load, Derivation& derivation) {
  if (carried >= batch_bytes.bytes) return;
  const std::uint64_t wanted = std::exchange(batch_bytes.bytes, carried);

  const std::uint64_t fitting = carried / std::max<std::uint64_t>(load.mean_request_bytes, 1);
  if (std::max(load.sessions, load.sessions_max) <= std::max<std::uint64_t>(fitting, 1)) return;

  derivation.note("batch_limited_by_fault", "batch_bytes",
                  fmt::format("is {} instead of {}, so that a batch arrives in time on links that are "
                              "lossy during the whole run",
                              rounded_bytes(carried), rounded_bytes(wanted)),
                  {{"value_bytes", carried}, {"wanted_bytes", wanted}});
}

/// The part of a proposal that TCP sends in slow start, which ends when the copies fill the leader's link, or 0 if the
/// initial window holds it. A derived `batch_bytes` allows for the link's time, but not for these round trips.
std::uint64_t bytes_in_slow_start(const Deployment& deployment, const Group& replicas, std::uint64_t bytes) {
  const PathEstimate peers = deployment.estimate.between(replicas.agents, replicas.agents);
  const std::uint64_t copies = std::max<std::uint32_t>(peers.receivers.count, 2) - 1;
  const std::uint64_t part = std::min(bytes, bytes_within(peers.bandwidth, repeated(peers.worst, 4)) / copies);
  return peers.initial_window > 0 && segments_for(part) > peers.initial_window ? part : 0;
}

/// Sets the members of `load` that describe an executor for which the ordering waits. Requires `load.sessions`.
void add_execution_wait(ClientLoad& load, std::vector<Clients> all, const Deployment& deployment,
                        const Group& replicas) {
  const ExecutionLoad execution = execution_load(deployment, replicas);
  if (!execution.section().lag) return;
  load.wait_per_block = execution.section().per_block;
  load.wait_per_request = execution.section().per_request;

  const Duration cost = std::max(execution.request_cost(), Duration(1));
  for (Clients& clients : all) clients.cost = cost;
  load.backlog = load.sessions + static_cast<std::uint64_t>(unbounded_queue(all) / cost);
  if (!replica_traits(replicas).every_replica_proposes) return;

  // Replicas that all propose add a bundle of their own workload to each block, with the arrivals of one commit.
  load.backlog += replicas.agents.count;
  if (const std::optional<Clients> own = clients_of(deployment, replicas, replicas); own && own->offered)
    load.backlog += own->offered->most_within(own->idle_latency);
}

/// A batch has one signature more than it has requests.
ViewTime with_execution_wait(const ViewTime& ordering, const ClientLoad& load) {
  if (load.backlog == 0) return ordering;
  return [ordering, load](MessageEstimate batch) {
    return ordering(batch) + load.execution_wait(std::max<std::uint64_t>(batch.signatures, 1) - 1);
  };
}

ClientLoad load_of_all_clients(const Deployment& deployment, const Group& replicas) {
  ClientLoad load{.request_bytes = kRequestOverheadBytes, .sessions = 0, .mean_request_bytes = kRequestOverheadBytes};
  const std::vector<Clients> all = all_clients(deployment, replicas);
  const Duration queue = longest_queue(all, &Clients::cost);
  const Duration arrival_queue = longest_queue(all, &Clients::arrival_cost);
  add_open_loops(load, all, deployment, replicas);

  std::uint64_t closed_bytes = 0;
  for (const Clients& clients : all) {
    const MessageEstimate largest{.bytes = clients.path.senders.payload_bytes + kRequestOverheadBytes, .signatures = 1};
    const PathEstimate local = without_latency(clients.path);
    const auto receiving = [&](std::uint64_t requests) {
      return local.fan_in(clients.mean, requests) + local.message(largest) - local.message(clients.mean);
    };
    const std::uint64_t sessions = clients.open_within(clients.latency + queue);

    load.request_bytes = std::max(load.request_bytes, largest.bytes);
    load.mean_request_bytes = std::max(load.mean_request_bytes, clients.mean.bytes);
    load.sessions += sessions;
    load.sessions_max += clients.open_loop && !clients.outstanding ? clients.path.senders.requests : clients.sessions;
    const bool to_one = replica_traits(replicas).every_replica_proposes;
    load.request_broadcast =
        std::max(load.request_broadcast, to_one ? clients.path.message(largest) : clients.path.broadcast(largest));

    const std::uint64_t together = clients.open_loop ? clients.open_within(arrival_queue) : sessions;
    load.burst = std::min(load.burst + receiving(together), kLongestDuration);
    load.queue =
        std::min(load.queue + receiving(clients.open_loop ? together : clients.open_within(queue)), kLongestDuration);

    if (!clients.open_loop) {
      load.closed_sessions += sessions;
      closed_bytes += sessions * clients.mean.bytes;
      continue;
    }

    const Duration writing = disk_time(deployment, replicas, together * clients.mean.bytes);
    load.writing = std::min(load.writing + writing, kLongestDuration);
    // A leader that only collects votes keeps sending heartbeats while its disk is busy.
    const Duration more = replica_traits(replicas).votes == VotePattern::to_leader
                              ? concurrent_votes(deployment, replicas, together)
                              : concurrent_votes(deployment, replicas, sessions) + writing;
    load.burst = std::min(load.burst + more, kLongestDuration);
  }

  load.sessions = std::max<std::uint64_t>(load.sessions, 1);
  add_execution_wait(load, all, deployment, replicas);

  if (const ReplicaTraits& traits = replica_traits(replicas);
      !traits.every_replica_proposes && traits.votes != VotePattern::to_leader)
    load.bulk = bulk_estimate(deployment.estimate, replicas);
  if (load.bulk) load.direct_bytes = load.bulk->least_bytes;

  load.slow_start_bytes = bytes_in_slow_start(deployment, replicas, closed_bytes);
  return load;
}

}  // namespace

Duration ClientLoad::execution_wait(std::uint64_t requests_max) const {
  return std::min(wait_per_block + repeated(wait_per_request, std::min(requests_max, backlog)), kLongestDuration);
}

ClientLoad ClientLoad::in_slow_start() const {
  ClientLoad load = *this;
  load.direct_bytes = std::max(direct_bytes, slow_start_bytes);
  return load;
}

MessageEstimate ClientLoad::batch(std::uint64_t requests_max, const std::optional<ByteCount>& bytes_max) const {
  const std::uint64_t fitting = bytes_max ? std::max<std::uint64_t>(bytes_max->bytes / request_bytes, 1) : 1;
  const std::uint64_t requests = std::min(requests_max, sessions);
  const std::uint64_t for_load = bytes_max ? 0 : std::min(requests_max, per_round) * arrival_bytes;
  const std::uint64_t for_sessions = bytes_max ? 0 : std::min(requests * request_bytes, direct_bytes);

  return {.bytes = std::max({std::min(requests, fitting) * request_bytes, for_load, for_sessions}),
          .signatures = 1 + requests};
}

Duration ClientLoad::proposing(const PathEstimate& peers, MessageEstimate proposal) const {
  return bulk ? bulk->broadcast(proposal) : peers.broadcast(proposal);
}

ClientLoad client_load(const Deployment& deployment, const Group& replicas) {
  return *remembered(deployment.estimate, replicas, [&] { return load_of_all_clients(deployment, replicas); });
}

ClientLoad load_for_timers(const Deployment& deployment, const Derivation& derivation) {
  ClientLoad load = client_load(deployment, deployment.group);
  if (!derivation.given(replica_traits(deployment.group).leader_timeout)) return load;

  load.burst = load.queue;
  load.direct_bytes = load.slow_start_bytes = 0;
  return load;
}

bool is_open_loop(const Deployment& deployment, const Group& replicas) {
  if (!sends_requests(deployment, deployment.group, replicas)) return false;
  const std::optional<Clients> clients = clients_of(deployment, deployment.group, replicas);
  return clients && clients->open_loop;
}

std::uint32_t default_sessions(const Deployment& deployment, const Group& replicas) {
  const auto by_group = remembered(deployment.estimate, replicas, [&] {
    std::map<std::string, std::uint32_t> sessions;
    for (const Clients& clients : all_clients(deployment, replicas))
      sessions.emplace(clients.group->name, usual_backlog(clients, deployment, replicas));
    return sessions;
  });

  const auto own = by_group->find(deployment.group.name);
  return own == by_group->end() ? 1 : own->second;
}

std::uint64_t client_count(const Deployment& deployment, const Group& replicas) {
  return *remembered(deployment.estimate, replicas, [&] {
    std::uint64_t count = 0;
    for (const Group* group : deployment.estimate.groups_naming(deployment.roster, replicas))
      if (sends_requests(deployment, *group, replicas))
        count += std::min<std::uint64_t>(group->agents.count, deployment.estimate.of(group->agents).requests);
    return count;
  });
}

Duration longest_backlog(const Deployment& deployment, const Group& replicas) {
  return *remembered(deployment.estimate, replicas, [&] { return unbounded_queue(all_clients(deployment, replicas)); });
}

Duration longest_processor_backlog(const Deployment& deployment, const Group& replicas) {
  std::vector<Clients> all = all_clients(deployment, replicas);
  const Duration executing = execution_load(deployment, replicas).ordering_cost();
  for (Clients& clients : all) {
    const AgentsEstimate& leader = clients.path.receivers;
    clients.cost = leader.handling_of(clients.mean.bytes) + leader.verify + leader.sign + executing;
  }
  return unbounded_queue(all);
}

Duration duplicate_cost(const Deployment& deployment, const Group& replicas) {
  const AgentsEstimate replica = deployment.estimate.of(replicas.agents);
  const bool handles_bytes = replica.handling_per_mb > Duration::zero();
  return replica.handling_of(handles_bytes ? client_load(deployment, replicas).mean_request_bytes : 0) +
         (replica_traits(replicas).votes == VotePattern::to_leader ? replica.verify : Duration::zero());
}

void derive_request_limit(std::string_view option, std::uint32_t& limit, const Deployment& deployment,
                          const Derivation& derivation, std::uint32_t concurrent) {
  constexpr Duration kQuarterOfPlainTimeout = std::chrono::milliseconds(250);
  constexpr std::uint64_t kRequestsMax = 1'000'000;
  if (derivation.given(option)) return;

  const Group& replicas = deployment.group;
  const PathEstimate peers = deployment.estimate.between(replicas.agents, replicas.agents);
  Duration time =
      std::max(kQuarterOfPlainTimeout, repeated(idle_latency(deployment, replicas, peers), kEmptyViewsPerBatchMin));
  if (derivation.given(leader_timeout_option(deployment.estimate, replicas)))
    time = std::min(time, leader_timeout(deployment.estimate, replicas) / 2);

  // A replica verifies and executes each request, and signs its reply. A proposal carries at least its digest.
  const Duration cost =
      std::max({peers.senders.verify + peers.senders.sign + execution_load(deployment, replicas).section().per_request,
                peers.sending(sizeof(Digest) * transmissions_per_request(deployment, replicas)), Duration(1)});

  const std::uint64_t requests = std::min(static_cast<std::uint64_t>(time / cost) / concurrent, kRequestsMax);
  limit = std::max(limit, static_cast<std::uint32_t>(two_digits_down(requests)));
}

PathEstimate without_latency(PathEstimate path) {
  path.worst = path.typical = path.hold = Duration::zero();
  return path;
}

std::uint64_t bytes_within(Bandwidth bandwidth, Duration time) {
  constexpr std::uint64_t kUnlimited = std::numeric_limits<std::uint64_t>::max();
  if (bandwidth.bits_per_second == 0) return kUnlimited;
  __extension__ using Wide = unsigned __int128;
  const Wide bytes = Wide{bandwidth.bits_per_second} * static_cast<std::uint64_t>(time.count()) / 8'000'000'000;
  return bytes < kUnlimited ? static_cast<std::uint64_t>(bytes) : kUnlimited;
}

std::uint64_t bytes_on_connection(const PathEstimate& path, Duration time) {
  const std::uint64_t carried = std::max(bytes_within(path.connection, time), path.window_bytes);
  return std::min(carried, bytes_within(path.receivers.handling_rate(), time));
}

std::uint64_t bytes_despite_loss(const PathEstimate& path, double loss, Duration time) {
  constexpr double kSegmentsMax = 1e12;
  if (loss <= 0) return std::numeric_limits<std::uint64_t>::max();

  const double segments = in_seconds(time) / seconds_per_lossy_segment(path.typical, loss);
  return two_digits_down(kSegmentBytes * static_cast<std::uint64_t>(std::clamp(
                                             segments, static_cast<double>(path.initial_window), kSegmentsMax)));
}

void derive_batch_bytes(std::optional<ByteCount>& batch_bytes, const PathEstimate& peers, Duration time) {
  derive_batch_bytes(batch_bytes, peers, time, std::nullopt);
}

void derive_batch_bytes(std::optional<ByteCount>& batch_bytes, const PathEstimate& peers, Duration time,
                        const std::optional<BulkEstimate>& bulk, std::uint64_t concurrent) {
  constexpr std::uint64_t kLargest = 1'000'000'000'000;
  if (batch_bytes || narrower(peers.bandwidth, peers.receivers.handling_rate()).bits_per_second == 0) return;

  const std::uint64_t copies = std::max<std::uint32_t>(peers.receivers.count, 2) - 1;
  std::uint64_t bytes = std::min(bytes_within(peers.bandwidth, time) / copies, bytes_on_connection(peers, time));
  // A batch that is not full can be just too small to be relayed. Derived timers allow twice the time for that.
  if (bulk && bulk->least_bytes <= bytes_within(bulk->direct.bandwidth, repeated(time, 2)) / copies) {
    const std::uint64_t on_links = bytes_within(bulk->direct.all_at_once().bandwidth, time) / bulk->transmissions;
    bytes = std::max(bytes, std::min(on_links, bytes_on_connection(bulk->relayed, time)) / concurrent);
  }

  batch_bytes = ByteCount{two_digits_down(std::clamp<std::uint64_t>(bytes, 1, kLargest))};
}

void derive_carried_batch_bytes(std::optional<ByteCount>& batch_bytes, const PathEstimate& peers, Duration time,
                                double share, std::uint64_t despite_loss, const ClientLoad& load,
                                Derivation& derivation) {
  if (batch_bytes) return;
  derive_batch_bytes(batch_bytes, peers, share < 1 ? std::chrono::duration_cast<Duration>(time * share) : time);
  if (batch_bytes) limit_batch_bytes(*batch_bytes, despite_loss, load, derivation);
}

void note_capped_option(std::string_view option, std::uint64_t value, std::string_view limit, std::uint64_t allowed,
                        Derivation& derivation) {
  if (value > allowed && derivation.given(option) && !derivation.given(limit))
    derivation.note(option, fmt::format("is {}, but the default of `{}` allows only {}", value, limit, allowed));
}

void note_capped_batch(std::string_view option, std::uint64_t requests, const std::optional<ByteCount>& batch_bytes,
                       const ClientLoad& load, Derivation& derivation) {
  if (!batch_bytes || load.mean_request_bytes == 0) return;
  const std::uint64_t fitting = std::max<std::uint64_t>(batch_bytes->bytes / load.mean_request_bytes, 1);
  if (std::max(load.sessions, load.sessions_max) > fitting)
    note_capped_option(option, requests, "batch_bytes", fitting, derivation);
}

ViewBatches::ViewBatches(const ClientLoad& load, std::uint64_t requests_max, const std::optional<ByteCount>& bytes_max,
                         ViewTime view_time, std::uint64_t concurrent)
    : load_(load),
      requests_max_(requests_max),
      bytes_max_(bytes_max),
      ordering_time_(std::move(view_time)),
      view_time_(with_execution_wait(ordering_time_, load)),
      concurrent_(concurrent),
      usual_(load.batch(requests_max, bytes_max)),
      full_(usual_) {
  if (!load.open_loop) return;

  const double cost = load.utilisation / load.arrivals_per_s * static_cast<double>(concurrent);  // seconds per request
  const auto full_batch = [&](Duration empty) {
    const Duration time = std::clamp(kFullBatchTime, repeated(view_time_({}), kEmptyViewsPerBatchMin),
                                     repeated(empty, kEmptyViewsPerBatchMax));
    return batch_of(cost > 0 ? std::round(in_seconds(time) / cost) : static_cast<double>(requests_max));
  };
  if (!bytes_max) full_ = full_batch(empty_view(view_time_, full_batch(view_time_({}))));

  usual_ = batch_of(usual_arrivals(load, view_time_, concurrent, [this](double count) { return batch_of(count); }));
  if (usual_.bytes > full_.bytes) usual_ = full_;
}

MessageEstimate ViewBatches::least() const {
  return load_.open_loop && !bytes_max_ ? batch_of(1) : full_;
}

Duration ViewBatches::leader_timeout(Duration start, Duration untimed) const {
  // No limit on its bytes keeps an overload from filling a block that takes long to execute.
  const Duration executing = repeated(load_.execution_wait(requests_max_), 2);
  const Duration usual = std::max(repeated(start + view_time_(least()) - untimed, 2), executing);
  if (!load_.open_loop || bytes_max_) return usual;

  // The requests of a full batch are waiting already. The estimate of its view assumes cold connections and one copy
  // too many, so it needs less of a margin than the leader's own work.
  const double requests = static_cast<double>(full_.bytes) / static_cast<double>(load_.arrival_bytes);
  const Duration work(std::llround(1e9 * requests * load_.utilisation / load_.arrivals_per_s));
  const Duration warm = std::min(work + view_time_({.signatures = full_.signatures}), full_view()) - untimed;
  const Duration cold = full_view() - untimed;

  // If batches stay far below a full one, they are the largest that the timeout has to cover.
  const double arrivals =
      usual_arrivals(load_, view_time_, concurrent_, [this](double count) { return batch_of(count); });
  const Duration smaller = repeated(start + view_time_(batch_of(kViewsPerDrainingBatch * arrivals)) - untimed, 2);
  return std::min(std::max(smaller, executing), std::max({usual, warm + warm / 3, cold + cold / 16}));
}

void ViewBatches::allow_for_slow_start(Duration timeout, Duration start, Duration untimed) {
  const ClientLoad cold = load_.in_slow_start();
  const Duration view = view_time_(cold.batch(requests_max_, bytes_max_)) - untimed;
  if (view > std::max(timeout, rounded_up(leader_timeout(start, untimed))))
    *this = ViewBatches(cold, requests_max_, bytes_max_, ordering_time_, concurrent_);
}

MessageEstimate ViewBatches::batch_of(double arrivals) const {
  ClientLoad load = load_;
  load.per_round = static_cast<std::uint64_t>(std::ceil(std::min(arrivals, static_cast<double>(requests_max_))));
  const MessageEstimate largest = load.batch(requests_max_, bytes_max_);
  return {.bytes = std::min(load.batch(requests_max_, std::nullopt).bytes, largest.bytes),
          .signatures = 1 + std::min(requests_max_, load.per_round + load.closed_sessions)};
}

void ViewBatches::derive_batch_bytes(std::optional<ByteCount>& batch_bytes, const PathEstimate& peers, Duration time,
                                     Duration plain_time, Duration view_max, Derivation& derivation) const {
  if (batch_bytes) return;
  conclave::derive_batch_bytes(batch_bytes, peers, time, load_.bulk, concurrent_);
  if (!batch_bytes) return;

  // After one late view, each leader would otherwise propose the whole backlog, which grows faster than its timeout.
  // A quorum includes connections below the mean rate, so the batch gets half of the time that the timeout leaves.
  const Duration spare = (view_max - view_time_({})) / 2;
  const std::uint64_t carried = bytes_despite_loss(peers, peers.segment_loss.lasting, spare);

  if (!load_.open_loop) {
    limit_batch_bytes(*batch_bytes, carried, load_, derivation);
    return note_capped_batch("batch", requests_max_, batch_bytes, load_, derivation);
  }

  std::optional<ByteCount> plain;
  conclave::derive_batch_bytes(plain, peers, plain_time, load_.bulk, concurrent_);
  // A batch that is larger than the load needs only delays the first results after a stall.
  const double usual = usual_arrivals(load_, view_time_, concurrent_, [this](double count) { return batch_of(count); });
  const MessageEstimate draining =
      std::ranges::min(batch_of(kViewsPerDrainingBatch * usual), full_, {}, &MessageEstimate::bytes);
  const std::uint64_t least = std::min(batch_bytes->bytes, carried),
                      wanted = std::min(std::max({least, plain->bytes, draining.bytes}), carried);

  std::uint64_t bytes = wanted;
  while (bytes > least && view_time_({.bytes = bytes, .signatures = draining.signatures}) > view_max)
    bytes = std::max(least, two_digits_down(bytes - 1));

  // If loss has decided the size, the note compares it with the size without loss.
  batch_bytes = ByteCount{bytes < carried ? bytes : std::max({batch_bytes->bytes, plain->bytes, draining.bytes})};
  limit_batch_bytes(*batch_bytes, carried, load_, derivation);
  note_capped_batch("batch", requests_max_, batch_bytes, load_, derivation);

  if (bytes < std::min(draining.bytes, carried) && draining.bytes > load_.request_bytes)
    derivation.note("batch_limited_by_timeout", "batch_bytes",
                    fmt::format("is {} instead of {}, because a larger batch would not be ordered within the timeout "
                                "that is set, so a backlog drains slowly or not at all",
                                rounded_bytes(bytes), rounded_bytes(wanted)),
                    {{"value_bytes", bytes}, {"wanted_bytes", wanted}});
}

Duration retransmission_period(Duration usual_view) {
  return usual_view + usual_view / 2;
}

void derive_resend(std::optional<Duration>& resend, Duration timeout, Duration usual_view, const ClientLoad& load,
                   const PathEstimate& peers) {
  constexpr Duration kPlainResend = std::chrono::milliseconds(500);
  if (resend) return;

  const Duration period =
      load.open_loop ? std::max(rounded_up(retransmission_period(usual_view)), kPlainResend) : kLongestDuration;
  resend = std::max({std::min(timeout / 2, period), peers.round_trip(), Duration(1)});
}

Duration with_derived_batch(Duration time, const ClientLoad& load, const std::optional<ByteCount>& batch_bytes) {
  return batch_bytes || load.sessions == 1 ? time : repeated(time / 3, 4);
}

void derive_timeout_max(Duration& timeout_max, Duration timeout, Derivation& derivation) {
  derivation.at_least("timeout_max", timeout_max, repeated(timeout, 4),
                      derivation.given("timeout") ? timeout : Duration::zero(), "it would shorten `timeout`");
}

}  // namespace conclave
