// What `conclave sweep submit` has given to Slurm, noted beside the sweep's database for `status`, `cancel` and
// `--retry`.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace conclave {

struct Submission {
  std::uint32_t parts = 0;
  std::string journals;             ///< the folder in which the parts leave theirs
  std::vector<std::string> arrays;  ///< numbers of the job arrays, whose indices are those of the parts
  std::string merge;                ///< number of the job that merges when the last array has ended
};

/// Nothing if nothing was submitted. Throws UserError for a file that is something else.
std::optional<Submission> read_submission(const std::filesystem::path& database);
/// Throws OutputError.
void write_submission(const std::filesystem::path& database, const Submission& submission);

/// Parts of a submission that have not ended.
struct QueuedParts {
  std::set<std::uint32_t> running;
  std::set<std::uint32_t> waiting;
  bool merging = false;  ///< the merge is still to come

  bool has(std::uint32_t part) const { return running.contains(part) || waiting.contains(part); }
  bool empty() const { return running.empty() && waiting.empty() && !merging; }
};
/// Asks Slurm, unless everything was taken back. Throws UserError.
QueuedParts queued_parts(const Submission& submission);

}  // namespace conclave
