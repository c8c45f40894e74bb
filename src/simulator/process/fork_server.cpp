#include "simulator/process/fork_server.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <limits>
#include <optional>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "simulator/process/child.hpp"
#include "simulator/process/interrupt.hpp"

namespace conclave {

namespace {

/// The queue holds work for this time, which is longer than it takes to store results.
constexpr double kAheadSeconds = 0.1;
/// This many job numbers fit into any pipe.
constexpr double kAheadMost = 256;
constexpr int kPatienceMs = 200;
/// This number in the queue ends the server that takes it.
constexpr std::size_t kNoMoreJobs = std::numeric_limits<std::size_t>::max();

/// How a job ended, or why there is none. Its two texts follow.
struct ReportHead {
  std::size_t number, output_bytes, crash_bytes;
  double wall_time_s;
  bool started, signalled, timed_out, out_of_memory, interrupted;
};

void write_report(int file, const Workers::Ended& ended, bool started) {
  const ReportHead head{ended.tag,       ended.output.size(), ended.crash.size(),  ended.wall_time_s, started,
                        ended.signalled, ended.timed_out,     ended.out_of_memory, ended.interrupted};
  write_all(file, std::string(reinterpret_cast<const char*>(&head), sizeof head) + ended.output + ended.crash);
}

/// Returns nothing if the server has died.
std::optional<Workers::Ended> read_report(int file) {
  ReportHead head{};
  if (!read_all(file, &head, sizeof head)) return std::nullopt;

  Workers::Ended ended{head.number,
                       std::string(head.output_bytes, 0),
                       std::string(head.crash_bytes, 0),
                       head.signalled,
                       head.timed_out,
                       head.out_of_memory,
                       head.wall_time_s,
                       head.interrupted};
  if (!read_all(file, ended.output.data(), head.output_bytes) || !read_all(file, ended.crash.data(), head.crash_bytes))
    return std::nullopt;
  if (!head.started) throw std::runtime_error(ended.crash);
  return ended;
}

/// Passes the request to end that has killed a server on to this process. Throws if it died of anything else.
void pass_on_interrupt(pid_t server) {
  siginfo_t death{};
  while (::waitid(P_PID, static_cast<id_t>(server), &death, WEXITED | WNOWAIT) < 0 && errno == EINTR) {
  }

  const int signal = death.si_code == CLD_KILLED ? death.si_status : 0;
  if (!interrupt_asked && (signal == SIGINT || signal == SIGTERM || signal == SIGHUP)) std::raise(signal);
  if (!interrupt_asked) throw std::runtime_error("a process that starts the runs has been killed");
}

/// The preparation can install a handler of SIGINT that exits with a code, which would hide the signal from the parent.
void prepare_server(const ForkServerPool::Work& work) {
  sigset_t interrupt, before;
  ::sigemptyset(&interrupt);
  ::sigaddset(&interrupt, SIGINT);
  ::pthread_sigmask(SIG_BLOCK, &interrupt, &before);

  work.prepare();
  std::signal(SIGINT, SIG_DFL);
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

[[noreturn]] void serve(const ForkServerPool::Work& work, int queue, int reports) {
  try {
    prepare_server(work);
    ReusedWorker worker(work.jobs);
    for (std::size_t number = 0; read_all(queue, &number, sizeof number) && number != kNoMoreJobs;)
      write_report(reports, worker.run(number), true);
  } catch (const std::exception& error) {
    write_report(reports, {.crash = error.what()}, false);
  }
  ::_exit(0);
}

std::array<int, 2> make_pipe() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot make a pipe");
  return ends;
}

}  // namespace

ForkServerPool::ForkServerPool(std::size_t count, const Work& work) : queue_(make_pipe()) {
  std::fflush(nullptr);
  try {
    while (servers_.size() < count) open(work);
  } catch (...) {
    end();
    throw;
  }
}

void ForkServerPool::open(const Work& work) {
  const std::array<int, 2> reports = make_pipe();
  const pid_t parent = ::getpid(), process = ::fork();
  const int error = errno;
  if (process == 0) {
    belong_to(parent);
    for (const ForkServer& other : servers_) ::close(other.reports);
    ::close(reports[0]);
    ::close(queue_[1]);
    serve(work, queue_[0], reports[1]);
  }

  ::close(reports[1]);
  if (process > 0) return servers_.push_back({process, reports[0]});
  ::close(reports[0]);
  throw std::system_error(error, std::generic_category(), "cannot start a process");
}

void ForkServerPool::end() {
  // An idle server waits for its worker, whose CPU time then counts as this process's. A killed server's worker dies
  // too.
  const bool all_done = idle();
  for (const ForkServer& server : servers_) {
    if (all_done) {
      add(kNoMoreJobs);
    } else {
      ::kill(server.process, SIGKILL);
    }
  }

  for (const ForkServer& server : servers_) {
    while (::waitpid(server.process, nullptr, 0) < 0 && errno == EINTR) {
    }
    ::close(server.reports);
  }
  for (const int file : queue_) ::close(file);
}

void ForkServerPool::add(std::size_t number) {
  // A write of this size to a pipe is atomic.
  write_all(queue_[1], {reinterpret_cast<const char*>(&number), sizeof number});
  under_way_++;
}

std::vector<Workers::Ended> ForkServerPool::wait() {
  std::vector<pollfd> files;
  files.reserve(servers_.size());
  for (const ForkServer& server : servers_) files.push_back({server.reports, POLLIN, 0});
  if (::poll(files.data(), files.size(), kPatienceMs) < 0 && errno != EINTR)
    throw std::system_error(errno, std::generic_category(), "cannot wait for a run");

  std::vector<Workers::Ended> ended;
  for (std::size_t i = 0; i < files.size(); i++) {
    if (files[i].revents == 0) continue;
    std::optional<Workers::Ended> report = read_report(files[i].fd);
    if (!report) {
      pass_on_interrupt(servers_[i].process);
      break;
    }

    ended.push_back(std::move(*report));
    under_way_--;
    const double jobs = kAheadSeconds * static_cast<double>(servers_.size()) / ended.back().wall_time_s;
    ahead_ = static_cast<std::size_t>(std::min(jobs, kAheadMost));
  }
  return ended;
}

void run_in_pool(std::size_t count, unsigned parallel, const ForkServerPool::Work& work,
                 const std::function<void(Workers::Ended&&)>& collect) {
  ForkServerPool pool(std::min<std::size_t>(parallel, count), work);
  for (std::size_t next = 0; !interrupt_asked;) {
    for (; next < count && !pool.full(); next++) pool.add(next);
    if (pool.idle()) return;
    for (Workers::Ended& ended : pool.wait()) collect(std::move(ended));
  }
}

}  // namespace conclave
