#include "simulator/run/advice/later_peak.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/derivation.hpp"
#include "core/estimates/transparent_estimate.hpp"
#include "core/groups/group_stack.hpp"
#include "core/user_error.hpp"
#include "simulator/engine/workload/group_workload.hpp"
#include "simulator/scenario/workload/section.hpp"

namespace conclave {

namespace {

/// Limits the factors of a profile to the highest of the steps that begin within `elapsed`, or to the first positive
/// one.
void flatten_after(Duration elapsed, std::vector<RateStep>& profile) {
  Factor highest{0};
  for (RateStep& step : profile) {
    if (elapsed >= Duration::zero() || highest.millionths == 0) highest = std::max(highest, step.factor);
    if (step.ramp_to && (elapsed >= step.length || highest.millionths == 0)) highest = std::max(highest, *step.ramp_to);
    step.factor = std::min(step.factor, highest);
    if (step.ramp_to) step.ramp_to = std::min(*step.ramp_to, highest);
    elapsed = std::max(elapsed - step.length, Duration(-1));
  }
}

/// The estimate for workloads that do not grow after some time.
class EstimateWithoutPeak final : public TransparentEstimate {
 public:
  EstimateWithoutPeak(const Scenario& scenario, const NetworkEstimate& estimate, Time until)
      : TransparentEstimate(estimate), groups_(scenario.groups) {
    for (GroupSection& group : groups_) {
      const AgentRange agents = scenario.roster.find(group.name)->agents;
      if (!offered_load(estimate, agents) || !(group.workload->profile || group.workload->replay)) continue;

      WorkloadSection& workload = *group.workload;
      const Duration elapsed = until - Time(workload.start);
      if (workload.profile) flatten_after(elapsed, *workload.profile);
      if (workload.replay) {
        const auto replay = std::make_shared<ReplaySection>(*workload.replay);
        std::vector<Duration>& times = replay->table.times;
        times.erase(std::upper_bound(times.begin() + 1, times.end(), elapsed), times.end());
        workload.replay = replay;
      }
      loads_.try_emplace(agents.first, group, scenario.seed, Time(scenario.stop_at));
    }
  }

  bool differs() const { return !loads_.empty(); }
  const OfferedLoad* load(AgentId id) const override {
    const auto found = loads_.find(id);
    return found == loads_.end() ? TransparentEstimate::load(id) : &found->second;
  }

 private:
  std::vector<GroupSection> groups_;
  /// The key is the first agent of a group.
  std::map<AgentId, GroupWorkload> loads_;
};

/// Zero if the protocol has no such timer, or rejects its derived options.
Duration timer_derived_from(const NetworkEstimate& estimate, const Roster& roster, const GroupSection& section,
                            std::string_view option) {
  const Group& group = *roster.find(section.name);
  const Deployment deployment{.roster = roster, .group = group, .self = group.agents.first, .estimate = estimate};
  ProtocolCatalog::Chosen protocol = section.protocol;
  Advisories already_given;
  try {
    Derivation(deployment, section.name, already_given).apply(section.protocol.name, protocol);
  } catch (const UserError&) {
    return {};
  }
  return option_in<Duration>(&protocol.options, option).value_or(Duration::zero());
}

}  // namespace

void explain_timers_by_later_peak(const Scenario& scenario, const NetworkEstimate& estimate, Time first_fault,
                                  Advisories& advisories) {
  for (Advisory& note : advisories.notes) {
    if (note.kind != "costly_timer" && note.kind != "long_timer") continue;
    const EstimateWithoutPeak calm(scenario, estimate, first_fault);
    if (!calm.differs()) return;

    const std::string path(text_named(note.values, "option"));
    for (const GroupSection& group : scenario.groups) {
      const std::string prefix = fmt::format("agents.{}.{}.", group.name, group.protocol.name);
      // A user's hook is called only once.
      if (!path.starts_with(prefix) || !find_component(ProtocolKind::kName, group.protocol.name)->built_in) continue;

      const std::string option = path.substr(prefix.size());
      const Duration shorter = timer_derived_from(calm, scenario.roster, group, option);
      if (shorter == Duration::zero() || shorter > timer_derived_from(estimate, scenario.roster, group, option) / 2)
        continue;

      note.text += fmt::format(". A later peak of the workload has raised `{}`, which would otherwise be about {}",
                               option, rounded(shorter));
      note.values.emplace_back("without_peak_ns", shorter);
    }
  }
}

}  // namespace conclave
