#include "simulator/run/judge/fault_origin.hpp"

#include <algorithm>
#include <cmath>

#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/faults/fault_options.hpp"
#include "simulator/scenario/workload/rate_profile.hpp"
#include "simulator/scenario/workload/section.hpp"

namespace conclave {

namespace {

bool may_arrive_from(const WorkloadSection& workload, Time from) {
  if (workload.arrivals != ArrivalPattern::poisson) return false;
  const Duration elapsed = std::max(from - Time(workload.start), Duration::zero());
  if (workload.duration && elapsed >= *workload.duration) return false;
  if (!workload.requests_max) return true;

  // The last arrival is later than this many standard deviations in less than one run of a million.
  constexpr double kDeviations = 7;
  const double burst = workload.burst.value_or(1);
  const double arrivals = std::ceil(static_cast<double>(*workload.requests_max) / burst);
  const double expected = RateProfile(workload.profile).nominal_at(static_cast<double>(elapsed.count())) /
                          static_cast<double>(workload.every.count()) / burst;
  return expected < arrivals + kDeviations * (std::sqrt(arrivals) + 1);
}

}  // namespace

bool has_generated_faults(const Scenario& scenario) {
  if (!scenario.drawn.empty()) return true;

  // Only `explore` and `shrink` write these keys.
  const Value* expect = scenario.resolved.find("expect");
  const Value* causes = expect ? expect->find("causes") : nullptr;
  return (causes && !causes->items.empty()) || option_in<std::uint32_t>(expect, "variations").value_or(0) > 0;
}

bool acts_by_chance(const BehaviourCatalog::Chosen& behaviour) {
  if (!fault_options_of(BehaviourKind::kName, behaviour.name).intervals.empty()) return true;

  // An option with another name and a default between 0% and 100% is a share of the agents, which is not drawn.
  const auto is_drawn = [&](const ParamTable::Param& option) {
    const Value* value = behaviour.options.find(option.name);
    if (!value || option.type != ParamType<Probability>::name()) return false;
    const Probability chance = option_in<Probability>(&behaviour.options, option.name).value_or(Probability());
    return chance != Probability() && chance != Probability::of(1) &&
           (option.name == "probability" || value->text != option.default_value);
  };
  return std::ranges::any_of(find_component(BehaviourKind::kName, behaviour.name)->params->params(), is_drawn);
}

bool has_random_fault(const Scenario& scenario) {
  const auto is_random = [](const LinkFault& fault) {
    return fault.probability != Probability() &&
           (fault.probability != Probability::of(1) ||
            !fault_options_of(LinkKind::kName, fault.rule.name).intervals.empty());
  };
  return std::ranges::any_of(scenario.link_faults, is_random) ||
         std::ranges::any_of(scenario.faults, acts_by_chance, &BehaviourFault::behaviour);
}

bool may_offer_by_chance(const Scenario& scenario, Time from) {
  return std::ranges::any_of(scenario.groups, [from](const GroupSection& group) {
    return group.workload && may_arrive_from(*group.workload, from);
  });
}

}  // namespace conclave
