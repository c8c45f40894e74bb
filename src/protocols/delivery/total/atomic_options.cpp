// The options of `atomic_broadcast`, and the defaults that follow from the deployment.

#include <algorithm>

#include "core/estimates/layer_holds.hpp"
#include "core/groups/group_stack.hpp"
#include "protocols/delivery/layer_estimate.hpp"
#include "protocols/delivery/total/atomic_broadcast.hpp"

namespace conclave::atomic {
namespace {

constexpr std::uint32_t kHistoryBundlesMax = 100'000'000;

/// The time in which the capacity that the workload leaves unused carries one log entry to all members, and its
/// replies. It tends to zero with the load, and is zero for a workload beyond the capacity, which no timer can make
/// stable.
Duration time_in_spare_capacity(const PathEstimate& path) {
  constexpr std::uint64_t kMessageHeaderBytes = 64;
  constexpr std::int64_t kPercentMax = 600;  // The limit on the ratio of used to unused capacity.

  const AgentsEstimate members = path.all_at_once().senders;
  const std::uint64_t others = members.count - 1;
  const std::uint64_t bytes = others * (members.payload_bytes + kMessageHeaderBytes);
  const Duration used = std::max(members.transmission(bytes), time_for_bytes(members.handling_per_mb, bytes));
  if (used >= members.every) return Duration::zero();

  const auto percent = static_cast<std::uint64_t>(std::min<double>(
      kPercentMax, 100 * static_cast<double>(used.count()) / static_cast<double>((members.every - used).count())));
  return repeated(members.transmission(others * (kEntryBytes + kEntryReplyBytes + 2 * path.header_bytes)), percent) /
         100;
}

/// A message waits for its author's previous bundle and then for its own, each of which is ordered in two round trips
/// and announced by a heartbeat. Without a leader, it waits for an election.
LayerHold ordering_hold(const Deployment& deployment) {
  const auto options =
      stack_options<AtomicBroadcast::Options>(deployment.estimate, deployment.group.name, "atomic_broadcast")
          .value_or(AtomicBroadcast::Options());
  const Duration round_trip =
      deployment.estimate.between(deployment.group.agents, deployment.group.agents).round_trip();
  return {.hold = repeated(repeated(round_trip, 2) + options.heartbeat, 2),
          .stall = repeated(std::max(options.election_timeout, repeated(round_trip, 4)), 2)};
}

const bool registered = declare_layer_hold("atomic_broadcast", ordering_hold);

}  // namespace

const ParamTable& AtomicBroadcast::Options::params() {
  static const auto table =
      Params<Options>()
          .add("election_timeout", &Options::election_timeout,
               "minimum time without a leader before a replica starts an election; the actual timeout is random, up to "
               "twice this. A member requests missing bundles after half of it, under TCP plus two retransmission "
               "timeouts. The default follows the network and the load, and the run's `scenario.yaml` records it",
               {.least = Duration(1)})
          .derived()
          .add("heartbeat", &Options::heartbeat,
               "interval of the leader's heartbeats, which also announce what is committed, and of the members' "
               "progress reports. The default follows the network and the load, and the run's `scenario.yaml` records "
               "it",
               {.least = Duration(1)})
          .derived()
          .add("retry", &Options::retry,
               "wait before an author repeats its request for a place in the order; it doubles twice. If not given, it "
               "is raised to twice a derived `election_timeout`",
               {.least = Duration(1)})
          .derived()
          .add("history", &Options::history,
               "delivered bundles that a member keeps for others that have missed them; a member that is further "
               "behind skips the older ones, and their authors report them as given up. If not given, it is raised to "
               "hold all that the workloads offer",
               {.least = 1, .most = kHistoryBundlesMax})
          .derived();
  return table;
}

void AtomicBroadcast::check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
  const Value* heartbeat = written.find("heartbeat");
  if (heartbeat && is_given(written, "election_timeout") && options.heartbeat >= options.election_timeout)
    diagnostics.error(heartbeat->at, "followers would miss the leader between two heartbeats",
                      "expected less than election_timeout");
}

void AtomicBroadcast::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  constexpr std::uint64_t kOverheadBytes = 600;  // The overhead of a bundle, its log entry and their acknowledgements.
  const AgentRange members = deployment.group.agents;
  const PathEstimate path = deployment.estimate.unheld().between(members, members);

  derive_buffer("history", options.history, kHistoryBundlesMax, deployment, derivation);

  // A heartbeat may queue behind the leader's bundle, and behind one of every member that has something to send.
  const MessageEstimate bundle{.bytes = path.senders.payload_bytes + kOverheadBytes, .signatures = 1};
  const Duration offered = path.broadcast(bundle) + LayerEstimate(deployment).queues().usual;
  const Duration loaded = std::min(offered, path.all_to_all(bundle)) + path.message();
  const Duration before = options.election_timeout;
  derivation.at_least("election_timeout", options.election_timeout, repeated(loaded, 4), path.round_trip(),
                      "a vote takes that long, so elections time out before they can be won");

  // Ordering bundles of a third of the timeout gets half of the spare capacity. Heartbeats and reports get a quarter.
  const Duration spare = time_in_spare_capacity(path);
  derivation.at_least("election_timeout", options.election_timeout, repeated(spare, std::uint64_t{6} * members.count));
  const Duration plain_heartbeat = options.heartbeat;
  if (!derivation.given("election_timeout")) derivation.at_least("heartbeat", options.heartbeat, repeated(spare, 8));
  if (options.heartbeat > plain_heartbeat ||
      (derivation.given("heartbeat") && options.heartbeat >= options.election_timeout / 2))
    derivation.at_least("election_timeout", options.election_timeout, repeated(options.heartbeat, 4));

  if (options.election_timeout > before) {
    derivation.at_least("heartbeat", options.heartbeat, options.election_timeout / 10);
    derivation.at_least("retry", options.retry, repeated(options.election_timeout, 2));
  }
  if (!derivation.given("heartbeat") && options.heartbeat >= options.election_timeout)
    options.heartbeat = std::max(Duration(1), options.election_timeout / 2);

  derivation.at_least("retry", options.retry, Duration::zero(), repeated(path.round_trip(), 2),
                      "ordering a request takes that long, so each one is repeated");
}

}  // namespace conclave::atomic
