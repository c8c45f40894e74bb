// The options of Raft, and the defaults that follow from the deployment.
//
// `retransmit: eager` also turns off the three rules of replication.cpp that protect a busy leader: followers pass on
// only some requests, an overdue heartbeat overtakes the leader's queue, and a slow leader steps down.

#include <fmt/format.h>

#include <algorithm>

#include "core/estimates/tcp.hpp"
#include "core/groups/agent_options.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/common_options.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/raft/messages.hpp"
#include "protocols/consensus/raft/replica.hpp"

namespace conclave {

namespace {

/// The first rows of the table: the fault bound, the timers and the sizes.
Params<Raft::Options> raft_limit_params() {
  using Options = Raft::Options;
  constexpr Duration kLeast = std::chrono::nanoseconds(1);
  return Params<Options>()
      .add("f", &Options::f,
           "number of crashed replicas to tolerate; by default the maximum, (n - 1) / 2. It is checked against `count` "
           "and bounds a search, but a quorum is always a majority")
      .add("election_timeout", &Options::election_timeout,
           "minimum time without a message from the leader before a replica starts an election. The default follows "
           "the network and the load, and the run's `scenario.yaml` records it. A derived timeout also raises "
           "`election_spread` to its own length, but a given one does so only with `tick`",
           {.least = kLeast})
      .derived()
      .may_differ()
      .add("election_spread", &Options::election_spread,
           "maximum random time added to each election timeout. The default follows the network and the load, and the "
           "run's `scenario.yaml` records it")
      .derived()
      .may_differ()
      .add("first_election_timeout", &Options::first_election_timeout,
           "replaces `election_timeout`, and limits `election_spread`, at the start of the run. If not set and an open "
           "loop or slow start has raised these, their values without load",
           {.least = kLeast})
      .derived()
      .may_differ()
      .add("heartbeat", &Options::heartbeat,
           "time between two heartbeats of the leader. If not set, long enough that heartbeats take at most 10% of "
           "the leader's link and processor, and shorter than `election_timeout`",
           {.least = kLeast})
      .derived()
      .may_differ()
      .add("entries_per_append", &Options::entries_per_append, "maximum number of log entries in one message",
           {.least = 1})
      .derived()
      .may_differ()
      .add("batch_bytes", &Options::batch_bytes,
           "maximum size of the entries in one message; a larger entry is sent alone. If not set, the size that the "
           "leader can send to all followers in a quarter of `election_timeout` minus `heartbeat`",
           {.least = ByteCount{1}})
      .derived()
      .may_differ()
      .add("adapt_batches", &Options::adapt_batches, kAdaptBatchesMeaning)
      .derived()
      .may_differ()
      .add("entries_in_flight", &Options::entries_in_flight,
           "maximum number of unacknowledged log entries per follower", {.least = 1})
      .derived()
      .may_differ()
      .add("appends_in_flight", &Options::appends_in_flight,
           "maximum number of unacknowledged messages with entries per follower; further entries form batches. If not "
           "set, it is derived",
           {.least = 1})
      .derived()
      .may_differ()
      .add("history", &Options::history,
           "number of executed log entries kept for followers that have fallen behind; one that lacks more gets a "
           "snapshot of the state");
}

/// Sets an absent `batch_bytes`. A heartbeat may be late by `slack` before a follower starts an election.
void derive_append_bytes(std::optional<ByteCount>& batch_bytes, const PathEstimate& peers, Duration slack,
                         const ClientLoad& load, Derivation& derivation) {
  // A new leader sends the whole backlog, and its heartbeats wait behind that in the same connection.
  derive_carried_batch_bytes(batch_bytes, peers, slack / 4, /*share=*/1,
                             bytes_despite_loss(peers, peers.segment_loss.lasting, slack / 2), load, derivation);
}

void note_capped_appends(const Raft::Options& options, const ClientLoad& load, Derivation& derivation) {
  note_capped_batch("entries_per_append", options.entries_per_append, options.batch_bytes, load, derivation);
  note_capped_option("entries_per_append", options.entries_per_append, "entries_in_flight", options.entries_in_flight,
                     derivation);
}

/// Each append costs the leader a header and a reply for every follower. The limit on appends keeps that to a quarter
/// of its time, as far as it leaves enough of them to fill the link.
void derive_raft_limits(Raft::Options& options, const Deployment& deployment, const Derivation& derivation) {
  constexpr std::uint64_t kAppendsMin = 3, kAppendsMax = 1024;
  constexpr std::uint64_t kEmptyAppendBytes = 45;
  derive_request_limit("entries_per_append", options.entries_per_append, deployment, derivation);
  derive_request_limit("entries_in_flight", options.entries_in_flight, deployment, derivation);

  if (options.appends_in_flight) return;
  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const Duration each =
      std::max({peers.senders.handling, peers.sending(kEmptyAppendBytes + peers.header_bytes), Duration(1)});
  const Duration round_trip = repeated(peers.typical + peers.hold, 2) + peers.receivers.sync;
  const std::uint32_t followers = std::max(peers.senders.count, 2U) - 1;
  const auto affordable = static_cast<std::uint64_t>(round_trip / 4 / repeated(each, followers));

  // More appends are needed if the user has made them small.
  const std::uint64_t for_entries =
      derivation.given("entries_per_append") ? kAppendsMax / options.entries_per_append : 0;
  const std::uint64_t for_bytes =
      options.batch_bytes ? bytes_within(peers.bandwidth, round_trip) / followers / options.batch_bytes->bytes : 0;
  const std::uint64_t for_stated_window =
      derivation.given("entries_in_flight") ? (options.entries_in_flight - 1) / options.entries_per_append + 1 : 0;

  const std::uint64_t appends = std::min(std::max({kAppendsMin, affordable, for_entries, for_bytes}), kAppendsMax);
  options.appends_in_flight = static_cast<std::uint32_t>(std::max(appends, for_stated_window));
}

/// The time for which an append holds up the heartbeats behind it on cold connections; 0 unless slow start delays it.
Duration append_in_slow_start(const PathEstimate& peers, MessageEstimate batch) {
  PathEstimate warm = peers;
  if (warm.initial_window > 0) warm.initial_window = segments_for(batch.bytes);
  const Duration delay = peers.message(batch) - warm.message(batch);
  return delay > Duration::zero() ? delay + without_latency(peers).broadcast(batch) : Duration::zero();
}

/// The heartbeats of an overloaded leader wait behind its requests, and another leader would fare no better.
Duration overload_wait(const Deployment& deployment) {
  return retransmission_period(longest_processor_backlog(deployment, deployment.group));
}

/// Without `lease`, a lease follows the leader's own timeout. group_rule.cpp compares a stated one with each timeout.
void warn_of_unequal_leases(const Raft::Options& options, const Deployment& deployment, Derivation& derivation) {
  if (options.reads != RaftReads::lease || options.lease) return;
  const auto others = option_in<Duration>(deployment.estimate.options(deployment.group.name, kOptionsOfOtherAgents),
                                          "election_timeout");
  if (!others || *others == options.election_timeout) return;

  derivation.warn(
      "unsafe_option", "election_timeout",
      fmt::format("is {}, but other replicas have {}: a lease can outlast the shorter timeout, so reads can "
                  "be stale. Set a `lease` below both",
                  text(options.election_timeout), text(*others)));
}

}  // namespace

const ParamTable& Raft::Options::params() {
  constexpr Duration kLeast = std::chrono::nanoseconds(1);
  static const auto table = with_common_params(
      raft_limit_params()
          .add("first_leader", &Options::first_leader,
               "rank of the replica that starts an election at once when the run begins. By default the first random "
               "timeout decides")
          .add("pre_vote", &Options::pre_vote,
               "PreVote: a replica starts an election only if a majority would grant it")
          .may_differ()
          .add("check_quorum", &Options::check_quorum,
               "CheckQuorum: a leader steps down if no majority has answered for an election timeout")
          .may_differ()
          .add("tick", &Options::tick,
               "count timeouts and heartbeats in ticks of this length, with a random phase per replica, as etcd does. "
               "The defaults are then at least 1 tick for `heartbeat`, and 10 for `election_timeout` and "
               "`election_spread`",
               {.least = kLeast})
          .add("sticky_leader", &Options::sticky_leader,
               "a replica ignores requests for votes for `election_timeout` after it has heard a leader. By default "
               "true with `reads: lease`, with `changes`, and with `tick` and `check_quorum` together, as in etcd")
          .add("catch_up", &Options::catch_up,
               "a change waits until the replicas that it adds have the log, so that commits never wait for their "
               "state transfer; true by default")
          .only_if("changes.add is given")
          .add("reads", &Options::reads,
               "how the leader answers reads. `log`: it orders them. `read_index`: after a majority has acknowledged a "
               "new heartbeat. `lease`: at once while it holds a lease. If not set, clients send reads as writes")
          .only_if("consensus_client.read_only is not 0% or reads is lease")
          .add("lease", &Options::lease,
               "duration of a lease on the leader's clock; requires `election_timeout`. By default `election_timeout` "
               "less one `tick`, shortened by `max_drift`",
               {.least = kLeast})
          .only_if("reads is lease")
          .add("max_drift", &Options::max_drift,
               "bound on clock rates for leases: the leader's clock is slower than a follower's by at most this share",
               {.most = Drift{1'000'000}})
          .only_if("reads is lease and lease is not given")
          .add("fsync", &Options::fsync,
               "when a replica with a `disk` syncs. `always`: before it acknowledges a write. `periodic` and `never` "
               "do not wait for the disk, so a power failure can lose acknowledged writes")
          .may_differ()
          .add(
              "leader_sync", &Options::leader_sync,
              "`parallel`: the leader sends entries while it syncs them. `before_send`: all its messages wait for that "
              "sync, so a stalled disk stops its heartbeats")
          .only_if("disk is given and fsync is always")
          .add("fsync_interval", &Options::fsync_interval, "time between two syncs with `fsync: periodic`",
               {.least = kLeast})
          .may_differ()
          .only_if("fsync is periodic"));
  return table;
}

Duration Raft::Options::safe_lease(double drift) const {
  const Duration silence = RaftTiming(tick).shortest(election_timeout);
  return silence - Duration(static_cast<std::int64_t>(static_cast<double>(silence.count()) * drift));
}

void Raft::check(const Options& options, const Deployment& deployment, const Value& written, Diagnostics& diagnostics) {
  const std::uint32_t n = deployment.group.agents.count;
  const auto where = [&](std::string_view name) {
    const Value* key = written.find(name);
    return key ? key->at : written.at;
  };

  if (options.f && *options.f > most_crashed(n)) {
    diagnostics.error(where("f"),
                      fmt::format("{} cannot tolerate f = {} crashed ones", counted(n, "replica"), *options.f),
                      fmt::format("n >= 2f + 1: use count {} or more, or f {} or less",
                                  least_crash_replicas(*options.f), most_crashed(n)));
  }
  if (options.f && *options.f < most_crashed(n))
    diagnostics.note(kNoEffect,
                     fmt::format("`agents.{}.{}.f` has no effect on a run: a quorum is always a majority, so {} {}",
                                 deployment.group.name, deployment.group.protocol,
                                 counted(n, "replica tolerates", "replicas tolerate"), most_crashed(n)),
                     {{"option", fmt::format("agents.{}.{}.f", deployment.group.name, deployment.group.protocol)}});

  check_first_leader(options.first_leader, deployment, written, diagnostics);

  if (is_given(written, "heartbeat") && is_given(written, "election_timeout") &&
      options.heartbeat >= options.election_timeout)
    diagnostics.error(where("heartbeat"), "followers would miss the leader between two heartbeats",
                      "expected less than election_timeout");
  if (options.tick && is_given(written, "election_timeout") && options.election_timeout <= 2 * *options.tick)
    diagnostics.error(where("tick"), "followers would miss the leader between two ticks",
                      "expected less than half of election_timeout; etcd uses a tenth");

  if (options.lease && options.reads != RaftReads::lease)
    diagnostics.error(where("lease"), "`lease` has no effect without leases", "set `reads: lease`, or remove `lease`");
  else if (options.lease && !is_given(written, "election_timeout"))
    diagnostics.error(where("lease"), "a lease is safe only relative to the election timeout, which is not set",
                      "set `election_timeout` too, or set `max_drift` instead of `lease`");
}

void Raft::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  constexpr MessageEstimate kControl{.bytes = 45};  // a heartbeat, a request for a vote, or the reply to either
  if (!options.adapt_batches && !derivation.given("batch_bytes")) options.adapt_batches = true;
  const AgentRange group = deployment.group.agents;
  const PathEstimate peers = deployment.estimate.between(group, group);
  const PathEstimate local = without_latency(peers);
  const ClientLoad load = load_for_timers(deployment, derivation);
  derive_raft_limits(options, deployment, derivation);

  const Duration plain_heartbeat = options.heartbeat;
  const Duration heartbeat_cost =
      repeated(std::max(local.broadcast(kControl), local.fan_in(kControl)), options.reads == RaftReads::lease ? 2 : 1);
  derivation.at_least("heartbeat", options.heartbeat, repeated(heartbeat_cost, 10), repeated(heartbeat_cost, 2),
                      "heartbeats would take more than half of the leader's link or processor");
  if (derivation.given("election_timeout") && !derivation.given("heartbeat")) {
    const Duration shortest = plain_heartbeat < options.election_timeout ? plain_heartbeat : Duration(1);
    options.heartbeat = std::clamp(options.election_timeout / 3, shortest, options.heartbeat);
  }

  const Duration tick = options.tick.value_or(Duration::zero());
  if (options.tick && !derivation.given("heartbeat")) options.heartbeat = std::max(options.heartbeat, tick);

  // The candidate and the voter each sync once. A follower's reply waits for at most two syncs as well.
  const Duration sync = options.fsync == RaftFsync::always ? peers.receivers.sync : Duration::zero();
  const Duration election = peers.broadcast(kControl) + peers.fan_in(kControl) + repeated(sync, 2);
  const Duration append = local.broadcast(load.batch(options.entries_per_append, options.batch_bytes)) + load.burst +
                          (options.leader_sync == RaftLeaderSync::before_send ? sync : Duration::zero());
  const bool slow_heartbeat = !derivation.given("heartbeat") || options.heartbeat >= options.election_timeout;

  const Duration idle =
      std::max({repeated(election, 2), slow_heartbeat ? repeated(options.heartbeat, 3) : Duration::zero(),
                repeated(tick, 9)}) +
      tick;
  const Duration sending = std::max(idle, options.heartbeat + repeated(append, 3) + tick);

  // No backoff corrects this timer, and under TCP heartbeats wait for lost entries, which can be lost twice.
  // They also wait while a layer stalls, and behind an append in slow start.
  const Duration repairs = std::max(load.open_loop ? repeated(peers.repair(), 3) : Duration::zero(), peers.stall);
  const Duration warm = std::max(sending, options.heartbeat + append + repairs + overload_wait(deployment));

  const Duration cold =
      append_in_slow_start(peers, load.in_slow_start().batch(options.entries_per_append, options.batch_bytes));
  const bool is_for_slow_start =
      !derivation.given("election_timeout") && cold > std::max(options.election_timeout, rounded_up(warm));
  const Duration wanted = is_for_slow_start ? options.heartbeat + load.burst + cold : warm;

  // A voter hears from the new leader one round trip after its vote. The random spread does not help: it can be zero.
  const Duration silence = derivation.given("heartbeat") ? options.heartbeat + append : append + append / 2;
  const Duration plain_timeout = options.election_timeout;
  derivation.at_least("election_timeout", options.election_timeout, wanted, std::max(election, silence) + tick,
                      election >= silence ? "replicas would time out before an election can finish"
                                          : "followers would time out while the leader sends an entry");

  // The first of n timeouts expires about spread / n before the second, which must leave time to ask for votes.
  const std::uint32_t rivals = group.count - 1;
  const Duration typical_request = peers.typical + local.broadcast(kControl) / 2 + sync;
  derivation.at_least("election_spread", options.election_spread,
                      repeated(peers.broadcast(kControl) + sync, rivals) / 2,
                      repeated(typical_request, rivals > 0 ? std::max(rivals, 4U) : 0) / 2,
                      "with less, many replicas become candidates at once and split the vote");

  const Duration first = std::max({plain_timeout, rounded_up(idle), options.election_spread});
  if ((load.open_loop || is_for_slow_start) && !options.first_election_timeout && first < options.election_timeout)
    options.first_election_timeout = first;

  // A split vote costs a whole timeout, so a timeout that is raised keeps Raft's range of [T, 2T].
  if (options.election_timeout > plain_timeout || options.tick)
    derivation.at_least("election_spread", options.election_spread, options.election_timeout);

  const Duration timeout = derivation.given("election_timeout") || wanted == sending
                               ? options.election_timeout
                               : std::max(plain_timeout, rounded_up(sending));
  derive_append_bytes(options.batch_bytes, peers, timeout - options.heartbeat, load, derivation);
  note_capped_appends(options, load, derivation);
  warn_of_unequal_leases(options, deployment, derivation);
}

}  // namespace conclave
