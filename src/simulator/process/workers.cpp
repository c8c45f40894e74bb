#include "simulator/process/workers.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <stdexcept>

#include "simulator/process/child.hpp"

namespace conclave {

namespace {

using Clock = std::chrono::steady_clock;

/// Of what a job prints, the last so many bytes are kept: a crash may have said why.
constexpr std::size_t kErrorsKept = 2048;
/// A job's result is at most so long.
constexpr std::size_t kOutputMax = std::size_t{1} << 30;
constexpr int kLookMs = 200;

/// What a process holds of the machine's memory now.
std::uint64_t resident_bytes(pid_t process) {
  std::uint64_t all_pages = 0, resident_pages = 0;
  std::ifstream(fmt::format("/proc/{}/statm", process)) >> all_pages >> resident_pages;
  return resident_pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

[[noreturn]] void fail(std::string_view what) {
  throw std::runtime_error(fmt::format("cannot {}: {}", what, std::strerror(errno)));
}

/// For what a job returns, and for what it prints: an end to read from, and one to write to.
using Pipes = std::array<std::array<int, 2>, 2>;

}  // namespace

struct Workers::Child {
  std::size_t tag = 0;
  pid_t pid = 0;
  Clock::time_point started;
  bool out_of_memory = false;
  struct Channel {
    int file = -1;
    std::string text;

    /// False at the end.
    bool drain(std::size_t most) {
      char buffer[1 << 16];
      const ssize_t got = ::read(file, buffer, sizeof buffer);
      if (got < 0 && errno == EINTR) return true;
      if (got > 0) text.append(buffer, static_cast<std::size_t>(got));
      if (text.size() > most) text.erase(0, text.size() - most);
      if (got <= 0) close();
      return got > 0;
    }
    void close() {
      if (file >= 0) ::close(file);
      file = -1;
    }
  };
  std::array<Channel, 2> channels;  ///< what the job returns, what it prints

  bool silent() const { return channels[0].file < 0 && channels[1].file < 0; }
};

Workers::Workers(unsigned jobs, std::chrono::nanoseconds limit, std::uint64_t memory_limit_bytes)
    : jobs_(jobs), limit_(limit), memory_limit_bytes_(memory_limit_bytes) {}

Workers::~Workers() {
  for (const auto& child : children_) ::kill(child->pid, SIGKILL);
  std::vector<Ended> nobody_asks;
  for (const auto& child : children_) finish(*child, false, nobody_asks);
}

bool Workers::full() const {
  return children_.size() >= jobs_;
}

bool Workers::idle() const {
  return children_.empty();
}

void Workers::start(std::size_t tag, const Job& job) {
  std::fflush(nullptr);
  Pipes pipes;
  for (auto& ends : pipes)
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) fail("make a pipe");
  auto child = std::make_unique<Child>();
  child->tag = tag;
  child->started = Clock::now();
  const pid_t parent = ::getpid();
  child->pid = ::fork();
  if (child->pid < 0) fail("start a run");
  if (child->pid == 0) {
    for (const auto& other : children_)
      for (auto& channel : other->channels) channel.close();
    for (const auto& ends : pipes) ::close(ends[0]);
    be_child(job, parent, pipes[0][1], pipes[1][1]);
  }
  for (std::size_t i = 0; i < pipes.size(); i++) {
    ::close(pipes[i][1]);
    child->channels[i].file = pipes[i][0];
  }
  children_.push_back(std::move(child));
}

void Workers::begin_again(std::size_t tag) {
  Child& child = *children_.front();
  child.tag = tag;
  child.started = Clock::now();
  child.channels[1].text.clear();
}

std::vector<Workers::Ended> Workers::wait() {
  bool readable = false;
  return wait(-1, readable);
}

std::vector<Workers::Ended> Workers::wait(int file, bool& readable) {
  std::vector<pollfd> waiting;
  for (const auto& child : children_)
    for (const auto& channel : child->channels) waiting.push_back({channel.file, POLLIN, 0});
  waiting.push_back({file, POLLIN, 0});
  if (::poll(waiting.data(), waiting.size(), kLookMs) < 0 && errno != EINTR) fail("wait for a run");
  readable = waiting.back().revents != 0;
  if (memory_limit_bytes_ > 0) look_at_memory();
  std::vector<Ended> ended;
  const Clock::time_point now = Clock::now();
  for (std::size_t i = 0; i < children_.size(); i++) {
    Child& child = *children_[i];
    if (waiting[2 * i].revents != 0) child.channels[0].drain(kOutputMax);
    if (waiting[2 * i + 1].revents != 0) child.channels[1].drain(kErrorsKept);
    const bool late = now - child.started > limit_;
    if (late) ::kill(child.pid, SIGKILL);
    if (late || child.silent()) finish(child, late, ended);
  }
  std::erase_if(children_, [](const auto& child) { return child->pid == 0; });
  return ended;
}

void Workers::interrupt() {
  for (const auto& child : children_) ::kill(child->pid, SIGTERM);
}

void Workers::look_at_memory() {
  const Clock::time_point now = Clock::now();
  if (now - memory_looked_at_ < std::chrono::milliseconds(kLookMs) / 2) return;
  memory_looked_at_ = now;
  for (const auto& child : children_) {
    if (resident_bytes(child->pid) <= memory_limit_bytes_) continue;
    child->out_of_memory = true;
    ::kill(child->pid, SIGKILL);
  }
}

void Workers::finish(Child& child, bool timed_out, std::vector<Ended>& ended) {
  for (auto& channel : child.channels) channel.close();
  int status = 0;
  while (::waitpid(child.pid, &status, 0) < 0 && errno == EINTR) {
  }
  child.pid = 0;
  Ended end{.tag = child.tag, .timed_out = timed_out, .out_of_memory = child.out_of_memory};
  end.wall_time_s = std::chrono::duration<double>(Clock::now() - child.started).count();
  auto& [returned, said] = child.channels;
  if (WIFSIGNALED(status)) {
    end.signalled = true;
    end.interrupted = WTERMSIG(status) == SIGTERM || WTERMSIG(status) == SIGINT || WTERMSIG(status) == SIGHUP;
    end.crash = fmt::format("signal {} ({}){}", WTERMSIG(status), ::strsignal(WTERMSIG(status)),
                            WTERMSIG(status) == SIGKILL ? ", as the system does when memory runs out" : "");
  } else if (returned.text.size() == kOutputMax) {
    end.crash = "its result exceeds the limit of 1 GiB";
  } else if (WEXITSTATUS(status) == 0) {
    end.output = std::move(returned.text);
  } else {  // an exception's text, or somebody called exit()
    end.crash = returned.text.empty() ? fmt::format("exit code {}", WEXITSTATUS(status)) : returned.text;
  }
  if (!end.crash.empty() && returned.text.empty() && !said.text.empty()) end.crash += ": " + said.text;
  while (end.crash.ends_with('\n')) end.crash.pop_back();
  ended.push_back(std::move(end));
}

}  // namespace conclave
