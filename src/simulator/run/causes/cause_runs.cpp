#include "simulator/run/causes/cause_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "core/assert.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/run/causes/fault_list.hpp"
#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

CauseRuns::CauseRuns(Value resolved, std::filesystem::path file, Duration length, const CauseBudget& budget)
    : resolved_(std::move(resolved)), file_(std::move(file)), length_(length), budget_(budget) {}

std::uint64_t CauseRuns::events_left() const {
  const std::uint64_t most = budget_.events.value_or(std::numeric_limits<std::uint64_t>::max());
  CONCLAVE_ASSERT(events_ <= most);
  return most - events_;
}

std::uint64_t CauseRuns::expected_runs_left() const {
  const std::uint64_t mean_events = runs_.empty() ? 0 : events_ / runs_.size();
  return std::min(budget_.runs - count(), events_left() / std::max<std::uint64_t>(mean_events, 1));
}

const RunVerdict* CauseRuns::with(const FaultSet& faults) {
  if (const auto known = runs_.find(faults); known != runs_.end()) return known->second ? &*known->second : nullptr;

  if (runs_.size() >= budget_.runs) return give_up("the budget of runs is spent");
  const std::string too_large = fmt::format("the budget of {} is spent", counted(budget_.events.value_or(0), "event"));
  if (events_left() == 0) return give_up(too_large);
  const std::string too_slow = fmt::format("the repeated runs took longer than {}", rounded(budget_.time));
  if (spent_ >= budget_.time) return give_up(too_slow);

  std::optional<RunVerdict>& run = runs_[faults];
  const std::optional<JobResult> ended =
      run_job([&] { return to_transferred(perform(faults)); }, {.time_limit = budget_.time - spent_});
  if (!ended) return give_up("the test was interrupted");

  spent_ += std::chrono::duration_cast<Duration>(std::chrono::duration<double>(ended->wall_time_s));
  auto [verdict, events] = read_trial<std::uint64_t>(*ended);
  const bool fits = events <= events_left();
  events_ += std::min(events, events_left());

  if (!fits) return give_up(too_large);
  if (verdict.status == RunStatus::timed_out) return give_up(too_slow);
  if (!verdict.has_result())
    return give_up("a repeated run gave no result: " + verdict.reason.substr(0, verdict.reason.find('\n')));
  return &run.emplace(std::move(verdict));
}

std::nullptr_t CauseRuns::give_up(std::string problem) {
  if (problem_.empty()) problem_ = std::move(problem);
  return nullptr;
}

TrialResult<std::uint64_t> CauseRuns::perform(const FaultSet& faults) const {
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
  // A scenario without work derives its end from its faults. Without them, it lasts as long as the failed run.
  if (!loaded.scenario && !document.find("stop_at")) {
    document.set("stop_at", ParamType<Duration>::write(length_));
    loaded = load_scenario_text(write_yaml(document), file_);
  }
  if (!loaded.scenario)
    return {{RunStatus::invalid, loaded.found.empty() ? loaded.errors : loaded.found.front().message}};

  Scenario& scenario = *loaded.scenario;
  for (std::size_t i = 0; i < idle_links.size(); i++)
    if (idle_links[i]) scenario.link_faults.at(i).from = scenario.link_faults.at(i).until = kStartOfRun;
  return run_limited_trial(scenario, events_left());
}

}  // namespace conclave
