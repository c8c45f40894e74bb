// The system calls that can leave the simulation, and what one of them would do while the kernel holds it.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "simulator/process/guard/call_filter.hpp"
#include "simulator/process/guard/change_rule.hpp"
#include "simulator/process/guard/synced_copies.hpp"

namespace conclave {

/// Adds the calls that change a file by its path, sync one, address a socket or start a program.
void add_leaving_calls(CallFilter& filter);

/// Borrows the notification. Its thread can be one of a descendant process.
class HeldCall {
 public:
  explicit HeldCall(const seccomp_notif& notification) : notification_(notification) {}

  pid_t thread() const { return static_cast<pid_t>(notification_.pid); }
  bool is(const char* call) const;
  std::uint64_t argument(int position) const { return notification_.data.args[position]; }

  /// These copy from and to the memory of the calling process. They return false unless all bytes were copied.
  bool read(std::uint64_t address, void* to, std::size_t bytes) const;
  bool write(std::uint64_t address, const void* from, std::size_t bytes) const;

  /// The absolute path for a path that is relative to a descriptor or to AT_FDCWD. Empty if it cannot be read.
  std::filesystem::path absolute(int folder, const std::filesystem::path& path) const;

  std::vector<PathChange> changes() const;
  /// For a call that would use a real socket or start a program, a text such as "connected to 10.0.0.1:80". Queries of
  /// the kernel and of the system's list of users are harmless.
  std::optional<std::string> outside_contact() const;

  /// The parts of files that the call syncs.
  std::vector<SyncedPart> synced_parts() const;
  /// The file that the call opens or writes with a flag such as O_DSYNC or RWF_DSYNC, or an empty path.
  std::filesystem::path file_opened_for_synced_writes() const;
  /// The entry that the call removes, or replaces by another file, or an empty path.
  std::filesystem::path removed_entry() const;

 private:
  std::filesystem::path file_of_descriptor(int descriptor) const;
  std::vector<SyncedPart> mapped_parts(std::uint64_t address, std::uint64_t bytes) const;
  std::string text_at(std::uint64_t address) const;
  std::optional<std::string> contact(const char* action, std::uint64_t address, std::uint64_t bytes) const;

  const seccomp_notif& notification_;
};

}  // namespace conclave
