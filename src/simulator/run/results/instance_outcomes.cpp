#include "simulator/run/results/instance_outcomes.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <span>
#include <utility>

#include "core/assert.hpp"
#include "core/results/metric_catalogue.hpp"
#include "observers/ledgers/computation_borrower.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/results/usage/measurement_period.hpp"
#include "simulator/run/results/work/work_ledger.hpp"
#include "simulator/run/results/work/work_summary.hpp"

namespace conclave {

namespace {

std::span<const std::string> summed_paths(std::string_view outcome) {
  for (const OutcomeKeys& keys : declared_outcomes())
    if (OutcomeCatalog::built_in_name(keys.outcome) == outcome) return keys.summed;
  return {};
}

/// Returns null if the object does not have the path, whose keys are separated by dots.
template <class Object>
Object* member_at(Object& object, std::string_view path) {
  const std::size_t dot = path.find('.');
  const auto found = object.find(std::string(path.substr(0, dot)));
  if (found == object.end()) return nullptr;
  return dot == std::string_view::npos ? &*found : member_at(*found, path.substr(dot + 1));
}

void add_value(nlohmann::ordered_json& sum, const nlohmann::ordered_json& value) {
  if (sum.is_null())
    sum = value;
  else if (sum.is_array() && value.is_array())
    sum.insert(sum.end(), value.begin(), value.end());
  else if (sum.is_number_integer() && value.is_number_integer())
    sum = sum.get<std::int64_t>() + value.get<std::int64_t>();
  else if (sum.is_number() && value.is_number())
    sum = sum.get<double>() + value.get<double>();
}

/// The results of the instances by name, in the order of their first use.
class InstanceResults {
 public:
  explicit InstanceResults(std::vector<InstanceResult>& all) : all_(all) {}

  InstanceResult& operator[](const std::string& name) {
    const auto [known, fresh] = positions_.try_emplace(name, all_.size());
    if (fresh) {
      all_.push_back({name, nlohmann::ordered_json::object()});
      for (const char* key : {"groups", "checks", "work", "work_timing", "outcome"})
        all_.back().value[key] = nlohmann::ordered_json::object();
    }
    return all_[known->second];
  }

 private:
  std::vector<InstanceResult>& all_;
  std::map<std::string, std::size_t> positions_;
};

/// If the scenario lists a checker several times, its worst verdict stays.
void add_instance_checks(const CheckResult& check, InstanceResults& results,
                         std::map<std::pair<std::string, std::string>, CheckState>& worst) {
  for (const InstanceVerdict& verdict : check.instances()) {
    const auto [known, fresh] = worst.try_emplace({verdict.instance, check.name()}, verdict.state);
    if (!fresh && verdict.state <= known->second) continue;
    known->second = verdict.state;

    nlohmann::ordered_json value{{"state", name_of(verdict.state)}, {"detail", verdict.detail}};
    if (verdict.judged) value["judged"] = *verdict.judged;
    results[verdict.instance].value["checks"][check.name()] = std::move(value);
  }
}

}  // namespace

InstanceOutcomes::Entry& InstanceOutcomes::entry_of(std::string_view family, const RunPart& part) {
  const auto known = std::ranges::find(entries_, &part, &Entry::part);
  if (known != entries_.end()) return *known;

  const RunFacts& facts = part.facts();
  Entry& entry = entries_.emplace_back(Entry{family, &part});
  if (std::ranges::any_of(facts.roster.groups(), bundles_its_work))
    entry.own_work = &facts.work->source<UserWork>(facts);
  return entry;
}

void InstanceOutcomes::add(const std::string& name, const Outcome& totals) {
  const ComponentInfo& info = *find_component(OutcomeKind::kName, name);
  if (judged_part(info) == JudgedPart::run) return;
  const std::vector<RunPart*> parts = instances_.parts(info.family, JudgedPart::instance);
  if (parts.empty()) return;

  ResultDetail& detail = details_.try_emplace(info.name, detail_).first->second;
  detail.auxiliary_work = false;
  if (summed_paths(name).empty()) detail.limit(std::max<std::size_t>(kShortListEntries / parts.size(), 1));

  Diagnostics none;
  const OutcomeCatalog::Chosen chosen = OutcomeCatalog::configure(name, Value(), none);
  for (RunPart* part : parts) {
    if (!part->instance()) continue;
    // The outcome of the whole run makes the demands on its end.
    const RunFacts& facts = instances_.contexts().add(part->observer_facts().of(OutcomeKind::kName, name), nullptr);
    Outcome& outcome = *entry_of(info.family, *part).outcomes.emplace_back(Named{name, chosen.make(facts)}).outcome;
    outcome.set_result_detail(detail);
    if (auto* borrower = dynamic_cast<ComputationBorrower*>(&outcome)) borrower->borrow_computations(totals);
    part->add(outcome);
  }
}

WorkAssessment InstanceOutcomes::add_figures(const Entry& entry, const PartResources& resources, const FinishedRun& run,
                                             InstanceResult& result) {
  nlohmann::ordered_json& groups = result.value["groups"][std::string(entry.family)];
  for (const Group& group : entry.part->facts().roster.groups()) groups.push_back(group.name);

  std::vector<const WorkAccount*> accounts;
  for (const auto& [name, outcome] : entry.outcomes)
    std::ranges::copy(outcome->work_accounts(), std::back_inserter(accounts));
  if (entry.own_work) std::ranges::copy(entry.own_work->accounts(), std::back_inserter(accounts));

  RunEnd end = run.result.end;
  end.measured = period_of_work(accounts, end.at, end.measured);
  WorkLedger ledger(run, {resources, entry.part->facts()});
  for (const WorkAccount* account : accounts)
    if (account->kind().role != WorkRole::auxiliary) ledger.add(*account);

  std::vector<const Outcome*> outcomes;
  for (const auto& [name, outcome] : entry.outcomes) {
    outcomes.push_back(outcome.get());
    const RunEnd own_end = end_for(*outcome, end);
    if (nlohmann::ordered_json value = outcome->value(own_end); !value.is_null())
      result.value["outcome"][name] = std::move(value);
    result.outcomes.push_back({name, {}, outcome->summary_figures(own_end)});
  }

  WorkAssessment work =
      assess_work(ledger, outcomes, end, [&] { return resources.busiest(entry.part->facts().roster, end.measured); });
  work.instance = result.name;
  result.value["work"].update(work_value(work.counts));
  result.value["work_timing"].update(work.timing);
  return work;
}

std::vector<const WorkAccount*> InstanceOutcomes::accounts(std::string_view family, std::size_t first_group) const {
  std::vector<const WorkAccount*> all;
  for (const Entry& entry : entries_)
    if (entry.part->instance()->groups.front() == first_group && entry.family == family)
      for (const auto& [name, outcome] : entry.outcomes)
        std::ranges::copy(outcome->work_accounts(), std::back_inserter(all));
  return all;
}

InstanceFigures InstanceOutcomes::conclude(const PartResources& resources, const FinishedRun& run,
                                           const Verdicts& verdicts, Advisories& advisories) const {
  InstanceFigures figures;
  InstanceResults results(figures.results);
  figures.work.reserve(entries_.size());
  for (const Entry& entry : entries_)
    figures.work.push_back(add_figures(entry, resources, run, results[entry.part->instance()->name]));

  std::map<std::pair<std::string, std::string>, CheckState> worst;
  for (const CheckResult& check : verdicts.checks) add_instance_checks(check, results, worst);
  for (Advisory& note : instances_.notes()) advisories.notes.push_back(std::move(note));
  return figures;
}

std::vector<const Outcome*> InstanceOutcomes::outcomes(bool of_failed, const std::vector<WorkAssessment>& assessed,
                                                       const Verdicts& verdicts) const {
  CONCLAVE_ASSERT(assessed.size() == entries_.size());
  std::set<std::string> failed;
  for (const CheckResult& check : verdicts.checks)
    for (const InstanceVerdict& verdict : check.instances())
      if (!check.passes() && verdict.state != CheckState::holds) failed.insert(verdict.instance);
  for (const WorkAssessment& work : assessed)
    if (!work.incomplete.empty()) failed.insert(work.instance);

  std::vector<const Outcome*> found;
  for (std::size_t i = 0; i < entries_.size(); i++)
    for (const auto& [name, outcome] : entries_[i].outcomes)
      if (failed.contains(assessed[i].instance) == of_failed) found.push_back(&*outcome);
  return found;
}

bool InstanceOutcomes::is_summed(std::string_view name, std::span<const InstanceResult> instances) {
  return !summed_paths(name).empty() && std::ranges::any_of(instances, [&](const InstanceResult& instance) {
    return instance.value.at("outcome").contains(std::string(name));
  });
}

void InstanceOutcomes::add_up(std::string_view name, std::span<const InstanceResult> instances,
                              nlohmann::ordered_json& totals) {
  if (!is_summed(name, instances)) return;
  for (const std::string& path : summed_paths(name)) {
    nlohmann::ordered_json* total = member_at(totals, path);
    nlohmann::ordered_json sum;
    for (const InstanceResult& instance : instances)
      if (const auto* value = member_at(instance.value.at("outcome"), std::string(name) + "." + path))
        add_value(sum, *value);

    if (!total || sum.is_null()) continue;
    if (member_at(totals, std::string(kShortenedKey) + "." + path) && sum.size() > total->size())
      sum.erase(sum.begin() + static_cast<std::ptrdiff_t>(total->size()), sum.end());
    *total = std::move(sum);
  }
}

}  // namespace conclave
