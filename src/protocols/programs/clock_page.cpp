#include "protocols/programs/clock_page.hpp"

#if defined(__linux__) && defined(__x86_64__)

#include <dlfcn.h>
#include <sys/auxv.h>
#include <sys/ipc.h>
#include <sys/ptrace.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <new>
#include <optional>
#include <utility>
#include <vector>

// The contents of the page: the members of ClockPage::Shared, followed by replacements for the vDSO's functions. These
// run inside the program, so they are position-independent and change only caller-saved registers.
asm(R"(
  .pushsection .rodata
  .balign 64
  .globl conclave_clock_page, conclave_clock_gettime, conclave_gettimeofday, conclave_time
  .globl conclave_getcpu, conclave_getrandom, conclave_clock_page_end
  .hidden conclave_clock_page, conclave_clock_gettime, conclave_gettimeofday, conclave_time
  .hidden conclave_getcpu, conclave_getrandom, conclave_clock_page_end
conclave_clock_page:
  .fill 7, 8, 0
look:                                     # rax: what the clock shows, as ClockPage::look has it
  mov conclave_clock_page+8(%rip), %rcx
  inc %rcx
  mov %rcx, conclave_clock_page+8(%rip)
  mov $1, %eax
  cmp conclave_clock_page+16(%rip), %rcx
  jbe 1f
  mov conclave_clock_page+24(%rip), %rax
1:
  add conclave_clock_page(%rip), %rax
  mov %rax, conclave_clock_page(%rip)
  ret
conclave_clock_gettime:
  call look
  mov conclave_clock_page+40(%rip), %rcx
  cmp $0, %edi                            # CLOCK_REALTIME
  je 2f
  cmp $5, %edi                            # CLOCK_REALTIME_COARSE
  je 2f
  cmp $11, %edi                           # CLOCK_TAI
  je 2f
  mov conclave_clock_page+32(%rip), %rcx
2:
  add %rcx, %rax
  xor %edx, %edx
  divq conclave_clock_page+48(%rip)
  mov %rax, (%rsi)
  mov %rdx, 8(%rsi)
  xor %eax, %eax
  ret
conclave_gettimeofday:
  call look
  test %rdi, %rdi
  jz 3f
  add conclave_clock_page+40(%rip), %rax
  xor %edx, %edx
  divq conclave_clock_page+48(%rip)
  mov %rax, (%rdi)
  mov %rdx, %rax
  xor %edx, %edx
  mov $1000, %ecx
  div %rcx
  mov %rax, 8(%rdi)
3:
  xor %eax, %eax
  ret
conclave_time:
  call look
  add conclave_clock_page+40(%rip), %rax
  xor %edx, %edx
  divq conclave_clock_page+48(%rip)
  test %rdi, %rdi
  jz 4f
  mov %rax, (%rdi)
4:
  ret
conclave_getcpu:                          # always the first
  test %rdi, %rdi
  jz 5f
  movl $0, (%rdi)
5:
  test %rsi, %rsi
  jz 6f
  movl $0, (%rsi)
6:
  xor %eax, %eax
  ret
conclave_getrandom:                       # ENOSYS: it then makes the system call, which is seen
  mov $-38, %rax
  ret
conclave_clock_page_end:
  .popsection
)");

extern "C" {
extern const std::byte conclave_clock_page, conclave_clock_gettime, conclave_gettimeofday, conclave_time,
    conclave_getcpu, conclave_getrandom, conclave_clock_page_end;
}

namespace conclave {

struct ClockPage::Shared {
  std::int64_t shown = 0;   ///< the time returned by the last read, in ns
  std::uint64_t looks = 0;  ///< the reads of the clock in this step
  /// This many reads in a step advance the clock by 1 ns each. Further reads indicate busy waiting, and advance it by
  /// `slow_look` ns.
  std::uint64_t quick_looks = 10'000;
  std::int64_t slow_look = 10'000;
  std::int64_t booted = kBooted, epoch = kEpoch, second = kSecond;
};

namespace {

void* const kNowhere = reinterpret_cast<void*>(-1);  // NOLINT(performance-no-int-to-ptr): what shmat returns

/// The offset of a function in the vDSO, and that of its replacement in the page.
struct Replacement {
  std::uint64_t at, by;
};

/// The replacements for the functions that return time, the CPU number or randomness. The offsets come from this
/// process's vDSO, which is the same in every process.
std::vector<Replacement> replacements() {
  std::vector<Replacement> all;
  void* own = dlopen("linux-vdso.so.1", RTLD_LAZY | RTLD_NOLOAD);
  if (!own) return all;

  for (const auto& [name, function] :
       {std::pair("__vdso_clock_gettime", &conclave_clock_gettime),
        std::pair("__vdso_gettimeofday", &conclave_gettimeofday), std::pair("__vdso_time", &conclave_time),
        std::pair("__vdso_getcpu", &conclave_getcpu), std::pair("__vdso_getrandom", &conclave_getrandom)})
    if (const void* there = dlsym(own, name))
      all.push_back({reinterpret_cast<std::uint64_t>(there) - getauxval(AT_SYSINFO_EHDR),
                     static_cast<std::uint64_t>(function - &conclave_clock_page)});
  dlclose(own);
  return all;
}

/// Writes a word into the traced process, even into read-only memory.
bool poke(pid_t process, std::uint64_t address, std::uint64_t word) {
  return ptrace(PTRACE_POKETEXT, process, address, word) == 0;
}

/// Resumes the process until the next entry to or exit from a system call.
bool to_next_call(pid_t process) {
  int status = 0;
  return ptrace(PTRACE_SYSCALL, process, nullptr, nullptr) == 0 && waitpid(process, &status, __WALL) == process &&
         WIFSTOPPED(status) && WSTOPSIG(status) == (SIGTRAP | 0x80);
}

/// Injects a call of shmat into the process. Returns the page's address there, or nothing on failure.
std::optional<std::uint64_t> attach(pid_t process, int id) {
  constexpr std::uint64_t kSystemCall = 0x050f;
  user_regs_struct before{};
  if (!to_next_call(process) || ptrace(PTRACE_GETREGS, process, nullptr, &before) != 0) return std::nullopt;

  errno = 0;
  const long code = ptrace(PTRACE_PEEKTEXT, process, before.rip, nullptr);
  if (errno != 0) return std::nullopt;

  user_regs_struct call = before;
  call.orig_rax = ~0ull;
  call.rax = SYS_shmat;
  call.rdi = static_cast<std::uint64_t>(id);
  call.rsi = 0;
  call.rdx = SHM_EXEC;
  user_regs_struct after{};
  const bool done = poke(process, before.rip, kSystemCall) && ptrace(PTRACE_SETREGS, process, nullptr, &call) == 0 &&
                    to_next_call(process) && to_next_call(process) &&
                    ptrace(PTRACE_GETREGS, process, nullptr, &after) == 0;

  poke(process, before.rip, static_cast<std::uint64_t>(code));
  ptrace(PTRACE_SETREGS, process, nullptr, &before);
  if (!done || static_cast<std::int64_t>(after.rax) < 0) return std::nullopt;
  return after.rax;
}

}  // namespace

ClockPage::ClockPage() {
  const auto size = static_cast<std::size_t>(&conclave_clock_page_end - &conclave_clock_page);
  id_ = shmget(IPC_PRIVATE, size, 0600);
  void* memory = id_ < 0 ? kNowhere : shmat(id_, nullptr, 0);
  if (id_ >= 0) shmctl(id_, IPC_RMID, nullptr);  // the segment is freed when its last user detaches

  if (memory == kNowhere) {
    id_ = -1;
    alone_ = std::make_unique<Shared>();
    shared_ = alone_.get();
  } else {
    std::memcpy(memory, &conclave_clock_page, size);
    shared_ = new (memory) Shared;
  }
}

ClockPage::~ClockPage() {
  if (id_ >= 0) shmdt(shared_);
}

void ClockPage::begin_step(std::int64_t now) {
  shared_->shown = std::max(shared_->shown, now);
  shared_->looks = 0;
}

std::int64_t ClockPage::epoch() const {
  return shared_->epoch;
}

void ClockPage::set_epoch(std::int64_t epoch) {
  shared_->epoch = epoch;
}

std::int64_t ClockPage::look() {
  return shared_->shown += ++shared_->looks > shared_->quick_looks ? shared_->slow_look : 1;
}

bool ClockPage::install(pid_t process, std::uint64_t vdso) const {
  const std::vector<Replacement> all = replacements();
  const std::optional<std::uint64_t> page = id_ < 0 || all.empty() ? std::nullopt : attach(process, id_);
  if (!page) return false;

  return std::all_of(all.begin(), all.end(), [&](const Replacement& one) {
    const std::uint64_t to = *page + one.by;  // mov $to, %rax; jmp *%rax
    return poke(process, vdso + one.at, 0xb848 | to << 16) && poke(process, vdso + one.at + 8, 0xe0ff0000 | to >> 48);
  });
}

}  // namespace conclave

#endif
