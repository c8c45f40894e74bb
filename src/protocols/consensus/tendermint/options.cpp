// The options of Tendermint, and the defaults that follow from the deployment.
//
// In each round, the timeouts of all phases are multiplied by `backoff`, and `timeout_step` is added. A proposal that
// arrives during `timeout_commit` gets its prevote at once.

#include "protocols/consensus/tendermint/options.hpp"

#include <algorithm>

#include "core/estimates/protocol_growth.hpp"
#include "protocols/consensus/capped_timeout.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/common_options.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/tendermint/messages.hpp"
#include "protocols/consensus/tendermint/replica.hpp"

namespace conclave {

const ParamTable& TendermintOptions::params() {
  using Options = TendermintOptions;
  constexpr Duration kLeast = std::chrono::nanoseconds(1);
  static const auto table = with_common_params(
      Params<Options>()
          .add("f", &Options::f, std::string(kResilienceMeaning))
          .add("timeout", &Options::timeout,
               "timeout of each phase in round 0. The default follows the network and the load, and the run's "
               "`scenario.yaml` records it",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("timeout_propose", &Options::timeout_propose,
               "wait for the proposal in round 0; CometBFT uses 3s. By default `timeout`", {.least = kLeast})
          .may_differ()
          .add("timeout_prevote", &Options::timeout_prevote,
               "wait after a quorum of prevotes that disagree, in round 0; CometBFT uses 1s. By default `timeout`",
               {.least = kLeast})
          .may_differ()
          .add("timeout_precommit", &Options::timeout_precommit,
               "wait after a quorum of precommits without a decision, in round 0; CometBFT uses 1s. By default "
               "`timeout`, without the time for a full batch if `timeout` is derived for an open loop",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("timeout_commit", &Options::timeout_commit,
               "pause after a decision before a replica proposes or starts the timeout of the next height; CometBFT "
               "uses 1s")
          .may_differ()
          .add("timeout_step", &Options::timeout_step,
               "increase of the timeout with each round; CometBFT uses 500ms. If not set, at least the estimated time "
               "of a phase")
          .derived()
          .may_differ()
          .add("timeout_max", &Options::timeout_max,
               "upper limit of the timeout. If not set, at least 4 times `timeout`, and `timeout` plus `timeout_step`",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("gossip", &Options::gossip,
               "time without a decision after which a replica asks 4 peers for the messages that it lacks. If not set, "
               "at least 1.5 times the estimated time of a height",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("leaders", &Options::leaders,
               "ranks of the proposers of rounds 0, 1 and so on of each height, repeated cyclically. By default the "
               "proposer is height + round modulo n, or follows CometBFT's priorities if the group has `stake`")
          .add("first_leader", &Options::first_leader,
               "rank of the first proposer; the others follow in turn. By default 1, because heights count from 1")
          .only_if("leaders is not given")
          .add("batch", &Options::batch, "maximum number of requests in a value", {.least = 1})
          .derived()
          .add("batch_bytes", &Options::batch_bytes,
               "maximum size of the requests in a value; a larger request is proposed alone. CometBFT uses 21MiB. The "
               "default follows the network and the load, and the run's `scenario.yaml` records it",
               {.least = ByteCount{1}})
          .derived()
          .may_differ()
          .only_if("batch exceeds 1")
          .add("adapt_batches", &Options::adapt_batches, kAdaptBatchesMeaning)
          .derived()
          .may_differ()
          .only_if("batch exceeds 1")
          .add("history", &Options::history,
               "number of decisions kept for replicas that have fallen behind; one that lacks more gets a snapshot of "
               "the state"));
  return table;
}

void Tendermint::check(const Options& options, const Deployment& deployment, const Value& written,
                       Diagnostics& diagnostics) {
  check_resilience(options.f, deployment, written, diagnostics);
  check_leaders(options.leaders, deployment, written, diagnostics);
  if (const Value* key = written.find("first_leader"); key && options.first_leader && deployment.group.plan)
    diagnostics.error(key->at, "proposers follow their priorities in a group with `members` or `changes`",
                      "remove `first_leader`");
  else
    check_first_leader(options.first_leader, deployment, written, diagnostics);
  options.context.check(deployment, diagnostics);
}

namespace {

void fit_timeout_max_to_phases(TendermintOptions& options, Derivation& derivation) {
  const auto fit = [&](std::optional<Duration> timeout, std::string_view reason) {
    if (timeout) derivation.at_least("timeout_max", options.timeout_max, repeated(*timeout, 4), *timeout, reason);
  };
  fit(options.timeout_propose, "it would shorten `timeout_propose`");
  fit(options.timeout_prevote, "it would shorten `timeout_prevote`");
  fit(options.timeout_precommit, "it would shorten `timeout_precommit`");
}

/// Notes the votes of the rounds that fail at the first height because their proposers have faults. At most f rounds
/// count, since a fault that more replicas share need not stop a proposer.
void note_many_failed_rounds(const TendermintOptions& options, const Deployment& deployment, Derivation& derivation) {
  constexpr double kExpensiveHeightBytes = 1e10, kVoteBytes = 120;
  const Group& group = deployment.group;
  const std::uint32_t n = group.agents.count;
  const double round_bytes = 2 * kVoteBytes * n * n;
  if (n == 0 || round_bytes * most_faulty(n) < kExpensiveHeightBytes) return;

  const Stake stake = group.plan ? group.plan->stake(0) : Stake(group);
  const auto has_faulty_proposer = [&](std::uint32_t round) {
    const std::uint32_t rank = options.proposer(1, round, stake);
    return rank < n && !deployment.roster.planned_faults(group.agents[rank]).empty();
  };
  std::uint32_t rounds = 0;
  while (rounds < most_faulty(n) && has_faulty_proposer(rounds)) rounds++;

  if (round_bytes * rounds >= kExpensiveHeightBytes)
    note_protocol_growth(derivation, fmt::format("{} successive rounds with faulty proposers", rounds), n,
                         round_bytes * rounds,
                         "All replicas vote in each failed round: use fewer replicas, or give the faults to replicas "
                         "that do not propose one after another");
}

}  // namespace

void Tendermint::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  if (!options.adapt_batches && !derivation.given("batch_bytes")) options.adapt_batches = true;
  note_many_failed_rounds(options, deployment, derivation);
  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const ClientLoad load = load_for_timers(deployment, derivation);
  derive_request_limit("batch", options.batch, deployment, derivation);

  const auto proposal = [&](MessageEstimate batch) { return peers.senders.sync + load.proposing(peers, batch); };
  const Duration votes = peers.senders.sync + peers.all_to_all({.bytes = 120, .signatures = 1});
  const Duration rest_of_height = repeated(votes, 2) + options.timeout_commit;
  ViewBatches batches(load, options.batch, options.batch_bytes,
                      [&](MessageEstimate batch) { return proposal(batch) + rest_of_height; });

  // A replica's timers start with the request, which the proposer may be the last to receive.
  const Duration start = load.request_broadcast + load.burst;
  batches.allow_for_slow_start(options.timeout, start, rest_of_height);
  const Duration phase = std::max(batches.leader_timeout(start, rest_of_height) / 2, votes);

  const Duration voting_timeout = std::max(options.timeout, rounded_up(repeated(votes, 2)));
  derivation.at_least("timeout", options.timeout, repeated(phase, 2));
  if (load.open_loop && !options.timeout_precommit && voting_timeout < options.timeout)
    options.timeout_precommit = voting_timeout;
  derivation.at_least("timeout_step", options.timeout_step, phase);
  derive_timeout_max(options.timeout_max, options.timeout, derivation);
  derivation.at_least("timeout_max", options.timeout_max, options.timeout + options.timeout_step);
  fit_timeout_max_to_phases(options, derivation);

  // A short first timeout only costs rounds, as long as it grows far enough.
  Duration& first = options.timeout_propose ? *options.timeout_propose : options.timeout;
  const std::string_view first_name = options.timeout_propose ? "timeout_propose" : "timeout";
  const bool grows = options.timeout_step > Duration::zero() && first < options.timeout_max;
  const bool capped = grows || options.timeout_max < first;
  const Duration least = proposal(load.batch(options.batch, options.batch_bytes));
  // Replicas start a round at different times, as they finish processing the votes of the previous one.
  const Duration skew = without_latency(peers).all_to_all({.bytes = 120, .signatures = 1});
  derivation.at_least(capped ? "timeout_max" : first_name, capped ? options.timeout_max : first, {},
                      with_derived_batch(least + skew, load, options.batch_bytes),
                      "a proposal takes that long to reach the replicas");

  derivation.at_least("gossip", options.gossip,
                      retransmission_period(start + proposal(batches.usual()) + repeated(votes, 2)));
  note_capped_timeout(options.backoff, options.timeout_max, derivation);
  constexpr int kLikelyRounds = 10;  // a height rarely has more, so a limit that is reached later needs no note
  if (repeated(options.timeout_step, kLikelyRounds) > options.timeout_max - first)
    note_capped_growth("timeout_step", options.timeout_max, derivation);

  const Duration timeout = std::min(first, options.timeout_max);
  const Duration view_max =
      derivation.given(first_name) || derivation.given("timeout_max") ? longest_view(timeout, start) : timeout;
  batches.derive_batch_bytes(options.batch_bytes, peers, std::min(timeout / 4, options.gossip / 2),
                             Options().timeout / 4, view_max + rest_of_height, derivation);
}

}  // namespace conclave
