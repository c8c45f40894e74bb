#include "tools/sweep/settings/derived_stacks.hpp"

#include <algorithm>
#include <utility>

#include "simulator/run/trials/trial.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "tools/sweep/sensitivity/settings.hpp"

namespace conclave {

namespace {

/// Lists are never held, and they can be too large to be parsed again.
void remove_lists(Value& section) {
  std::erase_if(section.entries, [](const Value::Entry& entry) { return entry.value.is_list(); });
  for (Value::Entry& entry : section.entries) remove_lists(entry.value);
}

}  // namespace

const PointSetting* DerivedStacks::find(const std::string& path) const {
  const auto found = std::ranges::find(effective, path, &PointSetting::path);
  return found == effective.end() ? nullptr : &*found;
}

std::optional<DerivedStacks> derive_stacks(const Scenario& scenario, const Value& stated, Duration time_limit,
                                           std::string& problem) {
  using Texts = std::pair<std::string, std::string>;
  const auto job = [&] {
    const Value derived = PreparedRun(scenario, RunPurpose::inspection).resolved();
    PointSettings effective;
    for (const VariedSetting& each : list_settings({&stated, &scenario.resolved, &derived}))
      effective.settings.push_back({each.path, each.value, each.origin});

    Value document = Value::map();
    document.set("agents", *derived.find("agents"));
    for (Value& group : document.find("agents")->items) remove_lists(group);
    return trial_output(RunVerdict(), Texts(write_yaml(document), effective.text()));
  };

  const auto [verdict, texts] = read_trial<Texts>(run_job(job, {.time_limit = time_limit}).value_or(JobResult()));
  problem = verdict.reason;

  Diagnostics none;
  std::optional<Value> document = texts.first.empty() ? std::nullopt : parse_yaml(texts.first, none);
  if (!document) return std::nullopt;
  return DerivedStacks{*std::move(document), PointSettings::from_text(texts.second).settings};
}

}  // namespace conclave
