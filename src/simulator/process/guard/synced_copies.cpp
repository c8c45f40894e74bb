#include "simulator/process/guard/synced_copies.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <string>

namespace conclave {

namespace {

namespace fs = std::filesystem;

void list_unseen_syncs(const fs::path& copies, const fs::path& file) {
  std::ofstream(copies / "unseen", std::ios::app) << file.native() << '\0';
}

/// A file that cannot be copied counts as one whose syncs are not seen, so that it loses no synced write.
void copy_synced_file(const fs::path& file, const fs::path& copies) {
  struct stat status {};
  if (::lstat(file.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return;

  std::error_code failed;
  const fs::path partial = copies / "partial";
  fs::copy_file(file, partial, fs::copy_options::overwrite_existing, failed);
  if (!failed) fs::permissions(partial, fs::perms::owner_read | fs::perms::owner_write, failed);
  if (!failed) fs::rename(partial, copies / std::to_string(status.st_ino), failed);
  if (failed) list_unseen_syncs(copies, file);
}

}  // namespace

void SyncedCopies::note_sync(const fs::path& path) const {
  const fs::path copies = copies_for(path);
  if (copies.empty()) return;

  std::error_code failed;
  if (!fs::is_directory(path, failed)) {
    copy_synced_file(path, copies);
    return;
  }

  fs::recursive_directory_iterator entry(copies.parent_path(), fs::directory_options::skip_permission_denied, failed);
  for (; !failed && entry != fs::recursive_directory_iterator(); entry.increment(failed)) {
    if (entry->path() == copies) entry.disable_recursion_pending();
    copy_synced_file(entry->path(), copies);
  }
}

void SyncedCopies::note_removal(const fs::path& path) const {
  const fs::path copies = copies_for(path);
  if (copies.empty() || path.parent_path() == copies) return;

  struct stat status {};
  const bool frees_inode = ::lstat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode) && status.st_nlink == 1;
  if (frees_inode && ::access(path.parent_path().c_str(), W_OK) == 0)
    std::ofstream(copies / std::to_string(status.st_ino)).close();
}

void SyncedCopies::note_synced_writes(const fs::path& path) const {
  if (const fs::path copies = copies_for(path); !copies.empty()) list_unseen_syncs(copies, path);
}

fs::path SyncedCopies::copies_for(const fs::path& path) const {
  const auto [unmatched, agent] = std::mismatch(execution_.begin(), execution_.end(), path.begin(), path.end());
  if (unmatched != execution_.end() || agent == path.end()) return {};

  std::error_code ignored;
  const fs::path copies = execution_ / *agent / "synced";
  return fs::is_directory(copies, ignored) ? copies : fs::path();
}

}  // namespace conclave
