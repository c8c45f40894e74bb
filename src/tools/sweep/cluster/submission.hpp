// The record of what `conclave sweep submit` has given to Slurm. It lies beside the sweep's database, where `status`,
// `cancel` and the next `submit` find it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace conclave {

struct SubmittedJob {
  std::string id;
  std::string cluster;       ///< empty for the local cluster
  std::string campaign;      ///< Provenance::campaign(); empty in records of earlier versions
  bool merge = false;        ///< otherwise it is an array of parts
  std::uint32_t offset = 0;  ///< the task with index i does part offset + i

  bool belongs_to(const std::string& hash) const { return campaign.empty() || campaign == hash; }
};

struct Submission {
  std::uint32_t parts = 0;
  std::string journals;              ///< the folder in which the parts write their journals
  std::vector<SubmittedJob> jobs;    ///< in the order of submission; empty after `cancel`
  std::vector<std::string> options;  ///< the options of sbatch, kept for the next submission
  std::uint32_t max_running = 0;     ///< the most parts that run at a time; 0 is no limit
};

/// Formats the numbers of tasks or parts as ranges, such as `1-3,7,9-16`.
std::string ranges_of(const std::set<std::uint32_t>& numbers);

std::filesystem::path submission_file(const std::filesystem::path& database);
/// Returns nothing if nothing was submitted. Throws UserError if the file is not such a record.
std::optional<Submission> read_submission(const std::filesystem::path& database);
/// Throws OutputError.
void write_submission(const std::filesystem::path& database, const Submission& submission);

/// The jobs of a submission that have not ended.
struct QueuedParts {
  std::vector<SubmittedJob> jobs;  ///< the jobs of any campaign
  std::set<std::uint32_t> running;
  std::set<std::uint32_t> waiting;
  bool merging = false;                          ///< a merge job is queued
  std::map<std::uint32_t, std::string> reasons;  ///< Slurm's reasons why parts are waiting, where it gives one.
  std::string merge_reason;                      ///< Slurm's reason why the merge job is waiting, if any.

  bool has(std::uint32_t part) const { return running.contains(part) || waiting.contains(part); }
};
/// Asks Slurm, unless the submission has no jobs. Parts and merges count only if they belong to `campaign`, or if that
/// is empty. Throws SlurmError.
QueuedParts queued_parts(const Submission& submission, const std::string& campaign);

/// Cancels the queued jobs of a database's submission and returns them. Throws UserError.
QueuedParts cancel_submission(const std::filesystem::path& database);

}  // namespace conclave
