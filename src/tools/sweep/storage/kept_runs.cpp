#include "tools/sweep/storage/kept_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/text/wording.hpp"

namespace conclave {

namespace {

/// Identifies each run that the database shows, together with its results.
std::set<std::string> shown_runs_of(const Store& store) {
  const SweepPlan plan = store.plan();
  std::set<std::string> runs;
  store.each_run([&](RunRecord&& run) {
    if (plan.includes(run)) runs.insert(run.key + run.fingerprint);
  });
  return runs;
}

bool copy_shows_all(const std::filesystem::path& copy, const std::set<std::string>& runs) {
  try {
    return std::ranges::includes(shown_runs_of(Store(copy, Store::Access::read)), runs);
  } catch (const StoreError&) {
    return false;
  }
}

std::filesystem::path name_of_kept_copy(const std::filesystem::path& database, const std::string& version, int number) {
  const std::string suffix = number > 1 ? fmt::format("-{}", number) : std::string();
  return database.parent_path() / fmt::format("{}.before-{}{}.sqlite", database.stem().string(), version, suffix);
}

}  // namespace

std::string KeptRuns::text() const {
  return fmt::format("{} of {} {} kept in {}", counted(runs, "run"), version, runs == 1 ? "is" : "are", copy.string());
}

std::string KeptRuns::text_before_running() const {
  return text() + "; all runs are done again";
}

std::optional<KeptRuns> keep_runs_of_other_release(const Store& store, const std::string& version) {
  if (!store.has_plan() || store.version() == version) return std::nullopt;
  const std::set<std::string> runs = shown_runs_of(store);
  if (runs.empty()) return std::nullopt;

  for (int number = 1;; number++) {
    const std::filesystem::path copy = name_of_kept_copy(store.file(), version, number);
    std::error_code failed;
    const bool is_free = !std::filesystem::exists(std::filesystem::symlink_status(copy, failed));
    if (is_free) store.copy_to(copy);
    if (is_free || copy_shows_all(copy, runs)) return KeptRuns{runs.size(), store.version(), copy};
  }
}

}  // namespace conclave
