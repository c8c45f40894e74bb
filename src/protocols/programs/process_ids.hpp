// Reproducible IDs for the processes and threads of a program in simulated time. They lie above the kernel's largest
// ID, so an ID that is passed to the kernel without translation cannot name another process.
#pragma once

#include <sys/types.h>
#include <unistd.h>

#include <charconv>
#include <cstdint>
#include <limits>
#include <map>
#include <string>
#include <string_view>

namespace conclave {

class ProcessIds {
 public:
  /// The ID of the simulator, which is the parent of every program. It equals the kernel's PID_MAX_LIMIT.
  static constexpr pid_t kSimulator = 1 << 22;

  /// Programs with consecutive numbers get consecutive IDs.
  explicit ProcessIds(std::uint64_t number) : next_(number) { real_[kSimulator] = getpid(); }

  /// Returns the simulated ID of a new process or thread.
  pid_t add(pid_t real) {
    constexpr std::uint64_t kStride = 100'003, kRange = std::numeric_limits<pid_t>::max() - kSimulator;
    const pid_t simulated = kSimulator + 1 + static_cast<pid_t>(next_ % kRange);
    next_ += kStride;
    real_[simulated] = real;
    return simulated;
  }
  void remove(pid_t simulated) { real_.erase(simulated); }

  /// Other numbers are returned unchanged. A negative ID names a process group.
  pid_t real(pid_t id) const {
    const bool group = id < 0 && id != std::numeric_limits<pid_t>::min();
    const auto found = real_.find(group ? -id : id);
    return found == real_.end() ? id : group ? -found->second : found->second;
  }

  /// Translates the IDs in a path such as /proc/ID/task/ID/stat. The result is never longer.
  std::string real_path(std::string_view path) const {
    std::string result;
    for (std::size_t from = 0; from < path.size();) {
      const std::string_view part = path.substr(from, path.find('/', from) - from);
      pid_t id = 0;
      const bool numeric = std::from_chars(part.data(), part.data() + part.size(), id).ptr == part.data() + part.size();
      result += numeric && real(id) != id ? std::to_string(real(id)) : std::string(part);

      from += part.size() + 1;
      if (from <= path.size()) result += '/';
    }
    return result;
  }

 private:
  std::uint64_t next_;
  std::map<pid_t, pid_t> real_;
};

}  // namespace conclave
