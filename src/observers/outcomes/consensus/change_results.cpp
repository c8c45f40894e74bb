#include "observers/outcomes/consensus/change_results.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "core/groups/group_stake.hpp"
#include "core/reporting.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/outcomes/consensus/stake_results.hpp"

namespace conclave {

nlohmann::ordered_json change_results(const MemberChanges& changes, const Roster& roster, Time end) {
  auto all = nlohmann::ordered_json::array();
  changes.account().each(end, [&](const WorkUnit& change) {
    const Group& group = changes.group_of(change);
    const auto stage = static_cast<PlanStage>(2 * change.number);
    const Stake &before = group.plan->stake(stage - 2), &after = group.plan->stake(stage);

    nlohmann::ordered_json out{{"group", group.name}, {"change", change.number}};
    for (const char* list : {"added", "removed", "reweighted", "awaits"}) out[list] = nlohmann::ordered_json::array();
    for (std::uint32_t rank = 0; rank < group.agents.count; rank++) {
      if (before.weight(rank) == after.weight(rank)) continue;
      const char* list = before.weight(rank) == 0 ? "added" : after.weight(rank) == 0 ? "removed" : "reweighted";
      out[list].push_back(roster.name(group.agents[rank]));
    }

    out["total"] = after.total();
    out["quorum"] = group.plan->quorum(after);
    out["at_ns"] = nanoseconds(change.offered);
    if (const auto* decision = changes.decision_of(group, stage)) out["slot"] = decision->slot;

    if (change.state == WorkState::completed)
      out["latency_ns"] = (change.ended - change.offered).count();
    else
      for (const AgentId id : changes.wait_of(change, end).replicas) out["awaits"].push_back(roster.name(id));
    all.push_back(std::move(out));
  });
  return all;
}

void add_change_figures(const MemberChanges& changes, Time end, SummaryFigures& figures) {
  const WorkCount count = changes.account().count(end);
  if (count.offered == 0) return;
  std::string text = fmt::format("{} of {} completed", count.completed, counted(count.offered, "member change"));
  if (count.completed > 0) text += " within " + rounded(changes.account().latency(end).max);
  figures.add(text);
}

RunCauses stuck_changes(const MemberChanges& changes, Time end) {
  RunCauses causes;
  std::set<std::uint64_t> groups;
  changes.account().each(end, [&](const WorkUnit& change) {
    if (change.state == WorkState::open && groups.insert(change.part).second)
      causes.push_back({fmt::format("change {} of `{}` awaits {}", change.number, changes.group_of(change).name,
                                    changes.wait_of(change, end).text),
                        RunCause::symptom});
  });
  return causes;
}

namespace {

/// Clients and state transfers trust every planned configuration, even one that is not in force.
class ConfigurationBounds final : public WarningSource {
 public:
  EventKinds interests() const override { return {}; }
  void observe(const Event&) override {}

  Advisories advisories(const RunFacts& facts) const override {
    Advisories found;
    for (const Group& group : facts.roster.groups()) {
      if (!group.plan || group.plan->changes() == 0 || tolerates_only_crashes(group)) continue;
      for (std::uint32_t number = 0; number <= group.plan->changes(); number++) {
        const ConfigurationPeriod members{number, group.plan->stake(2 * number), {}};
        const std::uint64_t tolerated = group.plan->tolerated(members.stake);
        const std::uint64_t byzantine =
            weight_in(group, members, [&](AgentId id) { return facts.roster.is_attacker(id); });
        if (byzantine <= tolerated) continue;
        found.warn(
            "configuration_bound",
            fmt::format(
                "{} are Byzantine, and {} tolerates {}; they can mislead clients and state transfers at any time",
                replicas_text(group, members, byzantine), group.protocol, tolerated),
            {{"group", group.name}, {"configuration", number}, {"byzantine", byzantine}, {"tolerated", tolerated}});
        break;
      }
    }
    return found;
  }
};

const bool registered = add_warning_source<ConfigurationBounds>("configuration_bound", "consensus");

}  // namespace
}  // namespace conclave
