// A database shows one campaign, so the runs of one release would disappear behind the plan of the next. A copy keeps
// them readable.
//
// `run`, `submit`, `sensitivity` and `merge --campaign` make the copy. If it exists and lacks some of the runs, the new
// one is `NAME.before-VERSION-2.sqlite`. A command that would write runs of another release into a copy exits with 2.
//
// Releases up to 0.14 began at seed 0 if no seed was stated, and the sweep file still finds those runs.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "tools/sweep/storage/store.hpp"

namespace conclave {

struct KeptRuns {
  std::size_t runs = 0;
  std::string version;  ///< the release that did them
  std::filesystem::path copy;

  /// Returns a text such as "3 runs of 0.14.0 are kept in results/loss.before-0.15.0.sqlite".
  std::string text() const;
  /// The text for a command that goes on to do the runs of its own release.
  std::string text_before_running() const;
};

/// Throws UserError if the database is such a copy, and has the runs of another release than `version`. It only reads.
void refuse_kept_copy(const std::filesystem::path& database, const std::string& version);

/// If the database shows runs of another release than `version`, makes sure that `NAME.before-VERSION.sqlite` has them.
/// An existing file is never replaced: if it lacks some of these runs, the new copy's name gets a number. Throws
/// StoreError, and UserError if the database is itself a copy.
std::optional<KeptRuns> keep_runs_of_other_release(const Store& store, const std::string& version);

}  // namespace conclave
