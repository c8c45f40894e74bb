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

fs::path synced_parts_of(const fs::path& copy) {
  return copy.native() + ".parts";
}

/// Returns false if that has failed.
bool append_synced_part(const SyncedPart& part, std::uint64_t file_bytes, const fs::path& copy) {
  std::string content(std::min(part.bytes, file_bytes - std::min(file_bytes, part.offset)), '\0');
  std::ifstream file(part.path, std::ios::binary);
  file.seekg(static_cast<std::streamoff>(part.offset));
  if (!file.read(content.data(), static_cast<std::streamsize>(content.size()))) return false;

  std::ofstream parts(synced_parts_of(copy), std::ios::binary | std::ios::app);
  parts << file_bytes << ' ' << part.offset << ' ' << content.size() << '\n' << content << std::flush;
  return parts.good();
}

/// Returns false if that has failed.
bool copy_whole_file(const fs::path& file, const fs::path& copy) {
  std::error_code failed;
  const fs::path partial = copy.parent_path() / "partial";
  fs::copy_file(file, partial, fs::copy_options::overwrite_existing, failed);
  if (!failed) fs::permissions(partial, fs::perms::owner_read | fs::perms::owner_write, failed);
  if (!failed) fs::rename(partial, copy, failed);
  if (!failed) fs::remove(synced_parts_of(copy), failed);
  return !failed;
}

/// A file that cannot be copied counts as one whose syncs are not seen, so that it loses no synced write.
void copy_synced_part(const SyncedPart& part, const fs::path& copies) {
  struct stat status {};
  if (::lstat(part.path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return;

  const fs::path copy = copies / std::to_string(status.st_ino);
  const auto file_bytes = static_cast<std::uint64_t>(status.st_size);
  const bool is_whole = part.offset == 0 && part.bytes >= file_bytes;
  const bool is_copied = is_whole ? copy_whole_file(part.path, copy) : append_synced_part(part, file_bytes, copy);
  if (!is_copied) list_unseen_syncs(copies, part.path);
}

}  // namespace

void SyncedCopies::note_sync(const SyncedPart& part) const {
  const fs::path copies = copies_for(part.path);
  if (copies.empty()) return;

  std::error_code failed;
  if (!fs::is_directory(part.path, failed)) {
    copy_synced_part(part, copies);
    return;
  }

  fs::recursive_directory_iterator entry(copies.parent_path(), fs::directory_options::skip_permission_denied, failed);
  for (; !failed && entry != fs::recursive_directory_iterator(); entry.increment(failed)) {
    if (entry->path() == copies) entry.disable_recursion_pending();
    copy_synced_part({entry->path()}, copies);
  }
}

void SyncedCopies::note_removal(const fs::path& path) const {
  const fs::path copies = copies_for(path);
  if (copies.empty() || path.parent_path() == copies) return;

  struct stat status {};
  const bool frees_inode = ::lstat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode) && status.st_nlink == 1;
  if (!frees_inode || ::access(path.parent_path().c_str(), W_OK) != 0) return;

  const fs::path copy = copies / std::to_string(status.st_ino);
  std::ofstream(copy).close();
  ::unlink(synced_parts_of(copy).c_str());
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
