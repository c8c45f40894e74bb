#include "tools/sweep/cluster/sweep_shard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <set>

#include "core/user_error.hpp"

namespace conclave {

namespace {

/// Parts at most.
constexpr std::uint32_t kShardsMax = 1'000'000;

std::optional<std::uint32_t> read_number(std::string_view text) {
  std::uint32_t value = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (failed != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<std::uint32_t> variable(const char* name) {
  const char* value = std::getenv(name);
  return value ? read_number(value) : std::nullopt;
}

/// A job's place in its array. Schedulers number jobs as the user likes: 1-16, 0-15:2, and Slurm 1,3,8 too.
struct ArrayJob {
  std::string variable;  ///< that holds its number, for messages
  std::uint32_t number = 0;
  std::optional<std::uint32_t> first;  ///< number of the array's first job
  std::optional<std::uint32_t> index;  ///< how many jobs come before this one
  std::optional<std::uint32_t> count;  ///< of jobs in the array
  std::string unknown{};               ///< why `index` and `count` are not known
};

/// The place in FIRST-LAST:STEP, where LAST need not be the number of a job.
void place_in_range(ArrayJob& job, std::uint32_t first, std::uint32_t last, std::uint32_t step) {
  const bool possible = step > 0 && first <= job.number && job.number <= last && (job.number - first) % step == 0;
  if (!possible)
    throw UserError(
        fmt::format("--shard auto: {}={} is not in the array {}-{}:{}", job.variable, job.number, first, last, step));
  job.index = (job.number - first) / step;
  job.count = (last - first) / step + 1;
}

/// Adds the numbers of `1,3,6-10:2%4`, in which `%` limits how many run at a time. False if it is something else.
bool add_numbers(std::string_view list, std::set<std::uint32_t>& numbers) {
  list = list.substr(0, list.find('%'));
  while (!list.empty()) {
    const std::string_view part = list.substr(0, list.find(','));
    list.remove_prefix(std::min(list.size(), part.size() + 1));
    const std::string_view range = part.substr(0, part.find(':'));
    const auto step = range.size() < part.size() ? read_number(part.substr(range.size() + 1)) : 1;
    const std::size_t dash = range.find('-');
    const auto first = read_number(range.substr(0, dash));
    const auto last = dash == std::string_view::npos ? first : read_number(range.substr(dash + 1));
    if (!first || !last || !step || *step == 0 || *last < *first || *last - *first > kShardsMax) return false;
    for (std::uint64_t number = *first; number <= *last; number += *step)
      numbers.insert(static_cast<std::uint32_t>(number));
  }
  return true;
}

/// The numbers of an array's jobs as Slurm's controller tells them: a record for each job that has started, one for all
/// that wait. Those that ended minutes ago are told no longer.
std::set<std::uint32_t> ask_scontrol(std::uint32_t array_job) {
  // Its own default cuts long lists off.
  const std::string command = fmt::format("SLURM_BITSTR_LEN=0 scontrol --oneliner show job {} 2>/dev/null", array_job);
  std::string said;
  if (std::FILE* pipe = ::popen(command.c_str(), "r")) {
    char buffer[4096];
    for (std::size_t got; (got = std::fread(buffer, 1, sizeof buffer, pipe)) > 0;) said.append(buffer, got);
    ::pclose(pipe);
  }
  constexpr std::string_view kKey = "ArrayTaskId=";
  std::set<std::uint32_t> numbers;
  for (std::size_t at = 0; (at = said.find(kKey, at)) != std::string::npos;) {
    at += kKey.size();
    const std::string_view rest = std::string_view(said).substr(at);
    if (!add_numbers(rest.substr(0, rest.find_first_of(" \n")), numbers)) return {};
  }
  return numbers;
}

/// Slurm's variables tell the smallest and the largest number, a step and how many jobs there are: enough for a range.
ArrayJob slurm_job(std::uint32_t number) {
  const auto first = variable("SLURM_ARRAY_TASK_MIN"), last = variable("SLURM_ARRAY_TASK_MAX");
  const auto count = variable("SLURM_ARRAY_TASK_COUNT");
  const std::uint32_t step = std::max(1u, variable("SLURM_ARRAY_TASK_STEP").value_or(1));
  ArrayJob job{.variable = "SLURM_ARRAY_TASK_ID", .number = number, .first = first};
  if (count == 1 && number > 1) {
    // Most likely one job of an earlier, larger array that is done again: its part of the sweep is not the whole.
    job.unknown = "this array has only one task, so the number of parts is unknown";
  } else if (first && last && *first <= *last && count == (*last - *first) / step + 1) {
    place_in_range(job, *first, *last, step);
  } else {
    const auto array_job = variable("SLURM_ARRAY_JOB_ID");
    const std::set<std::uint32_t> numbers = array_job ? ask_scontrol(*array_job) : std::set<std::uint32_t>();
    const auto own = numbers.find(number);
    if (own != numbers.end() && (!count || numbers.size() == *count)) {
      job.index = static_cast<std::uint32_t>(std::distance(numbers.begin(), own));
      job.count = static_cast<std::uint32_t>(numbers.size());
    } else {
      job.unknown = "the array has gaps, and `scontrol show job` does not list all its indices";
    }
  }
  return job;
}

ArrayJob this_job() {
  if (const auto number = variable("SLURM_ARRAY_TASK_ID")) return slurm_job(*number);
  if (const auto number = variable("SGE_TASK_ID")) {
    ArrayJob job{.variable = "SGE_TASK_ID", .number = *number, .first = variable("SGE_TASK_FIRST")};
    const auto last = variable("SGE_TASK_LAST");
    if (job.first && last) place_in_range(job, *job.first, *last, variable("SGE_TASK_STEPSIZE").value_or(1));
    if (!job.count) job.unknown = "SGE_TASK_FIRST and SGE_TASK_LAST are not set";
    return job;
  }
  for (const char* name : {"PBS_ARRAY_INDEX", "PBS_ARRAYID", "LSB_JOBINDEX"}) {
    const auto number = variable(name);
    if (!number || (*number == 0 && std::string_view(name) == "LSB_JOBINDEX")) continue;  // LSF: 0 is no array
    return {.variable = name, .number = *number, .unknown = "its scheduler does not provide the size of the array"};
  }
  throw UserError(
      "--shard auto: this is no job of an array (SLURM_ARRAY_TASK_ID, SGE_TASK_ID, PBS_ARRAY_INDEX and LSB_JOBINDEX "
      "are "
      "not set)");
}

Shard from_job_array() {
  const ArrayJob job = this_job();
  if (job.index && job.count) return {*job.index + 1, *job.count};
  throw UserError(fmt::format(
      "--shard auto: {} is {}, but {}\n      = use `--shard auto/N` in an array from 1 to N, or `--shard I/N`",
      job.variable, job.number, job.unknown));
}

/// `count` parts, whatever the array: its jobs in order if they are as many, else the part that has the job's number.
Shard from_job_array(std::uint32_t count) {
  const ArrayJob job = this_job();
  if (job.count == count) return {*job.index + 1, count};
  if (job.first.value_or(1) == 1 && job.number >= 1 && job.number <= count) return {job.number, count};
  throw UserError(fmt::format(
      "--shard auto/{0}: {1}={2} does not say which of {0} parts is meant\n      = use an array from 1 to {0}, or "
      "`--shard I/{0}`",
      count, job.variable, job.number));
}

}  // namespace

Shard read_shard(const std::string& text) {
  if (text == "auto") return from_job_array();
  const std::size_t slash = text.find('/');
  const auto count = slash == std::string::npos ? std::nullopt : read_number(std::string_view(text).substr(slash + 1));
  const std::string_view index_text = std::string_view(text).substr(0, slash);
  if (count && *count >= 1 && *count <= kShardsMax) {
    if (index_text == "auto") return from_job_array(*count);
    const auto index = read_number(index_text);
    if (index && *index >= 1 && *index <= *count) return Shard{*index, *count};
  }
  throw UserError(fmt::format("--shard: `{}` is no part: expected `I/N` with I from 1 to N, `auto` or `auto/N`", text));
}

}  // namespace conclave
