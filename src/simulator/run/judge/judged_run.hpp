// One run with its judges: the checkers that the scenario names, and the outcomes of all families.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "simulator/engine/run.hpp"
#include "simulator/run/results/report.hpp"
#include "simulator/scenario/load.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

class CauseTester;

/// Starts the run and judges it; `options` may bring further observers. Requires that `run` has not been started.
/// The rows of the work ledger are written to `work_table`, unless that is null.
Report judge_run(const Scenario& scenario, PreparedRun& run, RunOptions options = {}, ResultDetail detail = {},
                 Output* work_table = nullptr);

/// Where the results go, and whether with a trace.
struct Recording {
  /// `small` is plain, and given up beyond kSmallTraceEventsMax (run/results/files/trace_recorder.hpp).
  enum class Trace { none, plain, compressed, small };
  std::filesystem::path folder;
  Trace trace = Trace::plain;
  std::function<void(Report&)> amend{};  ///< adds what only the caller knows, before the report is written
  ResultDetail detail{};
  bool work_table = false;           ///< also without a trace
  CauseTester* causes = nullptr;     ///< borrowed; tests the causes of a failure

  /// As `conclave run --tables` does.
  void keep_tables() {
    detail.cover_all();
    work_table = true;
  }
};

/// The same, and publishes the results in a folder. Throws OutputError.
Report record_run(const Scenario& scenario, PreparedRun& run, const Recording& recording, RunOptions options = {});

}  // namespace conclave
