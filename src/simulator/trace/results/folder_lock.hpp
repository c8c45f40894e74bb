// An exclusive lock on a folder, by which commands take turns to change its files.
#pragma once

#include <atomic>
#include <filesystem>

namespace conclave {

/// Holds the lock during its lifetime. A missing folder, or one on a file system without locks, needs no wait.
class FolderLock {
 public:
  /// Waits until no other process holds the lock, and announces a long wait on the standard error. The wait ends
  /// without the lock once `*interrupt` is set. A lock that this process has inherited, as from `flock FOLDER COMMAND`,
  /// counts as its own.
  FolderLock(const std::filesystem::path& folder, const std::atomic<bool>* interrupt);
  ~FolderLock();
  FolderLock(const FolderLock&) = delete;
  FolderLock& operator=(const FolderLock&) = delete;

  /// Whether the wait ended without the lock, so that the folder must not be changed.
  bool was_interrupted() const { return was_interrupted_; }

 private:
  const int descriptor_;
  bool was_interrupted_ = false;
};

}  // namespace conclave
