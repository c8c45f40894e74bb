// Run folders for commands that accept either a folder or a scenario.
//
// A run that cannot be repeated is returned as its stored folder with an UnrepeatableRun, and each command decides what
// it can show of that.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/event.hpp"
#include "core/time.hpp"
#include "simulator/run/causes/cause_tester.hpp"
#include "simulator/run/trials/code_gate.hpp"
#include "simulator/run/trials/unrepeatable_run.hpp"
#include "simulator/run/waits/run_paths.hpp"
#include "simulator/scenario/load.hpp"

namespace conclave {

/// What the run of a scenario gives up once it is known to differ from the only other source, which is a scenario too.
enum class AfterDivergence : std::uint8_t { nothing, trace, run };

struct RunSource {
  std::filesystem::path path;  ///< a run folder or a scenario
  Overrides overrides;
  FolderCode code = FolderCode::ask;
  bool always_repeated = false;  ///< The run of a folder is repeated even if the folder has a trace.
  /// The scenario runs in a new process with this command line, which must lead to record_requested_source().
  bool in_new_process = false;
  AfterDivergence gives_up = AfterDivergence::nothing;

  bool is_folder() const;
};

struct RecordedRun {
  std::filesystem::path folder;
  std::optional<UnrepeatableRun> unrepeatable{};  ///< If it is set, `folder` is the stored one.
};

/// True if the folder's run has ended, and its trace was not kept because it was large.
bool has_omitted_trace(const std::filesystem::path& folder);

/// Receives the events of a run in place of its trace, and then its paths. So a run of any size measures its waits.
class TraceSubstitute : public Observer, public PathReader {
 public:
  /// `header` and `roster` are as for a TraceWriter. The roster outlives the substitute.
  using Make = std::function<std::unique_ptr<TraceSubstitute>(std::string header, const Roster& roster)>;
  /// See RunOptions::vote_share.
  virtual std::uint64_t vote_share() const { return 1; }
  /// It is called after the run.
  virtual void write(const std::filesystem::path& folder) = 0;
};

/// A folder with a trace for each source. Scenarios run in parallel into subfolders of `scratch`, and with a budget the
/// causes of their failures are tested. The run of a folder without a trace is repeated there too, without changing
/// real files, and is unrepeatable unless that gives the same fingerprint. With a `substitute`, these runs write no
/// trace. Throws UserError.
std::vector<RecordedRun> recorded_runs(const std::vector<RunSource>& sources, const std::filesystem::path& scratch,
                                       Duration time_limit, const std::optional<CauseBudget>& causes = std::nullopt,
                                       const TraceSubstitute::Make& substitute = nullptr);

/// In a process that recorded_runs() has started for this source, it does the run and returns true.
bool record_requested_source(const RunSource& source);

/// For an output that cannot do without the events. Throws UserError with the message of each unrepeatable run.
void require_events(const std::vector<RecordedRun>& runs);

}  // namespace conclave
