#include "simulator/run/causes/cause_tester.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <stdexcept>
#include <vector>

#include "core/link_rule.hpp"
#include "simulator/run/causes/cause_runs.hpp"
#include "simulator/run/causes/fault_list.hpp"
#include "simulator/run/causes/minimiser.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/faults/link_loss.hpp"

namespace conclave {

namespace {

using CauseJson = nlohmann::ordered_json;

/// A test needs the control run, and the run without faults.
constexpr std::uint64_t kCauseRunsLeast = 2;

/// Unlike JSON text, CBOR carries any bytes that users have written.
std::string as_cbor(const CauseJson& value) {
  std::string bytes;
  CauseJson::to_cbor(value, bytes);
  return bytes;
}

CauseJson untested_value(const std::string& reason) {
  return {{"status", "not_tested"}, {"reason", reason}};
}

/// `failed` names a check, and has its position and its state in the failed run.
CauseJson test_failed_check(const CauseJson& failed, std::size_t faults, CauseRuns& runs) {
  const auto position = failed.at("position").get<std::size_t>();
  const auto state = failed.at("state").get<CheckState>();
  const FaultRoles roles = find_fault_roles(faults, runs.expected_runs_left(), [&](const FaultSet& kept) {
    const RunVerdict* run = runs.with(kept);
    return run ? std::optional(run->checks.at(position).state >= state) : std::nullopt;
  });

  CauseJson check{{"name", failed.at("name")}, {"result", "undecided"}};
  if (state == CheckState::vacuous) check["vacuous"] = true;
  if (!roles.fails_without_faults) return check;

  const CheckVerdict& fault_free = runs.with({})->checks.at(position);
  check["result"] = *roles.fails_without_faults ? "fails_without_faults" : "needs_faults";
  check["without_faults"] = {{"verdict", fault_free.state == CheckState::holds ? "pass" : "fail"},
                             {"detail", fault_free.detail}};
  if (*roles.fails_without_faults) return check;

  check["necessary"] = roles.necessary;
  check["redundant"] = roles.redundant;
  check["untested"] = roles.untested;
  check["sufficient"] = roles.sufficient;
  return check;
}

/// This function runs in the standby process.
CauseJson answer_cause_request(const CauseJson& request, const std::filesystem::path& file, const CauseBudget& budget) {
  Diagnostics none;
  const std::optional<Value> resolved = parse_yaml(request.at("scenario").get_ref<const std::string&>(), none);
  if (!resolved) return untested_value("the resolved scenario is too large to load again");

  const FaultSet all = all_positions(list_faults(*resolved).size());
  CauseRuns runs(*resolved, file, Duration(request.at("length_ns").get<std::int64_t>()), budget);
  const RunVerdict* control = runs.with(all);
  if (!control) return untested_value(runs.problem());
  if (request.at("fingerprint") != control->fingerprint)
    return untested_value("a repeated run with all faults had another fingerprint, so the run is not reproducible");

  CauseJson checks = CauseJson::array();
  for (const CauseJson& failed : request.at("checks")) checks.push_back(test_failed_check(failed, all.size(), runs));

  CauseJson result{{"status", runs.problem().empty() ? "tested" : "incomplete"}};
  if (!runs.problem().empty()) result["reason"] = runs.problem();
  result["runs"] = runs.count();
  result["runs_most"] = budget.runs;
  result["checks"] = std::move(checks);
  return result;
}

/// Lists the scenario's failed checks. `strict` and `deterministic` are left out, because they are about the whole run.
CauseJson failed_checks_of(const Report& report) {
  CauseJson failed = CauseJson::array();
  for (std::size_t i = 0; i < report.scenario.checks.size(); i++)
    if (const CheckResult& check = report.verdicts.checks[i]; !check.passes())
      failed.push_back({{"name", check.name()}, {"position", i}, {"state", check.state()}});
  return failed;
}

CauseJson fault_free_result(const CauseJson& failed) {
  CauseJson result{{"status", "tested"}, {"runs", 0}};
  for (const CauseJson& check : failed) {
    result["checks"].push_back({{"name", check.at("name")}, {"result", "fails_without_faults"}});
    if (check.at("state").get<CheckState>() == CheckState::vacuous) result["checks"].back()["vacuous"] = true;
  }
  return result;
}

/// Lists the faults. A behaviour has its agents as ranges: the first number and the count.
CauseJson tested_faults_value(const Scenario& scenario, const Value& resolved) {
  CauseJson faults = CauseJson::array();
  auto behaviour = scenario.faults.begin();
  for (const ListedFault& fault : list_faults(resolved)) {
    faults.push_back({{"entry", fault.entry}, {"text", fault.what + fault.when}});
    if (fault.type != ListedFault::Type::behaviour || behaviour == scenario.faults.end()) continue;

    std::vector<std::pair<std::uint32_t, std::uint32_t>> ranges;
    for (const AgentId id : (behaviour++)->agents) {
      if (ranges.empty() || ranges.back().first + ranges.back().second != index(id)) ranges.emplace_back(index(id), 0);
      ranges.back().second++;
    }
    faults.back()["agents"] = ranges;
  }
  return faults;
}

/// The faults whose observed causes the test has ruled out. That takes a decision for every check, and a fault that
/// is in none of their sufficient sets.
std::vector<RunCause::Fault> ruled_out_faults(const CauseJson& test, const Value& resolved) {
  const std::vector<ListedFault> faults = list_faults(resolved);
  std::set<std::size_t> needed;
  for (const CauseJson& check : test.at("checks")) {
    if (check.at("result") == "undecided") return {};
    for (const CauseJson& fault : check.value("sufficient", CauseJson::array()))
      needed.insert(fault.get<std::size_t>());
  }
  if (needed.size() == faults.size()) return {};

  std::vector<RunCause::Fault> ruled_out{RunCause::Fault::of_agents};
  const auto is_link_fault = [&](std::size_t fault) { return faults[fault].type == ListedFault::Type::link; };
  if (std::ranges::none_of(needed, is_link_fault))
    ruled_out.insert(ruled_out.end(), {RunCause::Fault::link_limit, RunCause::Fault::link_delay});
  return ruled_out;
}

/// True if a permanent fault gives the estimate its bandwidth for these agents.
bool is_limited_by_fault(const Scenario& scenario, const NetworkEstimate& estimate, AgentRange agents) {
  return std::ranges::any_of(scenario.link_faults, [&](const LinkFault& fault) {
    return is_permanent(fault) &&
           fault.rule.make({scenario.roster, Stream(0, "check")})->bandwidth() == estimate.of(agents).bandwidth;
  });
}

/// The options that were derived for permanent faults. The repeated runs keep them, even without those faults. A limit
/// enters all derived options of a group, so the group stands for them.
std::vector<std::string> options_chosen_by_faults(const Report& report, const PreparedRun& run) {
  std::vector<std::string> options;
  if (std::ranges::none_of(report.scenario.link_faults, is_permanent)) return options;
  for (const Advisory& note : report.notes())
    if (note.kind == "batch_limited_by_fault") options.emplace_back(text_named(note.values, "option"));

  const Value derived = run.resolved();
  const std::vector<Group>& groups = report.scenario.roster.groups();
  for (std::size_t position = 0; position < groups.size(); position++) {
    const auto written = [&](const Value& document) { return write_yaml(document.find("agents")->items[position]); };
    if (is_limited_by_fault(report.scenario, run.estimate(), groups[position].agents) &&
        written(derived) != written(report.scenario.resolved))
      options.push_back("agents." + groups[position].name);
  }
  return options;
}

bool has_faults(const Scenario& scenario) {
  return !scenario.faults.empty() || !scenario.link_faults.empty() || !scenario.outages.empty();
}

/// The control run has the events of the failed one, and must leave room for another run of that size.
bool is_too_large_to_repeat(const PreparedRun& run, const CauseBudget& budget) {
  return budget.events && run.weighted_events() > *budget.events / kCauseRunsLeast;
}

}  // namespace

CauseTester::CauseTester(const Scenario& scenario, const CauseBudget& budget) : budget_(budget) {
  if (!has_faults(scenario) || budget.runs < kCauseRunsLeast) return;
  standby_.emplace([file = scenario.file, budget](const std::string& request) {
    return as_cbor(answer_cause_request(CauseJson::from_cbor(request), file, budget));
  });
}

bool CauseTester::will_repeat(const Report& report, const PreparedRun& run) const {
  return standby_ && report.verdict() == "fail" && !failed_checks_of(report).empty() &&
         !is_too_large_to_repeat(run, budget_);
}

std::optional<CauseTest> CauseTester::test(const Report& report, const PreparedRun& run, const Value& resolved) {
  if (report.verdict() != "fail") return std::nullopt;
  const CauseJson failed = failed_checks_of(report);
  if (failed.empty()) return untested_causes("none of the scenario's checks failed");

  CauseJson result = fault_free_result(failed);
  if (has_faults(report.scenario)) {
    if (!standby_)
      return untested_causes(
          fmt::format("`--cause-runs` is {}, and a test takes at least {}", budget_.runs, kCauseRunsLeast));
    if (is_too_large_to_repeat(run, budget_))
      return untested_causes(
          fmt::format("the run is too large to repeat by default; `--cause-runs {}` "
                      "repeats it without each fault",
                      budget_.runs));

    const JobResult answer = standby_->ask(as_cbor({{"scenario", write_yaml(resolved)},
                                                    {"fingerprint", report.result.fingerprint.text()},
                                                    {"length_ns", nanoseconds(report.result.end.at)},
                                                    {"checks", failed}}));
    wall_time_s_ = answer.wall_time_s;
    if (!answer.crash.empty()) return untested_causes("the test ended early: " + answer.crash);
    result = CauseJson::from_cbor(answer.output);
  }

  CauseTest tested;
  if (result.contains("checks")) {
    result["faults"] = tested_faults_value(report.scenario, resolved);
    if (const auto kept = options_chosen_by_faults(report, run); !kept.empty()) result["kept_options"] = kept;
    tested.ruled_out = ruled_out_faults(result, resolved);
  }
  tested.findings = std::move(result);
  return tested;
}

CauseTest untested_causes(const std::string& reason) {
  CauseTest untested;
  untested.findings = untested_value(reason);
  return untested;
}

}  // namespace conclave
