#include "protocols/programs/program.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <iterator>

#include "core/child_lifetime.hpp"
#include "core/machine_fault.hpp"
#include "core/user_error.hpp"
#include "protocols/programs/idle.hpp"

extern char** environ;

namespace conclave {

namespace {

constexpr int kPipeBytes = 1 << 20;

/// Environment variables that make language runtimes deterministic. The user's settings take precedence.
constexpr std::string_view kDeterministicRuntimes[] = {"PYTHONHASHSEED=0", "GOMAXPROCS=1", "GODEBUG=asyncpreemptoff=1"};

constexpr Duration kBusyCheckEvery = std::chrono::milliseconds(100);
/// Ends a step in which the program neither computes nor waits for the simulator, for example on a hung file system.
constexpr int kBusyChecksMax = 6000;

Duration machine_time() {
  return std::chrono::steady_clock::now().time_since_epoch();
}

std::vector<std::string> environment_of(const ProgramCommand& command, const std::string& mark) {
  std::vector<std::string> all(command.environment);
  const auto add = [&all](std::string_view entry) {
    const std::string_view name = entry.substr(0, entry.find('=') + 1);
    if (std::none_of(all.begin(), all.end(), [name](const std::string& known) { return known.starts_with(name); }))
      all.emplace_back(entry);
  };

  add(mark);
  for (char** entry = environ; *entry; entry++) add(*entry);
  for (const std::string_view entry : kDeterministicRuntimes) add(entry);
  return all;
}

std::vector<char*> pointers(std::vector<std::string>& words) {
  std::vector<char*> all;
  all.reserve(words.size() + 1);
  for (std::string& word : words) all.push_back(word.data());
  all.push_back(nullptr);
  return all;
}

/// True if the file is a Go executable. Those get a non-blocking input pipe, on which a read occupies no thread. With a
/// blocking pipe the program would look idle while it still has work. Other runtimes cannot read a non-blocking pipe.
bool is_go(const std::string& file) {
  std::ifstream in(file, std::ios::binary);
  char magic[4] = {};
  if (!in.read(magic, sizeof magic) || std::string_view(magic + 1, 3) != "ELF") return false;

  // The marker that Go's linker writes follows the byte 0xff. The whole file would be most of a small run's memory.
  for (std::string piece; std::getline(in, piece, '\xff');)
    if (piece.find("Go buildinf:") != std::string::npos) return true;
  return false;
}

struct Pipe {
  int out = -1, in = -1;
  Pipe() {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0)
      throw MachineFault(fmt::format("cannot make a pipe to a program: {}", std::strerror(errno)));
    out = ends[0];
    in = ends[1];
  }
};

}  // namespace

Program::~Program() {
  for (const int end : {input_, output_.fd, log_.fd})
    if (end >= 0) close(end);
}

void Program::start(const ProgramCommand& command, Prepare prepare) {
  folder_ = command.folder;
  mark_ = "CONCLAVE_NODE=" + folder_->path().native();
  busy_limit_ = command.busy_limit;
  std::vector<std::string> words(command.words), environment = environment_of(command, mark_);
  const std::vector<char*> argv = pointers(words), envp = pointers(environment);

  const Pipe input, output, log, failure;
  fstat(input.in, &input_id_);
  fcntl(input.in, F_SETPIPE_SZ, kPipeBytes);
  fcntl(output.in, F_SETPIPE_SZ, kPipeBytes);
  reads_without_waiting_ = is_go(words[0]);
  if (reads_without_waiting_) fcntl(input.out, F_SETFL, O_NONBLOCK);

  signal(SIGPIPE, SIG_IGN);
  prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);  // adopt orphaned descendants, so that end() finds them
  const pid_t parent = getpid();
  pid_ = fork();
  if (pid_ == 0) {  // only calls that are safe between fork and exec
    setpgid(0, 0);
    die_with_parent(parent);

    dup2(input.out, STDIN_FILENO);
    dup2(output.in, STDOUT_FILENO);
    dup2(log.in, STDERR_FILENO);
    signal(SIGPIPE, SIG_DFL);
    signal(SIGINT, SIG_DFL);
    signal(SIGXFSZ, SIG_DFL);

    const rlimit memory{command.memory_bytes, command.memory_bytes}, no_core{0, 0};
    if (command.memory_bytes > 0) setrlimit(RLIMIT_DATA, &memory);
    setrlimit(RLIMIT_CORE, &no_core);
    personality(ADDR_NO_RANDOMIZE);  // random_addresses.cpp reports a refusal

    if (chdir(folder_->path().c_str()) == 0 && (!prepare || prepare())) execvpe(argv[0], argv.data(), envp.data());
    const int problem = errno;
    static_cast<void>(!write(failure.in, &problem, sizeof problem));
    _exit(127);
  }

  for (const int end : {input.out, output.in, log.in, failure.in}) close(end);
  input_ = input.in;
  output_.fd = output.out;
  log_.fd = log.out;
  for (const int end : {input_, output_.fd, log_.fd}) fcntl(end, F_SETFL, O_NONBLOCK);

  int problem = pid_ < 0 ? errno : 0;
  if (pid_ > 0) attach();
  if (pid_ > 0) static_cast<void>(!read(failure.out, &problem, sizeof problem));  // blocks until exec succeeds or fails
  close(failure.out);
  if (problem == 0) return;

  const bool has_forked = pid_ > 0;
  if (has_forked && !ended_) reap();
  pid_ = -1;
  const std::string text = fmt::format("cannot start the program `{}`: {}", words[0], std::strerror(problem));
  if (!has_forked) throw MachineFault(text);
  throw UserError(text);
}

/// Kills the process tree, and then its orphans. This process has adopted those, and recognises them by `mark_` in
/// their environment.
void Program::end() {
  if (pid_ <= 0) return;
  const std::vector<pid_t> tree = process_tree(pid_);
  kill(-pid_, SIGKILL);
  for (const pid_t pid : tree)
    if (pid != pid_) kill(pid, SIGKILL);
  reap();

  for (bool found = true; found;) {
    found = false;
    for (const pid_t pid : process_tree(getpid())) {
      if (pid == getpid()) continue;
      std::ifstream file(fmt::format("/proc/{}/environ", pid), std::ios::binary);
      const std::string variables((std::istreambuf_iterator<char>(file)), std::istreambuf_iterator<char>());
      if (variables.find(mark_) == std::string::npos) continue;
      found = kill(pid, SIGKILL) == 0 && waitpid(pid, nullptr, __WALL) == pid;
    }
  }
  pid_ = -1;
}

void Program::write_line(std::string_view line) {
  if (ended_) return;
  unread_.append(line) += '\n';
  if (unread_.size() > kProgramOutputMax) return stop("it does not read what it is sent");
  feed();
}

void Program::feed() {
  while (!unread_.empty()) {
    const ssize_t wrote = write(input_, unread_.data(), unread_.size());
    if (wrote <= 0) {
      if (wrote < 0 && errno == EPIPE) unread_.clear();  // the program has closed its input, which is no error
      return;
    }
    unread_.erase(0, static_cast<std::size_t>(wrote));
  }
}

bool Program::has_read_all_input() const {
  int left = 0;
  return unread_.empty() && (ioctl(input_, FIONREAD, &left) != 0 || left == 0);
}

bool Program::stop_if_overdue() {
  const Duration now = machine_time();
  if (ended_ || now < busy_.next) return ended_.has_value();
  busy_.next = now + kBusyCheckEvery;

  const Duration used = cpu_time(pid_);
  if (busy_.count++ == 0) busy_.first_cpu_time = used;
  if (used - busy_.first_cpu_time > busy_limit_)
    stop(fmt::format("it was still busy after {:g} s with one input", seconds(busy_limit_)));
  if (busy_.count > kBusyChecksMax + 10 * (busy_limit_ / kBusyCheckEvery))
    stop("it was blocked outside the simulation");
  return ended_.has_value();
}

void Program::run(Time now) {
  if (ended_) return;
  busy_ = {.next = machine_time() + kBusyCheckEvery};
  written_ = 0;
  settle(now);
  drain();
}

void Program::note_end(int status) {
  drain();
  ended_ = WIFSIGNALED(status)
               ? fmt::format("it was ended by signal {} ({})", WTERMSIG(status), strsignal(WTERMSIG(status)))
               : fmt::format("it ended by itself, with exit code {}", WEXITSTATUS(status));
}

void Program::stop(std::string why) {
  if (ended_) return;
  ended_ = std::move(why);
  kill(-pid_, SIGKILL);
  reap();
}

bool Program::drain() {
  const bool spoke = drain(output_);
  return drain(log_) || spoke;
}

bool Program::drain(Writing& stream) {
  char chunk[1 << 16];
  bool any = false;
  for (ssize_t got = sizeof chunk; got == sizeof chunk;) {
    got = read(stream.fd, chunk, sizeof chunk);
    if (got <= 0) break;
    any = true;
    stream.text.append(chunk, static_cast<std::size_t>(got));
    written_ += static_cast<std::size_t>(got);
    if (written_ > kProgramOutputMax && !ended_)
      stop(fmt::format("it wrote more than {} MB without a break", kProgramOutputMax >> 20));
  }
  return any;
}

std::vector<std::string> Program::take_lines(Writing& stream) {
  std::vector<std::string> lines;
  std::size_t from = 0;
  for (std::size_t end; (end = stream.text.find('\n', from)) != std::string::npos; from = end + 1)
    lines.push_back(stream.text.substr(from, end - from));
  stream.text.erase(0, from);

  const std::size_t kept = std::min(lines.size(), kLastLinesMax);
  stream.last.insert(stream.last.end(), lines.end() - static_cast<std::ptrdiff_t>(kept), lines.end());
  if (stream.last.size() > kLastLinesMax)
    stream.last.erase(stream.last.begin(), stream.last.end() - static_cast<std::ptrdiff_t>(kLastLinesMax));
  return lines;
}

std::string Program::last_lines() const {
  std::string text;
  for (const Writing* stream : {&output_, &log_}) {
    for (const std::string& line : stream->last) text += line + "\n";
    if (!stream->text.empty()) text += stream->text + "\n";
  }
  return text;
}

namespace {

class RealProgram final : public Program {
 public:
  explicit RealProgram(const ProgramCommand& command) { start(command, nullptr); }
  ~RealProgram() override { end(); }

  Time wakes() const override { return ended() ? kNever : now_ + kStep; }

 protected:
  void settle(Time now) override {
    now_ = now;
    if (!began_) began_ = Clock::now() - Clock::duration(now.time_since_epoch());
    const auto early = std::chrono::ceil<std::chrono::milliseconds>(*began_ + now.time_since_epoch() - Clock::now());
    if (early.count() > 0) poll(nullptr, 0, static_cast<int>(early.count()));

    std::uint64_t last = 0;
    while (!ended()) {
      feed();
      int status = 0;
      if (waitpid(pid_, &status, WNOHANG) == pid_) return note_end(status);

      const std::uint64_t seen = has_read_all_input() ? idle_stamp(pid_) : 0;
      if (drain()) {
        last = 0;
      } else if (seen != 0 && seen == last) {
        return;
      } else {
        last = seen;
        if (seen == 0) sched_yield();
      }

      stop_if_overdue();
    }
  }
  void reap() override { waitpid(pid_, nullptr, __WALL); }

 private:
  using Clock = std::chrono::steady_clock;
  /// The interval at which the program is checked for output when it gets no input.
  static constexpr Duration kStep = std::chrono::milliseconds(10);

  Time now_;
  std::optional<Clock::time_point> began_;  ///< the real time that corresponds to simulated time 0
};

}  // namespace

std::unique_ptr<Program> start_real_program(const ProgramCommand& command) {
  return std::make_unique<RealProgram>(command);
}

}  // namespace conclave
