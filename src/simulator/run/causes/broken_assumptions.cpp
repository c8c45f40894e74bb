#include "simulator/run/causes/broken_assumptions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/faults/agent_excuses.hpp"
#include "core/groups/group_stack.hpp"
#include "core/messages/message_rule.hpp"
#include "core/setting_scope.hpp"
#include "core/stake.hpp"
#include "core/text/assumption_text.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/lossy_agents.hpp"
#include "simulator/scenario/groups/instances.hpp"
#include "simulator/scenario/groups/stack_components.hpp"

namespace conclave {

namespace {

/// The assumptions of one group's stack.
class StackAssumptions {
 public:
  StackAssumptions(const RunFacts& facts, const FinishedRun& run, std::size_t position)
      : roster_(facts.roster),
        faults_(facts.faults->timeline()),
        connectivity_(facts.faults->connectivity()),
        result_(run.result),
        group_(roster_.groups().at(position)),
        stack_(stack_components(run.scenario.groups.at(position))),
        settings_(run.scenario.resolved.find("agents")->items.at(position)),
        has_best_effort_(has_best_effort_rule(run.scenario.resolved)) {}

  void add_broken(std::vector<std::string>& causes) const {
    bool is_retransmitted = false;
    for (const StackComponent& component : stack_) {
      const Traits& traits = component.info->traits;
      std::vector<Assumption> all(traits.assumptions.begin(), traits.assumptions.end());
      if (traits.links != LinkAssumption::lossy)
        all.push_back({.condition = Assumed::reliable_links, .applies_if = traits.links_if});

      for (const Assumption& assumption : all) {
        if (!SettingScope(*component.options, nullptr, &settings_).holds(assumption.applies_if)) continue;
        const std::string fact = breach(assumption, component, is_retransmitted);
        if (fact.empty()) continue;

        std::string cause =
            fmt::format("`{}` assumes {}, but {}", component.info->name, assumed_text(assumption.condition), fact);
        for (const std::string_view clause : {assumption.reason, assumption.remedy})
          if (!clause.empty()) cause.append("; ").append(clause);
        // Another group with this component can have given the same cause.
        if (std::ranges::find(causes, cause) == causes.end()) causes.push_back(std::move(cause));
        break;  // The first broken assumption explains the most.
      }

      // A user's layer without a role may retransmit too.
      is_retransmitted = is_retransmitted || traits.stack.role == StackRole::reliability ||
                         (traits.stack.role == StackRole::undeclared && !component.info->built_in);
    }
  }

  /// Every client assumes that it can reach the groups that its options name.
  void add_unreachable_servers(std::vector<std::string>& causes) const {
    for (const Group& servers : roster_.groups()) {
      if (&servers == &group_ || servers.agents.count == 0 || !names_group(servers.name)) continue;
      const auto is_cut_off = [&](AgentId client) {
        return std::all_of(servers.agents.begin(), servers.agents.end(),
                           [&](AgentId server) { return connectivity_.separates(client, server, last_instant()); });
      };
      const auto first = std::find_if(group_.agents.begin(), group_.agents.end(), is_cut_off);
      if (first == group_.agents.end()) continue;

      const auto others = static_cast<std::uint64_t>(std::count_if(first, group_.agents.end(), is_cut_off)) - 1;
      causes.push_back(fmt::format("{} {} still cut off from every agent of `{}` at the end", roster_.name(*first),
                                   others == 0 ? "was" : fmt::format("and {} were", counted(others, "other")),
                                   servers.name));
    }
  }

 private:
  bool names_group(const std::string& name) const {
    return std::ranges::any_of(stack_, [&](const StackComponent& component) {
      return std::ranges::any_of(component.options->entries, [&](const Value::Entry& option) {
        return option.value.text == name || std::ranges::count(option.value.items, name, &Value::text) > 0;
      });
    });
  }

  TimeWindow whole_run() const { return {kStartOfRun, result_.end.at}; }
  TimeWindow last_instant() const { return instant_before(result_.end.at); }

  /// The fact that contradicts the assumption; empty if it held.
  std::string breach(const Assumption& assumption, const StackComponent& component, bool is_retransmitted) const {
    switch (assumption.condition) {
      case Assumed::reliable_links: {
        std::string cut = lasting_cut();
        if (!cut.empty()) return cut;
        if (!is_retransmitted)
          return losses(component.info->traits.links != LinkAssumption::timely ? reliable_layer_remedy() : "");
        const bool misses_messages = has_best_effort_ && component.info->kind == ProtocolKind::kName;
        return misses_messages ? losses("a rule of `messages` makes some messages best effort") : "";
      }
      case Assumed::connected_group:
        if (!connectivity_.divides(group_.agents, whole_run())) return {};
        return fmt::format("members of `{}` were cut off from each other", group_.name);
      case Assumed::live_coordinator:
        return coordinator_fault(option_in<std::uint32_t>(component.options, assumption.rank_option).value_or(0));
      case Assumed::live_members:
        return members_that([&](AgentId id) { return faults_.lost_inputs(id, whole_run()); }, "went down");
      case Assumed::honest_members:
        return members_that([&](AgentId id) { return roster_.is_attacker(id); }, "had a Byzantine behaviour");
      case Assumed::temporary_cuts: return lasting_cut();
      case Assumed::connected_majority: break;
    }

    const std::uint64_t most = connectivity_.most_reachable(group_.agents, Stake(group_.agents.count), result_.end.at);
    if (2 * most > group_.agents.count) return {};
    return fmt::format("at most {} of {} `{}` were up and could reach each other at the end", most, group_.agents.count,
                       group_.name);
  }

  std::string lasting_cut() const {
    if (!connectivity_.divides(group_.agents, last_instant())) return {};
    return fmt::format("members of `{}` were still cut off from each other at the end", group_.name);
  }

  std::string losses(const std::string& remark) const {
    std::uint64_t lost = 0;
    for (const DropReason reason : {DropReason::loss, DropReason::partition, DropReason::link_off, DropReason::range})
      lost += result_.metrics.messages_dropped[static_cast<std::size_t>(reason)];
    const std::string fact =
        lost > 0 ? "the network lost " + counted(lost, "message")
                 : members_that([&](AgentId id) { return is_lossy_agent(roster_, id); }, "omitted messages");
    return !remark.empty() && !fact.empty() ? fact + "; " + remark : fact;
  }

  std::string coordinator_fault(std::uint32_t rank) const {
    const AgentId id = agent(index(group_.agents.first) + rank);
    if (!group_.agents.contains(id)) return {};

    const AgentExcuses attacks(roster_, Standing::withholding);
    const std::string_view fault = attacks.for_work(id, whole_run()).is_permanent ? "is Byzantine"
                                   : faults_.was_down(id, last_instant())         ? "was down at the end"
                                   : faults_.lost_state(id, whole_run())          ? "lost its state"
                                   : connectivity_.separates_any(id, group_.agents, last_instant())
                                       ? "could not reach all members at the end"
                                       : "";
    return fault.empty() ? "" : fmt::format("{}, which has that role, {}", roster_.name(id), fault);
  }

  std::string members_that(const auto& is_affected, std::string_view what) const {
    const auto count = std::count_if(group_.agents.begin(), group_.agents.end(), is_affected);
    return count == 0 ? "" : fmt::format("{} of {} `{}` {}", count, group_.agents.count, group_.name, what);
  }

  const Roster& roster_;
  const FaultTimeline& faults_;
  const Connectivity& connectivity_;
  const RunResult& result_;
  const Group& group_;
  const std::vector<StackComponent> stack_;
  const SettingScope settings_;
  const bool has_best_effort_;
};

/// Returns a note only if all agents of the group are attackers, whose work is excused for good.
std::optional<Advisory> byzantine_group_note(const Roster& roster, const Group& group, Time end) {
  const AgentRange agents = group.agents;
  const auto is_excused = [&](AgentId id) {
    return AgentExcuses(roster, Standing::withholding).for_work(id, {kStartOfRun, end}).is_permanent;
  };
  if (!std::all_of(agents.begin(), agents.end(), is_excused)) return {};

  const std::span<const PlannedFault> faults = roster.planned_faults(agents.first);
  const auto worst = std::ranges::max_element(faults, {}, [](const PlannedFault& fault) {
    return std::pair(standing_under(fault.behaviour), fault_class_of(fault.behaviour));
  });
  if (worst == faults.end()) return {};
  return Advisory("byzantine_group",
                  fmt::format("every agent of `{}` counts as Byzantine (`{}`), so checks can lack cases", group.name,
                              worst->behaviour),
                  {{"group", group.name}, {"behaviour", worst->behaviour}});
}

/// The groups that can have caused a failure: those of the instances whose check failed, and those that they use.
/// If no check failed, the groups that have incomplete work take their place.
class SuspectGroups {
 public:
  explicit SuspectGroups(const RunEvidence& evidence) : scenario_(evidence.run.scenario) {
    for (const CheckResult& check : evidence.verdicts.checks)
      if (!check.passes()) add_failed(check);
    if (!evidence.verdicts.passed()) return;

    const std::vector<WorkCount>& incomplete = evidence.measurements.undone.incomplete;
    for (const WorkLedger::Entry& entry : evidence.ledger.entries())
      if (std::ranges::count(incomplete, entry.name, &WorkCount::kind) > 0)
        add_incomplete(entry.account->owed(), evidence.ledger.end());
  }

  bool contains(std::size_t group) const { return groups_.contains(group); }

 private:
  void add_failed(const CheckResult& check) {
    const ComponentInfo* checker = find_component(CheckerKind::kName, check.name());
    const std::string_view family = checker ? checker->family : "any";
    const FamilyInstances instances = InstanceFinder(scenario_).of(family);
    std::set<std::size_t> members;
    for (const FamilyInstance& instance : instances.all) {
      const auto own = std::ranges::find(check.instances(), instance.name, &InstanceVerdict::instance);
      const bool has_failed =
          own == check.instances().end() ? check.instances().empty() : own->state != CheckState::holds;
      members.insert(instance.groups.begin(), instance.groups.end());
      if (has_failed)
        for (const std::size_t group : instance.groups) add(group);
    }

    // A user's component can take part in any instance.
    const auto may_take_part = [&](const StackComponent& component) {
      return instances.all.empty() || component.info->family == family || !component.info->traits.known_peers;
    };
    for (std::size_t group = 0; group < scenario_.groups.size(); group++)
      if (!members.contains(group) && std::ranges::any_of(stack_components(scenario_.groups[group]), may_take_part))
        add(group);
  }

  void add_incomplete(const WorkAccount& account, Time end) {
    const Roster& roster = scenario_.roster;
    account.each(end, [&](const WorkUnit& unit) {
      if (unit.state != WorkState::open && unit.state != WorkState::failed) return;
      for (const AgentId id : {unit.owner, unit.peer})
        if (index(id) < roster.size()) add(static_cast<std::size_t>(&roster.group_of(id) - roster.groups().data()));
    });
  }

  void add(std::size_t group) {
    if (!groups_.insert(group).second) return;
    for (const StackComponent& component : stack_components(scenario_.groups[group])) add_named(*component.options);
  }

  void add_named(const Value& value) {
    if (const Group* named = value.is_scalar() ? scenario_.roster.find(value.text) : nullptr)
      add(static_cast<std::size_t>(named - scenario_.roster.groups().data()));
    for (const Value& item : value.items) add_named(item);
    for (const Value::Entry& entry : value.entries) add_named(entry.value);
  }

  const Scenario& scenario_;
  std::set<std::size_t> groups_;
};

}  // namespace

std::string reliable_layer_remedy() {
  for (const ComponentInfo& layer : all_components())
    if (layer.built_in && layer.traits.stack.role == StackRole::reliability &&
        !layer.traits.delivery.delivers_duplicates)
      return fmt::format("`{}` at the start of the `stack` retransmits them", layer.name);
  return {};
}

std::vector<std::string> name_broken_assumptions(const RunFacts& facts, const RunEvidence& evidence,
                                                 Advisories& advisories) {
  const FinishedRun& run = evidence.run;
  const Verdicts& verdicts = evidence.verdicts;
  if (run.result.end.interrupted) return {};
  const auto fails = [](const CheckResult& check) { return !check.passes(); };
  const SuspectGroups suspects(evidence);
  const bool is_untested = std::ranges::any_of(
      verdicts.checks, [&](const CheckResult& check) { return fails(check) && check.state() == CheckState::vacuous; });
  const bool has_failed_liveness = std::ranges::any_of(verdicts.checks, [&](const CheckResult& check) {
    return fails(check) && traits_of(CheckerKind::kName, check.name()).checker.property == PropertyKind::liveness;
  });
  const bool lacks_progress = verdicts.passed() ? evidence.measurements.undone.is_overdue : has_failed_liveness;

  std::vector<std::string> causes;
  for (std::size_t i = 0; i < run.scenario.groups.size(); i++) {
    const Group& group = facts.roster.groups()[i];
    if (group.agents.count == 0) continue;

    const bool may_lack_cases = is_untested && suspects.contains(i);
    // Attackers often have a group of their own, so such a group is mentioned only if it was honest at first.
    const bool was_honest = !facts.roster.is_attacker_at(group.agents.first, kStartOfRun);
    const std::optional<Advisory> note = may_lack_cases || (was_honest && verdicts.passed())
                                             ? byzantine_group_note(facts.roster, group, run.result.end.at)
                                             : std::nullopt;
    if (note && may_lack_cases) {
      causes.push_back(note->text);
    } else if (note) {
      advisories.notes.push_back(*note);
    }

    if (!suspects.contains(i) || note) continue;
    const StackAssumptions assumptions(facts, run, i);
    assumptions.add_broken(causes);
    if (lacks_progress && facts.estimate.load(group.agents.first)) assumptions.add_unreachable_servers(causes);
  }
  return causes;
}

}  // namespace conclave
