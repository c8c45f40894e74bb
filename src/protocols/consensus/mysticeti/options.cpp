// The options of Mysticeti, and the defaults that follow from the deployment.

#include "protocols/consensus/mysticeti/options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "core/estimates/protocol_growth.hpp"
#include "core/text/wording.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/common_options.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/mysticeti/messages.hpp"
#include "protocols/consensus/mysticeti/validator.hpp"

namespace conclave {

namespace {

/// This limit bounds the memory if a quorum shares a host.
constexpr std::uint32_t kDerivedGcDepthMax = 10'000;

/// The shortest latency within which some validator hears from a quorum, and from at least one other validator.
Duration closest_quorum(const Deployment& deployment) {
  const AgentRange validators = deployment.group.agents;
  const Stake stake(deployment.group);
  Duration closest = kLongestDuration;
  for (std::uint32_t rank = 0; rank < validators.count; rank++) {
    std::vector<std::pair<Duration, std::uint64_t>> others;
    for (std::uint32_t other = 0; other < validators.count; other++)
      if (other != rank)
        others.emplace_back(deployment.estimate.latency(validators[other], validators[rank]), stake.weight(other));
    std::ranges::sort(others);

    std::uint64_t heard = stake.weight(rank);
    for (const auto& [latency, weight] : others)
      if (heard += weight; heard >= stake.quorum()) closest = std::min(closest, latency);
  }
  return closest;
}

/// `lag` is the time from a round's start at a quorum until the last validator's block of that round has reached it.
void derive_gc_depth(MysticetiOptions& options, const Deployment& deployment, Duration lag, Derivation& derivation) {
  const Duration shortest_round = std::max({closest_quorum(deployment), options.round_delay, Duration(1)});
  const auto rounds = static_cast<std::uint64_t>(lag / shortest_round);
  if (!derivation.given("gc_depth"))
    options.gc_depth =
        static_cast<std::uint32_t>(std::clamp<std::uint64_t>(2 * rounds, options.gc_depth, kDerivedGcDepthMax));

  if (rounds <= options.gc_depth) return;
  derivation.note("shallow_garbage_collection", "gc_depth",
                  fmt::format("is {}, but a quorum can be {} ahead of the slowest validator, whose blocks are then "
                              "never ordered. Set a larger `gc_depth`, or a `round_delay`",
                              options.gc_depth, counted(rounds, "round")),
                  {{"value", options.gc_depth}, {"rounds", rounds}});
}

}  // namespace

const ParamTable& MysticetiOptions::params() {
  using Options = MysticetiOptions;
  constexpr Duration kLeast = std::chrono::nanoseconds(1);
  static const auto table = with_common_params(
      Params<Options>()
          .add("timeout", &Options::timeout,
               "wait for the leaders' blocks and their votes, once a round has a quorum. If not set, at least twice "
               "the estimated time of a round, plus a round trip",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("round_delay", &Options::round_delay,
               "minimum time between two blocks of a validator, unless it has fallen behind")
          .may_differ()
          .add("fetch_delay", &Options::fetch_delay,
               "wait for the missing parents of a block before they are requested; it can take twice as long. If not "
               "set, at least the time that a broadcast occupies a link, plus a quarter of the largest latency. "
               "Above 50% load, a quarter of the payload counts",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("resend", &Options::resend,
               "time without a new block of its own after which a validator with open requests asks its peers for "
               "blocks. If not set, at least twice the estimated time of a round",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("leaders_per_round", &Options::leaders_per_round,
               "number of leader slots in each round. By default 2, or 1 in a group of one", {.least = 1})
          .add("first_leader", &Options::first_leader,
               "rank of the first leader of round 1; the others follow in turn. By default 1")
          .add("batch", &Options::batch,
               "maximum number of requests in a block; the validator's own transactions count as one", {.least = 1})
          .derived()
          .add("batch_bytes", &Options::batch_bytes,
               "maximum size of the requests and transactions in a block; a larger one is proposed alone. If not set, "
               "the size that a validator can send to all others in a quarter of `timeout` or half of `resend`, "
               "whichever is less; under an open loop, in one round at that load and at least 125ms",
               {.least = ByteCount{1}})
          .derived()
          .may_differ()
          .add("adapt_batches", &Options::adapt_batches, kAdaptBatchesMeaning)
          .derived()
          .may_differ()
          .add("gc_depth", &Options::gc_depth,
               "number of rounds that a committed leader orders, its own included. An older block is never ordered, "
               "and its author proposes its requests again. If not set, at least twice the rounds that the closest "
               "quorum can make while the most distant validator takes part in one",
               {.least = 3})
          .derived()
          .add("history", &Options::history,
               "number of decided slots whose blocks are kept for validators that have fallen behind; one that lacks "
               "more gets a snapshot of the state"));
  return table;
}

void Mysticeti::check(const Options& options, const Deployment& deployment, const Value& written,
                      Diagnostics& diagnostics) {
  check_first_leader(options.first_leader, deployment, written, diagnostics);
  options.context.check(deployment, diagnostics);

  const std::uint32_t n = deployment.group.agents.count;
  if (options.leaders_per_round.value_or(0) <= n) return;
  const Value* key = written.find("leaders_per_round");
  diagnostics.error(key ? key->at : written.at,
                    fmt::format("a round of {} validators cannot have {} leaders", n, *options.leaders_per_round),
                    fmt::format("expected {} at most", n));
}

void Mysticeti::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  if (!options.adapt_batches && !derivation.given("batch_bytes")) options.adapt_batches = true;
  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const ClientLoad load = load_for_timers(deployment, derivation);
  derive_request_limit("batch", options.batch, deployment, derivation);

  const MessageEstimate empty{.bytes = kMysticetiBlockOverheadBytes + kMysticetiRefBytes * peers.senders.count,
                              .signatures = 1};
  const double validators = peers.senders.count;
  if (const double bytes = validators * validators * static_cast<double>(empty.bytes); bytes >= kExpensiveRoundBytes)
    note_protocol_growth(derivation, "each round", peers.senders.count, bytes,
                         "Each block refers to the blocks of all validators: use fewer validators, or a protocol with "
                         "one proposer, such as `hotstuff`");

  // A block holds the arrivals of the previous round, so rounds grow until they carry the load.
  const Duration empty_round = peers.senders.sync + peers.all_to_all(empty);
  const std::int64_t percent = std::lround(100 * load.utilisation);
  const Duration growth = repeated(empty_round, static_cast<std::uint64_t>(percent)) / (100 - percent);

  // All validators send a transaction at once, and in the worst case one of them has all the requests of clients.
  const Duration exchange =
      without_latency(peers).all_to_all({.bytes = empty.bytes + peers.senders.payload_bytes, .signatures = 1});
  const Duration executing = load.execution_wait(std::uint64_t{options.batch} * peers.senders.count);
  const Duration round = peers.senders.sync + exchange + growth + executing +
                         peers.broadcast(load.batch(options.batch, options.batch_bytes)) + load.burst;

  // A leader can enter a round one round after the others, and may have to fetch a parent first.
  derivation.at_least("timeout", options.timeout, repeated(round, 2) + peers.round_trip() + options.round_delay);
  derivation.at_least("resend", options.resend, repeated(round, 2) + options.round_delay);

  const Duration one_request = without_latency(peers).broadcast({.bytes = load.request_bytes, .signatures = 1});
  // Beyond half of the capacity, the time that a lost block stops the group costs more than a needless copy.
  const bool busy = load.utilisation > 0.5;
  const Duration overtaking =
      busy ? without_latency(peers).all_to_all(empty) + std::max(exchange, one_request) / 4 : exchange + one_request;
  derivation.at_least("fetch_delay", options.fetch_delay, overtaking + peers.worst / 4);

  // Everybody waits for a leader's large block and then has a large one too, so blocks are no larger than a load needs.
  const auto sending = [](const Options& timers) { return std::min(timers.timeout / 4, timers.resend / 2); };
  PathEstimate blocks = peers.all_at_once();
  // A replica handles the blocks of all others.
  blocks.receivers.handling_per_mb = repeated(peers.receivers.handling_per_mb, std::max(peers.senders.count, 2U) - 1);
  derive_batch_bytes(options.batch_bytes, blocks,
                     load.open_loop ? std::max(sending({}), empty_round + growth) : sending(options));
  note_capped_batch("batch", options.batch, options.batch_bytes, load, derivation);
  if (busy && options.batch_bytes && !derivation.given("batch_bytes"))  // only whole requests fill a block
    options.batch_bytes->bytes += load.arrival_bytes - 1 - (options.batch_bytes->bytes - 1) % load.arrival_bytes;

  derive_gc_depth(options, deployment, peers.round_trip() + exchange + one_request, derivation);
}

}  // namespace conclave
