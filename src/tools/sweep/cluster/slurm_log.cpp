#include "tools/sweep/cluster/slurm_log.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <utility>

#include "core/text/utf8.hpp"
#include "tools/sweep/cluster/sbatch_options.hpp"

namespace conclave {

namespace {

/// Only this much of a log's end is read, and this much of a line is kept.
constexpr std::streamoff kLogTailBytes = 1 << 16;
constexpr std::size_t kLogLineBytesMax = 400;

/// Replaces the placeholders of sbatch(1) that `values` has. The result is `unnamed` if another one remains.
SlurmLog log_named_by(const std::string& pattern, const std::map<char, std::string>& values) {
  SlurmLog log;
  for (std::size_t at = 0; at < pattern.size(); at++) {
    const bool is_placeholder = pattern[at] == '%' && at + 1 < pattern.size();
    const auto value = is_placeholder ? values.find(pattern[at + 1]) : values.end();
    if (value != values.end()) {
      log.path += value->second;
      at++;
    } else {
      log.path += pattern[at];
      if (is_placeholder) log.state = SlurmLog::State::unnamed;
    }
  }
  return log;
}

void read_log_tail(SlurmLog& log) {
  std::error_code failed;
  if (!std::filesystem::is_regular_file(log.path, failed)) return;
  std::ifstream stream(log.path, std::ios::binary | std::ios::ate);
  if (!stream) return;

  log.state = SlurmLog::State::found;
  stream.seekg(std::max<std::streamoff>(0, static_cast<std::streamoff>(stream.tellg()) - kLogTailBytes));
  for (std::string line; std::getline(stream, line);) {
    std::ranges::replace_if(
        line, [](char sign) { return static_cast<unsigned char>(sign) < ' '; }, ' ');
    if (line.empty() || line.front() == ' ') continue;

    log.last_line = cut_off(line, kLogLineBytesMax);
    if (line.starts_with("slurmstepd") || line.find("error: *** JOB ") != std::string::npos)
      log.slurm_line = log.last_line;
  }
}

}  // namespace

std::string log_pattern(const std::string& journals, const std::string& name) {
  std::string folder;  // Slurm replaces patterns such as `%j` anywhere in the path
  for (const char c : journals) folder.append(c == '%' ? 2 : 1, c);
  return (std::filesystem::path(folder) / name).string();
}

std::optional<SlurmLog> log_of_part(const Submission& submission, const std::string& sweep, std::uint32_t part) {
  const SbatchOptions options(submission.options);
  const std::string pattern =
      options.find("error").value_or(options.find("output").value_or(log_pattern(submission.journals, kTaskLogName)));

  // Only the arrays with the highest offset below a part can contain it.
  std::uint32_t offset = 0;
  for (const SubmittedJob& job : submission.jobs)
    if (!job.merge && job.offset < part) offset = std::max(offset, job.offset);

  std::optional<SlurmLog> latest;
  for (auto job = submission.jobs.rbegin(); job != submission.jobs.rend(); ++job) {
    if (job->merge || job->offset != offset) continue;

    SlurmLog log = log_named_by(pattern, {{'%', "%"},
                                          {'A', job->id},
                                          {'a', std::to_string(part - offset)},
                                          {'x', options.find("job-name").value_or(sweep)}});
    if (options.find("error") || options.find("output"))
      log.path = (std::filesystem::path(options.find("chdir").value_or("")) / log.path).string();
    read_log_tail(log);
    if (log.state == SlurmLog::State::found) return log;
    if (!latest) latest = std::move(log);
  }
  return latest;
}

}  // namespace conclave
