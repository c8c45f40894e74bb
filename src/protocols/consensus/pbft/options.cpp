// The options of PBFT, and the defaults that follow from the deployment.

#include <fmt/format.h>

#include <algorithm>

#include "core/estimates/protocol_growth.hpp"
#include "core/text/wording.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/common_options.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/pbft/messages.hpp"
#include "protocols/consensus/pbft/replica.hpp"
#include "protocols/consensus/resilience.hpp"

namespace conclave {

const ParamTable& Pbft::Options::params() {
  constexpr Duration kLeast = std::chrono::nanoseconds(1);
  static const auto table = with_common_params(
      Params<Options>()
          .add("f", &Options::f, std::string(kResilienceMeaning))
          .add("first_leader", &Options::first_leader,
               "rank of the primary of view 0; the others follow in turn. By default 0")
          .add("batch", &Options::batch, "maximum number of requests in a slot", {.least = 1})
          .derived()
          .may_differ()
          .add("batch_bytes", &Options::batch_bytes,
               "maximum size of the requests in a slot; a larger request is proposed alone. The default follows the "
               "network and the load, and the run's `scenario.yaml` records it",
               {.least = ByteCount{1}})
          .derived()
          .may_differ()
          .only_if("batch exceeds 1")
          .add("adapt_batches", &Options::adapt_batches, kAdaptBatchesMeaning)
          .derived()
          .may_differ()
          .only_if("batch exceeds 1")
          .add("batch_delay", &Options::batch_delay, "time that the primary waits for a batch to fill")
          .may_differ()
          .only_if("batch exceeds 1")
          .add("pipeline", &Options::pipeline,
               "maximum number of proposed slots that are not yet executed; further requests form batches",
               {.least = 1})
          .derived()
          .may_differ()
          .add("checkpoint", &Options::checkpoint, "number of slots between two checkpoints", {.least = 1})
          .add("window", &Options::window, "number of slots above the last stable checkpoint that may be in use",
               {.least = 1})
          .add("view_timeout", &Options::view_timeout,
               "time in which a waiting request must be executed before a replica starts a view change; grows by "
               "`backoff` with each failed view, up to 6 times, and shrinks by it with each executed slot. The default "
               "follows the network and the load, and the run's `scenario.yaml` records it",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("extend_view_timeout", &Options::extend_view_timeout,
               "during a view change, wait at least twice the time that its messages need, as estimated from their "
               "size. Also keep waiting while the primary works off a backlog and serves no session twice. By default "
               "true unless `view_timeout` is set")
          .derived()
          .may_differ()
          .add("resend", &Options::resend,
               "time without progress after which a replica asks for the messages that it lacks. If not set, at least "
               "1.5 times the estimated time to order a batch",
               {.least = kLeast})
          .derived()
          .may_differ()
          .add("certificates", &Options::certificates,
               "form of a prepared certificate or checkpoint proof: a list with one signature per voter, as in the "
               "paper, or one combined signature")
          .add("new_view", &Options::new_view,
               "whether a NEW-VIEW carries its view changes in `full`, as in the paper, or names them by `digests`; "
               "backups then fetch those that they lack")
          .add("commits", &Options::commits, "how commits are authenticated: by a signature, or by a MAC per receiver")
          .add("mac", &Options::mac, "time to create or verify one MAC")
          .only_if("commits is macs"));
  return table;
}

void Pbft::check(const Options& options, const Deployment& deployment, const Value& written, Diagnostics& diagnostics) {
  check_resilience(options.f, deployment, written, diagnostics);
  check_first_leader(options.first_leader, deployment, written, diagnostics);
  options.context.check(deployment, diagnostics);

  const auto where = [&](std::string_view name) {
    const Value* key = written.find(name);
    return key ? key->at : written.at;
  };
  if (options.window < options.checkpoint)
    diagnostics.error(where("window"),
                      fmt::format("a window of {} never reaches the next checkpoint, every {}",
                                  counted(options.window, "slot"), options.checkpoint),
                      "expected a window of at least `checkpoint`, better twice that");
  if (is_given(written, "view_timeout") && options.batch_delay >= options.view_timeout)
    diagnostics.error(where("batch_delay"), "a primary would be given up while it waits for its batch to fill",
                      "expected less than view_timeout");
}

namespace {

PbftViewChangeCost view_change_with_full_log(const Pbft::Options& options, const Deployment& deployment,
                                             std::uint32_t quorum) {
  const std::uint64_t slots =
      std::min<std::uint64_t>(options.checkpoint, deployment.estimate.of(everyone(deployment)).requests);
  return PbftViewChangeCost::predicted(slots, options.certificates == ProofForm::list ? quorum : 1,
                                       deployment.group.agents.count);
}

bool has_short_view_changes(const Pbft::Options& options) {
  return options.certificates == ProofForm::combined && options.new_view == NewViewForm::digests;
}

/// Notes the cubic size of a view change, if one is likely: the first primary has a fault, the replicas without
/// faults are no quorum, or the network disconnects agents.
void note_large_view_change(const Pbft::Options& options, const Deployment& deployment, Derivation& derivation) {
  constexpr double kExpensiveViewChangeBytes = 1e10;
  constexpr std::string_view kRemedy =
      "Shorten its messages with `pbft: { certificates: combined, new_view: digests }`";
  const AgentRange replicas = deployment.group.agents;
  const bool is_full = options.new_view != NewViewForm::digests;
  if (has_short_view_changes(options)) return;

  const std::uint32_t n = replicas.count, quorum = byzantine_quorum(n, options.f.value_or(most_faulty(n)));
  const auto has_fault = [&](AgentId replica) { return !deployment.roster.planned_faults(replica).empty(); };
  std::uint32_t faulty = 0;
  for (const AgentId replica : replicas) faulty += has_fault(replica);
  const bool replicas_cause_it = has_fault(replicas[options.first_leader.value_or(0)]) || n - faulty < quorum;

  const PbftViewChangeCost cost = view_change_with_full_log(options, deployment, quorum);
  const auto each = static_cast<double>(cost.change.bytes);
  if (const double bytes = each * n * (n + (is_full ? quorum : 0)); bytes >= kExpensiveViewChangeBytes)
    note_protocol_growth(derivation, "a view change with a full log", n, bytes, kRemedy,
                         replicas_cause_it ? std::string_view() : kAfterDisconnection);
}

/// Warns if a fixed view timeout, which doubles for the first view change, cannot cover one with a full log. Returns
/// false without a warning if `ordering`, the timeout that the normal case needs, is the stricter limit.
bool warn_of_slow_view_change(const Pbft::Options& options, const Deployment& deployment, Duration ordering,
                              Derivation& derivation) {
  const std::uint32_t n = deployment.group.agents.count;
  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const std::uint32_t quorum = byzantine_quorum(n, options.f.value_or(most_faulty(n)));
  const PbftViewChangeCost cost = view_change_with_full_log(options, deployment, quorum);
  const Duration needed = cost.new_view(peers, quorum, options.new_view == NewViewForm::digests) / 2;
  if (options.view_timeout >= needed || ordering >= needed) return false;

  derivation.warn(
      "timer_too_short", "view_timeout",
      fmt::format("is {}, but a view change with {} in the log needs at least {}. Set `extend_view_timeout: true`{}",
                  text(options.view_timeout), counted(cost.slots, "slot"), text(rounded_up(needed)),
                  has_short_view_changes(options)
                      ? ""
                      : ", or shorten the messages with `certificates: combined` and `new_view: digests`"),
      {{"value_ns", options.view_timeout}, {"needed_ns", rounded_up(needed)}});
  return true;
}

/// Concurrent slots hide the delay of the network. More than a replica can vote on during that delay only queue.
void derive_pbft_limits(Pbft::Options& options, const Deployment& deployment, const Derivation& derivation) {
  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const Duration waiting = repeated(peers.typical + peers.hold + peers.senders.sync, 3);
  const std::uint64_t signatures = options.commits == CommitProof::macs ? 0 : 1;
  const Duration voting = without_latency(peers).all_to_all({.bytes = 120, .signatures = 1}) +
                          without_latency(peers).all_to_all({.bytes = 120, .signatures = signatures});

  if (!derivation.given("pipeline") && voting > Duration::zero())
    options.pipeline = static_cast<std::uint32_t>(std::clamp<std::int64_t>(1 + waiting / voting, 2, options.pipeline));
  derive_request_limit("batch", options.batch, deployment, derivation, options.pipeline);
}

}  // namespace

Duration Pbft::longest_view_change(const Value& resolved, const Deployment& deployment) {
  const auto options = resolved_options<Options>(resolved);
  const AgentRange replicas = deployment.group.agents;
  const std::uint32_t quorum = byzantine_quorum(replicas.count, options.f.value_or(most_faulty(replicas.count)));
  const PathEstimate peers = deployment.estimate.between(replicas, replicas);
  const PbftViewChangeCost cost = view_change_with_full_log(options, deployment, quorum);
  return cost.exchange(peers) + cost.new_view(peers, quorum, options.new_view == NewViewForm::digests) +
         cost.repeated_votes(peers);
}

void Pbft::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  if (!options.adapt_batches && !derivation.given("batch_bytes")) options.adapt_batches = true;
  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const ClientLoad load = load_for_timers(deployment, derivation);
  note_capped_option("pipeline", options.pipeline, "window", options.window, derivation);
  derive_pbft_limits(options, deployment, derivation);

  const Duration prepares = peers.all_to_all({.bytes = 120, .signatures = 1});
  const std::uint32_t n = deployment.group.agents.count;
  const Duration commits = options.commits == CommitProof::macs
                               ? peers.all_to_all({.bytes = 60 + std::uint64_t{8} * n}) + repeated(options.mac, 2 * n)
                               : prepares;
  const auto slot_with = [&](MessageEstimate batch) {
    return load.proposing(peers, batch) + prepares + commits + repeated(peers.senders.sync, 3);
  };
  const ViewBatches batches(load, options.batch, options.batch_bytes, slot_with, options.pipeline);
  // Four retransmission periods must fit into the view timeout, or a few losses would depose the primary.
  const Duration slot = load.burst + (options.batch_bytes ? batches.full_view() : batches.usual_view());

  derivation.at_least("resend", options.resend, retransmission_period(slot));
  derivation.at_least("view_timeout", options.view_timeout, options.batch_delay + repeated(slot, 6));
  // An overloaded primary sees the votes only after its queue of requests, and another primary would fare no better.
  derivation.at_least("view_timeout", options.view_timeout,
                      retransmission_period(longest_processor_backlog(deployment, deployment.group)));

  if (!options.extend_view_timeout) options.extend_view_timeout = !derivation.given("view_timeout");
  note_large_view_change(options, deployment, derivation);

  const Duration least = load.burst + slot_with(load.batch(options.batch, options.batch_bytes));
  const Duration ordering = with_derived_batch(options.batch_delay + least, load, options.batch_bytes);
  if (*options.extend_view_timeout || !warn_of_slow_view_change(options, deployment, ordering, derivation))
    derivation.at_least("view_timeout", options.view_timeout, {}, ordering,
                        "backups would start a view change before a batch can be ordered");

  batches.derive_batch_bytes(options.batch_bytes, peers, std::min(options.resend / 2, options.view_timeout / 8),
                             Options().resend / 2, longest_view(options.view_timeout, options.batch_delay + load.burst),
                             derivation);
}

}  // namespace conclave
