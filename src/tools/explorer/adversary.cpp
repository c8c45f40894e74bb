#include "tools/explorer/adversary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>
#include <numeric>
#include <string_view>
#include <tuple>
#include <utility>

#include "core/faults/fault_traits.hpp"
#include "core/groups/group_stake.hpp"
#include "core/quorum.hpp"
#include "core/setting_scope.hpp"
#include "core/text/wording.hpp"
#include "core/user_error.hpp"
#include "simulator/scenario/groups/instances.hpp"
#include "simulator/scenario/groups/selection.hpp"

namespace conclave {

namespace {

const ComponentInfo& protocol_info(const GroupSection& group) {
  return *find_component(ProtocolKind::kName, group.protocol.name);
}

bool declares_quorum(const GroupSection& group) {
  return protocol_info(group).traits.replica.quorum != QuorumRule::undeclared;
}

bool is_consensus(const GroupSection& group) {
  return protocol_info(group).family == "consensus";
}

auto attack_precedence(const GroupSection& group) {
  const bool serves = !protocol_info(group).traits.client;
  return std::tuple(serves, !group.workload && is_consensus(group), !group.workload, group.count);
}

std::uint32_t tolerated_by(const GroupSection& group) {
  const ComponentInfo& protocol = protocol_info(group);
  if (const Value* f = group.protocol.options.find("f"); f && f->is_scalar()) {
    Diagnostics none;  // a protocol may use the name for something else
    if (const auto configured = ParamType<std::uint32_t>::read(*f, none)) return *configured;
  }
  return protocol.crash_faults_only ? most_crashed(group.count) : most_faulty(group.count);
}

/// Whether the behaviour is like a network fault: the agent stays truthful, keeps its state and is up after `heal_at`.
bool is_transient(const BehaviourCatalog::Chosen& behaviour, Time heal_at) {
  if (fault_class_of(behaviour.name) != FaultClass::benign) return false;
  if (const Value* state = behaviour.options.find("state"); state && state->text == "lost") return false;

  const BenignFault kind = traits_of(BehaviourKind::kName, behaviour.name).fault.kind;
  if (kind == BenignFault::slowness || kind == BenignFault::segments) return true;

  const Value* when = behaviour.options.find("when");
  const Value* lasts = behaviour.options.find("lasts");
  const Value* write = behaviour.options.find("after_write");
  const Value* after = behaviour.options.find("after");
  const bool triggered = (when && when->is_map()) || (after && after->is_map()) || (write && write->is_scalar());
  return behaviour.window.until <= heal_at || (triggered && lasts && lasts->is_scalar());
}

/// The weights of these members in ascending order.
std::vector<std::uint64_t> sorted_weights(const Group& group, const std::vector<AgentId>& members) {
  std::vector<std::uint64_t> weights;
  weights.reserve(members.size());
  for (const AgentId id : members) weights.push_back(group.stake->weight(group.agents.rank(id)));
  std::ranges::sort(weights);
  return weights;
}

/// The largest number of these members whose weight is within the budget.
std::uint32_t most_within(const Group& group, const std::vector<AgentId>& members, std::uint64_t budget) {
  std::uint32_t count = 0;
  for (const std::uint64_t weight : sorted_weights(group, members)) {
    if (weight > budget) break;
    budget -= weight;
    count++;
  }
  return count;
}

/// The weight of the `count` heaviest candidates.
std::uint64_t heaviest_weight(const Adversary& adversary, std::uint32_t count) {
  const std::vector<std::uint64_t> weights = sorted_weights(adversary.group, adversary.candidates);
  const auto taken = static_cast<std::ptrdiff_t>(std::min<std::size_t>(count, weights.size()));
  return std::accumulate(weights.end() - taken, weights.end(), std::uint64_t{0});
}

/// Limits the Byzantine agents by the stake that the scenario's faults leave, unless the user gives their number.
void limit_stake(const AdversaryOptions& options, Adversary& adversary) {
  const Group& group = adversary.group;
  StakeBudget& budget = *adversary.stake;

  adversary.f = most_within(group, {group.agents.begin(), group.agents.end()}, budget.tolerated);
  if (options.byzantine) {
    budget.byzantine = heaviest_weight(adversary, adversary.byzantine);
    return;
  }

  if (!tolerates_only_crashes(group)) budget.byzantine = budget.tolerated - std::min(budget.tolerated, budget.faulty);
  std::erase_if(adversary.candidates,
                [&](AgentId id) { return group.stake->weight(group.agents.rank(id)) > budget.byzantine; });
  adversary.byzantine = most_within(group, adversary.candidates, budget.byzantine);
}

/// Limits the Byzantine agents by what the group's plan tolerates, unless the user gives their number.
void limit_to_plan(const AdversaryOptions& options, Adversary& adversary) {
  const AgentSet members = set_of(adversary.group.agents);
  adversary.f = PlanBudget{adversary.group}.most_of(members);
  if (options.byzantine) return adversary.plan.reset();

  const PlanBudget& budget = *adversary.plan;
  std::erase_if(adversary.candidates, [&](AgentId id) { return !budget.tolerates(only(id)); });
  adversary.byzantine = tolerates_only_crashes(adversary.group) ? 0 : budget.most_of(members & ~budget.faulty);
}

/// Sets `faulty` and `candidates`, and the faulty stake. An agent that is chosen during the run may be the heaviest.
void count_faulty(const Scenario& scenario, AgentSet hosts_down, Adversary& adversary) {
  const AgentSet members = set_of(adversary.group.agents);
  AgentSet known = hosts_down & members;
  std::uint32_t unknown = 0;  // faults that choose their agent during the run
  for (const BehaviourFault& fault : scenario.faults) {
    AgentSet agents = 0;
    for (const AgentId id : fault.agents) agents |= only(id) & members;
    if (agents == 0 || is_transient(fault.behaviour, adversary.heal_at)) continue;
    if (fault.leader_only || (agents == members && scenario.suspects.contains(adversary.group.agents.first))) {
      unknown++;
    } else {
      known |= agents;
    }
  }
  for (const OutageSection& outage : scenario.outages)
    if (outage.link && (!outage.until || Time(*outage.until) > adversary.heal_at)) unknown++;

  adversary.faulty = static_cast<std::uint32_t>(std::popcount(known)) + unknown;
  for (const AgentId id : adversary.group.agents)
    if ((known & only(id)) == 0) adversary.candidates.push_back(id);

  if (adversary.group.plan) {
    adversary.plan = {adversary.group, known, unknown};
    return;
  }
  if (!adversary.group.stake) return;

  const std::uint64_t weight = weight_where(adversary.group, [&](AgentId id) { return (known & only(id)) != 0; });
  adversary.stake = {.tolerated = tolerated_stake(adversary.group),
                     .faulty = weight + heaviest_weight(adversary, unknown)};
}

/// Requires a group with a plan.
PlanBudget plan_budget(const Scenario& scenario, const Group& group, AgentSet hosts_down) {
  Adversary own{.group = group, .heal_at = Time(scenario.heal_at)};
  count_faulty(scenario, hosts_down, own);
  return *own.plan;
}

template <class Chosen>
LinkAssumption links_needed_by(std::string_view kind, const Chosen& chosen, const SettingScope* group = nullptr) {
  const Traits& traits = traits_of(kind, chosen.name);
  return SettingScope(chosen.options, nullptr, group).holds(traits.links_if) ? traits.links : LinkAssumption::lossy;
}

/// The strongest assumption that a component of the scenario declares.
LinkAssumption assumed_links(const Scenario& scenario) {
  if (needs_timely_gossip(scenario)) return LinkAssumption::timely;
  LinkAssumption links = needs_reliable_links(scenario) ? LinkAssumption::reliable : LinkAssumption::lossy;
  for (std::size_t i = 0; i < scenario.groups.size(); i++) {
    const GroupSection& group = scenario.groups[i];
    const SettingScope scope(scenario.resolved.find("agents")->items[i]);
    const LinkAssumption needed = links_needed_by(ProtocolKind::kName, group.protocol, &scope);
    if (needed != LinkAssumption::reliable || group.layers.empty()) links = std::max(links, needed);
  }
  return links;
}

/// The agents that the scenario does not make Byzantine. No check applies to the others, so they are not worth
/// stopping.
AgentSet truthful_agents(const Roster& roster) {
  AgentSet agents = 0;
  for (const AgentId id : AgentRange{agent(0), roster.size()})
    if (roster.truthful(id)) agents |= only(id);
  return agents;
}

AgentSet sound_relays_of(const Scenario& scenario) {
  AgentSet agents = everybody(scenario.roster);
  for (const BehaviourFault& fault : scenario.faults) {
    const BenignFault kind = benign_fault(fault.behaviour.name);
    if (kind == BenignFault::slowness || kind == BenignFault::clock || kind == BenignFault::segments) continue;
    for (const AgentId id : fault.agents) agents &= ~only(id);
  }
  return agents;
}

/// The agents that a search may still crash.
AgentSet crash_candidates(const Scenario& scenario) {
  AgentSet agents = truthful_agents(scenario.roster);
  for (const BehaviourFault& fault : scenario.faults)
    for (const AgentId id : fault.agents)
      if (benign_fault(fault.behaviour.name) == BenignFault::stop && !scenario.suspects.contains(id))
        agents &= ~only(id);
  return agents;
}

const GroupSection& named_group(const Scenario& scenario, const std::string& name, std::string_view flag) {
  std::vector<std::string> names;
  for (const GroupSection& group : scenario.groups) {
    if (group.name == name) return group;
    names.push_back(group.name);
  }
  throw UserError(
      fmt::format("{}: {} has no group `{}`\n      = {}", flag, scenario.file.string(), name, suggestion(name, names)));
}

/// The agents of `--correct`.
AgentSet correct_agents(const Scenario& scenario, const AdversaryOptions& options) {
  AgentSet agents = 0;
  for (const std::string& selection : options.correct) {
    Diagnostics found;
    for (const AgentRange range : select_agents(Value::scalar(selection), scenario.roster, found))
      agents |= set_of(range);
    if (!found.empty())
      throw UserError(fmt::format("--correct: {}\n      = {}", found.all().front().message, found.all().front().hint));
  }
  return agents;
}

/// The values of `--crashes`, by group.
std::map<std::string, std::uint32_t> stated_crashes(const Scenario& scenario, const AdversaryOptions& options) {
  std::map<std::string, std::uint32_t> stated;
  for (const std::string& given : options.crashes) {
    const std::size_t sign = given.rfind('=');
    Diagnostics none;
    const auto count =
        sign == given.npos ? std::nullopt : ParamType<std::uint32_t>::read(Value::scalar(given.substr(sign + 1)), none);
    if (!count)
      throw UserError(fmt::format("--crashes: found `{}`, expected a group and a number, such as `{}=1`", given,
                                  attacked_group(scenario, "").name));

    const GroupSection& group = named_group(scenario, given.substr(0, sign), "--crashes");
    if (*count > group.count)
      throw UserError(
          fmt::format("--crashes: found `{}`, but the group has {}", given, counted(group.count, "member")));
    stated[group.name] = *count;
  }

  if (!stated.empty() && options.leaves_out(SearchedFault::permanent_crashes))
    throw UserError("--crashes and --without permanent_crashes exclude each other");
  return stated;
}

std::vector<CrashBudget> crash_budgets(const Scenario& scenario, const AdversaryOptions& options, AgentSet hosts_down) {
  const std::map<std::string, std::uint32_t> stated = stated_crashes(scenario, options);
  std::vector<CrashBudget> budgets;
  for (const GroupSection& section : scenario.groups) {
    const Group& group = *scenario.roster.find(section.name);
    CrashBudget budget{group, set_of(group.agents) & crash_candidates(scenario) & ~hosts_down};
    budget.candidates &= ~correct_agents(scenario, options);

    if (const auto count = stated.find(group.name); count != stated.end()) {
      budget.members = count->second;
    } else if (declares_quorum(section) && group.plan) {
      budget.plan = plan_budget(scenario, group, hosts_down);
      budget.candidates &= ~budget.plan->awaited() & ~budget.plan->faulty;
      budget.members = budget.plan->most_of(budget.candidates);
    } else if (declares_quorum(section)) {
      Adversary own{.group = group, .heal_at = Time(scenario.heal_at)};
      count_faulty(scenario, hosts_down, own);
      const StakeBudget weights = own.stake.value_or(StakeBudget{tolerated_by(section), own.faulty});
      const std::uint64_t left = weights.tolerated - std::min(weights.tolerated, weights.faulty);
      budget.weight = left;
      budget.members = own.stake ? most_within(group, own.candidates, left) : static_cast<std::uint32_t>(left);
    }

    budget.members = std::min(budget.members, static_cast<std::uint32_t>(std::popcount(budget.candidates)));
    if (budget.members > 0) budgets.push_back(std::move(budget));
  }
  return budgets;
}

/// The agents whose restarts lose their memory, because of their protocol's trait or `--lost-state`.
AgentSet agents_without_memory(const Scenario& scenario, const AdversaryOptions& options) {
  if (!options.lost_state.empty() && options.leaves_out(SearchedFault::lost_state))
    throw UserError("--lost-state and --without lost_state exclude each other");

  AgentSet agents = 0;
  for (const std::string& name : options.lost_state)
    agents |= set_of(scenario.roster.find(named_group(scenario, name, "--lost-state").name)->agents);
  for (const GroupSection& group : scenario.groups)
    if (protocol_info(group).traits.loses_memory) agents |= set_of(scenario.roster.find(group.name)->agents);
  return agents;
}

/// Shortens a link fault, with its delay, to the time that is left, and subtracts its length from `left`. Returns false
/// if no time is left for it.
bool fit_link_fault(Deviation& fault, Time heal_at, Duration& left) {
  if (fault.act == Deviation::Act::duplicate) return true;
  if (left / 2 == Duration::zero()) return false;

  fault.by = std::min(fault.by, left / 2);
  fault.until = std::min({fault.until, heal_at, fault.at + left - fault.by});
  left -= fault.until - fault.at + fault.by;
  return true;
}

/// Whether a group that the family's instances do not distinguish from the first may still be an instance of its own.
/// Replicas have their own log and fault bound in any case, and a user's protocol need not declare which groups it
/// joins.
bool may_stand_alone(const GroupSection& group, const GroupSection& first, const AdversaryOptions& options) {
  const ComponentInfo& protocol = protocol_info(group);
  if (group.count == 0 || protocol.traits.client || protocol.family != protocol_info(first).family) return false;
  if (declares_quorum(group)) return true;
  return group.protocol.name == first.protocol.name && !protocol.traits.known_peers && !protocol.traits.external &&
         protocol.traits.instance.joins.empty() && (is_consensus(group) || options.byzantine.value_or(0) > 0);
}

struct AttackedInstance {
  const GroupSection* group;  ///< the instance's leading group
  AgentSet agents;
};

/// The attacked group's instance, and without `--group` every other one.
std::vector<AttackedInstance> attacked_instances(const Scenario& scenario, const AdversaryOptions& options) {
  const auto agents_of = [&](const GroupSection& group) { return set_of(scenario.roster.find(group.name)->agents); };
  const GroupSection& first = attacked_group(scenario, options.group);
  std::vector<AttackedInstance> all{{&first, agents_of(first)}};
  if (!options.group.empty()) return all;

  const auto is_first = [&](std::size_t group) { return &scenario.groups[group] == &first; };
  const auto precedence = [&](std::size_t group) { return attack_precedence(scenario.groups[group]); };
  const FamilyInstances instances = InstanceFinder(scenario).of(protocol_info(first).family);
  for (const FamilyInstance& instance : instances.all) {
    if (!instances.has_several()) break;
    const bool has_first = std::ranges::any_of(instance.groups, is_first);
    if (!has_first) all.push_back({&scenario.groups[std::ranges::max(instance.groups, {}, precedence)], 0});
    AttackedInstance& entry = has_first ? all.front() : all.back();
    for (const std::size_t group : instance.groups) entry.agents |= agents_of(scenario.groups[group]);
  }

  for (const GroupSection& group : scenario.groups) {
    if (std::ranges::count(all, &group, &AttackedInstance::group) > 0 || !may_stand_alone(group, first, options))
      continue;
    for (AttackedInstance& other : all) other.agents &= ~agents_of(group);
    all.push_back({&group, agents_of(group)});
  }
  return all;
}

/// Returns an adversary in which only the members that describe one group are set.
Adversary bounds_of(const Scenario& scenario, const GroupSection& group, const AdversaryOptions& options,
                    AgentSet hosts_down) {
  Adversary adversary;
  adversary.group = *scenario.roster.find(group.name);
  if (is_consensus(group)) adversary.f = tolerated_by(group);
  adversary.heal_at = Time(scenario.heal_at);
  adversary.layered = !group.layers.empty();

  count_faulty(scenario, hosts_down, adversary);
  const AgentSet correct = correct_agents(scenario, options);
  std::erase_if(adversary.candidates, [correct](AgentId id) { return (correct & only(id)) != 0; });
  const std::uint32_t tolerated = protocol_info(group).crash_faults_only ? 0 : adversary.f.value_or(0);
  adversary.byzantine = std::min(options.byzantine.value_or(tolerated - std::min(tolerated, adversary.faulty)),
                                 static_cast<std::uint32_t>(adversary.candidates.size()));

  if (adversary.stake) limit_stake(options, adversary);
  if (adversary.plan) limit_to_plan(options, adversary);
  return adversary;
}

constexpr const char* kWithoutDisks = "no group has a `disk`";

/// Sets `excluded`, except for the workload.
void exclude_faults(const Scenario& scenario, const AdversaryOptions& options, Adversary& adversary) {
  using enum SearchedFault;
  const auto exclude = [&](std::initializer_list<SearchedFault> faults, bool applies, const char* reason) {
    for (const SearchedFault fault : faults)
      if (applies && adversary.allows(fault)) adversary.excluded[index(fault)] = reason;
  };

  for (std::size_t i = 0; i < kSearchedFaults.size(); i++)
    exclude({static_cast<SearchedFault>(i)}, options.leaves_out(static_cast<SearchedFault>(i)), "--without");
  exclude({kills_at_writes}, options.leaves_out(process_kills), "--without");

  const bool timely = adversary.links == LinkAssumption::timely;
  exclude({disk_faults}, agents_with_disks(scenario) == 0, kWithoutDisks);
  exclude({losses, duplicates, partitions, one_way_partitions, restarts, disk_faults, process_kills, connection_resets,
           kills_at_writes},
          adversary.links != LinkAssumption::lossy, timely ? "timely links" : "reliable links");

  AgentSet with_clock = 0;
  for (const GroupSection& group : scenario.groups)
    if (group.clock) with_clock |= set_of(scenario.roster.find(group.name)->agents);
  exclude({clock_faults}, with_clock == 0, "no group has a `clock`");
  if (adversary.allows(clock_faults)) adversary.with_clock = with_clock;

  exclude({pauses, long_outages}, timely, "timely links");
  exclude({permanent_crashes}, adversary.crashes.empty(),
          !options.crashes.empty()   ? "--crashes allows none of the agents that are left"
          : !options.correct.empty() ? "f and --correct leave no room"
          : std::ranges::any_of(scenario.groups, declares_quorum)
              ? "f leaves no room; remove lasting faults, or see --crashes GROUP=N"
              : "no group declares a quorum; allow them with --crashes GROUP=N");
  if (!adversary.allows(permanent_crashes)) adversary.crashes.clear();

  exclude({duplicates}, scenario.network.tcp(), "TCP discards them");
  exclude({restarts, pauses, process_kills}, adversary.restartable == 0, "every agent is Byzantine");

  const AgentSet without_memory = agents_without_memory(scenario, options);
  exclude({lost_state}, without_memory == 0, "ask for restarts that lose the memory with --lost-state GROUP");
  exclude({lost_state}, (without_memory & adversary.restartable) == 0, "every such agent is Byzantine");
  if (adversary.allows(lost_state)) adversary.loses_memory = without_memory;
  exclude({restarts}, (adversary.restartable & ~adversary.loses_memory) == 0, "every restart loses the memory");

  exclude({byzantine}, adversary.candidates.empty() && !options.correct.empty(), "--correct leaves no agent");
  exclude({byzantine},
          adversary.byzantine == 0 && !options.byzantine && adversary.faulty > 0 && adversary.f > 0U &&
              !tolerates_only_crashes(adversary.group),
          "the scenario's faults use up f; remove one, or enlarge the group");
  exclude({byzantine}, adversary.byzantine == 0,
          adversary.stake && !options.byzantine ? "no member is within the tolerated stake" : "--byzantine is 0");

  const auto apply_exclusion = [&](Adversary& target) {
    if (!adversary.allows(byzantine)) target.byzantine = 0;
    if (target.stake && target.byzantine == 0) target.stake->byzantine = 0;
  };
  apply_exclusion(adversary);
  std::ranges::for_each(adversary.others, apply_exclusion);

  adversary.with_disk = adversary.allows(disk_faults) ? agents_with_disks(scenario) : 0;
}

}  // namespace

bool AdversaryOptions::leaves_out(SearchedFault fault) const {
  return std::ranges::find(without, kSearchedFaults[index(fault)]) != without.end();
}

AgentSet agents_with_disks(const Scenario& scenario) {
  AgentSet agents = 0;
  for (const GroupSection& group : scenario.groups)
    if (group.disk && !traits_of(ProtocolKind::kName, group.protocol.name).own_files)
      agents |= set_of(scenario.roster.find(group.name)->agents);
  return agents;
}

std::optional<std::string> needs_reliable_links(const Scenario& scenario) {
  const auto retransmits = [](const LayerCatalog::Chosen& layer) {
    return traits_of(LayerKind::kName, layer.name).stack.role == StackRole::reliability;
  };
  const auto needs_links = [](const LayerCatalog::Chosen& layer) {
    return links_needed_by(LayerKind::kName, layer) != LinkAssumption::lossy;
  };
  for (const GroupSection& group : scenario.groups) {
    const auto layer = std::ranges::find_if(group.layers, needs_links);
    if (layer == group.layers.end() || std::ranges::any_of(group.layers, retransmits)) continue;
    for (const CheckerCatalog::Chosen& check : scenario.checks) {
      const Value* checked = check.options.find("group");
      if (links_needed_by(CheckerKind::kName, check) == LinkAssumption::reliable &&
          (!checked || !checked->is_scalar() || checked->text == group.name))
        return fmt::format("`{}` needs reliable links for `{}` without a reliable layer", check.name, layer->name);
    }
  }
  return std::nullopt;
}

std::optional<std::string> needs_timely_gossip(const Scenario& scenario) {
  const auto publishes = [](const GroupSection& group) {
    return protocol_info(group).traits.stack.needs_dissemination;
  };

  if (std::ranges::none_of(scenario.groups, publishes)) return std::nullopt;
  for (const CheckerCatalog::Chosen& check : scenario.checks) {
    if (links_needed_by(CheckerKind::kName, check) != LinkAssumption::timely) continue;
    const std::string mode = condition_text(traits_of(CheckerKind::kName, check.name).links_if);
    return fmt::format("`{}` excuses them before `heal_at`{}{}", check.name, mode.empty() ? "" : " if ", mode);
  }
  return std::nullopt;
}

void Adversary::set_streams(AgentSet agents) {
  with_streams = agents;
  for (const ActTraits& act : kActTraits) {
    if (!act.fault || (act.flags & ActTraits::kNeedsStreams) == 0) continue;
    if (agents == 0) excluded[index(*act.fault)] = "no agent uses streams";
    if (act.scope == ActScope::stream && (agents & restartable) == 0 && allows(*act.fault))
      excluded[index(*act.fault)] = "every such agent is Byzantine";
  }
}

void Adversary::set_writers(AgentSet agents) {
  std::string& reason = excluded[index(SearchedFault::kills_at_writes)];
  if (agents == 0) reason = "no application changes a file before `heal_at`";
  if ((agents & restartable) == 0 && reason.empty()) reason = "every such agent is Byzantine";

  // An application loses unsynced writes even if its group has no `disk`.
  const AgentSet losing_writes = links == LinkAssumption::lossy ? agents & restartable : 0;
  std::string& without_disk_faults = excluded[index(SearchedFault::disk_faults)];
  if (losing_writes != 0 && without_disk_faults == kWithoutDisks) without_disk_faults.clear();
  if (without_disk_faults.empty()) with_disk |= losing_writes;
}

bool Adversary::is_candidate(AgentId id) const {
  return std::ranges::find(candidates, id) != candidates.end();
}

bool Adversary::admits(AgentSet agents) const {
  if (static_cast<std::uint32_t>(std::popcount(agents)) > byzantine) return false;
  if (plan) return agents == 0 || plan->tolerates(agents);
  return !stake || weight_where(group, [&](AgentId id) { return (agents & only(id)) != 0; }) <= stake->byzantine;
}

bool Adversary::admits_more(AgentSet agents) const {
  return std::ranges::any_of(candidates,
                             [&](AgentId id) { return (agents & only(id)) == 0 && admits(agents | only(id)); });
}

bool Adversary::admits_crashes(AgentSet crashed, AgentSet byzantine_agents) const {
  AgentSet unexplained = crashed;
  for (const CrashBudget& budget : crashes) {
    const auto count = static_cast<std::uint32_t>(std::popcount(crashed & budget.candidates));
    const std::uint64_t weight =
        weight_where(budget.group, [&](AgentId id) { return ((crashed | byzantine_agents) & only(id)) != 0; });
    const bool beside_byzantine = (byzantine_agents & set_of(budget.group.agents)) != 0;
    const bool tolerated = budget.plan     ? budget.plan->tolerates(crashed | byzantine_agents)
                           : budget.weight ? weight <= *budget.weight
                                           : !beside_byzantine;
    if (count <= budget.members && tolerated) unexplained &= ~budget.candidates;
  }
  return unexplained == 0 && (crashed & byzantine_agents) == 0 && !disconnects(crashed | byzantine_agents);
}

bool Adversary::disconnects(AgentSet down) const {
  const auto reached_from = [this](AgentSet reached, AgentSet relaying) {
    for (AgentSet before = 0; std::exchange(before, reached) != reached;)
      for (std::uint32_t i = 0; i < relays.size(); i++)
        if ((reached & relaying & only(agent(i))) != 0) reached |= relays[i];
    return reached;
  };

  const AgentSet sound = sound_relays & ~down;
  for (std::uint32_t i = 0; i < relays.size(); i++) {
    const AgentSet self = only(agent(i));
    if (relays[i] != 0 && (self & down) == 0 &&
        (reached_from(self, ~AgentSet{0}) & ~reached_from(self, sound | self) & ~down) != 0)
      return true;
  }
  return false;
}

std::vector<Adversary> Adversary::by_instance() const {
  Adversary alone = *this;
  alone.others.clear();
  std::vector<Adversary> all{alone};
  for (const Adversary& other : others) {
    Adversary& aimed = all.emplace_back(alone);
    std::tie(aimed.group, aimed.f, aimed.faulty, aimed.byzantine, aimed.candidates, aimed.stake, aimed.plan) =
        std::tie(other.group, other.f, other.faulty, other.byzantine, other.candidates, other.stake, other.plan);
    aimed.foreign = other.foreign;
  }
  return all;
}

Adversary Adversary::in(const Scenario& variant) const {
  Adversary same = *this;
  same.heal_at = Time(variant.heal_at);
  return same;
}

bool Adversary::confine_link_fault(Deviation& deviation, Duration hop) const {
  if (deviation.at >= heal_at || deviation.others == 0) return false;

  const bool doubles = deviation.act == Deviation::Act::duplicate;
  Time end = heal_at;
  if (links == LinkAssumption::timely) {
    deviation.by = std::max(hop / 2, Duration(1));
  } else if (deviation.loses() && links == LinkAssumption::reliable && deviation.by == Duration::zero()) {
    deviation.by = (heal_at - kStartOfRun) / static_cast<std::int64_t>(kDeviationsMax);  // several add up
  } else if (deviation.by > Duration::zero()) {  // the messages arrive by `heal_at`
    const std::int64_t gaps = doubles ? 2 : 1;
    deviation.by = std::min(deviation.by, (heal_at - deviation.at) / 8 * 7 / gaps);
    if (deviation.by == Duration::zero()) return false;
    end -= deviation.by * gaps;
  }

  deviation.until = std::min(deviation.until, end);
  if (deviation.by == Duration::zero() && deviation.until == heal_at)
    deviation.until = kNever;  // `heal_at` ends the fault anyway
  return deviation.until > deviation.at;
}

/// Rejects a stop that overlaps an earlier stop of its agent, because the two would act as one.
bool Adversary::confine_timed_fault(Deviation& deviation, const Schedule& earlier) const {
  if (deviation.at >= heal_at) return false;
  const bool for_good = deviation.act == Deviation::Act::crash;
  deviation.by = std::min(for_good ? kLongestDuration : deviation.by, heal_at - deviation.at);
  if (deviation.of_disk()) return (deviation.others &= with_disk) != 0;

  const auto overlaps = [&](const Deviation& other) {
    return other.timed() && other.agent == deviation.agent && other.at <= deviation.at + deviation.by &&
           deviation.at <= other.at + other.by;
  };
  return (restartable & only(deviation.agent)) != 0 && std::ranges::none_of(earlier, overlaps);
}

void Adversary::confine(Schedule& schedule, Duration hop) const {
  AgentSet chosen = 0, colluders = 0, crashed = 0, down = 0;
  std::optional<Duration> link_time = link_faults_most;
  Schedule kept;

  for (Deviation deviation : schedule) {
    if (deviation.act == Deviation::Act::restart && (loses_memory & only(deviation.agent)) != 0)
      deviation.act = Deviation::Act::amnesia;

    if (deviation.byzantine()) {
      const AgentSet with = chosen | only(deviation.agent);
      if (!is_candidate(deviation.agent) || !admits(with)) continue;
      // An agent has one Byzantine behaviour.
      const bool colludes = deviation.act == Deviation::Act::collude;
      if (((colludes ? chosen : colluders) & only(deviation.agent)) != 0) continue;
      if (colludes) colluders |= only(deviation.agent);
      chosen = with;
    }

    const AgentSet subjects = deviation.agent == kNobody ? deviation.others : only(deviation.agent);
    if (deviation.needs_streams() && (deviation.at >= heal_at || (with_streams & subjects) == 0)) continue;
    if (deviation.timed() && !confine_timed_fault(deviation, kept)) continue;
    if (deviation.of_link() && !confine_link_fault(deviation, hop)) continue;
    if (deviation.of_link() && link_time && !fit_link_fault(deviation, heal_at, *link_time)) continue;

    if (deviation.timed() && link_time) {  // peers would suspect the agents behind a relay that is down
      const AgentSet with = down | (deviation.of_disk() ? deviation.others : only(deviation.agent));
      if (disconnects(with)) continue;
      down = with;
    }

    if (deviation.act == Deviation::Act::crash) {
      if (!admits_crashes(crashed | only(deviation.agent), byzantine_agents(schedule))) continue;
      crashed |= only(deviation.agent);
    }

    const std::optional<SearchedFault> fault = fault_of(deviation);
    if ((!fault || allows(*fault)) && kept.size() < kDeviationsMax) kept.push_back(deviation);
  }
  schedule = std::move(kept);
}

const GroupSection& attacked_group(const Scenario& scenario, const std::string& name) {
  if (name.empty()) return *std::ranges::max_element(scenario.groups, {}, attack_precedence);
  return named_group(scenario, name, "--group");
}

std::optional<std::string> plan_may_stall(const Scenario& scenario, const AdversaryOptions& options,
                                          AgentSet hosts_down) {
  std::map<std::string, std::uint32_t> crashes = stated_crashes(scenario, options);
  for (const Group& group : scenario.roster.groups()) {
    if (!group.plan) continue;
    const PlanBudget budget = plan_budget(scenario, group, hosts_down);

    const auto leads = [&](const AttackedInstance& instance) { return instance.group->name == group.name; };
    const bool attacked = std::ranges::any_of(attacked_instances(scenario, options), leads) &&
                          !options.leaves_out(SearchedFault::byzantine);
    const std::uint32_t stated = std::max(crashes[group.name], attacked ? options.byzantine.value_or(0) : 0);

    if (!budget.tolerates(0, stated))
      return fmt::format("the lasting faults can exceed the bound of a configuration of `{}`", group.name);
    if ((budget.awaited() & (stated > 0 ? ~AgentSet{0} : budget.faulty)) != 0)
      return fmt::format("a change of `{}` can wait for a newcomer that has failed for good", group.name);
  }
  return std::nullopt;
}

Adversary adversary_of(const Scenario& scenario, const AdversaryOptions& options, AgentSet hosts_down) {
  std::vector<Adversary> targets;
  const std::vector<AttackedInstance> instances = attacked_instances(scenario, options);
  for (const auto& [group, agents] : instances) {
    Adversary& target = targets.emplace_back(bounds_of(scenario, *group, options, hosts_down));
    for (const AttackedInstance& other : instances) target.foreign |= other.agents & ~agents;
  }

  // The search is planned for the first target, so that target must admit Byzantine agents if any does.
  std::stable_partition(targets.begin(), targets.end(), [](const Adversary& target) { return target.byzantine > 0; });
  Adversary adversary = targets.front();
  adversary.others.assign(targets.begin() + 1, targets.end());
  adversary.layered = std::ranges::any_of(targets, &Adversary::layered);

  adversary.links = options.links.value_or(assumed_links(scenario));
  adversary.restartable = truthful_agents(scenario.roster);
  adversary.sound_relays = sound_relays_of(scenario);

  std::uint32_t clients = 0;
  for (const GroupSection& group : scenario.groups) clients += group.workload ? group.count : 0;
  adversary.has_one_client = clients == 1;
  adversary.without_generators = options.without_generators;

  // Overlays and sizes are sampled once for all executions. Over timely links, another seed would only test luck.
  const auto sampled_once = [](const GroupSection& each) {
    return each.overlay || (each.workload && each.workload->sizes);
  };
  adversary.reseeds = adversary.links != LinkAssumption::timely && std::ranges::none_of(scenario.groups, sampled_once);

  adversary.crashes = crash_budgets(scenario, options, hosts_down);
  exclude_faults(scenario, options, adversary);
  return adversary;
}

}  // namespace conclave
