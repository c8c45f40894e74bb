#include "run/seed_range.hpp"

#include <algorithm>
#include <stdexcept>

#include "core/json.hpp"
#include "process/jobs.hpp"
#include "run/advisory_json.hpp"
#include "run/judged_run.hpp"
#include "run/pooled_runs.hpp"
#include "trace/result_path.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// Runs in the child process.
std::string numbers_of_run(const Scenario& scenario) {
  Run run(scenario);
  const nlohmann::json results = report_value(judge_run(scenario, run));
  Json numbers = Json::object(), failed = Json::array();
  for (const std::string& path : number_paths(results)) numbers[path] = *find_number(results, path);
  for (const auto& check : results.at("checks")) {
    if (check.at("verdict") != "fail") continue;
    failed.push_back({{"name", check.at("name")}, {"detail", check.at("detail")}, {"kind", check.at("kind")}});
    if (check.contains("reworded")) failed.back()["reworded"] = check.at("reworded").get<std::string>();
  }
  Json warnings = Json::object();
  for (const AdvisoryTopic& topic : advisory_topics(results.at("warnings"), results.at("advisories")))
    warnings[topic.key] = {{"kind", topic.kind}, {"warning", topic.text}};
  return json_line({{"failed", failed}, {"numbers", numbers}, {"warnings", warnings}});
}

}  // namespace

std::map<std::string, std::vector<double>> SeedResults::numbers() const {
  std::map<std::string, std::vector<double>> all;
  std::size_t finished = 0;
  for (const auto& result : runs) {
    if (!result.contains("numbers")) continue;
    finished++;
    for (const auto& [path, number] : result["numbers"].items()) all[path].push_back(number);
  }
  for (auto& [path, values] : all)
    if (path.starts_with("metrics.")) values.resize(finished);
  std::erase_if(all, [](const auto& entry) { return entry.second.size() < 2; });
  return all;
}

bool SeedResults::all_equal() const {
  return done > 1 && std::all_of(runs.begin(), runs.end(),
                                 [this](const auto& result) { return result.is_null() || result == runs.front(); });
}

SeedResults run_seed_range(const GivenScenario& given, const Overrides& first, std::uint64_t count, unsigned jobs,
                           const std::function<void(std::uint64_t)>& progress) {
  SeedResults results{.runs = std::vector<Json>(count)};
  const auto job = [&](std::size_t offset) {
    const Loaded loaded =
        admit_to_process(given.load({.set = first.set, .seed = *first.seed + offset, .swarm = first.swarm}));
    if (!loaded.scenario) throw std::runtime_error(loaded.errors);
    return numbers_of_run(*loaded.scenario);
  };
  run_in_pool(count, jobs, pooled_runs(job, kNoTimeLimit), [&](JobResult&& run) {
    if (run.crash.empty() && run.output.empty()) run.crash = "it ended without a result";
    Json result = run.crash.empty() ? parse_json<Json>(run.output)
                                    : Json{{"failed", {{{"name", "crash"}, {"detail", run.crash}}}}};
    if (!result["failed"].empty()) results.failed.insert(run.tag);
    results.runs[run.tag] = std::move(result);
    progress(++results.done);
  });
  return results;
}

}  // namespace conclave
