#include "protocols/consensus/client/options.hpp"

#include <fmt/format.h>

#include <limits>
#include <vector>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "protocols/consensus/client_session.hpp"
#include "protocols/consensus/common_options.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/resilience.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/mempool.hpp"

namespace conclave {

namespace {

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

/// Returns true after reporting a layer whose own consensus the checkers would take for that of the replicas. A client
/// inside another component may be outside that layer of its own group.
bool reject_second_consensus(const Deployment& deployment, const Group& replicas, Location at,
                             Diagnostics& diagnostics) {
  if (deployment.group.protocol != ProtocolCatalog::built_in_name(kConsensusClientName)) return false;

  for (const Group* group : {&deployment.group, &replicas}) {
    const ComponentInfo* layer = layer_with(deployment.estimate, *group, StackRole::total_order);
    if (!layer || layer->name != LayerCatalog::built_in_name("atomic_broadcast")) continue;

    diagnostics.error(at,
                      fmt::format("`{}` cannot send requests to `{}`, because `{}` in `{}` runs a second consensus",
                                  deployment.group.name, replicas.name, layer->name, group->name),
                      fmt::format("remove `{}` from that stack", layer->name));
    return true;
  }
  return false;
}

void check_proposal_options(const ClientOptions& options, const Deployment& deployment, const Value& written,
                            Diagnostics& diagnostics) {
  for (const Value::Entry& entry : written.entries) {
    const bool needs_own_workload = entry.key == kProposalsOption || entry.key == kAcceptRefusalsOption;
    if (needs_own_workload && deployment.group.protocol != ProtocolCatalog::built_in_name(kConsensusClientName))
      diagnostics.error(entry.at, fmt::format("`{}` does not apply to a client inside another component", entry.key),
                        fmt::format("use a group with `stack: [{}]`", kConsensusClientName));
    if (entry.key == "read_only" && options.read_only != Probability() && !options.proposals.empty())
      diagnostics.error(entry.at, "a client with `proposals` sends no reads",
                        "give `read_only` to another group of clients");
  }
}

void check_bundle_options(const ClientOptions& options, const Deployment& deployment, const Value& written,
                          Diagnostics& diagnostics) {
  if (!options.bundling()) return;
  const auto refuse = [&](std::string_view option, std::string problem, std::string hint) {
    const Value* given = written.find(option);
    diagnostics.error(given ? given->at : written.at, std::move(problem), std::move(hint));
  };

  const std::string_view cause = options.bundle ? "bundle" : kMempoolOption;
  if (deployment.group.protocol != ProtocolCatalog::built_in_name(kConsensusClientName))
    return refuse(cause, "a client inside another component makes no bundles",
                  fmt::format("use a group with `stack: [{}]`", kConsensusClientName));
  if (options.read_only != Probability())
    refuse("read_only", "a client that makes bundles sends no reads", "give `read_only` to another group of clients");
  if (!options.proposals.empty())
    refuse(kProposalsOption, "a client that makes bundles sends no `proposals`, because each is judged by itself",
           "give `proposals` to another group of clients");

  const Value* burst = deployment.estimate.options(deployment.group.name, "workload.burst");
  if (options.closed_loop.value_or(burst != nullptr))
    refuse(options.closed_loop.has_value() ? "closed_loop" : cause,
           "a closed loop makes no bundles, because it waits for a result before it offers more",
           options.closed_loop.has_value() ? "remove `closed_loop`, and give the workload a `rate`"
                                           : "give the workload a `rate`, or set `closed_loop: false`");

  // A smaller group could lose a body through fewer faults than the replicas tolerate.
  const Group* replicas = deployment.roster.find(options.replicas);
  if (options.mempool && replicas && deployment.group.agents.count < replicas->agents.count)
    refuse(kMempoolOption,
           fmt::format("a mempool needs a client for each replica, but `{}` has {} for {}", deployment.group.name,
                       counted(deployment.group.agents.count, "client"), counted(replicas->agents.count, "replica")),
           fmt::format("set `agents.{}.count` to {}", deployment.group.name, replicas->agents.count));
}

}  // namespace

const ParamTable& BundleOptions::params() {
  static const auto table =
      Params<BundleOptions>()
          .add("bytes", &BundleOptions::bytes,
               "payload at which a bundle is sealed. It is sealed earlier if the next transaction would exceed this "
               "size, and a larger transaction goes alone",
               {.least = ByteCount{1}, .most = ByteCount{std::numeric_limits<std::uint32_t>::max()}})
          .add("wait", &BundleOptions::wait, "time after its first transaction at which a bundle is sealed");
  return table;
}

const ParamTable& ClientOptions::params() {
  using Options = ClientOptions;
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
               "`nearest` or `spread`. If not set, a part of the replicas' leader timeout up to 1s, but at least 1.5 "
               "times the estimated latency of a request at the offered load, and more for a backlog of many clients",
               {.least = std::chrono::nanoseconds(1)})
          .derived()
          .may_differ()
          .add("extend_retry", &Options::extend_retry,
               "postpone a retry while earlier requests of this client complete and no later one has, which "
               "shows a backlog and not a loss. By default true under an open loop, unless `retry` is set")
          .derived()
          .may_differ()
          .add("outstanding", &Options::outstanding,
               "maximum number of concurrent requests; the agent acts as that many clients on one host and link. "
               "If not set, 1; but each request is sent at once if the workload has `rate`, `arrivals`, "
               "`phase`, `burst`, `profile`, `replay` or `every`",
               {.least = 1, .most = kSessionsMax})
          .derived()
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
               "need this")
          .add(kProposalsOption, &Options::proposals,
               "contents of the requests, which each client of the group offers in turn; the list repeats if the "
               "workload has more requests")
          .add(kAcceptRefusalsOption, &Options::accept_refusals,
               "replicas answer a request that their `context` rejects, and f + 1 equal refusals end it; otherwise it "
               "stays open. By default true if they have a `context`")
          .add("bundle", &Options::bundle,
               "packs the workload's requests as transactions into bundles, each of which is one request with one "
               "signature and one reply from each replica. Results and `progress` count the transactions, and "
               "`outstanding` and the replicas' `batch` count the bundles. `{}` chooses the defaults")
          .add(kMempoolOption, &Options::mempool,
               "the clients of the group send their bundles to each other, and submit only a digest once a Byzantine "
               "quorum of them has stored the bundle. It implies `bundle`, and needs at least as many clients as "
               "replicas. The replicas do not fetch the bodies"));
  return table;
}

std::optional<ClientOptions> client_options_of(const NetworkEstimate& estimate, const Group& group) {
  const Value* options = estimate.options(group.name, ProtocolCatalog::built_in_name(kConsensusClientName));
  if (!options) return std::nullopt;
  if (!options->find(kProposalsOption)) return resolved_options<ClientOptions>(*options);

  Value others = Value::map();
  for (const Value::Entry& entry : options->entries)
    if (entry.key != kProposalsOption) others.entries.push_back(entry);
  return resolved_options<ClientOptions>(others);
}

bool is_client_of(const NetworkEstimate& estimate, const Group& group, const Group& replicas) {
  const Value* options = estimate.options(group.name, ProtocolCatalog::built_in_name(kConsensusClientName));
  const Value* used = options ? options->find("replicas") : nullptr;
  return used && used->text == replicas.name;
}

void check_client_options(const ClientOptions& options, const Deployment& deployment, const Value& written,
                          Diagnostics& diagnostics) {
  check_proposal_options(options, deployment, written, diagnostics);
  check_bundle_options(options, deployment, written, diagnostics);

  const Group* group = deployment.roster.find(options.replicas);
  const Value* key = written.find("replicas");
  if (!group) {
    std::vector<std::string> names;
    for (const Group& known : deployment.roster.groups()) names.push_back(known.name);
    diagnostics.error(key ? key->at : written.at, fmt::format("there is no group `{}` of replicas", options.replicas),
                      suggestion(options.replicas, names));
  } else if (!executes_requests(*group)) {
    diagnostics.error(key ? key->at : written.at,
                      fmt::format("the group `{}` runs `{}`, which executes no requests", group->name, group->protocol),
                      fmt::format("expected a group with one of {}", replica_protocols()));
  } else if (reject_second_consensus(deployment, *group, key ? key->at : written.at, diagnostics)) {
    return;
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
    diagnostics.error(given ? given->at : written.at,
                      fmt::format("`{}` answers no unordered reads, because it orders every request", group->protocol),
                      "use `reads: ordered`, or replicas with `pbft` or `raft`");
  } else if (options.f && *options.f > most_faulty(group->agents.count)) {
    const Value* f = written.find("f");
    diagnostics.error(f ? f->at : written.at,
                      fmt::format("{} cannot tolerate f = {}", counted(group->agents.count, "replica"), *options.f),
                      fmt::format("n >= 3f + 1: at least {} replicas are needed", least_replicas(*options.f)));
  }
}

Asked usually_asked(const Group& replicas) {
  if (replica_traits(replicas).every_replica_proposes) return Asked::nearest;
  return replica_traits(replicas).rotates_leader ? Asked::all : Asked::leader;
}

bool only_leader_replies(const Group& replicas) {
  return replica_traits(replicas).votes == VotePattern::to_leader;
}

}  // namespace conclave
