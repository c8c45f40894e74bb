// Merges the journals of shards into a database.
//
// A journal stays hidden until its shard is complete. With `--db`, a shard also skips the runs in that database. A
// merge takes the journals of killed shards too, and reports and skips damaged lines. After an edit of `metrics` the
// shards must run again, which reuses their runs, and the merge then leaves out the earlier journals.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "tools/sweep/storage/kept_runs.hpp"

namespace conclave {

struct MergeResult {
  std::size_t runs = 0;
  std::size_t journals = 0;
  std::size_t points = 0;
  std::size_t points_without_runs = 0;
  std::vector<std::string> problems;    ///< journals and lines that were left out
  std::size_t superseded_journals = 0;  ///< These keep earlier metrics of runs that the database has.
  std::optional<KeptRuns> kept;         ///< It is set if the database has shown another release until now.
};

/// The given files, and the journals in the given folders, sorted by age.
std::vector<std::filesystem::path> journals_in(const std::vector<std::string>& given);

/// Without `campaign`, the journals must belong to the database's campaign, or to that of the newest journal if the
/// database is new. Their plans are united. A journal with other metrics is no problem if a later one belongs to the
/// campaign, and the database then has all of its runs that the plan asks for.
///
/// With `campaign`, journals of other campaigns are skipped. The plan of its newest journal replaces that of the
/// database, whose earlier runs are kept, and those of another release also in a copy. Runs whose input files have
/// changed are left out.
///
/// Throws StoreError.
MergeResult merge_journals(const std::filesystem::path& database, const std::vector<std::filesystem::path>& journals,
                           const std::string& campaign);

}  // namespace conclave
