#include "simulator/process/standby.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "simulator/process/interrupt.hpp"

namespace conclave {

namespace {

std::string read_request(int socket) {
  std::string request;
  std::array<char, 4096> buffer{};
  for (;;) {
    const ssize_t got = ::read(socket, buffer.data(), buffer.size());
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return request;
    request.append(buffer.data(), static_cast<std::size_t>(got));
  }
}

}  // namespace

// Unlike a pipe, a socket can be ended while other children hold it, and written to without the risk of SIGPIPE.
Standby::Standby(const std::function<std::string(const std::string&)>& answer) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot make a socket pair");
  socket_ = ends[0];

  worker_.start(0, [&] {
    ::close(ends[0]);
    const std::string request = read_request(ends[1]);
    return request.empty() ? request : answer(request);
  });
  ::close(ends[1]);
}

Standby::~Standby() {
  ::close(socket_);
}

JobResult Standby::ask(const std::string& request) {
  const auto asked = std::chrono::steady_clock::now();
  for (std::string_view rest = request; !rest.empty() && !interrupt_asked;) {
    const ssize_t sent = ::send(socket_, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EINTR) break;  // the fork has died, which wait() reports
    if (sent > 0) rest.remove_prefix(static_cast<std::size_t>(sent));
  }
  ::shutdown(socket_, SHUT_WR);

  std::vector<JobResult> ended;
  while (ended.empty() && !interrupt_asked) ended = worker_.wait();
  JobResult result = ended.empty() ? JobResult{.crash = "interrupted"} : std::move(ended.front());
  result.wall_time_s = std::chrono::duration<double>(std::chrono::steady_clock::now() - asked).count();
  return result;
}

}  // namespace conclave
