#include "explorer/exact_counterexample.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <tuple>
#include <utility>

#include "core/join_text.hpp"
#include "core/json.hpp"
#include "explorer/exact_shrinking.hpp"
#include "explorer/fault_causes.hpp"
#include "process/interrupt.hpp"
#include "process/jobs.hpp"
#include "run/judged_run.hpp"
#include "scenario/yaml.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// How long the child has to return its best case.
constexpr Duration kExactGrace = std::chrono::seconds(1);

Json case_json(const FaultCase& faults) {
  return {{"faults", flow_text(Value::list(faults.faults))}, {"seed", faults.seed}};
}

FaultCase case_of(const Json& json) {
  Diagnostics none;
  return {parse_yaml(json["faults"].get<std::string>(), none).value_or(Value()).items, json["seed"]};
}

std::optional<Time> time_at(const Json& json, const char* key) {
  return json.contains(key) ? std::optional(Time(Duration(json[key].get<Duration::rep>()))) : std::nullopt;
}

/// Runs in the child process.
Json exact_json(const TrialSubject& subject, FaultCase failing, const ExactOptions& options,
                const SearchControl& control) {
  hear_interrupts();
  const double ends_s = control.elapsed_s() + seconds(options.time_limit);
  FaultTrials trials(subject, [&] { return interrupt_asked || control.elapsed_s() >= ends_s; });
  Json result{{"complete", false}, {"causes", Json::array()}};
  try {
    if (!trials.establish(failing).failure) return nullptr;
    const bool complete = shrink_exactly(trials, failing, options.may_lengthen);
    if (!trials.establish(failing).failure) return nullptr;
    result["complete"] = complete;
    result["causes"] = explain_faults(trials, failing);
    if (const auto no_return =
            options.own && complete ? point_of_no_return(trials, failing, *options.own) : std::nullopt) {
      result["no_return_ns"] = nanoseconds(no_return->at);
      if (no_return->last_good) result["last_good_ns"] = nanoseconds(*no_return->last_good);
      result["good"] = case_json(no_return->good);
    }
  } catch (const ExecutionStopped&) {
    if (!trials.judgement().failure) return nullptr;
  }
  const Judgement& judgement = trials.judgement();
  result["failing"] = case_json(failing);
  result["detail"] = judgement.failure ? judgement.failure->verdict.detail : "";
  result["stop_ns"] = judgement.stop_at.count();
  if (judgement.cut_at) result["cut_ns"] = nanoseconds(*judgement.cut_at);
  return result;
}

/// Returns false for a platform file.
bool scale_latencies(Platform& platform, std::int64_t percent) {
  const auto scale = [percent](Duration& latency) { latency += latency * percent / 100; };
  if (auto* star = std::get_if<StarPlatform>(&platform)) scale(star->latency);
  if (auto* cluster = std::get_if<ClusterPlatform>(&platform)) {
    scale(cluster->latency);
    scale(cluster->uplink_latency);
  }
  if (auto* regions = std::get_if<RegionsPlatform>(&platform))
    for (std::vector<Duration>& row : regions->round_trips) std::ranges::for_each(row, scale);
  return !std::holds_alternative<PlatformFile>(platform);
}

struct Perturbation {
  const char* key;
  std::uint64_t seed_step;
  std::int64_t latency_percent;
};
constexpr std::array kRobustnessRuns{Perturbation{"other_seeds", 1, 0}, Perturbation{"other_seeds", 2, 0},
                                     Perturbation{"other_latencies", 0, 1}, Perturbation{"other_latencies", 0, -1}};

/// Runs in a child process. Returns whether the check fails, or null.
Json fails_perturbed(const std::string& text, const std::string& file, const std::string& check,
                     const Perturbation& change) {
  Loaded loaded = load_scenario_text(text, file);
  if (loaded.scenario && change.seed_step > 0)
    loaded = load_scenario_text(text, file, {.set = {}, .seed = loaded.scenario->seed + change.seed_step});
  if (!loaded.scenario) return nullptr;
  Scenario& scenario = *loaded.scenario;
  if (change.latency_percent != 0 && !scale_latencies(scenario.platform, change.latency_percent)) return nullptr;
  scenario.crypto.signatures = SignatureScheme::modelled;
  Run run(scenario);
  return std::ranges::any_of(judge_run(scenario, run).checks,
                             [&](const CheckResult& each) { return each.name == check && each.violated(); });
}

}  // namespace

std::optional<ExactCounterexample> make_exact(const TrialSubject& subject, const FaultCase& failing,
                                              const ExactOptions& options, const SearchControl& control) {
  const auto ended = run_job([&] { return json_line(exact_json(subject, failing, options, control)); },
                             {.time_limit = options.time_limit + kExactGrace, .on_interrupt = OnInterrupt::forward});
  if (!ended || ended->timed_out || !crash_of(*ended).empty()) return std::nullopt;
  const Json json = parse_json<Json>(ended->output);
  if (json.is_null()) return std::nullopt;
  ExactCounterexample exact{case_of(json["failing"]),
                            json["detail"],
                            Duration(json["stop_ns"].get<Duration::rep>()),
                            time_at(json, "cut_ns"),
                            json["complete"],
                            json["causes"],
                            std::nullopt};
  if (const std::optional<Time> at = time_at(json, "no_return_ns"))
    exact.no_return = NoReturn{*at, time_at(json, "last_good_ns"), case_of(json["good"])};
  return exact;
}

Json test_robustness(const std::string& text, const std::string& file, const std::string& check, Duration time_limit) {
  std::array<Json, kRobustnessRuns.size()> fails;
  const auto job = [&](std::size_t i) { return json_line(fails_perturbed(text, file, check, kRobustnessRuns[i])); };
  const Duration each = std::max(time_limit / static_cast<std::int64_t>(fails.size()), Duration(1));
  run_jobs(fails.size(), {.time_limit = each}, job, [&](JobResult&& ended) {
    if (!ended.timed_out && crash_of(ended).empty()) fails[ended.tag] = parse_json<Json>(ended.output);
  });
  Json held{{"other_seeds", true}, {"other_latencies", true}};
  for (std::size_t i = 0; i < fails.size(); i++)
    if (Json& all = held[kRobustnessRuns[i].key]; all != false && fails[i] != true) all = fails[i];
  return held;
}

std::string robustness_text(const Json& held) {
  std::vector<std::string> fails, passes, untried, parts;
  for (const auto& [key, both, one] :
       {std::tuple("other_seeds", "2 other seeds", "another seed"),
        std::tuple("other_latencies", "1% more and less latency", "1% more or less latency")})
    held[key].is_null() ? untried.emplace_back(one)
    : held[key] == true ? fails.emplace_back(both)
                        : passes.emplace_back(one);
  if (!fails.empty()) parts.push_back("also fails with " + join_text(fails, ", and with "));
  if (!passes.empty()) parts.push_back("can pass with " + join_text(passes, ", and with "));
  if (!untried.empty()) parts.push_back("not tried with " + join_text(untried, ", or with "));
  return join_text(parts, "; ");
}

}  // namespace conclave
