#include "protocols/programs/program_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>

#include "core/machine_fault.hpp"

namespace conclave {

namespace {

constexpr std::string_view kProgramRootPrefix = "conclave-programs-";
constexpr int kOwnFolderFlags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;

[[noreturn]] void fail_for_program_folder(const std::string& name) {
  throw MachineFault(fmt::format("cannot make a folder for a program: {}: {}", name, std::strerror(errno)));
}

std::filesystem::path make_unique_folder(const std::filesystem::path& prefix) {
  std::string name = prefix.native() + "XXXXXX";
  if (!mkdtemp(name.data())) fail_for_program_folder(name);
  return name;
}

void remove_unlocked_roots(const std::filesystem::path& parent) {
  std::error_code failed, ignored;
  for (std::filesystem::directory_iterator entry(parent, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    if (!entry->path().filename().native().starts_with(kProgramRootPrefix)) continue;
    const int folder = open(entry->path().c_str(), kOwnFolderFlags);
    if (folder < 0) continue;

    struct stat status {};
    if (fstat(folder, &status) == 0 && status.st_uid == geteuid() && flock(folder, LOCK_EX | LOCK_NB) == 0)
      std::filesystem::remove_all(entry->path(), ignored);
    close(folder);
  }
}

}  // namespace

class ProgramRootFolder {
 public:
  ProgramRootFolder() {
    std::error_code failed;
    const std::filesystem::path parent = std::filesystem::temp_directory_path(failed);
    if (failed) throw MachineFault(fmt::format("cannot use the temporary folder (TMPDIR): {}", failed.message()));
    remove_unlocked_roots(parent);

    // Another process can remove the new folder before it is locked.
    do {
      path_ = make_unique_folder(parent / kProgramRootPrefix);
    } while (!lock());
  }
  ~ProgramRootFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
    close(lock_);
  }
  ProgramRootFolder(const ProgramRootFolder&) = delete;
  ProgramRootFolder& operator=(const ProgramRootFolder&) = delete;

  const std::filesystem::path& path() const { return path_; }

 private:
  /// Returns false if the folder is gone. On a file system without locks, no other process removes it.
  bool lock() {
    lock_ = open(path_.c_str(), kOwnFolderFlags);
    if (lock_ < 0 && errno == ENOENT) return false;
    if (lock_ < 0) fail_for_program_folder(path_);

    while (flock(lock_, LOCK_EX) != 0 && errno == EINTR) {
    }
    if (access(path_.c_str(), F_OK) == 0) return true;
    close(lock_);
    return false;
  }

  std::filesystem::path path_;
  int lock_ = -1;
};

ProgramFolder::ProgramFolder() {
  // One root serves all programs of this process, so that their number does not cost descriptors.
  static std::weak_ptr<const ProgramRootFolder> in_use;
  root_ = in_use.lock();
  if (!root_) root_ = std::make_shared<const ProgramRootFolder>();
  in_use = root_;

  path_ = make_unique_folder(root_->path() / "node-");
}

ProgramFolder::~ProgramFolder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

}  // namespace conclave
