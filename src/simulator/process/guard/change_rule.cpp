#include "simulator/process/guard/change_rule.hpp"

#include <algorithm>
#include <string>

namespace conclave {

namespace {

namespace fs = std::filesystem;

/// In one path, as on Linux.
constexpr int kFollowedLinksMax = 40;
constexpr std::size_t kRecentEntriesMax = 4096;

bool holds_no_data(const fs::path& path) {
  const std::string text = path.lexically_normal().native() + '/';
  const bool is_device = text.starts_with("/dev/") && !text.starts_with("/dev/shm/");
  return is_device || text.starts_with("/proc/") || text.find("/__pycache__/") != std::string::npos;
}

/// Returns nothing if the entry holds no data, or if the kernel will not find its folder either. Unlike
/// fs::canonical(), it also follows a link to a missing file.
std::optional<fs::path> changed_entry(fs::path path, bool follows_link) {
  for (int links = 0; links <= kFollowedLinksMax && !holds_no_data(path); links++) {
    if (!path.has_filename()) path = path.parent_path();
    std::error_code failed;
    const fs::path folder = fs::canonical(path.parent_path(), failed);
    if (failed) return std::nullopt;

    const fs::path entry = (folder / path.filename()).lexically_normal();
    const fs::path target = fs::read_symlink(entry, failed);
    if (failed || !follows_link) return holds_no_data(entry) ? std::nullopt : std::optional(entry);
    path = folder / target;
  }
  return std::nullopt;
}

bool can_succeed(PathChange::Kind kind, const fs::path& entry) {
  std::error_code ignored;
  const bool exists = fs::exists(fs::symlink_status(entry, ignored));
  if (kind == PathChange::Kind::create) return !exists;
  return exists || kind == PathChange::Kind::write || kind == PathChange::Kind::replace;
}

}  // namespace

ChangeRule::ChangeRule(const std::vector<fs::path>& temporary_folders) {
  std::error_code ignored;
  for (const fs::path& folder : temporary_folders) temporary_folders_.insert(fs::canonical(folder, ignored));
}

std::optional<fs::path> ChangeRule::outside_target(const PathChange& change, const fs::path& own_folder) {
  const bool follows_link = change.kind == PathChange::Kind::modify || change.kind == PathChange::Kind::write;
  std::optional<fs::path> target = changed_entry(change.path, follows_link);
  if (!target) return std::nullopt;

  const bool is_own = std::ranges::mismatch(own_folder, *target).in1 == own_folder.end();
  if (is_own || !can_succeed(change.kind, *target) || admit_scratch_entry(change.kind, *target)) return std::nullopt;
  return target;
}

bool ChangeRule::admit_scratch_entry(PathChange::Kind kind, const fs::path& target) {
  if (kind == PathChange::Kind::create && temporary_folders_.contains(target.parent_path())) {
    if (recent_entries_.size() == kRecentEntriesMax) forget_removed_entries();
    recent_entries_.insert(target);
    return true;
  }

  for (fs::path entry = target; entry.has_relative_path(); entry = entry.parent_path())
    if (recent_entries_.contains(entry) || older_entries_.contains(entry)) return true;
  return false;
}

void ChangeRule::forget_removed_entries() {
  std::error_code ignored;
  std::erase_if(older_entries_, [&](const fs::path& each) { return !fs::exists(fs::symlink_status(each, ignored)); });
  older_entries_.merge(recent_entries_);
  recent_entries_.clear();
}

}  // namespace conclave
