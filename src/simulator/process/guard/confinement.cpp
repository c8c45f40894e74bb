#include "simulator/process/guard/confinement.hpp"

#include <fcntl.h>
#include <linux/landlock.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>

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

void confine_files(const std::filesystem::path& folder) {
  // Version 1 forbids every move between two folders.
  const long version = ::syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION);
  if (version < 2) return;

  const landlock_ruleset_attr handled{.handled_access_fs = kRightsToChange | (version > 2 ? kRightToTruncate : 0)};
  const auto ruleset = static_cast<int>(::syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0));
  grant_below(ruleset, folder.c_str(), handled.handled_access_fs);
  grant_below(ruleset, "/dev/null", LANDLOCK_ACCESS_FS_WRITE_FILE);

  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  ::syscall(SYS_landlock_restrict_self, ruleset, 0);
  ::close(ruleset);
}

void confine_sockets() {
  constexpr unsigned kAddressArgument = 4;
  CallFilter filter(SCMP_ACT_ERRNO(EACCES));
  filter.add("connect");
  filter.add("listen");
  filter.add("sendto", scmp_arg_cmp{kAddressArgument, SCMP_CMP_NE, 0, 0});
  filter.load();
}

}  // namespace

void confine_process(const std::filesystem::path& folder) {
  confine_files(folder);
  confine_sockets();
}

}  // namespace conclave
