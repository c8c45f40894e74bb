// Decides whether a system call would change a file that is not an application's own.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <vector>

namespace conclave {

/// What a system call does to one of its paths.
struct PathChange {
  enum class Kind : std::uint8_t {
    modify,   ///< it changes an existing file, and follows a link
    write,    ///< as `modify`, but it creates a missing file
    create,   ///< it fails if the entry exists
    remove,   ///< it fails unless the entry exists
    replace,  ///< it creates or replaces the entry
  };

  Kind kind = Kind::modify;
  std::filesystem::path path;  ///< absolute, with its links unresolved
};

class ChangeRule {
 public:
  /// Libraries make semaphores and scratch files directly in the temporary folders. An entry that was created there
  /// exclusively is their own, with everything below it.
  explicit ChangeRule(const std::vector<std::filesystem::path>& temporary_folders);

  /// Call it before the change. Returns the real path if the change would succeed outside `own_folder`, which has no
  /// links. Devices, /proc and Python's caches hold no data of the user, so they count as inside.
  /// The kernel repeats a call that a signal has interrupted, so the same call always gets the same answer.
  std::optional<std::filesystem::path> outside_target(const PathChange& change,
                                                      const std::filesystem::path& own_folder);

 private:
  bool admit_scratch_entry(PathChange::Kind kind, const std::filesystem::path& target);
  void forget_removed_entries();

  std::set<std::filesystem::path> temporary_folders_;
  /// A recent entry may not exist yet, so only the older ones are forgotten when they are gone.
  std::set<std::filesystem::path> recent_entries_, older_entries_;
};

}  // namespace conclave
