#include "simulator/process/guard/confinement.hpp"

#include <fcntl.h>
#include <fnmatch.h>
#include <linux/landlock.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <future>
#include <semaphore>
#include <vector>

#include "simulator/process/guard/background_thread.hpp"
#include "simulator/process/guard/call_filter.hpp"

namespace conclave {

namespace {

/// Older headers lack these rights, which came with the versions 2 and 3 of Landlock.
constexpr std::uint64_t kRightToMove = std::uint64_t{1} << 13;
constexpr std::uint64_t kRightToTruncate = std::uint64_t{1} << 14;

constexpr std::uint64_t kRightsToChange = LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_REMOVE_DIR |
                                          LANDLOCK_ACCESS_FS_REMOVE_FILE | LANDLOCK_ACCESS_FS_MAKE_CHAR |
                                          LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_MAKE_REG |
                                          LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO |
                                          LANDLOCK_ACCESS_FS_MAKE_BLOCK | LANDLOCK_ACCESS_FS_MAKE_SYM | kRightToMove;

void grant_below(int ruleset, const char* path, std::uint64_t rights) {
  const landlock_path_beneath_attr rule{.allowed_access = rights, .parent_fd = ::open(path, O_PATH | O_CLOEXEC)};
  ::syscall(SYS_landlock_add_rule, ruleset, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
  ::close(rule.parent_fd);
}

long landlock_version() {
  return ::syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION);
}

/// Returns false if the kernel has not restricted the thread.
bool confine_files(const std::vector<std::filesystem::path>& folders) {
  // Version 1 forbids every move between two folders.
  const long version = landlock_version();
  if (version < 2) return false;

  const landlock_ruleset_attr handled{.handled_access_fs = kRightsToChange | (version > 2 ? kRightToTruncate : 0)};
  const auto ruleset = static_cast<int>(::syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0));
  for (const std::filesystem::path& folder : folders) grant_below(ruleset, folder.c_str(), handled.handled_access_fs);
  grant_below(ruleset, "/dev/shm", handled.handled_access_fs);  // it holds the semaphores of the C library
  grant_below(ruleset, "/dev/null", LANDLOCK_ACCESS_FS_WRITE_FILE);

  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  const bool is_confined = ::syscall(SYS_landlock_restrict_self, ruleset, 0) == 0;
  ::close(ruleset);
  return is_confined;
}

void confine_sockets() {
  constexpr unsigned kAddressArgument = 4;
  CallFilter filter(SCMP_ACT_ERRNO(EACCES));
  filter.add("connect");
  filter.add("listen");
  filter.add("sendto", scmp_arg_cmp{kAddressArgument, SCMP_CMP_NE, 0, 0});
  filter.load(CallFilter::Threads::all);
}

/// The folders of the class Scratch, through which an ancestor of this process gets its results.
std::vector<std::filesystem::path> scratch_folders_in(const std::filesystem::path& temporary) {
  std::vector<std::filesystem::path> folders;
  std::error_code failed;
  std::error_code ignored;
  for (std::filesystem::directory_iterator entry(temporary, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    if (::fnmatch("conclave-??????", entry->path().filename().c_str(), 0) == 0 && !entry->is_symlink(ignored))
      folders.push_back(entry->path());
  }
  return folders;
}

/// A thread from before the confinement of the main thread, which works while that one waits.
class UnconfinedThread {
 public:
  UnconfinedThread() {
    start_background_thread([this] { serve(); });
  }

  /// A fork has no copy of the thread.
  bool exists() const { return process_ == ::getpid(); }

  void run(const std::function<void()>& work) {
    task_ = std::packaged_task<void()>(work);
    std::future<void> result = task_.get_future();
    begun_.release();
    ended_.acquire();
    result.get();
  }

 private:
  [[noreturn]] void serve() {
    for (;;) {
      begun_.acquire();
      task_();
      ended_.release();
    }
  }

  const pid_t process_ = ::getpid();
  std::packaged_task<void()> task_;
  std::binary_semaphore begun_{0}, ended_{0};
};

UnconfinedThread* unconfined_thread = nullptr;  // It is never destroyed, because its thread never ends.
std::filesystem::path folder_of_results;

}  // namespace

void confine_process(const std::filesystem::path& folder) {
  confine_files({folder});
  confine_sockets();
}

bool can_confine_thread() {
  return landlock_version() >= 3;  // Earlier versions allow truncate().
}

bool confine_thread(const std::filesystem::path& folder) {
  // Landlock allows only 16 restrictions of one thread.
  thread_local bool is_confined = false;
  if (is_confined) return true;

  const bool is_main_thread = ::gettid() == ::getpid();
  if (is_main_thread && !unconfined_thread) unconfined_thread = new UnconfinedThread();
  std::vector<std::filesystem::path> granted = scratch_folders_in(folder.parent_path());
  granted.push_back(folder);
  if (is_main_thread) granted.push_back(folder_of_results);

  is_confined = confine_files(granted);
  return is_confined;
}

void spare_from_confinement(const std::filesystem::path& results) {
  folder_of_results = results;
}

void run_unconfined(const std::function<void()>& work) {
  if (unconfined_thread && unconfined_thread->exists()) {
    unconfined_thread->run(work);
  } else {
    work();
  }
}

}  // namespace conclave
