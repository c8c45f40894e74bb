#include "explorer/failure_shrinker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/json.hpp"
#include "explorer/counterexample_file.hpp"
#include "explorer/exact_counterexample.hpp"
#include "explorer/shrink_scenario.hpp"
#include "process/jobs.hpp"
#include "run/judged_run.hpp"
#include "scenario/yaml.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// How long the last stages may outlast the time limit of the control.
constexpr double kLastStagesGraceSeconds = 2;

/// The check and its subject, without the event numbers, which differ from run to run.
Json reason_of(const Json& check) {
  Json subject = check.value("subject", Json::object());
  subject.erase("events");
  return {{"check", check["name"]}, {"subject", std::move(subject)}};
}

std::size_t fault_count(const Value& document) {
  const Value* faults = document.find("faults");
  return faults ? faults->items.size() : 0;
}

class FailureShrinker {
 public:
  FailureShrinker(const ShrinkOptions& options, const SearchControl& control) : options_(options), control_(control) {}

  std::optional<ShrunkScenario> shrink(const Scenario& scenario, const InputRecord& inputs) {
    Value document = own_document(options_.file, options_.overrides.set);
    document.set("seed", Value::scalar(fmt::format("{}", scenario.seed)));
    if (options_.overrides.swarm) {
      std::erase_if(document.entries, [](const Value::Entry& entry) { return entry.key == "swarm"; });
      document.set("faults", *scenario.resolved.find("faults"));
    }
    move_document(document, scenario, inputs, options_.out);
    check_ = failing_check(document);
    if (check_.is_null()) return std::nullopt;
    reason_ = reason_of(check_);
    Value small = shrink_document(document, scenario.roster, [this](const auto& all) { return first_that_fails(all); });
    ShrunkScenario shrunk{std::move(small), check_["name"], check_["detail"], fault_count(document)};
    shrunk.reworded = check_.value("reworded", "");
    shrunk.complete = !control_.should_stop();
    make_faults_exact(shrunk);
    shrunk.faults = fault_count(shrunk.document);
    shrunk.runs = runs_;
    shrunk.held = test_robustness(write_yaml(shrunk.document), options_.out, shrunk.check, time_left());
    expect_failure(shrunk.document, shrunk.check, shrunk.detail, shrunk.causes);
    return shrunk;
  }

 private:
  Duration time_left() const { return std::min(options_.time_limit, control_.time_left(kLastStagesGraceSeconds)); }

  /// Changes nothing unless a timed run confirms the result.
  void make_faults_exact(ShrunkScenario& shrunk) {
    const Loaded loaded = load_scenario_text(write_yaml(shrunk.document), options_.out);
    if (!loaded.scenario || control_.should_stop()) return;
    const Scenario& scenario = *loaded.scenario;
    const FaultList faults = fault_count(shrunk.document) > 0 ? shrunk.document.find("faults")->items : FaultList();
    if (faults.empty() && sampled_clocks(scenario, scenario.seed).empty()) return;
    const auto check = std::ranges::find(scenario.checks, shrunk.check, &CheckerCatalog::Chosen::name);
    if (check == scenario.checks.end()) return;
    const std::optional<ExactCounterexample> exact =
        make_exact({scenario, static_cast<std::uint32_t>(check - scenario.checks.begin())}, {faults, scenario.seed},
                   {.time_limit = time_left()}, control_);
    if (!exact) return;
    Value document = shrunk.document;
    document.set("faults", Value::list(exact->failing.faults));
    const Json confirmed = failing_check(document);
    if (confirmed.is_null()) return;
    shrunk.document = std::move(document);
    shrunk.detail = confirmed["detail"];
    shrunk.reworded = confirmed.value("reworded", "");
    shrunk.causes = exact->causes;
    shrunk.complete = exact->complete;
  }

  Json failing_check(const Value& document) {
    const auto run = run_job([&] { return judge(document); }, {.time_limit = options_.time_limit});
    return run ? failing(*run) : Json();
  }

  /// Runs in the child process.
  std::string judge(const Value& document) const {
    const Loaded loaded = load_scenario_text(write_yaml(document), options_.out);
    if (!loaded.scenario) return "[]";
    Run run(*loaded.scenario);
    return json_line(report_value(judge_run(*loaded.scenario, run))["checks"]);
  }

  /// The wanted failed check, as `run --json` has it. Null if there is none or the run gave no result.
  Json failing(const JobResult& ended) {
    runs_++;
    if (ended.timed_out || !ended.crash.empty()) return nullptr;
    Json vacuous;  // a vacuous check is chosen only if no other fails
    for (const Json& check : parse_json<Json>(ended.output)) {
      if (check["verdict"] != "fail") continue;
      const bool wanted =
          reason_.is_null() ? options_.check.empty() || check["name"] == options_.check : reason_of(check) == reason_;
      if (wanted && (check.value("judged", 1) != 0 || !reason_.is_null())) return check;
      if (wanted && vacuous.is_null()) vacuous = check;
    }
    return vacuous;
  }

  /// Runs the candidates in parallel batches. The first in their order wins, so the number of jobs changes nothing.
  std::optional<std::size_t> first_that_fails(const std::vector<Value>& documents) {
    control_.show_progress(runs_);
    std::optional<std::size_t> first;
    for (std::size_t next = 0; next < documents.size() && !first && !control_.should_stop(); next += options_.jobs) {
      const auto job = [&](std::size_t number) { return judge(documents[next + number]); };
      const std::size_t batch = std::min<std::size_t>(options_.jobs, documents.size() - next);
      run_jobs(batch, {options_.jobs, options_.time_limit}, job, [&](JobResult&& ended) {
        Json check = failing(ended);
        if (check.is_null() || (first && *first < next + ended.tag)) return;
        first = next + ended.tag;
        check_ = std::move(check);
      });
    }
    return first;
  }

  const ShrinkOptions& options_;
  const SearchControl& control_;
  Json reason_;  ///< null until the original scenario has failed
  Json check_;   ///< of the last accepted candidate
  std::uint64_t runs_ = 0;
};

}  // namespace

std::optional<ShrunkScenario> shrink_failure(const Scenario& scenario, const InputRecord& inputs,
                                             const ShrinkOptions& options, const SearchControl& control) {
  return FailureShrinker(options, control).shrink(scenario, inputs);
}

}  // namespace conclave
