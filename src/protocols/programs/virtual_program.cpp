#include "protocols/programs/virtual_program.hpp"

#if defined(__linux__) && defined(__x86_64__)

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstddef>
#include <cstring>
#include <fstream>
#include <list>
#include <utility>

#include "core/child_lifetime.hpp"
#include "core/random.hpp"
#include "core/user_error.hpp"
#include "protocols/programs/clock_page.hpp"
#include "protocols/programs/idle.hpp"
#include "protocols/programs/opened_files.hpp"
#include "protocols/programs/process_ids.hpp"

namespace conclave {

namespace {

constexpr std::int64_t kForever = INT64_MAX;
/// After this many non-blocking polls in a row, a thread is made to wait for kShortWait ns. A thread that spins would
/// otherwise stop simulated time.
constexpr unsigned kEmptyPollsMax = 1000;
constexpr std::int64_t kShortWait = 5'000'000;
constexpr std::size_t kRandomBytesMax = 1 << 20;
constexpr unsigned long long kFilesMax = 1 << 20;  ///< the limit on descriptors in a call of select

/// Attempts to find a thread stopped before the simulator sleeps between attempts.
constexpr unsigned kSpinsMax = 256;

/// The system calls by which a program gets time, randomness and its IDs, and those that open files.
constexpr std::array kWatched{SYS_poll,         SYS_ppoll,        SYS_select,    SYS_pselect6,        SYS_epoll_wait,
                              SYS_epoll_pwait,  SYS_epoll_pwait2, SYS_nanosleep, SYS_clock_nanosleep, SYS_clock_gettime,
                              SYS_gettimeofday, SYS_time,         SYS_futex,     SYS_getrandom,       SYS_sched_yield,
                              SYS_open,         SYS_openat,       SYS_readlink,  SYS_readlinkat,      SYS_readv,
                              SYS_getpid,       SYS_gettid,       SYS_getppid};
/// System calls whose first argument is the ID of a process or thread, and those whose second one is.
constexpr std::array kIdFirst{SYS_kill,
                              SYS_tkill,
                              SYS_tgkill,
                              SYS_rt_sigqueueinfo,
                              SYS_rt_tgsigqueueinfo,
                              SYS_getpgid,
                              SYS_setpgid,
                              SYS_getsid,
                              SYS_prlimit64,
                              SYS_pidfd_open,
                              SYS_sched_getaffinity,
                              SYS_sched_setaffinity,
                              SYS_sched_getparam,
                              SYS_sched_setparam,
                              SYS_sched_getscheduler,
                              SYS_sched_setscheduler};
constexpr std::array kIdSecond{SYS_tgkill, SYS_rt_tgsigqueueinfo, SYS_setpgid, SYS_getpriority, SYS_setpriority};

using Filter = std::array<sock_filter, 13 + 2 * (kWatched.size() + kIdFirst.size() + kIdSecond.size())>;
/// The instruction that names a descriptor whose reads are not watched.
constexpr std::size_t kUnwatchedReads = 3;

constexpr Filter make_filter() {
  constexpr sock_filter kStop{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_TRACE};
  constexpr sock_filter kGoOn{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW};
  const auto load = [](std::size_t offset) {
    return sock_filter{BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)};
  };
  const auto equals = [](long value, std::uint8_t skip_if, std::uint8_t skip_if_not) {
    return sock_filter{BPF_JMP | BPF_JEQ | BPF_K, skip_if, skip_if_not, static_cast<std::uint32_t>(value)};
  };

  const sock_filter descriptor = load(offsetof(seccomp_data, args));
  // clang-format off
  Filter filter{load(offsetof(seccomp_data, nr)),
                equals(SYS_read, 0, 4), descriptor, equals(-1, 0, 1), kGoOn, kStop,
                equals(SYS_fcntl, 1, 0), equals(SYS_ioctl, 0, 4), descriptor, equals(STDIN_FILENO, 0, 1), kStop, kGoOn};
  // clang-format on
  std::size_t at = 12;
  const auto watch = [&](const auto& calls) {
    for (const long call : calls) {
      filter[at++] = equals(call, 0, 1);
      filter[at++] = kStop;
    }
  };
  watch(kWatched);
  watch(kIdFirst);
  watch(kIdSecond);
  filter[at] = kGoOn;
  return filter;
}
constinit Filter filter = make_filter();

/// Puts the child under ptrace, traps rdtsc and installs the seccomp filter. Runs between fork and exec.
bool enter_tracing() {
  if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0) return false;
  raise(SIGSTOP);

  prctl(PR_SET_TSC, PR_TSC_SIGSEGV, 0, 0, 0);
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  if (fcntl(STDIN_FILENO, F_GETFL) & O_NONBLOCK) filter[kUnwatchedReads].k = STDIN_FILENO;  // its reads never wait
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

using Registers = user_regs_struct;

bool is_among(const auto& calls, const Registers& all) {
  return std::find(calls.begin(), calls.end(), static_cast<long>(all.orig_rax)) != calls.end();
}

/// Owns a duplicate of another process's file descriptor.
class Borrowed {
 public:
  Borrowed() = default;
  Borrowed(pid_t process, int file) {
    const auto from = static_cast<int>(syscall(SYS_pidfd_open, process, 0));
    if (from < 0) return;
    here_ = static_cast<int>(syscall(SYS_pidfd_getfd, from, file, 0));
    close(from);
  }
  Borrowed(Borrowed&& other) noexcept : here_(std::exchange(other.here_, -1)) {}
  Borrowed& operator=(Borrowed&& other) noexcept {
    std::swap(here_, other.here_);
    return *this;
  }
  ~Borrowed() {
    if (here_ >= 0) close(here_);
  }
  explicit operator bool() const { return here_ >= 0; }
  bool has_something() const {
    pollfd asked{here_, POLLIN, 0};
    return ::poll(&asked, 1, 0) > 0;
  }

 private:
  int here_ = -1;
};

struct Thread {
  enum class State {
    ready,   ///< may run
    input,   ///< blocked on reading the node's input
    futex,   ///< blocked until a futex wake or its deadline
    sleep,   ///< blocked until its deadline
    poll,    ///< blocked in poll, select or epoll; checked again after any activity
    kernel,  ///< waits in a system call that is not watched
    gone,
  };
  pid_t tid = 0;
  pid_t process = 0;
  struct SimulatedIds {
    pid_t thread = 0, process = 0, parent = 0;
  } simulated{};
  State state = State::ready;
  std::int64_t deadline = kForever;
  bool follows_wall = false;   ///< the deadline is a time of the wall clock, so it moves when that clock is set
  std::uint64_t address = 0;   ///< the futex on which it waits
  std::uint32_t expected = 0;  ///< its value when the thread began to wait
  Registers again{};           ///< the registers that repeat its polling call
  Borrowed events{};           ///< its epoll descriptor, if the simulator can poll that without repeating the call
  std::uint64_t asked = 0;     ///< `changes_` at its last poll
  unsigned looks = 0;          ///< its non-blocking polls since it last blocked
  int signal = 0;              ///< to be delivered when it resumes
};

class VirtualProgram final : public Program {
 public:
  explicit VirtualProgram(const ProgramCommand& command)
      : random_(Stream(command.seed, "program")), ids_(command.process_number) {
    start(command, &enter_tracing);
    input_waits_ = !reads_without_waiting();
  }
  ~VirtualProgram() override { end(); }

  Time wakes() const override {
    std::int64_t first = kForever;
    for (const Thread& thread : threads_)
      if (thread.state != Thread::State::gone) first = std::min(first, thread.deadline);
    return first == kForever || ended() ? kNever : Time(Duration(first));
  }

  void set_wall_offset(Duration offset) override {
    const std::int64_t step = kEpoch + nanoseconds(offset) - clock_.epoch();
    clock_.set_epoch(clock_.epoch() + step);
    for (Thread& thread : threads_)
      if (thread.follows_wall && thread.deadline != kForever) thread.deadline -= step;
  }

 protected:
  void attach() override;
  void settle(Time now) override;
  void reap() override;

 private:
  using State = Thread::State;
  /// The source from which a descriptor reads.
  enum class Source { input, random, other };

  /// Converts an address in the traced process to the pointer that the kernel expects. It is never dereferenced here.
  static void* there(std::uint64_t address) {
    return reinterpret_cast<void*>(address);  // NOLINT(performance-no-int-to-ptr)
  }
  bool get(const Thread& thread, std::uint64_t address, void* to, std::size_t bytes) const {
    const iovec mine{to, bytes}, its{there(address), bytes};
    return process_vm_readv(thread.tid, &mine, 1, &its, 1, 0) == static_cast<ssize_t>(bytes);
  }
  bool put(const Thread& thread, std::uint64_t address, const void* from, std::size_t bytes) const {
    const iovec mine{const_cast<void*>(from), bytes}, its{there(address), bytes};
    return process_vm_writev(thread.tid, &mine, 1, &its, 1, 0) == static_cast<ssize_t>(bytes);
  }
  struct Memory {
    std::uint64_t address;
    std::string bytes;
  };
  bool put(const Thread& thread, const Memory& part) const {
    return put(thread, part.address, part.bytes.data(), part.bytes.size());
  }
  Memory memory(const Thread& thread, std::uint64_t address, std::size_t bytes) const {
    Memory part{address, std::string(bytes, '\0')};
    get(thread, address, part.bytes.data(), bytes);
    return part;
  }
  static Registers registers(const Thread& thread) {
    Registers all{};
    ptrace(PTRACE_GETREGS, thread.tid, nullptr, &all);
    return all;
  }
  static void set(const Thread& thread, const Registers& all) { ptrace(PTRACE_SETREGS, thread.tid, nullptr, &all); }
  /// Skips a system call that is about to begin, and makes it return `value`.
  static void answer(const Thread& thread, Registers all, std::int64_t value) {
    all.orig_rax = ~0ull;
    all.rax = static_cast<std::uint64_t>(value);
    set(thread, all);
  }

  /// Reads a timespec from the program, in ns. Returns kForever if it is null, unreadable or too large.
  std::int64_t span(const Thread& thread, std::uint64_t address) const {
    timespec given{};
    if (address == 0 || !get(thread, address, &given, sizeof given)) return kForever;
    return given.tv_sec > kForever / kSecond / 4 ? kForever : given.tv_sec * kSecond + given.tv_nsec;
  }
  std::int64_t after(std::int64_t span) const { return span == kForever ? kForever : now_ + span; }
  /// Converts a deadline on the program's wall clock (`of_day`) or monotonic clock to simulated time.
  std::int64_t until(std::int64_t shown, bool of_day) const {
    return shown == kForever ? kForever : std::max<std::int64_t>(0, shown - (of_day ? clock_.epoch() : kBooted));
  }

  void wake(Thread& thread) {
    thread.state = State::ready;
    thread.deadline = kForever;
    thread.follows_wall = false;
    ready_.push_back(&thread);
  }
  void wait(Thread& thread, State state, std::int64_t deadline) {
    thread.state = state;
    thread.deadline = deadline;
    if (state == State::sleep || state == State::futex) thread.looks = 0;
  }

  std::optional<int> next_stop(Thread& thread);
  void collect_ended_threads(const Thread& thread);
  void resume(Thread& thread);
  bool handle_stop(Thread& thread, int status);
  void leave(Thread& thread, int status);
  bool call(Thread& thread);
  Source source_of(const Thread& thread, std::uint64_t descriptor) const;
  bool call_read(Thread& thread, const Registers& all);
  void answer_randomly(const Thread& thread, const Registers& all, std::uint64_t address, std::size_t count);
  bool complete_call(Thread& thread);
  bool call_with_id(Thread& thread, const Registers& all);
  bool call_with_path(Thread& thread, const Registers& all);
  void report_open(const Thread& thread, int folder, std::filesystem::path file, std::uint64_t flags) const;
  bool call_clock(Thread& thread, const Registers& all);
  bool call_sleep(Thread& thread, const Registers& all);
  bool call_futex(Thread& thread, const Registers& all);
  bool call_poll(Thread& thread, const Registers& all);
  std::int64_t poll_span(const Thread& thread, const Registers& all) const;
  bool poll_once(Thread& thread, const Registers& all);
  std::int64_t wake_waiters(const Thread& waker, const Registers& all, std::uint64_t address, std::int64_t most);
  bool read_counter(Thread& thread);
  void patch_after_exec(const Thread& thread);
  void wake_due();
  void wake_reader();
  bool repeat_polls();
  bool check_kernel_waits();

  std::list<Thread> threads_;  ///< in the order in which they were made
  std::deque<Thread*> ready_;
  Random random_;
  ProcessIds ids_;
  std::int64_t now_ = 0;
  ClockPage clock_;
  bool input_waits_ = true;    ///< the input is in blocking mode
  std::uint64_t changes_ = 1;  ///< incremented whenever a polling thread might find a new event
};

/// Sets up tracing, and runs the child until its exec.
void VirtualProgram::attach() {
  int status = 0;
  waitpid(pid_, &status, __WALL);

  const pid_t id = ids_.add(pid_);
  threads_.push_back({.tid = pid_, .process = pid_, .simulated = {id, id, ProcessIds::kSimulator}});
  if (!WIFSTOPPED(status)) return leave(threads_.front(), status);

  ptrace(PTRACE_SETOPTIONS, pid_, nullptr,
         PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC |
             PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL);
  for (;;) {
    ptrace(PTRACE_CONT, pid_, nullptr, nullptr);
    if (waitpid(pid_, &status, __WALL) != pid_ || !WIFSTOPPED(status)) return leave(threads_.front(), status);
    if (status >> 16 == PTRACE_EVENT_EXEC) break;
  }

  patch_after_exec(threads_.front());
  ready_.push_back(&threads_.front());
}

void VirtualProgram::settle(Time now) {
  now_ = nanoseconds(now);
  clock_.begin_step(now_);
  changes_++;
  while (!stop_if_overdue()) {
    feed();
    wake_due();
    wake_reader();
    if (ready_.empty() && !check_kernel_waits() && !repeat_polls()) {
      if (drain()) continue;  // a thread may have been blocked on a full output pipe
      threads_.remove_if([](const Thread& thread) { return thread.state == State::gone; });
      return;
    }

    if (ready_.empty()) continue;
    Thread& next = *ready_.front();
    ready_.pop_front();
    if (next.state == State::ready) resume(next);
  }
}

void VirtualProgram::wake_due() {
  for (Thread& thread : threads_) {
    if (thread.deadline > now_ || thread.state == State::ready || thread.state == State::poll) continue;
    if (thread.state == State::futex) answer(thread, registers(thread), -ETIMEDOUT);
    wake(thread);
  }
}

/// Wakes the first thread that is blocked on input, if there is unread input.
void VirtualProgram::wake_reader() {
  const auto reader =
      std::find_if(threads_.begin(), threads_.end(), [](const Thread& it) { return it.state == State::input; });
  if (reader != threads_.end() && !has_read_all_input()) wake(*reader);
}

/// Repeats the polls of blocked threads after any activity, or at their deadlines. Returns true if a thread progressed.
bool VirtualProgram::repeat_polls() {
  for (Thread& thread : threads_) {
    if (thread.state != State::poll || (thread.asked == changes_ && thread.deadline > now_)) continue;
    if (thread.events) {
      thread.asked = changes_;
      const bool found = thread.events.has_something();
      if (!found && thread.deadline > now_) continue;
      if (!found) answer(thread, registers(thread), 0);
      thread.events = {};
      wake(thread);
      return true;
    }

    const std::uint64_t before = changes_;
    const std::int64_t deadline = thread.deadline;
    set(thread, thread.again);
    thread.state = State::ready;
    thread.deadline = deadline;
    resume(thread);

    // A poll that finds nothing causes one stop. More stops mean that the thread has worked, even if it now waits
    // again.
    if (changes_ != before + 1 || thread.state != State::poll || thread.deadline != deadline) return true;
    thread.asked = changes_ = before;  // an empty poll is no activity for the other threads
  }
  return !ready_.empty();
}

/// Checks the threads that are blocked in unwatched system calls. Returns true if any has continued.
bool VirtualProgram::check_kernel_waits() {
  bool any = false;
  for (Thread& thread : threads_) {
    if (thread.state != State::kernel) continue;
    const std::optional<int> status = next_stop(thread);
    if (!status) continue;
    any = true;
    changes_++;
    thread.state = State::ready;
    if (handle_stop(thread, *status)) ready_.push_back(&thread);
  }
  return any;
}

/// Waits for the thread's next ptrace stop, and returns its status. Returns nothing if the thread blocks in the kernel,
/// is gone, or exceeds the time limit.
std::optional<int> VirtualProgram::next_stop(Thread& thread) {
  int asleep = 0;
  for (unsigned looks = 1;; looks++) {
    int status = 0;
    const pid_t got = waitpid(thread.tid, &status, __WALL | WNOHANG);
    if (got == thread.tid) return status;
    if (got < 0) {
      thread.state = State::gone;
      return std::nullopt;
    }

    if (looks < kSpinsMax) {
      sched_yield();
    } else {
      usleep(50);
    }

    if (looks % 16 != 0) continue;
    const char state = thread_state(thread.tid);
    asleep = state == 'S' ? asleep + 1 : 0;
    if (asleep == 3) return std::nullopt;
    if (state == 'Z') collect_ended_threads(thread);
    if (stop_if_overdue()) return std::nullopt;
  }
}

/// Reaps the process's other threads that have exited, because the kernel reports its end only after theirs. It waits
/// only for zombies, so that it consumes no stop that next_stop() needs.
void VirtualProgram::collect_ended_threads(const Thread& thread) {
  for (Thread& other : threads_) {
    if (&other == &thread || other.process != thread.process || other.state == State::gone) continue;
    if (thread_state(other.tid) == 'Z' && waitpid(other.tid, nullptr, __WALL | WNOHANG) == other.tid)
      other.state = State::gone;
  }
}

/// Runs a thread until it blocks.
void VirtualProgram::resume(Thread& thread) {
  for (;;) {
    const int signal = std::exchange(thread.signal, 0);
    if (ptrace(PTRACE_CONT, thread.tid, nullptr, static_cast<std::uintptr_t>(signal)) != 0 && errno == ESRCH &&
        thread_state(thread.tid) == 0) {
      thread.state = State::gone;
      return;
    }

    const std::optional<int> status = next_stop(thread);
    if (ended() || thread.state == State::gone) return;
    changes_++;
    if (!status) return wait(thread, State::kernel, kForever);
    if (!handle_stop(thread, *status) || stop_if_overdue()) return;
  }
}

/// Handles a status from waitpid. Returns true if the thread can continue immediately.
bool VirtualProgram::handle_stop(Thread& thread, int status) {
  if (!WIFSTOPPED(status)) {
    leave(thread, status);
    return false;
  }

  switch (const int event = status >> 16) {
    case PTRACE_EVENT_SECCOMP: return call(thread);
    case PTRACE_EVENT_EXEC: patch_after_exec(thread); return true;
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK:
    case PTRACE_EVENT_VFORK: {
      unsigned long child = 0;
      ptrace(PTRACE_GETEVENTMSG, thread.tid, nullptr, &child);
      int first = 0;
      waitpid(static_cast<pid_t>(child), &first, __WALL);
      const auto id = static_cast<pid_t>(child);
      const pid_t simulated = ids_.add(id);

      if (event == PTRACE_EVENT_CLONE)
        threads_.push_back({id, thread.process, {simulated, thread.simulated.process, thread.simulated.parent}});
      else
        threads_.push_back({id, id, {simulated, simulated, thread.simulated.process}});
      ready_.push_back(&threads_.back());

      if (event != PTRACE_EVENT_VFORK) return true;
      ptrace(PTRACE_CONT, thread.tid, nullptr, nullptr);  // the parent blocks until the child calls exec
      wait(thread, State::kernel, kForever);
      return false;
    }
    default: break;
  }

  const int signal = WSTOPSIG(status);
  if (signal == SIGSEGV && read_counter(thread)) return true;
  if (signal != SIGTRAP && signal != (SIGTRAP | 0x80) && status >> 16 == 0) thread.signal = signal;
  return true;
}

void VirtualProgram::leave(Thread& thread, int status) {
  thread.state = State::gone;
  thread.deadline = kForever;
  ids_.remove(thread.simulated.thread);
  if (thread.tid == pid_) return note_end(status);

  for (Thread& other : threads_) {  // the kernel signals a thread's exit by changing a futex
    std::uint32_t value = 0;
    if (other.state == State::futex && get(other, other.address, &value, sizeof value) && value != other.expected)
      wake(other);
  }
}

/// Handles a watched system call at its entry. Returns true if the thread can continue immediately.
bool VirtualProgram::call(Thread& thread) {
  const Registers all = registers(thread);
  switch (static_cast<long>(all.orig_rax)) {
    case SYS_clock_gettime:
    case SYS_gettimeofday:
    case SYS_time: return call_clock(thread, all);
    case SYS_nanosleep:
    case SYS_clock_nanosleep: return call_sleep(thread, all);
    case SYS_futex: return call_futex(thread, all);
    case SYS_open:
    case SYS_openat:
    case SYS_readlink:
    case SYS_readlinkat: return call_with_path(thread, all);
    case SYS_sched_yield:
      answer(thread, all, 0);
      ready_.push_back(&thread);
      return false;
    case SYS_getrandom: answer_randomly(thread, all, all.rdi, all.rsi); return true;
    case SYS_getpid: answer(thread, all, thread.simulated.process); return true;
    case SYS_gettid: answer(thread, all, thread.simulated.thread); return true;
    case SYS_getppid: answer(thread, all, thread.simulated.parent); return true;
    case SYS_fcntl:
      if (all.rsi == F_SETFL && source_of(thread, all.rdi) == Source::input) input_waits_ = (all.rdx & O_NONBLOCK) == 0;
      return true;
    case SYS_ioctl:
      if (int without = 0; all.rsi == FIONBIO && source_of(thread, all.rdi) == Source::input &&
                           get(thread, all.rdx, &without, sizeof without))
        input_waits_ = !without;
      return true;
    case SYS_read:
    case SYS_readv: return call_read(thread, all);
    default:
      return is_among(kIdFirst, all) || is_among(kIdSecond, all) ? call_with_id(thread, all) : call_poll(thread, all);
  }
}

/// In a pipeline, descriptor 0 of most processes is not the node's input.
VirtualProgram::Source VirtualProgram::source_of(const Thread& thread, std::uint64_t descriptor) const {
  struct stat file {};
  if (stat(fmt::format("/proc/{}/fd/{}", thread.tid, static_cast<int>(descriptor)).c_str(), &file) != 0)
    return Source::other;
  if (S_ISCHR(file.st_mode) && (file.st_rdev == makedev(1, 8) || file.st_rdev == makedev(1, 9))) return Source::random;
  return static_cast<int>(descriptor) == STDIN_FILENO && is_input(file) ? Source::input : Source::other;
}

bool VirtualProgram::call_read(Thread& thread, const Registers& all) {
  const Source source = source_of(thread, all.rdi);
  if (source == Source::random) {
    if (all.orig_rax == SYS_read) {
      answer_randomly(thread, all, all.rsi, all.rdx);
      return true;
    }

    iovec first{};  // a read may be short, so only the first buffer that is not empty is filled
    for (std::uint64_t i = 0; i < std::min<std::uint64_t>(all.rdx, IOV_MAX) && first.iov_len == 0; i++)
      get(thread, all.rsi + i * sizeof first, &first, sizeof first);
    answer_randomly(thread, all, reinterpret_cast<std::uint64_t>(first.iov_base), first.iov_len);
    return true;
  }

  if (source == Source::other || !has_read_all_input()) return true;
  if (!input_waits_ && (++thread.looks <= kEmptyPollsMax || !ready_.empty())) return true;
  wait(thread, State::input, input_waits_ ? kForever : now_ + kShortWait);
  return false;
}

void VirtualProgram::answer_randomly(const Thread& thread, const Registers& all, std::uint64_t address,
                                     std::size_t count) {
  std::string bytes(std::min(count, kRandomBytesMax), '\0');
  for (char& byte : bytes) byte = static_cast<char>(random_.next());
  answer(thread, all,
         put(thread, address, bytes.data(), bytes.size()) ? static_cast<std::int64_t>(bytes.size()) : -EFAULT);
}

/// Lets the system call run to its end. Returns false if the thread has ended or blocks in it.
bool VirtualProgram::complete_call(Thread& thread) {
  ptrace(PTRACE_SYSCALL, thread.tid, nullptr, nullptr);
  const std::optional<int> status = next_stop(thread);
  if (ended() || thread.state == State::gone) return false;

  if (!status) {
    wait(thread, State::kernel, kForever);
    return false;
  }
  if (!WIFSTOPPED(*status)) {
    leave(thread, *status);
    return false;
  }
  return true;
}

/// The kernel gets real IDs. The registers are restored afterwards, because the caller may rely on their values.
bool VirtualProgram::call_with_id(Thread& thread, const Registers& all) {
  Registers changed = all;
  const auto translate = [this](auto& argument) {
    const auto id = static_cast<pid_t>(argument);
    if (ids_.real(id) != id) argument = static_cast<std::uint64_t>(ids_.real(id));
  };

  if (is_among(kIdFirst, all)) translate(changed.rdi);
  if (is_among(kIdSecond, all)) translate(changed.rsi);
  if (changed.rdi == all.rdi && changed.rsi == all.rsi) return true;

  set(thread, changed);
  if (!complete_call(thread)) return false;

  changed = registers(thread);
  changed.rdi = all.rdi;
  changed.rsi = all.rsi;
  set(thread, changed);
  return true;
}

bool VirtualProgram::call_with_path(Thread& thread, const Registers& all) {
  constexpr std::size_t kPageBytes = 4096;
  const bool relative_to_folder = all.orig_rax == SYS_openat || all.orig_rax == SYS_readlinkat;
  const std::uint64_t address = relative_to_folder ? all.rsi : all.rdi;

  std::string path;
  while (path.find('\0') == std::string::npos && path.size() < PATH_MAX) {  // the next page may not be mapped
    const std::uint64_t from = address + path.size();
    path += memory(thread, from, kPageBytes - from % kPageBytes).bytes;
  }
  path = path.substr(0, path.find('\0'));

  // The JVM locks a file there that is named after its process ID. Concurrent runs with one seed would collide.
  if (path.starts_with("/tmp/hsperfdata_")) {
    answer(thread, all, -EACCES);
    return true;
  }

  if (all.orig_rax == SYS_open) report_open(thread, AT_FDCWD, path, all.rsi);
  if (all.orig_rax == SYS_openat) report_open(thread, static_cast<int>(all.rdi), path, all.rdx);

  const std::string real = path.starts_with("/proc/") ? ids_.real_path(path) : path;
  if (real == path || !put(thread, address, real.c_str(), real.size() + 1)) return true;
  if (!complete_call(thread)) return false;
  put(thread, address, path.c_str(), path.size() + 1);
  return true;
}

/// The path is relative to the program's open folder `folder`.
void VirtualProgram::report_open(const Thread& thread, int folder, std::filesystem::path file,
                                 std::uint64_t flags) const {
  if (!on_program_opens_file || (flags & (O_DIRECTORY | O_PATH)) != 0) return;
  std::error_code failed;
  if (file.is_relative()) {
    const std::string link = folder == AT_FDCWD ? "cwd" : fmt::format("fd/{}", folder);
    file = std::filesystem::read_symlink(fmt::format("/proc/{}/{}", thread.tid, link), failed) / file;
  }
  if (!failed) on_program_opens_file(file, (flags & O_ACCMODE) != O_RDONLY || (flags & O_CREAT) != 0);
}

bool VirtualProgram::call_clock(Thread& thread, const Registers& all) {
  const std::int64_t shown = clock_.look();
  const std::int64_t of_day = clock_.epoch() + shown;

  if (all.orig_rax == SYS_time) {
    const std::int64_t value = of_day / kSecond;
    if (all.rdi != 0) put(thread, all.rdi, &value, sizeof value);
    answer(thread, all, value);
    return true;
  }

  if (all.orig_rax == SYS_gettimeofday) {
    const timeval value{of_day / kSecond, of_day % kSecond / 1000};
    if (all.rdi != 0) put(thread, all.rdi, &value, sizeof value);
    answer(thread, all, 0);
    return true;
  }

  const bool day = all.rdi == CLOCK_REALTIME || all.rdi == CLOCK_REALTIME_COARSE || all.rdi == CLOCK_TAI;
  const std::int64_t read = day ? of_day : kBooted + shown;
  const timespec value{read / kSecond, read % kSecond};
  put(thread, all.rsi, &value, sizeof value);
  answer(thread, all, 0);
  return true;
}

bool VirtualProgram::call_sleep(Thread& thread, const Registers& all) {
  std::int64_t deadline = 0;
  if (all.orig_rax == SYS_nanosleep) {
    deadline = after(span(thread, all.rdi));
  } else {
    const std::int64_t given = span(thread, all.rdx);
    thread.follows_wall = (all.rsi & TIMER_ABSTIME) != 0 && all.rdi == CLOCK_REALTIME;
    deadline = all.rsi & TIMER_ABSTIME ? until(given, thread.follows_wall) : after(given);
  }

  answer(thread, all, 0);
  wait(thread, State::sleep, deadline);
  return false;
}

bool VirtualProgram::call_futex(Thread& thread, const Registers& all) {
  const auto operation = static_cast<int>(all.rsi) & FUTEX_CMD_MASK;
  if (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) {
    std::uint32_t value = 0;
    get(thread, all.rdi, &value, sizeof value);
    if (value != static_cast<std::uint32_t>(all.rdx)) {
      answer(thread, all, -EAGAIN);
      return true;
    }

    const std::int64_t given = span(thread, all.r10);
    thread.address = all.rdi;
    thread.expected = value;
    thread.follows_wall = operation == FUTEX_WAIT_BITSET && (all.rsi & FUTEX_CLOCK_REALTIME) != 0;
    answer(thread, all, 0);
    wait(thread, State::futex, operation == FUTEX_WAIT ? after(given) : until(given, all.rsi & FUTEX_CLOCK_REALTIME));
    return false;
  }

  if (operation == FUTEX_WAKE || operation == FUTEX_WAKE_BITSET) {
    answer(thread, all, wake_waiters(thread, all, all.rdi, static_cast<std::int32_t>(all.rdx)));
    return true;
  }

  // The other operations wake some waiters and requeue others. Waking all is safe, because futexes allow spurious
  // wake-ups.
  const std::int64_t woken = wake_waiters(thread, all, all.rdi, INT32_MAX);
  if (operation == FUTEX_REQUEUE || operation == FUTEX_CMP_REQUEUE) {
    answer(thread, all, woken);
    return true;
  }
  wake_waiters(thread, all, all.r8, INT32_MAX);
  return true;
}

std::int64_t VirtualProgram::wake_waiters(const Thread& waker, const Registers& all, std::uint64_t address,
                                          std::int64_t most) {
  std::int64_t woken = 0;
  for (Thread& thread : threads_) {
    if (woken >= most || thread.state != State::futex || thread.address != address) continue;
    if ((all.rsi & FUTEX_PRIVATE_FLAG) != 0 && thread.process != waker.process) continue;
    wake(thread);
    woken++;
  }
  return woken;
}

/// The timeout of a call of poll, select or epoll, in ns.
std::int64_t VirtualProgram::poll_span(const Thread& thread, const Registers& all) const {
  const auto milliseconds = [](std::uint64_t value) {
    return static_cast<std::int32_t>(value) < 0 ? kForever : static_cast<std::int32_t>(value) * (kSecond / 1000);
  };
  switch (static_cast<long>(all.orig_rax)) {
    case SYS_poll: return milliseconds(all.rdx);
    case SYS_epoll_wait:
    case SYS_epoll_pwait: return milliseconds(all.r10);
    case SYS_epoll_pwait2: return span(thread, all.r10);
    case SYS_ppoll: return span(thread, all.rdx);
    case SYS_select: {
      const std::int64_t given = span(thread, all.r8);  // a timeval, whose fraction is in microseconds
      return given == kForever ? kForever : given / kSecond * kSecond + given % kSecond * 1000;
    }
    default: return span(thread, all.r8);
  }
}

bool VirtualProgram::call_poll(Thread& thread, const Registers& all) {
  std::int64_t given = poll_span(thread, all);
  if (given != 0) {
    thread.looks = 0;
  } else if (!ready_.empty()) {
    ready_.push_back(&thread);  // yield, because another thread may produce the awaited event
    return false;
  } else if (++thread.looks <= kEmptyPollsMax) {
    return true;
  } else {
    given = kShortWait;
  }

  if (thread.deadline == kForever) thread.deadline = after(given);
  const bool epoll = all.orig_rax != SYS_poll && all.orig_rax != SYS_ppoll && all.orig_rax != SYS_select &&
                     all.orig_rax != SYS_pselect6;
  if (epoll) thread.events = Borrowed(thread.process, static_cast<int>(all.rdi));
  if (!thread.events) return poll_once(thread, all);

  if (!thread.events.has_something()) {
    thread.asked = changes_;
    wait(thread, State::poll, thread.deadline);
    return false;
  }

  thread.events = {};
  thread.deadline = kForever;
  return true;
}

/// Executes a polling call with a timeout of 0. If it finds nothing, the thread waits in simulated time. Returns true
/// if the thread can continue immediately.
bool VirtualProgram::poll_once(Thread& thread, const Registers& all) {
  constexpr std::uint64_t kBelowStack = 256;  // beyond the red zone of the stack
  std::vector<Memory> sets;                   // copies of the descriptor sets, which select overwrites
  Registers once = all;
  std::optional<Memory> spare;  // the stack bytes that the zero timeout overwrites
  const auto point_to_nothing = [&](auto& argument) {
    spare = memory(thread, all.rsp - kBelowStack, sizeof(timespec));
    argument = spare->address;
    put(thread, {spare->address, std::string(sizeof(timespec), '\0')});
  };

  switch (static_cast<long>(all.orig_rax)) {
    case SYS_poll: once.rdx = 0; break;
    case SYS_epoll_wait:
    case SYS_epoll_pwait: once.r10 = 0; break;
    case SYS_epoll_pwait2: point_to_nothing(once.r10); break;
    case SYS_ppoll: point_to_nothing(once.rdx); break;
    default:
      point_to_nothing(once.r8);
      for (const std::uint64_t set : {all.rsi, all.rdx, all.r10})
        if (set != 0) sets.push_back(memory(thread, set, (std::min(all.rdi, kFilesMax) + 63) / 64 * 8));
  }

  set(thread, once);
  if (!complete_call(thread)) return false;
  if (spare) put(thread, *spare);

  const Registers found = registers(thread);
  Registers back = all;
  back.rax = found.rax;
  back.rip = found.rip;
  back.rcx = found.rcx;
  back.r11 = found.r11;
  back.orig_rax = ~0ull;
  if (found.rax != 0 || thread.deadline <= now_) {
    thread.deadline = kForever;
    set(thread, back);
    return true;
  }

  for (const Memory& files : sets) put(thread, files);
  thread.again = back;
  thread.again.rip -= 2;  // the instruction that made the call
  thread.again.rax = all.orig_rax;
  thread.asked = changes_;
  wait(thread, State::poll, thread.deadline);
  return false;
}

/// Emulates rdtsc and rdtscp, which programs use as a clock or a random seed. Returns false if another instruction
/// caused the fault.
bool VirtualProgram::read_counter(Thread& thread) {
  Registers all = registers(thread);
  std::uint8_t code[3] = {};
  get(thread, all.rip, code, sizeof code);
  const bool with_processor = code[0] == 0x0f && code[1] == 0x01 && code[2] == 0xf9;
  if (!with_processor && (code[0] != 0x0f || code[1] != 0x31)) return false;

  const auto value = static_cast<std::uint64_t>(kBooted + clock_.look());
  all.rip += with_processor ? 3 : 2;
  all.rax = value & 0xffffffff;
  all.rdx = value >> 32;
  if (with_processor) all.rcx = 0;
  set(thread, all);
  return true;
}

/// Patches the auxiliary vector after an exec. It replaces the 16 bytes of AT_RANDOM, and redirects the vDSO's clocks
/// to the ClockPage. If that fails it hides the vDSO, so that the program reads clocks with system calls.
void VirtualProgram::patch_after_exec(const Thread& thread) {
  if (std::error_code failed; on_program_opens_file)
    on_program_opens_file(std::filesystem::read_symlink(fmt::format("/proc/{}/exe", thread.tid), failed), false);

  std::uint64_t at = registers(thread).rsp, word = 0;
  get(thread, at, &word, sizeof word);
  at += 8 * (word + 2);  // skip argc, argv and its terminating null
  do {                   // skip the environment and its terminating null
    if (!get(thread, at, &word, sizeof word)) return;
    at += 8;
  } while (word != 0);

  for (;; at += 16) {
    std::uint64_t pair[2] = {};
    if (!get(thread, at, pair, sizeof pair) || pair[0] == AT_NULL) return;
    if (pair[0] == AT_SYSINFO_EHDR && !clock_.install(thread.tid, pair[1])) {
      pair[0] = AT_IGNORE;
      put(thread, at, pair, sizeof pair);
    } else if (pair[0] == AT_RANDOM) {
      const std::uint64_t words[2] = {random_.next(), random_.next()};
      put(thread, pair[1], words, sizeof words);
    }
  }
}

void VirtualProgram::reap() {
  // In reverse order, because a process's main thread can only be reaped last.
  for (auto thread = threads_.rbegin(); thread != threads_.rend(); ++thread) {
    if (thread->state == State::gone) continue;
    kill(thread->tid, SIGKILL);  // it may have left the process group
    reap_killed(thread->tid);
    thread->state = State::gone;
  }
}

}  // namespace

bool can_simulate_time() {
  static const bool can = [] {
    const pid_t parent = getpid(), child = fork();
    if (child == 0) {
      die_with_parent(parent);
      _exit(enter_tracing() ? 0 : 1);
    }

    int status = 0;
    if (child < 0 || waitpid(child, &status, __WALL) != child) return false;
    if (WIFSTOPPED(status)) {
      ptrace(PTRACE_CONT, child, nullptr, nullptr);
      waitpid(child, &status, __WALL);
    }
    return WIFEXITED(status) && WEXITSTATUS(status) == 0;
  }();
  return can;
}

std::unique_ptr<Program> start_virtual_program(const ProgramCommand& command) {
  return std::make_unique<VirtualProgram>(command);
}

}  // namespace conclave

#else

#include "core/user_error.hpp"

namespace conclave {

bool can_simulate_time() {
  return false;
}
std::unique_ptr<Program> start_virtual_program(const ProgramCommand&) {
  throw UserError("simulated time for programs needs Linux on x86-64");
}

}  // namespace conclave

#endif
