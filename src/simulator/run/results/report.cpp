#include "simulator/run/results/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <istream>

#include "core/text/json.hpp"
#include "core/units.hpp"
#include "observers/ledgers/run_logs.hpp"
#include "simulator/run/causes/cause_summary.hpp"
#include "simulator/run/judge/agent_scope.hpp"
#include "simulator/run/judge/expectations.hpp"
#include "simulator/run/judge/shown_check.hpp"
#include "simulator/run/results/figure_values.hpp"
#include "simulator/run/results/files/concealed_inputs.hpp"
#include "simulator/run/results/files/movement_file.hpp"
#include "simulator/run/results/files/stored_scenario.hpp"
#include "simulator/run/results/verdicts/advisory_json.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/scenario/assumed_values.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// Agents are given by name, and events as the trace identifies them.
Json value_of(const Subject& subject, const Roster& roster) {
  Json agents = Json::array(), events = Json::array();
  for (const AgentId id : subject.agents)
    if (id != kNobody) agents.push_back(roster.name(id));
  for (const EventPlace& event : subject.events)
    events.push_back({{"t", nanoseconds(event.time)}, {"agent", index(event.agent)}, {"n", event.number}});

  Json out{{"agents", std::move(agents)}};
  for (const auto& [kind, number] : subject.things) out[std::string(kind)] = number;
  out["events"] = std::move(events);
  return out;
}

Json value_of(const CheckResult& check, const Roster& roster) {
  const ShownCheck shown = describe(check);
  Json out{{"name", check.name()}, {"verdict", check.passes() ? "pass" : "fail"}, {"detail", shown.detail}};
  if (shown.judged) out["judged"] = *shown.judged;
  if (shown.cases)
    out["cases"] = {{"held", shown.cases->held},
                    {"violated", shown.cases->violated},
                    {"excused", shown.cases->excused},
                    {"undecided", shown.cases->undecided}};
  if (!check.passes()) out["subject"] = value_of(shown.subject, roster);

  out["state"] = name_of(check.ruling().stored_state());
  out["kind"] = shown.kind;
  out["values"] = named_values_json(shown.values);
  return out;
}

Json metrics_value(const FinishedRun& run, const Measurements& measurements) {
  Json metrics = run.result.metrics.value();
  for (const char* key : {"hosts", "links"}) {
    Json all = std::move(metrics[key]);
    const std::size_t total = all.size(), listed = std::min(total, run.detail.entries_most(key, kUsesListed));
    all.erase(all.begin() + static_cast<std::ptrdiff_t>(listed), all.end());
    put_list(metrics, key, std::move(all), total);
  }

  if (measurements.disk) metrics["disk"] = measurements.disk->value();
  metrics["faults"] = run.fault_counts;
  return metrics;
}

Json outcome_value(const Report& report) {
  Json out = Json::object();
  for (const OutcomeResult& outcome : report.measurements.outcomes)
    if (!outcome.value.is_null()) out[outcome.family] = outcome.value;
  return out;
}

Json sentences_of(const RunCauses& causes) {
  Json sentences = Json::array();
  for (const RunCause& cause : causes) sentences.push_back(cause.sentence());
  return sentences;
}

Json cause_test_value(const CauseTest& test, const RunCauses& causes) {
  Json out = test.findings;
  if (out.contains("checks")) {
    RunCauses superseded;
    for (const RunCause::Fault fault : test.ruled_out)
      for (const RunCause& cause : causes)
        if (cause.fault == fault) superseded.push_back(cause);
    out["superseded_causes"] = sentences_of(superseded);
  }

  out["summary"] = Json::array();
  for (const CauseTestLine& line : cause_summary(test.findings)) out["summary"].push_back(line.sentence());
  return out;
}

/// Joins the warnings or the notes of all phases.
std::vector<Advisory> of_all_phases(const Report& report, std::vector<Advisory> Advisories::*list) {
  std::vector<Advisory> all;
  for (const Advisories* phase : {&report.setup_advisories, &report.verdicts.advisories,
                                  &report.measurements.advisories, &report.explanation.advisories, &report.amendments})
    all.insert(all.end(), (phase->*list).begin(), (phase->*list).end());
  return all;
}

/// The part of the results that is equal for equal runs.
Json verdict_value(const Report& report) {
  Json checks = Json::array();
  for (const CheckResult& check : report.verdicts.checks) checks.push_back(value_of(check, report.scenario.roster));
  const std::vector<Advisory> warnings = report.all_warnings(), notes = report.notes();
  Json out{{"scenario", report.scenario.file.string()},
           {"title", report.scenario.title},
           {"seed", report.scenario.seed},
           {"version", CONCLAVE_VERSION},
           {"executor", report.plan.executor},
           {"network", report.plan.network},
           {"simgrid", report.plan.simgrid_version},
           {"fingerprint", report.result.fingerprint.text()},
           {"decisions_fingerprint", report.result.decisions_fingerprint.text()},
           {"verdict", report.verdict()},
           {"checks", std::move(checks)},
           {"warnings", texts_of(warnings)},
           {"notes", texts_of(notes)},
           {"advisories", advisories_json(warnings, notes)},
           {"work", work_value(report.measurements.work)},
           {"work_timing", report.measurements.work_timing},
           {"causes", sentences_of(report.explanation.causes)},
           {"scenario_hash", report.provenance.scenario_hash},
           {"sim_time_s", seconds(report.result.simulated_until())}};

  if (!report.measurements.performance.is_null()) out["performance"] = report.measurements.performance;
  for (const OutcomeResult& outcome : report.measurements.outcomes)
    for (const MainFigure& figure : figures_of_users_outcome(outcome.family))
      out[kDeclaredFigures].push_back(main_figure_json(figure));
  if (!report.measurements.instances.empty()) {
    // The names are distinct, and an insertion by key would compare each with all before it.
    auto& instances = (out["instances"] = Json::object()).get_ref<Json::object_t&>();
    instances.reserve(report.measurements.instances.size());
    for (const InstanceResult& instance : report.measurements.instances)
      instances.emplace_back(instance.name, instance.value);
  }

  for (const ColumnReading& read : report.scenario.columns_read)
    out["columns_read"].push_back(
        {{"file", read.file}, {"column", read.column}, {"as", read.read_as}, {"unit", read.unit}});
  if (!report.provenance.input_copies.empty())
    out[kInputCopies] = input_copies_value(with_concealed_paths(report.provenance.input_copies));
  if (report.result.settled_at != kNever) out["settled_at_ns"] = nanoseconds(report.result.settled_at);
  if (report.result.end_moved) out["stopped_at_ns"] = nanoseconds(report.result.end.at);
  if (report.result.trace_omitted) out["trace_omitted"] = true;
  if (const auto& test = report.explanation.cause_test)
    out["cause_test"] = cause_test_value(*test, report.explanation.causes);
  return out;
}

}  // namespace

std::vector<Advisory> Report::warnings() const {
  return of_all_phases(*this, &Advisories::warnings);
}

std::vector<Advisory> Report::all_warnings() const {
  std::vector<Advisory> all = warnings();
  all.insert(all.end(), result.advisories.warnings.begin(), result.advisories.warnings.end());
  return all;
}

std::vector<Advisory> Report::notes() const {
  return of_all_phases(*this, &Advisories::notes);
}

std::string Report::verdict() const {
  if (result.end.interrupted) return "interrupted";
  return passed() ? "pass" : "fail";
}

CheckVerdict verdict_of(const CheckResult& check) {
  const ShownCheck shown = describe(check);
  const Things& things = shown.subject.things;
  return {check.name(), shown.detail, check.state(), shown.kind, shown.subject.agents, {things.begin(), things.end()}};
}

RunVerdict verdict_of(const Report& report) {
  RunVerdict verdict{.status = report.passed() ? RunStatus::passed : RunStatus::failed,
                     .seed = report.scenario.seed,
                     .fingerprint = report.result.fingerprint.text(),
                     .decisions_fingerprint = report.result.decisions_fingerprint.text(),
                     .advisories = listed_advisories(report.all_warnings(), report.notes()),
                     .expectations = report.expectations,
                     .drawn = report.scenario.drawn,
                     .idle_drawn = report.idle_samples};

  // It describes the file and gives no advice, so commands with many runs do not count it.
  std::erase_if(verdict.advisories, [](const RunAdvisory& advisory) { return advisory.kind == kAssumedValues; });
  for (const CheckResult& check : report.verdicts.checks) verdict.checks.push_back(verdict_of(check));
  if (report.result.end.interrupted) {
    verdict.status = RunStatus::interrupted;
    verdict.reason = "checked only until " + rounded(report.result.end.at - kStartOfRun);
  }
  return verdict;
}

Json report_value(const Report& report) {
  Json out = verdict_value(report);
  if (!report.expectations.empty()) out["expectations"] = expectations_json(report.expectations);
  out["drawn"] = report.scenario.drawn;
  out["wall_time_s"] = report.provenance.wall_time_s;
  out["results"] = report.provenance.folder;
  out["metrics"] = metrics_value(report, report.measurements);
  out["outcome"] = outcome_value(report);
  if (!report.measurements.over_time.is_null()) out["over_time"] = report.measurements.over_time;
  return out;
}

Json expected_figures_value(const FinishedRun& run, const Measurements& measurements) {
  Json out{{"work", work_value(measurements.work)},
           {"work_timing", measurements.work_timing},
           {"performance", measurements.performance},
           {"sim_time_s", seconds(run.result.last_event)}};

  // The other members can be large.
  if (has_value_within(run.expect, "metrics")) out["metrics"] = metrics_value(run, measurements);
  if (has_value_within(run.expect, "over_time")) out["over_time"] = measurements.over_time;
  for (const OutcomeResult& outcome : measurements.outcomes)
    if (has_value_within(run.expect, "outcome." + outcome.family)) out["outcome"][outcome.family] = outcome.value;
  for (const InstanceResult& instance : measurements.instances)
    if (has_value_within(run.expect, "instances." + instance.name)) out["instances"][instance.name] = instance.value;
  return out;
}

std::string trace_header(const Scenario& scenario, const RunPlan& plan) {
  Json header{{"conclave", CONCLAVE_VERSION}, {"scenario", scenario.name},       {"seed", scenario.seed},
              {"network", plan.network},      {"simgrid", plan.simgrid_version}, {"executor", plan.executor},
              {"hosts", plan.hosts}};
  for (const AgentId id : scenario.suspects) header["suspects"].push_back(index(id));
  if (!scenario.roster.standings().empty()) {
    const AgentScope scope(scenario);
    Json& attackers = header["byzantine_since"] = Json::array();
    for (const AgentId id : AgentRange{agent(0), scenario.roster.size()})
      if (const Time since = scope.roster().standings().since(id, Standing::withholding); since != kNever)
        attackers.push_back(Json::array({index(id), nanoseconds(since)}));
  }
  // A report of the run's folder does not import the Python files.
  if (!scenario.phrases.empty()) header["phrases"] = scenario.phrases;
  if (!scenario.fault_wholes.empty()) header["fault_sources"] = true;
  return json_line(header);
}

void write_file(const std::filesystem::path& path, std::string_view text) {
  Output out(path);
  out.write(text);
  out.write("\n");
  out.close();
}

void print_streamed_report(const Report& report, std::istream& outcome, Output& out) {
  Json before = report_value(report);
  before.erase("outcome");
  before.erase("over_time");
  std::string text = json_line(before);
  text.back() = ',';
  out.write(text + "\"outcome\":");

  text.resize(Output::kReserveMax);
  while (outcome.read(text.data(), static_cast<std::streamsize>(text.size())).gcount() > 0) {
    const std::string_view piece(text.data(), static_cast<std::size_t>(outcome.gcount()));
    out.write(piece.substr(0, piece.find('\n')));
  }

  if (!outcome.eof())
    throw OutputError(std::filesystem::path(report.provenance.folder) / kOutcomeFile, "cannot read the file");
  if (!report.measurements.over_time.is_null()) out.write(",\"over_time\":" + json_line(report.measurements.over_time));
  out.write("}\n");
}

RunProvenance write_inputs(const Scenario& scenario, const Value& resolved, const RunFolder& folder, bool copies_data,
                           Advisories& advisories) {
  const StoredScenario stored(scenario, resolved, folder.target(), copies_data);
  stored.write_copies(folder.path());
  write_file(folder.path() / "scenario.yaml", stored.text());
  advisories.add({.notes = stored.notes()});
  return {.scenario_hash = scenario_hash(stored.text() + "\n"), .input_copies = stored.copies()};
}

void write_outcome(const Report& report, const RunFolder& folder) {
  write_file(folder.path() / kOutcomeFile, json_line(outcome_value(report)));
}

void write_results(const Report& report, const Json& folder_only, const RunFolder& folder) {
  write_file(folder.path() / "metrics.json", json_line(metrics_value(report, report.measurements)));
  if (!report.measurements.over_time.is_null())
    write_file(folder.path() / "over_time.json", json_line(report.measurements.over_time));
  if (const auto& log = logs_of(report.result.end).movement)
    write_movement_file(*log, report.scenario.roster, report.result.end.at, folder.path() / kMovementFile);

  nlohmann::ordered_json verdict = verdict_value(report);
  verdict.update(folder_only);
  for (const OutcomeResult& outcome : report.measurements.outcomes)
    if (!outcome.summary.key().empty()) verdict["summaries"][outcome.family] = outcome.summary.key();
  write_file(folder.path() / kVerdictFile, json_line(verdict));
}

}  // namespace conclave
