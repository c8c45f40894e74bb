#include "run/judge/checker_set.hpp"

#include <algorithm>

#include "run/judge/run_instances.hpp"
#include "run/judge/split_checker.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

namespace {

/// A check whose option `group` selects the agents that it examines is made once.
std::unique_ptr<Checker> make_checker(const CheckerCatalog::Chosen& check, const RunFacts& facts,
                                      RunInstances& instances) {
  const ComponentInfo* info = find_component(CheckerKind::kName, check.name);
  const Value* selected = check.options.is_map() ? check.options.find("group") : nullptr;
  if (!info || (selected && selected->is_scalar())) return check.make(facts);
  const std::vector<RunPart*> parts = instances.parts(info->family, judged_part(*info));
  if (parts.empty()) return check.make(facts);
  return std::make_unique<SplitChecker>(check, instances.of(info->family), parts);
}

}  // namespace

bool has_family(const Scenario& scenario, std::string_view family) {
  const auto belongs = [family](std::string_view kind, const auto& component) {
    return find_component(kind, component.name)->family == family;
  };
  return family == "any" || std::any_of(scenario.groups.begin(), scenario.groups.end(), [&](const GroupSection& group) {
           return belongs(ProtocolKind::kName, group.protocol) ||
                  std::any_of(group.layers.begin(), group.layers.end(),
                              [&](const auto& layer) { return belongs(LayerKind::kName, layer); });
         });
}

CheckerSet::CheckerSet(const Scenario& scenario, const RunFacts& facts)
    : scenario_(&scenario), instances_(std::make_shared<RunInstances>(InstanceFinder(scenario), facts)) {
  for (const CheckerCatalog::Chosen& check : scenario.checks) {
    names_.push_back(check.name);
    checkers_.push_back(make_checker(check, facts, *instances_));
  }
}

CheckerSet::CheckerSet(std::span<const CheckerCatalog::Chosen> checks, const RunFacts& facts)
    : instances_(std::make_shared<RunInstances>(InstanceFinder(facts.roster, facts.estimate), facts)) {
  for (const CheckerCatalog::Chosen& check : checks) {
    names_.push_back(check.name);
    checkers_.push_back(make_checker(check, facts, *instances_));
  }
}

void CheckerSet::subscribe(std::vector<Observer*>& observers) const {
  for (const auto& checker : checkers_) observers.push_back(checker.get());
  instances_->subscribe(observers);
}

void CheckerSet::replay(std::span<const Event> events) {
  std::vector<Observer*> observers;
  subscribe(observers);
  for (Observer* observer : observers) {
    const EventKinds interests = observer->interests();
    for (const Event& event : events)
      if (interests.contains(event.kind)) observer->observe(event);
  }
}

std::vector<CheckResult> CheckerSet::conclude(const RunEnd& end) {
  std::vector<CheckResult> results;
  for (std::size_t i = 0; i < checkers_.size(); i++) {
    CheckResult& result = results.emplace_back(CheckResult{names_[i], checkers_[i]->conclude(end)});
    if (const auto* split = dynamic_cast<const SplitChecker*>(checkers_[i].get())) result.instances = split->verdicts();
    Verdict& verdict = result.verdict;
    if (!verdict.judged && verdict.holds && has_no_subject(result.name)) verdict.judged = 0;
    if (verdict.judged != 0 || result.violated()) continue;
    if (verdict.holds && verdict.holds_without_cases && !has_no_subject(result.name)) continue;
    if (!verdict.holds) {  // the checker itself fails when it is vacuous, and only `expect` overrides that
      verdict.holds = scenario_ && vacuity_of(result.name) == Vacuity::expected;
      result.vacuity = verdict.holds ? Vacuity::expected : Vacuity::failed;
      continue;
    }
    result.vacuity = vacuity_of(result.name);
    verdict.holds = result.vacuity != Vacuity::failed;
    if (!scenario_ || verdict.detail.starts_with("nothing")) continue;
    for (std::string* text : {&verdict.detail, &verdict.reworded})
      if (!text->empty()) text->insert(0, kVacuousPrefix);
  }
  return results;
}

bool CheckerSet::has_no_subject(const std::string& name) const {
  const auto of_any_family = [](const GroupSection& group) {
    return find_component(ProtocolKind::kName, group.protocol.name)->family == "any";
  };
  return scenario_ && vacuity_of(name) == Vacuity::family_absent &&
         std::ranges::none_of(scenario_->groups, of_any_family);
}

Vacuity CheckerSet::vacuity_of(const std::string& name) const {
  if (!scenario_) return Vacuity::expected;
  if (!has_family(*scenario_, find_component(CheckerKind::kName, name)->family)) return Vacuity::family_absent;
  const std::vector<std::string>& expected = scenario_->expected_to_pass;
  return std::find(expected.begin(), expected.end(), name) == expected.end() ? Vacuity::failed : Vacuity::expected;
}

}  // namespace conclave
