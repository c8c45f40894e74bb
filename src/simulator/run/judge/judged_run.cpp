#include "simulator/run/judge/judged_run.hpp"

#include <fstream>
#include <optional>
#include <string>
#include <utility>

#include "simulator/engine/queues/message_priorities.hpp"
#include "simulator/process/guard/confinement.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/run/causes/cause_tester.hpp"
#include "simulator/run/judge/liveness_bounds.hpp"
#include "simulator/run/judge/run_observers.hpp"
#include "simulator/run/judge/strict_check.hpp"
#include "simulator/run/results/files/kept_outputs.hpp"
#include "simulator/run/results/files/outage_agents.hpp"
#include "simulator/run/results/files/trace_recorder.hpp"
#include "simulator/run/results/usage/resource_names.hpp"
#include "simulator/run/results/work/work_table.hpp"
#include "simulator/run/trials/code_gate.hpp"
#include "simulator/run/waits/slowest_paths.hpp"
#include "simulator/run/waits/wait_demand.hpp"
#include "simulator/scenario/python/application_outputs.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace {

void choose_result_detail(const Scenario& scenario, const Expect& expect, const OutcomeFiles& files,
                          ResultDetail& detail) {
  detail.auxiliary_work = scenario.over_time || files.work_table;
  if (scenario.results.lists == ListLength::brief) detail.shorten();
  for (const ExpectedValue& value : expect.values)
    for (const std::string* path : {&value.path, &value.share_of}) {
      detail.cover(*path);
      if (depends_on_waits(*path)) ask_for_waits(detail);
    }
}

/// The members that verdict.json has beside those of `run --json`. `kept_outputs` may be null.
nlohmann::ordered_json folder_only_results(const Report& report, const PreparedRun& run,
                                           const nlohmann::ordered_json& kept_outputs, const SlowestPaths& slowest) {
  nlohmann::ordered_json members = nlohmann::ordered_json::object();
  if (!kept_outputs.is_null()) members[std::string(kOutputCopies)] = kept_outputs;

  members[kBusiestResources] = busiest_resources_value(report.result.metrics, report.measurements.busiest_device(),
                                                       run.placement(), report.scenario.roster);
  if (!slowest.value().is_null() && !report.result.trace_omitted) members[kSlowestPaths] = slowest.value();
  return members;
}

/// `detail` and `files` are read again after the run, because an observer may give up the work table.
Report judge_into(PreparedRun& run, RunOptions options, ResultDetail& detail, const OutcomeFiles& files) {
  const Scenario& scenario = run.scenario();
  Expect expect = expect_in(scenario.resolved).value_or(Expect());
  choose_result_detail(scenario, expect, files, detail);
  RunObservers observers(scenario, run, detail, options);

  FinishedRun finished = observers.close(execute(run, options), detail, std::move(expect));
  Verdicts verdicts = observers.conclude_checks(finished);
  MeasuredWork measured = observers.measure(finished, verdicts, files);
  observers.add_facts_of_work(finished, measured, verdicts);
  RunExplanation explanation = observers.explain(finished, verdicts, measured);

  Report report{std::move(finished), std::move(verdicts), std::move(measured.figures), std::move(explanation)};
  add_warning_check(report);
  return report;
}

/// The guard of applications can confine this thread during the run, and the folder's parent is then out of its reach.
std::shared_ptr<RunFolder> make_run_folder(const Recording& recording) {
  const auto destroy = [](RunFolder* made) { run_unconfined([made] { delete made; }); };
  std::shared_ptr<RunFolder> folder(new RunFolder(recording.folder, &interrupt_asked, recording.origin), destroy);
  spare_from_confinement(folder->path());
  return folder;
}

Report record_into(PreparedRun& run, const Recording& recording, RunOptions options, ResultDetail& detail) {
  const Scenario& scenario = run.scenario();
  const std::shared_ptr<RunFolder> owned_folder = make_run_folder(recording);
  RunFolder& folder = *owned_folder;
  // It is filled when the run is judged, and written with its results.
  ApplicationOutputs application_outputs(recording.copies_data);
  std::optional<TraceRecorder> trace;
  if (recording.trace != Recording::Trace::none)
    options.observers.push_back(&trace.emplace(folder.path(), recording.trace == Recording::Trace::compressed,
                                               with_outage_agents(trace_header(scenario, run.plan()), run),
                                               scenario.roster));
  if (const auto priorities = trace ? make_message_priorities(scenario) : nullptr)
    trace->set_priorities([priorities](const Record& message) { return priorities->of(message); });
  std::optional<Output> work_table;
  if (trace || recording.work_table) work_table.emplace(folder.path() / kWorkTableFile);
  SlowestPaths slowest;
  if (work_table) options.path_readers.push_back(&slowest);
  std::optional<Output> outcome;
  if (recording.streams) outcome.emplace(folder.path() / kOutcomeFile);
  OutcomeFiles files{work_table ? &*work_table : nullptr, outcome ? &*outcome : nullptr};

  bool omitted = false, interests_shrunk = false;
  if (trace && recording.trace == Recording::Trace::small) {
    options.aside = false;
    options.interests_shrunk = &interests_shrunk;
    trace->limit(kSmallTraceEventsMax, [&] {
      omitted = interests_shrunk = true;
      if (recording.work_table) return;
      files.work_table = nullptr;
      work_table.reset();
      detail.auxiliary_work = scenario.over_time.has_value();
    });
  }

  bool has_diverged = false;
  if (trace && !recording.compared_with.empty()) {
    options.aside = false;
    options.interests_shrunk = &interests_shrunk;
    trace->cut_after_divergence({recording.folder, recording.compared_with},
                                [&] { has_diverged = interests_shrunk = true; });
    if (recording.ends_at_divergence)
      options.poll = [&, poll = options.poll](Time now) { return has_diverged || (poll && poll(now)); };
  }

  Report report = judge_into(run, std::move(options), detail, files);
  report.result.trace_omitted = omitted;

  if (outcome) outcome->close();
  if (outcome && recording.outcome) recording.outcome->open(folder.path() / kOutcomeFile, std::ios::binary);
  if (work_table) work_table->close();
  if (recording.amend) recording.amend(report);
  if (trace) trace->close();

  const Value resolved = LivenessBounds(scenario, run.estimate()).recorded_in(run.resolved());
  if (recording.causes) report.explanation.cause_test = recording.causes->test(report, run, resolved);

  if (!recording.streams) write_outcome(report, folder);
  report.provenance = write_inputs(scenario, resolved, folder, recording.copies_data, report.amendments);
  const nlohmann::ordered_json kept_outputs = write_kept_outputs(folder.path(), report.amendments);
  write_results(report, folder_only_results(report, run, kept_outputs, slowest), folder);
  run_unconfined([&] {
    folder.publish(report.result.end.interrupted ? RunEnding::interrupted : RunEnding::finished);
    if (scenario.python_inputs || has_compiled_platform(scenario)) remember_own_folder(folder.target());
  });
  report.provenance.folder = folder.target().string();
  return report;
}

}  // namespace

Report perform_run(PreparedRun& prepared, RunRequest request) {
  if (!request.recording) return judge_into(prepared, std::move(request.options), request.detail, {nullptr, nullptr});
  return record_into(prepared, *request.recording, std::move(request.options), request.detail);
}

}  // namespace conclave
