#include "protocols/programs/idle.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <sstream>
#include <string>

namespace conclave {

namespace {

std::string read_small(const char* path) {
  const int fd = open(path, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return {};

  std::string text(4096, '\0');
  const ssize_t got = read(fd, text.data(), text.size());
  close(fd);
  text.resize(got > 0 ? static_cast<std::size_t>(got) : 0);
  return text;
}

template <class Visit>
void each_thread(pid_t pid, Visit&& visit) {
  DIR* folder = opendir(fmt::format("/proc/{}/task", pid).c_str());
  if (!folder) return;
  while (const dirent* entry = readdir(folder))
    if (entry->d_name[0] != '.') visit(static_cast<pid_t>(std::atoi(entry->d_name)));
  closedir(folder);
}

std::uint64_t number_after(const std::string& text, const char* name) {
  const std::size_t at = text.find(name);
  return at == std::string::npos ? 0 : std::strtoull(text.c_str() + at + std::strlen(name), nullptr, 10);
}

}  // namespace

std::vector<pid_t> process_tree(pid_t root) {
  std::vector<pid_t> all{root};
  for (std::size_t i = 0; i < all.size(); i++)
    each_thread(all[i], [&, pid = all[i]](pid_t thread) {
      const std::string children = read_small(fmt::format("/proc/{}/task/{}/children", pid, thread).c_str());
      for (const char* at = children.c_str(); *at;) {
        char* end = nullptr;
        const long child = std::strtol(at, &end, 10);
        if (end == at) break;
        all.push_back(static_cast<pid_t>(child));
        at = end;
      }
    });
  return all;
}

std::chrono::nanoseconds cpu_time(pid_t root) {
  constexpr int kFieldsBeforeTimes = 11;  // counted from the state; then come utime, stime, cutime and cstime
  std::int64_t ticks = 0;
  for (const pid_t pid : process_tree(root)) {
    const std::string stat = read_small(fmt::format("/proc/{}/stat", pid).c_str());
    std::istringstream fields(stat.substr(stat.rfind(')') + 1));
    std::string field;
    for (int i = 0; i < kFieldsBeforeTimes + 4 && fields >> field; i++)
      if (i >= kFieldsBeforeTimes) ticks += std::strtoll(field.c_str(), nullptr, 10);
  }
  return std::chrono::nanoseconds(ticks * (1'000'000'000 / sysconf(_SC_CLK_TCK)));
}

char thread_state(pid_t thread) {
  const std::string stat = read_small(fmt::format("/proc/{}/stat", thread).c_str());
  const std::size_t name_ends = stat.rfind(") ");
  return name_ends == std::string::npos ? '\0' : stat[name_ends + 2];
}

void reap_killed(pid_t process) {
  for (int status = 0;;) {
    const pid_t got = waitpid(process, &status, __WALL | WNOHANG);
    if (got < 0 || (got == process && !WIFSTOPPED(status))) return;

    each_thread(process, [process](pid_t thread) {
      if (thread != process) waitpid(thread, nullptr, __WALL | WNOHANG);
    });
    sched_yield();
  }
}

std::uint64_t idle_stamp(pid_t root) {
  std::uint64_t switches = 0, threads = 0;
  bool all = true;
  for (const pid_t pid : process_tree(root))
    each_thread(pid, [&](pid_t thread) {
      const std::string status = read_small(fmt::format("/proc/{}/task/{}/status", pid, thread).c_str());
      const std::size_t state = status.find("State:\t");
      if (state == std::string::npos) return;
      const char letter = status[state + 7];
      all = all && (letter == 'S' || letter == 'Z' || letter == 'X');
      switches +=
          number_after(status, "\nvoluntary_ctxt_switches:") + number_after(status, "\nnonvoluntary_ctxt_switches:");
      threads++;
    });

  return all ? switches * 1024 + threads + 1 : 0;
}

}  // namespace conclave
