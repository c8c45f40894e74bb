#include "tools/sweep/cluster/slurm.hpp"

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <optional>
#include <sstream>

#include "simulator/process/shell_word.hpp"

namespace conclave {

namespace {

constexpr int kNoSuchCommand = 127;  // the exit code of a shell that cannot find the command

/// A shell command that unsets the environment variables whose names begin with `prefix`.
std::string unset_variables(std::string_view prefix) {
  std::string command;
  for (char** entry = environ; *entry; entry++) {
    const std::string_view variable(*entry);
    const std::string name(variable.substr(0, variable.find('=')));
    const bool identifier = name.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789") == std::string::npos;
    if (identifier && name.starts_with(prefix)) command += fmt::format("unset {}; ", name);
  }
  return command;
}

/// Runs a command without the variables that begin with `hidden`, and returns its output. Throws SlurmError.
std::string output_of(const std::vector<std::string>& words, std::string_view hidden) {
  std::string command = unset_variables(hidden), output;
  // A job's cluster was recorded when it was submitted; only sbatch may take one from the environment.
  if (words.front() == "squeue" || words.front() == "scancel") command += "unset SLURM_CLUSTERS; ";
  for (const std::string& word : words) command += shell_word(word) + " ";

  std::FILE* pipe = ::popen((command + "2>&1").c_str(), "r");
  if (!pipe) throw SlurmError(fmt::format("cannot start `{}`", words.front()));
  char buffer[4096];
  for (std::size_t got; (got = std::fread(buffer, 1, sizeof buffer, pipe)) > 0;) output.append(buffer, got);
  const int status = ::pclose(pipe);
  while (output.ends_with('\n')) output.pop_back();

  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return output;
  if (WIFEXITED(status) && WEXITSTATUS(status) == kNoSuchCommand)
    throw SlurmError(fmt::format("`{}` was not found: run this on a login node of a Slurm cluster", words.front()));
  throw SlurmError(fmt::format("`{}` failed: {}", words.front(), output));
}

std::vector<std::string> slurm_command(const std::string& program, const std::string& cluster,
                                       const std::vector<std::string>& arguments) {
  std::vector<std::string> words{program};
  if (!cluster.empty()) words.push_back("--clusters=" + cluster);
  words.insert(words.end(), arguments.begin(), arguments.end());
  return words;
}

/// The number in `NAME = 1001` or `NAME=1001`.
std::optional<std::uint32_t> configured_number(std::string_view configuration, std::string_view name) {
  const std::size_t at = configuration.find(name);
  if (at == std::string_view::npos) return std::nullopt;
  std::string_view rest = configuration.substr(at + name.size());
  rest.remove_prefix(std::min(rest.find_first_not_of(" ="), rest.size()));
  std::uint32_t number = 0;
  if (std::from_chars(rest.data(), rest.data() + rest.size(), number).ec != std::errc()) return std::nullopt;
  return number;
}

}  // namespace

SlurmJob submit_job(const std::vector<std::string>& options) {
  std::vector<std::string> words{"sbatch", "--parsable"};
  words.insert(words.end(), options.begin(), options.end());
  // that variable would turn the merge job into an array
  const std::string output = output_of(words, "SBATCH_ARRAY_INX");

  std::istringstream lines(output);  // warnings may precede the line `ID` or `ID;CLUSTER`
  SlurmJob job;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t end = std::min(line.find_first_not_of("0123456789"), line.size());
    if (end > 0 && (end == line.size() || line[end] == ';'))
      job = {line.substr(0, end), line.substr(std::min(end + 1, line.size()))};
  }
  if (job.id.empty()) throw SlurmError(fmt::format("`sbatch` printed no job ID: {}", output));
  return job;
}

std::vector<QueuedJob> queued_jobs(const std::string& cluster) {
  const std::vector<std::string> options{"--noheader", "--all", "--array", fmt::format("--user={}", ::getuid()),
                                         "--format=job %F %K %T %r"};
  std::istringstream lines(output_of(slurm_command("squeue", cluster, options), "SQUEUE_"));

  std::vector<QueuedJob> jobs;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string mark, id, index, state;
    if (!(fields >> mark >> id >> index >> state) || mark != "job") continue;
    QueuedJob job{.id = id};
    std::from_chars(index.data(), index.data() + index.size(), job.index);  // `N/A` outside arrays
    job.running = state == "RUNNING" || state == "COMPLETING" || state == "SUSPENDED" || state == "STOPPED";
    if (!job.running) std::getline(fields >> std::ws, job.reason);
    if (job.reason == "None") job.reason.clear();
    jobs.push_back(std::move(job));
  }
  return jobs;
}

void cancel_jobs(const std::string& cluster, const std::vector<std::string>& ids) {
  output_of(slurm_command("scancel", cluster, ids), "SCANCEL_");
}

std::uint32_t array_tasks_max(const std::string& cluster) {
  try {
    const std::string configuration = output_of(slurm_command("scontrol", cluster, {"show", "config"}), "SCONTROL_");
    const std::uint32_t size = configured_number(configuration, "MaxArraySize").value_or(kDefaultArrayTasksMax + 1);
    const std::uint32_t highest_index = std::max(size, 1u) - 1;
    return std::min(highest_index, configured_number(configuration, "max_array_tasks").value_or(highest_index));
  } catch (const SlurmError&) {
    return kDefaultArrayTasksMax;
  }
}

}  // namespace conclave
