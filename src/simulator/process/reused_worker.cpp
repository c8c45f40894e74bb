#include "simulator/process/reused_worker.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "simulator/process/child.hpp"

namespace conclave {

namespace {

using WorkerClock = std::chrono::steady_clock;

/// A process ends after a job that took more CPU time than this. A new one costs little beside such a job, and the
/// job's memory is returned.
constexpr std::clock_t kSharedJobLongest = CLOCKS_PER_SEC / 4;
/// Bounds the memory that jobs leak.
constexpr std::size_t kJobsOfProcessMax = 1000;

bool wants_process_per_job() {
  const char* value = std::getenv("CONCLAVE_PROCESS_PER_RUN");
  return value && *value != '\0' && std::string_view(value) != "0";
}

/// Runs in the child, and returns the result of its last job.
std::string do_numbered_jobs(const NumberedJobs& jobs, std::size_t number, int socket) {
  const std::size_t most = wants_process_per_job() ? 1 : kJobsOfProcessMax;
  for (std::size_t done = 1;; done++) {
    const std::clock_t before = std::clock();
    std::string result = jobs.job(number);
    const bool was_short = std::clock() - before <= kSharedJobLongest;
    if (!was_short || done == most || !jobs.reusable()) return result;

    const std::size_t size = result.size();
    write_all(socket, std::string(reinterpret_cast<const char*>(&size), sizeof size) + result);
    if (!read_all(socket, &number, sizeof number)) return {};
  }
}

}  // namespace

ReusedWorker::ReusedWorker(const NumberedJobs& jobs)
    : jobs_(jobs), process_(1, jobs.time_limit, jobs.memory_limit_bytes) {}

ReusedWorker::~ReusedWorker() {
  close_socket();
}

Workers::Ended ReusedWorker::run(std::size_t number) {
  const bool fresh = process_.idle();
  Workers::Ended ended = attempt(number);
  return fresh || ended.timed_out || ended.crash.empty() ? std::move(ended) : attempt(number);
}

Workers::Ended ReusedWorker::attempt(std::size_t number) {
  const WorkerClock::time_point started = WorkerClock::now();
  if (process_.idle()) {
    start(number);
  } else {
    process_.begin_again(number);
    ::send(socket_, &number, sizeof number, MSG_NOSIGNAL);  // if the child is gone, wait() says why
  }

  while (true) {
    bool readable = false;
    if (std::vector<Workers::Ended> ended = process_.wait(socket_, readable); !ended.empty()) {
      close_socket();
      return std::move(ended.front());
    }
    if (std::optional<std::string> result = readable ? read_result() : std::nullopt) {
      const std::chrono::duration<double> taken = WorkerClock::now() - started;
      return {.tag = number, .output = std::move(*result), .wall_time_s = taken.count()};
    }
  }
}

void ReusedWorker::start(std::size_t number) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot make a socket");
  socket_ = ends[0];

  try {
    process_.start(number, [&] {
      close_socket();
      return do_numbered_jobs(jobs_, number, ends[1]);
    });
  } catch (...) {
    ::close(ends[1]);
    throw;
  }
  ::close(ends[1]);
}

std::optional<std::string> ReusedWorker::read_result() {
  if (std::size_t size = 0; read_all(socket_, &size, sizeof size)) {
    std::string result(size, '\0');
    if (read_all(socket_, result.data(), size)) return result;
  }
  close_socket();
  return std::nullopt;
}

void ReusedWorker::close_socket() {
  if (socket_ >= 0) ::close(std::exchange(socket_, -1));
}

}  // namespace conclave
