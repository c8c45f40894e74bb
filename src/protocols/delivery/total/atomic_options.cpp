// The options of `atomic_broadcast`, and the defaults that follow from the deployment.

#include <algorithm>

#include "protocols/delivery/total/atomic_broadcast.hpp"

namespace conclave::atomic {

const ParamTable& AtomicBroadcast::Options::params() {
  static const auto table =
      Params<Options>()
          .add("election_timeout", &Options::election_timeout,
               "minimum time without a leader before a replica starts an election; the actual timeout is random, up to "
               "twice this. A member requests missing bundles after half of it. If not given, it is raised to 4 times "
               "the round trip behind one bundle of every member, and to 4 times a given `heartbeat`",
               {.least = Duration(1)})
          .add("heartbeat", &Options::heartbeat,
               "interval of the leader's heartbeats, which also announce what is committed, and of the members' "
               "progress reports. If not given, it is a tenth of a derived `election_timeout`, or half of a given one "
               "that is too short for the default",
               {.least = Duration(1)})
          .add("retry", &Options::retry,
               "wait before an author repeats its request for a place in the order; it doubles twice. If not given, it "
               "is raised to twice a derived `election_timeout`",
               {.least = Duration(1)})
          .add("history", &Options::history,
               "delivered bundles that a member keeps for others that have missed them; a member that is further "
               "behind skips the older ones, and their authors report them as given up",
               {.least = 1, .most = 100'000'000});
  return table;
}

void AtomicBroadcast::check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
  const Value* heartbeat = written.find("heartbeat");
  if (heartbeat && is_given(written, "election_timeout") && options.heartbeat >= options.election_timeout)
    diagnostics.error(heartbeat->at, "followers would miss the leader between two heartbeats",
                      "expected less than election_timeout");
}

void AtomicBroadcast::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  constexpr std::uint64_t kOverheadBytes = 600;  // of a bundle, its log entry and their acknowledgements
  const AgentRange members = deployment.group.agents;
  const PathEstimate path = deployment.estimate.between(members, members);
  // A heartbeat may queue behind one bundle of every member.
  const std::uint64_t bytes = path.senders.payload_bytes + kOverheadBytes;
  const Duration loaded = path.all_to_all({.bytes = bytes, .signatures = 1}) + path.message();
  const Duration before = options.election_timeout;
  derivation.at_least("election_timeout", options.election_timeout, repeated(loaded, 4), path.round_trip(),
                      "a vote takes that long, so elections time out before they can be won");
  if (derivation.given("heartbeat") && options.heartbeat >= options.election_timeout / 2)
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
