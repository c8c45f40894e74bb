// Keeps a forked process from outliving the command.
#pragma once

#include <sys/prctl.h>
#include <unistd.h>

#include <csignal>

namespace conclave {

/// Call it first in every child, with the ID that its parent had before fork(). The kernel then kills the child when
/// the parent ends, even if the child is stopped. It is safe between fork() and exec().
inline void die_with_parent(pid_t parent) {
  constexpr int kOrphaned = 3;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  if (::getppid() != parent) ::_exit(kOrphaned);  // The parent died before the signal was set.
}

}  // namespace conclave
