// Allows one search at a time to use a saved state.
#pragma once

#include <filesystem>

namespace conclave {

/// Locks the file `.NAME.lock` beside the state, because the state itself is replaced each time it is saved. Child
/// processes do not inherit the lock.
class StateLock {
 public:
  /// Throws OutputError if another process has the lock, or if there can be none.
  explicit StateLock(const std::filesystem::path& state);
  /// Removes the lock's file.
  ~StateLock();
  StateLock(const StateLock&) = delete;
  StateLock& operator=(const StateLock&) = delete;

 private:
  std::filesystem::path file_;
  int descriptor_ = -1;
};

}  // namespace conclave
