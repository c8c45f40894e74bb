// Tells conclave/_applications/_unsynced.py what compiled code has synced, so that a power failure can restore it.
//
// Each agent has a folder directly in the folder of its execution. If its power can fail, that has a subfolder
// `synced`. There, a file whose name is an inode has the content of that inode at its last whole sync. `INODE.parts`
// has the later syncs of parts, each as a line `FILE_SIZE OFFSET LENGTH` and its bytes. The application's side removes
// these files when it has read them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <limits>
#include <utility>

namespace conclave {

/// By default it is the whole file. A folder stands for the whole file system.
struct SyncedPart {
  std::filesystem::path path;
  std::uint64_t offset = 0;
  std::uint64_t bytes = std::numeric_limits<std::uint64_t>::max();
};

/// Call each method before the system call that it describes. Paths outside the folders of agents have no effect.
class SyncedCopies {
 public:
  explicit SyncedCopies(std::filesystem::path execution) : execution_(std::move(execution)) {}

  /// A folder stands for all files of its agent.
  void note_sync(const SyncedPart& part) const;
  /// The next file with the same inode has no synced content.
  void note_removal(const std::filesystem::path& path) const;
  /// Each write to this file is a sync that no guard sees. Appends the path and a zero byte to `synced/unseen`.
  void note_synced_writes(const std::filesystem::path& path) const;

 private:
  /// The folder `synced` of the path's agent, or an empty path.
  std::filesystem::path copies_for(const std::filesystem::path& path) const;

  std::filesystem::path execution_;
};

}  // namespace conclave
