#include "run/cause_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <utility>

#include "core/units.hpp"
#include "process/jobs.hpp"
#include "run/fault_list.hpp"
#include "run/judged_run.hpp"
#include "scenario/yaml.hpp"

namespace conclave {

CheckState state_of(const CheckResult& check) {
  return check.verdict.holds ? CheckState::holds : check.violated() ? CheckState::violated : CheckState::vacuous;
}

CauseRuns::CauseRuns(Value resolved, std::filesystem::path file, std::uint64_t runs_most, Duration time)
    : resolved_(std::move(resolved)), file_(std::move(file)), runs_most_(runs_most), time_(time) {}

const RepeatedRun* CauseRuns::with(const FaultSet& faults) {
  if (const auto known = runs_.find(faults); known != runs_.end()) return known->second ? &*known->second : nullptr;
  if (runs_.size() >= runs_most_) return give_up("the budget of runs is spent");
  const std::string too_slow = fmt::format("the repeated runs took longer than {}", rounded(time_));
  if (spent_ >= time_) return give_up(too_slow);
  std::optional<RepeatedRun>& run = runs_[faults];
  const std::optional<JobResult> ended = run_job([&] { return perform(faults); }, {.time_limit = time_ - spent_});
  if (!ended) return give_up("the test was interrupted");
  spent_ += std::chrono::duration_cast<Duration>(std::chrono::duration<double>(ended->wall_time_s));
  if (ended->timed_out) return give_up(too_slow);
  if (!ended->crash.empty())
    return give_up("a repeated run gave no result: " + ended->crash.substr(0, ended->crash.find('\n')));
  const auto result = nlohmann::ordered_json::from_cbor(ended->output);
  run.emplace();
  result.at("fingerprint").get_to(run->fingerprint);
  result.at("checks").get_to(run->checks);
  result.at("details").get_to(run->details);
  result.at("reworded").get_to(run->reworded);
  return &*run;
}

std::nullptr_t CauseRuns::give_up(std::string problem) {
  if (problem_.empty()) problem_ = std::move(problem);
  return nullptr;
}

std::string CauseRuns::perform(const FaultSet& faults) const {
  const std::vector<ListedFault> listed = list_faults(resolved_);
  const auto is_link = [&](std::size_t fault) { return listed[fault].type == ListedFault::Type::link; };
  Value document = resolved_;
  // A link rule's random numbers depend on its position. So one that precedes a kept rule stays, with an empty period.
  std::vector<bool> idle_links;
  std::size_t position = 0;
  for (const char* section : {"faults", "outages"}) {
    std::vector<Value>& entries = document.find(section)->items;
    for (Value& entry : std::exchange(entries, {})) {
      const std::size_t fault = position++;
      const bool kept = std::ranges::binary_search(faults, fault);
      const bool link = is_link(fault) && std::any_of(std::ranges::lower_bound(faults, fault), faults.end(), is_link);
      if (link) idle_links.push_back(!kept);
      if (std::optional<Value> left = kept || link ? entry : neutral_fault(entry)) entries.push_back(std::move(*left));
    }
  }
  Loaded loaded = load_scenario_text(write_yaml(document), file_);
  if (!loaded.scenario) throw std::runtime_error(loaded.found.empty() ? loaded.errors : loaded.found.front().message);
  Scenario& scenario = *loaded.scenario;
  for (std::size_t i = 0; i < idle_links.size(); i++)
    if (idle_links[i]) scenario.link_faults.at(i).from = scenario.link_faults.at(i).until = kStartOfRun;
  Run run(scenario);
  const Report report = judge_run(scenario, run);
  nlohmann::ordered_json result{{"fingerprint", report.result.fingerprint.text()}};
  for (const CheckResult& check : report.checks) {
    result["checks"].push_back(state_of(check));
    result["details"].push_back(check.verdict.detail);
    result["reworded"].push_back(check.verdict.reworded);
  }
  std::string bytes;
  nlohmann::ordered_json::to_cbor(result, bytes);
  return bytes;
}

}  // namespace conclave
