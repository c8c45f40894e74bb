#include "tools/sweep/storage/kept_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>
#include <string_view>

#include "core/text/wording.hpp"

namespace conclave {

namespace {

constexpr std::string_view kKeptCopyMark = ".before-";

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
  return database.parent_path() /
         fmt::format("{}{}{}{}.sqlite", database.stem().string(), kKeptCopyMark, version, suffix);
}

bool has_name_of_kept_copy(const std::filesystem::path& database) {
  std::error_code ignored;
  const std::string name = std::filesystem::weakly_canonical(database, ignored).filename().string();
  const std::size_t mark = name.rfind(kKeptCopyMark);
  return mark != std::string::npos && std::isdigit(static_cast<unsigned char>(name[mark + kKeptCopyMark.size()])) != 0;
}

UserError kept_copy_error(const Store& copy) {
  return UserError(
      fmt::format("{} is the copy that keeps the runs of {}, so it takes no runs of another release\n"
                  "      = name another database for the new runs",
                  copy.file().string(), copy.version()));
}

}  // namespace

std::string KeptRuns::text() const {
  return fmt::format("{} of {} {} kept in {}", counted(runs, "run"), version, runs == 1 ? "is" : "are", copy.string());
}

std::string KeptRuns::text_before_running() const {
  return text() + "; all runs are done again";
}

void refuse_kept_copy(const std::filesystem::path& database, const std::string& version) {
  if (!has_name_of_kept_copy(database)) return;
  if (std::error_code failed; std::filesystem::file_size(database, failed) == 0 || failed) return;

  const Store store(database, Store::Access::read);
  if (store.has_plan() && store.version() != version) throw kept_copy_error(store);
}

std::optional<KeptRuns> keep_runs_of_other_release(const Store& store, const std::string& version) {
  if (!store.has_plan() || store.version() == version) return std::nullopt;
  if (has_name_of_kept_copy(store.file())) throw kept_copy_error(store);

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
