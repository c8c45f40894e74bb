#include "sweep/cluster/slurm.hpp"

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <charconv>
#include <cstdio>
#include <sstream>

#include "core/user_error.hpp"
#include "process/shell_word.hpp"

namespace conclave {

namespace {

constexpr int kNoSuchCommand = 127;  // of a shell

/// All that a command prints. Throws UserError if it fails.
std::string said_by(const std::vector<std::string>& words) {
  std::string command, said;
  for (const std::string& word : words) command += shell_word(word) + " ";
  std::FILE* pipe = ::popen((command + "2>&1").c_str(), "r");
  if (!pipe) throw UserError(fmt::format("cannot start `{}`", words.front()));
  char buffer[4096];
  for (std::size_t got; (got = std::fread(buffer, 1, sizeof buffer, pipe)) > 0;) said.append(buffer, got);
  const int status = ::pclose(pipe);
  while (said.ends_with('\n')) said.pop_back();
  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return said;
  if (WIFEXITED(status) && WEXITSTATUS(status) == kNoSuchCommand)
    throw UserError(fmt::format("there is no `{}` here: this is no machine of a Slurm cluster", words.front()));
  throw UserError(fmt::format("`{}` failed: {}", words.front(), said));
}

}  // namespace

std::string submit_job(const std::vector<std::string>& options) {
  std::vector<std::string> words{"sbatch", "--parsable"};
  words.insert(words.end(), options.begin(), options.end());
  const std::string said = said_by(words);
  std::istringstream lines(said);  // warnings may stand before the line `NUMBER` or `NUMBER;CLUSTER`
  std::string number;
  for (std::string line; std::getline(lines, line);)
    if (const std::size_t end = line.find_first_not_of("0123456789");
        end != 0 && (end == line.npos || line[end] == ';'))
      number = line.substr(0, end);
  if (number.empty()) throw UserError(fmt::format("`sbatch` tells no number of a job: {}", said));
  return number;
}

std::vector<QueuedJob> queued_jobs() {
  const std::string said =
      said_by({"squeue", "--noheader", "--array", fmt::format("--user={}", ::getuid()), "--format=job %F %K %T"});
  std::vector<QueuedJob> jobs;
  std::istringstream lines(said);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string mark, array, index, state;
    if (!(fields >> mark >> array >> index >> state) || mark != "job") continue;
    QueuedJob job{.array = array};
    std::from_chars(index.data(), index.data() + index.size(), job.index);  // `N/A` outside arrays
    job.running = state == "RUNNING" || state == "COMPLETING" || state == "SUSPENDED" || state == "STOPPED";
    jobs.push_back(std::move(job));
  }
  return jobs;
}

void cancel_jobs(const std::vector<std::string>& numbers) {
  std::vector<std::string> words{"scancel"};
  words.insert(words.end(), numbers.begin(), numbers.end());
  said_by(words);
}

}  // namespace conclave
