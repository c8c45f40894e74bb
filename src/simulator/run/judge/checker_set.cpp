#include "simulator/run/judge/checker_set.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "simulator/engine/run.hpp"
#include "simulator/run/judge/instance_service.hpp"
#include "simulator/run/judge/liveness_bounds.hpp"
#include "simulator/run/judge/run_instances.hpp"
#include "simulator/run/judge/split_checker.hpp"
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

/// True for a liveness check that had work to examine, and saw none of it served. Nothing is owed for work that
/// its owners have cancelled in a working system.
bool saw_only_unserved_work(const CheckResult& check) {
  const Traits& traits = traits_of(CheckerKind::kName, check.name);
  return traits.checker.property == PropertyKind::liveness && !traits.instance.examines_faults &&
         is_mostly_unjudged(check.verdict) && evidence_of(check.verdict) != Evidence::all_cancelled;
}

bool has_any_evidence(const CheckResult& check) {
  if (std::ranges::count(check.instances, CheckState::holds, &InstanceVerdict::state) > 0 &&
      check.vacuity != Vacuity::none)
    return true;
  return check.vacuity == Vacuity::expected ||
         (check.vacuity == Vacuity::none && (!check.verdict.cases || check.verdict.cases->held > 0));
}

/// A run does not pass on promised checks of which none had a case.
void require_some_evidence(std::span<CheckResult> checks) {
  if (std::ranges::any_of(checks,
                          [](const CheckResult& check) { return !check.verdict.holds || has_any_evidence(check); }))
    return;

  for (CheckResult& check : checks) {
    if (check.vacuity != Vacuity::no_case) continue;
    check.vacuity = Vacuity::failed;
    check.verdict.holds = false;
  }
}

/// Adds the prefix of a vacuous verdict, unless the checker has written it itself.
void label_as_vacuous(Verdict& verdict) {
  if (!verdict.detail.empty() && !verdict.detail.starts_with(kVacuousPrefix)) verdict.detail.insert(0, kVacuousPrefix);
}

void describe_service_stop(Verdict& verdict, Time stop_at) {
  const CaseCounts cases = verdict.cases.value_or(CaseCounts());
  const bool has_waited = std::ranges::count(verdict.values, kNothingCounted, &NamedValue::name) == 0;
  if (has_waited && !verdict.detail.empty()) verdict.detail += "; " + service_stop_text(cases, stop_at);
  verdict.values.emplace_back("since_ns", cases.unserved_since);
  if (cases.decided_at > kStartOfRun) verdict.values.emplace_back("deadline_ns", cases.decided_at);
}

}  // namespace

std::optional<Advisory> vacuity_warning(const CheckResult& check) {
  if (check.vacuity == Vacuity::tolerated) {
    const std::string reason =
        evidence_of(check.verdict) == Evidence::service_stopped
            ? "the system has stopped serving"
            : fmt::format("{}; `conclave explain {}` says what a case is",
                          is_mostly_unjudged(check.verdict) ? "each case was skipped or is undecided"
                                                            : "no case could have failed",
                          check.name);
    return Advisory("untested_check", fmt::format("`{}` is untested, because {}", check.name, reason),
                    {{"check", check.name}});
  }

  if (check.vacuity != Vacuity::family_absent) return std::nullopt;
  const std::string_view family = find_component(CheckerKind::kName, check.name)->family;
  return Advisory("family_absent",
                  fmt::format("`{}` judged nothing: no agent runs a protocol of the {} family", check.name, family),
                  {{"check", check.name}, {"family", family}});
}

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

std::vector<CheckResult> CheckerSet::conclude(const RunEnd& end) {
  return conclude(end, nullptr);
}

std::vector<CheckResult> CheckerSet::conclude(const RunEnd& end, const InstanceService* service) {
  std::vector<CheckResult> results;
  for (std::size_t i = 0; i < checkers_.size(); i++) {
    const auto conclude_part = [&](Checker& checker, const Roster& part) {
      Verdict verdict = checker.conclude(end);
      return service && !end.interrupted ? service->with_stop(std::move(verdict), i, part, end.at) : verdict;
    };
    auto* split = dynamic_cast<SplitChecker*>(checkers_[i].get());
    CheckResult& result = results.emplace_back(CheckResult{
        names_[i], split ? split->combine(conclude_part) : conclude_part(*checkers_[i], instances_->roster())});
    if (split) result.instances = split->verdicts();
    apply_evidence(result, scenario_ && is_promised_check(*scenario_, i), end);
  }

  if (scenario_ && !has_only_default_promises(*scenario_))
    require_some_evidence(std::span(results).first(std::min(results.size(), written_check_count(*scenario_))));
  return results;
}

void CheckerSet::apply_evidence(CheckResult& result, bool is_promised, const RunEnd& end) const {
  Verdict& verdict = result.verdict;
  if (verdict.holds && verdict.judged.value_or(0) == 0 && has_no_subject(result.name)) {
    verdict.judged = 0;
    verdict.holds_without_cases = false;
  }
  verdict.cases = cases_of(verdict);
  if (verdict.cases && end.interrupted) verdict.cases->unserved_since = kNever;

  const Evidence evidence = evidence_of(verdict);
  if (evidence == Evidence::sufficient || evidence == Evidence::counterexample) return;
  if (!scenario_) {
    result.vacuity = verdict.holds ? Vacuity::expected : Vacuity::failed;
    return;
  }

  result.vacuity = vacuity_of(result.name);
  const bool is_expected = result.vacuity == Vacuity::expected;
  if (is_promised && !is_expected && evidence != Evidence::service_stopped) {
    result.vacuity = saw_only_unserved_work(result) ? Vacuity::failed : Vacuity::no_case;
  } else if (verdict.judged == 0) {
    if (verdict.holds) label_as_vacuous(verdict);
    if (!verdict.holds && !is_expected) result.vacuity = Vacuity::failed;  // the checker itself insists on a case
  } else if (evidence == Evidence::service_stopped) {
    result.vacuity = is_expected ? Vacuity::tolerated : Vacuity::failed;
  } else if (!is_expected) {
    result.vacuity = Vacuity::failed;
  }

  // No `stop_at` lengthens a run that an agent has ended.
  const Time stop_at(scenario_->stop_at);
  const bool was_ended = end.at < stop_at && !end.idle && !end.interrupted;
  if (evidence == Evidence::service_stopped) describe_service_stop(verdict, was_ended ? kNever : stop_at);
  verdict.judged = 0;
  verdict.holds = result.vacuity != Vacuity::failed;
}

bool CheckerSet::has_no_subject(const std::string& name) const {
  const auto of_any_family = [](const GroupSection& group) {
    return find_component(ProtocolKind::kName, group.protocol.name)->family == "any";
  };
  return scenario_ && vacuity_of(name) == Vacuity::family_absent &&
         std::ranges::none_of(scenario_->groups, of_any_family);
}

Vacuity CheckerSet::vacuity_of(const std::string& name) const {
  if (!has_family(*scenario_, find_component(CheckerKind::kName, name)->family)) return Vacuity::family_absent;
  const std::vector<std::string>& expected = scenario_->expected_to_pass;
  return std::find(expected.begin(), expected.end(), name) == expected.end() ? Vacuity::failed : Vacuity::expected;
}

}  // namespace conclave
