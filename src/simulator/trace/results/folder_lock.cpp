#include "simulator/trace/results/folder_lock.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <fstream>
#include <string>
#include <system_error>

namespace conclave {

namespace {

constexpr int kLockRetryMs = 10;
/// Conclave's own commands hold a lock for a few milliseconds, which is not worth a message.
constexpr std::uint64_t kSilentLockRetries = 50;

bool is_locked_by_another(int descriptor) {
  return descriptor >= 0 && ::flock(descriptor, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

/// Whether one of this process's descriptors for the folder holds an exclusive lock.
bool has_inherited_lock(const std::filesystem::path& folder) {
  std::error_code failed;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", failed)) {
    if (!std::filesystem::equivalent(entry.path(), folder, failed)) continue;
    std::ifstream details("/proc/self/fdinfo" / entry.path().filename());
    for (std::string line; std::getline(details, line);)
      if (line.find("FLOCK") != std::string::npos && line.find("WRITE") != std::string::npos) return true;
  }
  return false;
}

}  // namespace

FolderLock::FolderLock(const std::filesystem::path& folder, const std::atomic<bool>* interrupt)
    : descriptor_(::open((folder / ".").c_str(), O_RDONLY | O_CLOEXEC)) {
  for (std::uint64_t retries = 0; is_locked_by_another(descriptor_); retries++) {
    if (retries == 0 && has_inherited_lock(folder / ".")) return;
    was_interrupted_ = interrupt != nullptr && interrupt->load();
    if (was_interrupted_) return;
    if (retries == kSilentLockRetries)
      fmt::print(stderr, "waiting for another process to unlock the folder {}; Ctrl-C ends the wait\n",
                 folder.empty() ? "." : folder.string());
    ::poll(nullptr, 0, kLockRetryMs);
  }
}

FolderLock::~FolderLock() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

}  // namespace conclave
