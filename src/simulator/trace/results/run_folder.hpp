// The folder of a run's results: it appears under its name complete, or not at all.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

namespace conclave {

/// The file by which a folder is known as that of a run.
inline constexpr std::string_view kVerdictFile = "verdict.json";

/// One row for each unit of work, below this header.
inline constexpr std::string_view kWorkTableFile = "work_units.csv";
inline constexpr std::string_view kWorkTableHeader =
    "kind,owner,number,part,peer,state,count,offered_ns,started_ns,ended_ns,latency_ns";

/// The tracks and marked places of a run whose agents have positions.
inline constexpr std::string_view kMovementFile = "movement.json";

/// In a folder with a default name: the hash of the run's origin, and then an index of its files (own_files.hpp).
inline constexpr std::string_view kRunIndexFile = ".conclave-run";

/// The files that a run may write, beside the copies of its inputs. Nothing else is ever replaced or removed.
inline constexpr std::array<std::string_view, 11> kRunFiles{
    "scenario.yaml",   "metrics.json", "outcome.json", "over_time.json", "trace.jsonl",
    "trace.jsonl.zst", "ladder.json",  kWorkTableFile, kMovementFile, kRunIndexFile, kVerdictFile};

/// The value of `scenario_hash` in verdict.json, from the text of scenario.yaml. Line endings do not count.
std::string scenario_hash(std::string text);

/// Whether the folder's verdict.json was written by a run.
bool is_run_folder(const std::filesystem::path& folder);

/// Returns `usual`, or that name with a hash of the origin if it holds the results of another origin. The origin of a
/// scenario file is its origin_of().
std::filesystem::path default_run_folder(const std::filesystem::path& usual, std::string_view origin);

enum class RunEnding : std::uint8_t { finished, interrupted };

/// Results are written to a hidden sibling, `.NAME.partial-PID`, and published by renaming it. At most one RunFolder of
/// a target in a process. A process that is killed leaves its sibling behind, never a folder under the final name.
/// The next RunFolder with the same parent on the same host removes it.
class RunFolder {
 public:
  /// Creates the sibling, and the target's parent folders, which stay. Throws OutputError when the target cannot be
  /// published later: not writable, not a folder, or a folder of something else. `interrupt` ends a wait for the
  /// target's lock, and must outlive this object. `origin` is that of default_run_folder(), and empty if the user has
  /// named the target. With it, no edited file and no result of another origin is replaced.
  explicit RunFolder(const std::filesystem::path& target, const std::atomic<bool>* interrupt = nullptr,
                     std::string origin = {});
  /// Removes what was not published.
  ~RunFolder();
  RunFolder(const RunFolder&) = delete;
  RunFolder& operator=(const RunFolder&) = delete;

  /// Where to write: the sibling until publish(), the target from then on.
  const std::filesystem::path& path() const { return published_ ? target_ : partial_; }
  /// Absolute, without symbolic links.
  const std::filesystem::path& target() const { return target_; }

  /// Puts the results under the target's name, in place of the files of a former run there. On failure it throws
  /// OutputError, and the results stay where the error says. An interrupted run does not replace a finished one: its
  /// target becomes `NAME.interrupted`. So does the target of a run whose wait for the lock is interrupted.
  void publish(RunEnding ending = RunEnding::finished);

 private:
  void check_target() const;
  void write_index() const;
  /// Returns an empty text, or the suffix for another name if the target holds results that this run must not replace.
  std::string replace_run_files(RunEnding ending);
  void release_owner();

  const std::atomic<bool>* interrupt_;
  std::string origin_;
  std::filesystem::path target_;
  std::filesystem::path partial_;
  int owner_ = -1;  ///< the locked file that shows that the sibling is in use
  bool published_ = false;
  bool kept_ = false;
};

}  // namespace conclave
