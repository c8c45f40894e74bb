// One run with its judges: the checkers that the scenario names, and the outcomes of all families.
#pragma once

#include <filesystem>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>

#include "simulator/engine/run.hpp"
#include "simulator/run/results/report.hpp"
#include "simulator/scenario/load.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

class CauseTester;

/// Where the results go, and whether with a trace.
struct Recording {
  /// `small` is plain, and given up beyond kSmallTraceEventsMax (run/results/files/trace_recorder.hpp).
  enum class Trace { none, plain, compressed, small };
  std::filesystem::path folder;
  Trace trace = Trace::plain;
  std::function<void(Report&)> amend{};  ///< adds what only the caller knows, before the report is written
  bool work_table = false;               ///< also without a trace
  CauseTester* causes = nullptr;         ///< borrowed; tests the causes of a failure
  /// If true, long lists go to outcome.json without being held in memory. The outcomes of the report then have only
  /// their summaries, unless `expect` reads them.
  bool streams = false;
  /// Borrowed. If the recording streams, it is opened on outcome.json before another run can replace the folder.
  std::ifstream* outcome = nullptr;
  std::string origin{};      ///< not empty if the folder has a default name; see default_run_folder()
  bool copies_data = false;  ///< the folder also gets the data files of Python code, which can hold secrets
  /// The folder of a concurrent run. If it is not empty, the trace ends soon after the two runs have diverged.
  std::filesystem::path compared_with{};
  bool ends_at_divergence = false;  ///< The run then ends too, as if it were interrupted.
};

struct RunRequest {
  RunOptions options{};  ///< They may bring further observers.
  ResultDetail detail{};
  std::optional<Recording> recording{};  ///< Nothing is written without it.

  /// As `conclave run --tables` does. Call it after setting the recording.
  void keep_tables() {
    detail.cover_all();
    if (recording) recording->work_table = true;
  }
};

/// Executes the run and judges it. With a recording, it publishes the results in a folder, and throws OutputError.
/// Requires that the run has not been executed.
Report perform_run(PreparedRun& prepared, RunRequest request);

}  // namespace conclave
