#include "protocols/delivery/causal/causal_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/estimates/layer_holds.hpp"
#include "core/estimates/protocol_growth.hpp"
#include "core/groups/group_stack.hpp"
#include "core/messages/rule_support.hpp"
#include "core/roster.hpp"
#include "core/setting_scope.hpp"
#include "core/variants.hpp"
#include "protocols/delivery/causal/causal_counts.hpp"
#include "protocols/delivery/layer_estimate.hpp"

namespace conclave {
namespace {

/// A full matrix among this many agents has 20 kB. A higher limit would only move the jump in latency.
constexpr std::uint32_t kMatrixAgentsMax = 32;
/// The default header of `hybrid` starts at the size of that matrix, and halves with every so many further agents. So
/// messages begin to wait gradually, and no single agent more multiplies the latency.
constexpr std::uint32_t kAgentsPerHalving = 16;
/// From this size on, that header has no more room than the one of `acknowledged`.
constexpr std::uint32_t kAcknowledgedAgentsMin = 128;
/// With so many entries for each agent, a header has room for the unicasts that random traffic leaves unacknowledged.
constexpr std::uint64_t kDependenciesPerAgent = 4;
constexpr std::uint64_t kPatienceRoundTrips = 8;

std::uint64_t causal_agents(const Deployment& deployment) {
  std::uint64_t agents = 0;
  for (const AgentRange group : causal_groups(deployment)) agents += group.count;
  return agents;
}

/// A message can depend on one between any two agents, so the round trip is the longest of the run. A permit takes one.
/// The hold of `hybrid` is an estimate for random traffic, so heavier traffic can wait longer than the timers expect.
LayerHold causal_hold(const CausalOptions& options, const Deployment& deployment) {
  const Duration round_trip = LayerEstimate(deployment).round_trip_behind(1);
  const Duration repairs = repeated(round_trip, kPatienceRoundTrips);
  const CausalAlgorithm algorithm = options.algorithm.value_or(default_causal_algorithm(deployment));
  if (algorithm == CausalAlgorithm::matrix) return {.stall = repairs, .stall_round_trips = kRepairRoundTrips};

  const std::uint64_t needed = kDependenciesPerAgent * causal_agents(deployment);
  const bool plain = options.dependencies == CausalOptions().dependencies;
  const std::uint64_t room = plain ? hybrid_dependencies(deployment) : options.dependencies;
  const std::uint64_t lacking = algorithm == CausalAlgorithm::hybrid ? needed - std::min(needed, room) : needed;

  return {.hold = repeated(round_trip, lacking) / static_cast<std::int64_t>(needed),
          .stall = std::max(options.patience, repairs)};
}

LayerHold hold_of_causal(const Deployment& deployment) {
  const auto options =
      stack_options<CausalOptions>(deployment.estimate, deployment.group.name, LayerCatalog::built_in_name("causal"));
  return causal_hold(options.value_or(CausalOptions()), deployment);
}

LayerHold hold_of_conversations(const Deployment& deployment) {
  const Value* written = version_options(deployment.estimate, deployment.group.name, "conversations");
  const Value* orders = written ? written->find("orders") : nullptr;
  const auto is_causal = [](const Value& order) { return order.text == "causal"; };
  const bool is_listed = orders && (is_causal(*orders) || std::ranges::any_of(orders->items, is_causal));
  if (!is_listed && !rules_ask_for(deployment.estimate, deployment.group, MessageOrder::causal))
    return {.stall_round_trips = kRepairRoundTrips};

  CausalOptions options;
  options.algorithm = option_in<CausalAlgorithm>(written, "algorithm");
  options.patience = repeated(option_in<Duration>(written, "again").value_or(options.again), 4);
  return causal_hold(options, deployment);
}

const bool registered =
    declare_layer_hold("causal", hold_of_causal) && declare_layer_hold("conversations", hold_of_conversations);

bool uses_acknowledgements(const SettingScope& scope) {
  if (scope.holds("algorithm is given")) return scope.holds("algorithm is acknowledged|hybrid");

  std::uint64_t agents = 0;
  for (const Value* group : scope.groups())
    if (SettingScope(*group).holds("stack is causal|conversations")) agents += std::stoull(group->find("count")->text);
  return agents > kMatrixAgentsMax;
}

/// A unicast to a silent receiver stays in all later headers, so in the end every agent stores an entry for it. With
/// a fixed share of faulty agents, that memory grows with the square of their number. Only the note reads the faults.
void note_header_memory(const Deployment& deployment, Derivation& derivation) {
  constexpr std::uint64_t kNotedBytes = 1'000'000'000;
  const std::vector<AgentRange> groups = causal_groups(deployment);
  if (groups.front().first != deployment.group.agents.first) return;

  std::uint64_t agents = 0, faulty = 0, requests = 0;
  for (const AgentRange group : groups) {
    agents += group.count;
    requests += deployment.estimate.of(group).requests;
    for (const AgentId id : group) faulty += !deployment.roster.planned_faults(id).empty();
  }

  // A receiver gets an equal share of the requests, and has at most one entry for each sender.
  const std::uint64_t entries = faulty * std::min(requests / agents, agents);
  const std::uint64_t bytes = agents * entries * sizeof(CausalCount);
  if (bytes < kNotedBytes) return;

  derivation.note(kProtocolGrowth, {},
                  fmt::format("can need about {} of memory if the {} agents with faults stop answering, because each "
                              "of {} agents then stores an entry for every unicast to them. So the run can be very "
                              "slow or exhaust the memory. `fifo` has no such cost",
                              rounded_bytes(bytes), faulty, agents),
                  {{"agents", agents}, {"bytes", bytes}});
}

}  // namespace

const ParamTable& CausalOptions::params() {
  static const auto table =
      Params<CausalOptions>()
          .add("buffer", &CausalOptions::buffer,
               "maximum number of messages buffered until their causes arrive; further ones are refused and sent "
               "again. Also the maximum number that wait for permits; further ones are given up. If not given, it is "
               "raised to hold all that the workloads offer",
               {.least = 1, .most = kOrderBufferMax})
          .derived()
          .add("again", &CausalOptions::again,
               "wait before an undelivered notice of a given-up message is repeated, or a sender is asked about a "
               "missing message; questions back off. If not given, it is raised to two round trips",
               {.least = Duration(1)})
          .derived()
          .add("algorithm", &CausalOptions::algorithm,
               "matrix: headers count the unicasts of every pair, and messages leave at once; acknowledged: headers "
               "are bounded, and a message leaves when the unicasts of others that precede it are acknowledged; "
               "hybrid: headers list the unacknowledged unicasts while they have room, and messages wait only for the "
               "rest. If not given: matrix for up to 32 agents with this layer, hybrid for up to 127, otherwise "
               "acknowledged")
          .derived()
          .add("patience", &CausalOptions::patience,
               "the longest wait for an acknowledgement; a unicast that takes longer is named in headers until it is "
               "delivered. If not given, it is raised to 8 round trips",
               {.least = Duration(1)})
          .derived()
          .only_if("the algorithm is `acknowledged` or `hybrid`", uses_acknowledgements)
          .add("dependencies", &CausalOptions::dependencies,
               "maximum number of the sender's unacknowledged unicasts that a header lists. If there are more, a "
               "multicast waits, and the receiver of a unicast waits for the permit without a limit. With `hybrid`, "
               "also the length of a header from which a new unicast needs a permit; its default then falls as the "
               "group grows, and the run's `scenario.yaml` records it",
               {.most = 65'536})
          .only_if("the algorithm is `acknowledged` or `hybrid`", uses_acknowledgements);
  return table;
}

void CausalOptions::derive(const Deployment& deployment, Derivation& derivation) {
  derive_again(again, deployment, derivation);
  derive_order_buffer(buffer, deployment, derivation);
  derive_causal_algorithm(algorithm, deployment, derivation);
  if (algorithm == CausalAlgorithm::matrix) return;

  note_header_memory(deployment, derivation);
  if (algorithm == CausalAlgorithm::hybrid && !derivation.given("dependencies"))
    dependencies = hybrid_dependencies(deployment);

  const LayerEstimate estimate(deployment);
  derivation.at_least("patience", patience, repeated(estimate.round_trip_behind(1), kPatienceRoundTrips),
                      estimate.round_trip(),
                      "an acknowledgement takes that long, so every unicast is added to the headers");
}

std::vector<AgentRange> causal_groups(const Deployment& deployment) {
  const bool direct =
      deployment.estimate.options(deployment.group.name, LayerCatalog::built_in_name("causal")) != nullptr;
  std::vector<AgentRange> groups;
  for (const Group& group : deployment.roster.groups())
    if (group.name == deployment.group.name ||
        version_options(deployment.estimate, group.name, direct ? "causal" : "conversations"))
      groups.push_back(group.agents);
  return groups;
}

CausalAlgorithm default_causal_algorithm(const Deployment& deployment) {
  const std::uint64_t agents = causal_agents(deployment);
  if (agents <= kMatrixAgentsMax) return CausalAlgorithm::matrix;
  return agents < kAcknowledgedAgentsMin ? CausalAlgorithm::hybrid : CausalAlgorithm::acknowledged;
}

void derive_causal_algorithm(std::optional<CausalAlgorithm>& algorithm, const Deployment& deployment,
                             Derivation& derivation) {
  if (algorithm) return;
  algorithm = default_causal_algorithm(deployment);
  if (algorithm == CausalAlgorithm::matrix || causal_groups(deployment).front().first != deployment.group.agents.first)
    return;

  const std::string name = ParamType<CausalAlgorithm>::write(*algorithm).text;
  const std::uint64_t agents = causal_agents(deployment);
  const Duration wait = LayerEstimate(deployment).round_trip_behind(1);
  derivation.note(
      "causal_algorithm", "algorithm",
      fmt::format("is `{}`, because the headers of `matrix` are too large for {} agents; {}a message can "
                  "wait {} before it leaves",
                  name, agents, algorithm == CausalAlgorithm::hybrid ? "if its header is full, " : "", rounded(wait)),
      {{"algorithm", name}, {"count", agents}, {"wait_ns", wait}});
}

std::uint32_t hybrid_dependencies(const Deployment& deployment) {
  const std::uint64_t agents =
      std::clamp<std::uint64_t>(causal_agents(deployment), kMatrixAgentsMax, kAcknowledgedAgentsMin);

  const auto further = static_cast<std::uint32_t>(agents - kMatrixAgentsMax);
  const std::uint32_t halved = (kMatrixAgentsMax * kMatrixAgentsMax) >> (further / kAgentsPerHalving);
  return halved - halved / 2 * (further % kAgentsPerHalving) / kAgentsPerHalving;
}

}  // namespace conclave
