#include "simulator/run/judge/checker_set.hpp"

#include <algorithm>
#include <utility>

#include "simulator/engine/run.hpp"
#include "simulator/run/judge/instance_service.hpp"
#include "simulator/run/judge/liveness_bounds.hpp"
#include "simulator/run/judge/run_instances.hpp"
#include "simulator/run/judge/split_checker.hpp"
#include "simulator/scenario/expectations/expect.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

/// A check whose option `group` selects the agents that it examines is made once.
std::unique_ptr<Checker> make_checker(const CheckerCatalog::Chosen& check, RunInstances& instances) {
  const ComponentInfo* info = find_component(CheckerKind::kName, check.name);
  const Value* selected = check.options.is_map() ? check.options.find("group") : nullptr;
  const bool is_made_once = !info || (selected && selected->is_scalar());
  const auto parts = is_made_once ? std::vector<RunPart*>() : instances.parts(info->family, judged_part(*info));

  RunContexts& contexts = instances.contexts();
  if (!parts.empty()) return std::make_unique<SplitChecker>(check, instances.of(info->family), parts, contexts);
  const RunFacts& facts = instances.observer_facts().of(CheckerKind::kName, check.name);
  return check.make(contexts.add(facts, &contexts.add_demand()));
}

CheckTerms terms_of(const Scenario& scenario, const Expect& expect, std::size_t check) {
  const std::string& name = scenario.checks[check].name;
  const ComponentInfo& checker = *find_component(CheckerKind::kName, name);
  const auto is_of_any_family = [](const GroupSection& group) {
    return find_component(ProtocolKind::kName, group.protocol.name)->family == "any";
  };

  const bool is_present = has_family(scenario, checker.family);
  return {.is_promised = is_promised_check(scenario, check),
          .needs_evidence = expect.names_pass_of(name),
          .may_be_untested = expect.accepts_untested(name),
          .has_family = is_present,
          .has_subject = is_present || std::ranges::any_of(scenario.groups, is_of_any_family),
          .property = checker.traits.checker.property,
          .examines_faults = checker.traits.instance.examines_faults};
}

/// A run does not pass on promised checks of which none had a case.
void add_lack_of_evidence(std::span<CheckResult> checks) {
  const auto is_reason = [](const CheckResult& check) {
    return is_reason_for_verdict(check.reported(), check.terms(), check.facts());
  };
  if (std::ranges::any_of(checks, is_reason)) return;

  for (CheckResult& check : checks) {
    CheckFacts facts = check.facts();
    facts.is_run_untested = true;
    check = check.with(std::move(facts));
  }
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

CheckerSet::CheckerSet(const Scenario& scenario, const RunFacts& facts, const Roster& planned) : scenario_(&scenario) {
  const LivenessBounds bounds(scenario, facts.estimate);
  instances_ = std::make_shared<RunInstances>(InstanceFinder(scenario), facts, planned, bounds.run_times());
  for (std::size_t i = 0; i < scenario.checks.size(); i++) {
    names_.push_back(scenario.checks[i].name);
    checkers_.push_back(make_checker(bounds.check(i), *instances_));
  }
}

CheckerSet::CheckerSet(std::span<const CheckerCatalog::Chosen> checks, const RunFacts& facts)
    : instances_(std::make_shared<RunInstances>(InstanceFinder(facts.roster, facts.estimate), facts, facts.roster,
                                                RunTimes())) {
  for (const CheckerCatalog::Chosen& check : checks) {
    names_.push_back(check.name);
    checkers_.push_back(make_checker(check, *instances_));
  }
}

void CheckerSet::subscribe(RunOptions& options) const {
  add_observers(options.observers);
  instances_->contexts().connect(options);
}

void CheckerSet::add_observers(std::vector<Observer*>& observers) const {
  for (const auto& checker : checkers_) observers.push_back(checker.get());
  instances_->subscribe(observers);
}

void CheckerSet::replay(std::span<const Event> events) {
  std::vector<Observer*> observers;
  add_observers(observers);
  for (Observer* observer : observers) {
    const EventKinds interests = observer->interests();
    for (const Event& event : events)
      if (interests.contains(event.kind)) observer->observe(event);
  }
}

std::vector<CheckResult> CheckerSet::conclude(const RunEnd& end, const InstanceService* service) {
  std::vector<CheckResult> results;
  results.reserve(checkers_.size());
  const Expect expect = scenario_ ? expect_in(scenario_->resolved).value_or(Expect()) : Expect();
  for (std::size_t i = 0; i < checkers_.size(); i++)
    results.push_back(conclude_check(i, scenario_ ? terms_of(*scenario_, expect, i) : CheckTerms(), end, service));

  if (scenario_ && !has_only_default_promises(*scenario_))
    add_lack_of_evidence(std::span(results).first(std::min(results.size(), written_check_count(*scenario_))));
  return results;
}

CheckResult CheckerSet::conclude_check(std::size_t check, const CheckTerms& terms, const RunEnd& end,
                                       const InstanceService* service) {
  const auto conclude_part = [&](Checker& checker, const Roster& part) {
    PartResult result{checker.conclude(end)};
    if (service && !end.interrupted && result.finding() < CheckFinding::service_stopped)
      result.unserved = service->unserved_work(result.verdict, check, part, end.at);
    return result;
  };
  auto* split = dynamic_cast<SplitChecker*>(checkers_[check].get());
  PartResult whole = split ? split->combine(conclude_part) : conclude_part(*checkers_[check], instances_->roster());
  std::vector<InstanceVerdict> instances = split ? split->verdicts() : std::vector<InstanceVerdict>();

  CheckFacts facts{
      .is_interrupted = end.interrupted,
      .has_holding_instance = std::ranges::count(instances, CheckState::holds, &InstanceVerdict::state) > 0,
      .unserved = std::move(whole.unserved),
      .end = end.at};
  if (scenario_ && (end.at >= Time(scenario_->stop_at) || end.idle || end.interrupted))
    facts.stop_at = Time(scenario_->stop_at);

  return {names_[check], std::move(whole.verdict), terms, std::move(facts), std::move(instances)};
}

}  // namespace conclave
