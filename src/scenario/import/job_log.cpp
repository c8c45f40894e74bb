#include "scenario/import/job_log.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "core/wording.hpp"

namespace conclave {

namespace {

enum JobField : std::uint8_t { kJobRunTime, kJobEstimate, kJobCores, kJobTasks, kJobId };

constexpr std::array kSwfTitles{"job",
                                "submit_time_s",
                                "wait_time_s",
                                "run_time_s",
                                "processors",
                                "cpu_time_s",
                                "used_memory",
                                "requested_processors",
                                "requested_time_s",
                                "requested_memory",
                                "status",
                                "user",
                                "group",
                                "executable",
                                "queue",
                                "partition",
                                "preceding_job",
                                "think_time_s"};
constexpr std::size_t kSwfProcessors = 4, kSwfRequestedProcessors = 7, kSwfStatus = 10;

/// Logs write -1 for an unknown value, and Slurm a word for a job without a time limit.
bool is_recorded(const Table::Cell& cell) {
  if (!cell.has_value()) return false;
  const std::string value = folded(*cell.text);
  return !(value.starts_with("-1") && value.find_first_not_of(".,0", 2) == value.npos) && value != "unlimited" &&
         value != "partition_limit";
}

/// Also reads Slurm's `1-02:00:00`.
double recorded_seconds(Table& table, const Table::Cell& cell) {
  std::string clock = *cell.text;
  if (const std::size_t dash = clock.find('-'); dash != clock.npos) clock.replace(dash, 1, " days ");
  const std::optional<WrittenTimestamp> stamp = scan_timestamp(clock);
  return static_cast<double>(stamp && !stamp->date && !stamp->zone ? stamp->time.count() : table.scaled(cell)) / 1e9;
}

/// Takes a line from the text, and returns its words before any `;`, up to one more than the format has.
std::vector<std::string> take_swf_line(std::string_view& text) {
  std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(text.size(), line.size() + 1));
  line = line.substr(0, line.find(';'));
  std::vector<std::string> words;
  for (std::size_t at = 0; words.size() <= kSwfTitles.size() && (at = line.find_first_not_of(" \t", at)) != line.npos;
       at += words.back().size())
    words.emplace_back(line.substr(at, line.find_first_of(" \t", at) - at));
  return words;
}

}  // namespace

std::vector<Column> job_columns(const JobColumns& chosen, std::optional<Duration> unit) {
  const auto column = [&](QuantityKind kind, const std::optional<std::string>& choice,
                          std::vector<std::string> titles) {
    if (choice == kNoColumn && titles[0] != "run_time") return Column{};
    Column made{.name = titles[0], .kind = kind, .chosen = choice, .unit_option = "time_unit", .ordered = true};
    made.titles = std::move(titles);
    made.option = fmt::format("jobs: {{ {}: {{}} }}", made.name);
    if (unit) made.option_unit = static_cast<std::uint64_t>(unit->count());
    return made;
  };
  return {column(QuantityKind::duration, chosen.run_time,
                 {"run_time", "execution_time", "elapsed", "actual_time", "actual", "duration"}),
          column(QuantityKind::duration, chosen.estimate,
                 {"estimate", "estimated_time", "estimated", "requested_time", "time_limit"}),
          column(QuantityKind::integer, chosen.cores, {"cores", "processors", "procs", "cpus", "ncpus", "alloc_cpus"}),
          column(QuantityKind::integer, chosen.tasks, {"tasks", "num_tasks"}),
          Column{.name = "job", .titles = {"job_id"}}};
}

std::vector<std::optional<RecordedJob>> read_jobs(Table& table, std::size_t first, ComputeSpeed core_speed,
                                                  FileReport& report) {
  constexpr std::uint32_t kCountMax = 100'000'000;
  for (std::size_t column = first; column <= first + kJobTasks; column++)
    if (column == first + kJobRunTime || table.column(column).chosen) table.require(column);
  std::vector<std::optional<RecordedJob>> jobs(table.size());
  std::size_t ran = 0, estimated = 0, steps = 0;
  std::set<std::string> ids;
  for (std::size_t row = 0; row < table.size(); row++) {
    // Slurm lists the steps `7.batch` and `7.0` below the job `7`.
    if (const std::string* id = table.cell(row, first + kJobId).text) {
      const std::size_t dot = id->find('.');
      if (dot != std::string::npos && ids.contains(id->substr(0, dot))) {
        steps++;
        continue;
      }
      ids.insert(*id);
    }
    const auto count = [&](std::size_t column) {
      const Table::Cell cell = table.cell(row, column);
      return is_recorded(cell) ? table.count(cell, table.column(column).name, kCountMax) : cell.text ? 0 : 1;
    };
    const auto flops = [&](const Table::Cell& cell) {
      return recorded_seconds(table, cell) * static_cast<double>(core_speed.flops);
    };
    const Table::Cell time = table.cell(row, first + kJobRunTime), estimate = table.cell(row, first + kJobEstimate);
    RecordedJob job{.tasks = count(first + kJobTasks), .cores = count(first + kJobCores)};
    if (!is_recorded(time) || job.tasks == 0 || job.cores == 0) continue;
    job.flops = flops(time);
    if (job.flops == 0) continue;
    if (is_recorded(estimate) && flops(estimate) > 0) job.estimated_flops = flops(estimate), estimated++;
    jobs[row] = job;
    ran++;
  }
  if (ran == 0) throw CellError(table.place(0), "no job has a run time, cores and tasks");
  const std::size_t all = jobs.size() - steps;
  report.drop(steps, "part of another row");
  report.drop(all - ran, "no run time, cores or tasks");
  if (ran < all)
    report.notes.push_back(
        fmt::format("jobs without a run time, cores or tasks are skipped: {} of {}", all - ran, all));
  if (estimated < ran && table.find(first + kJobEstimate))
    report.notes.push_back(
        fmt::format("the run time is also the estimate of {} without one", counted(ran - estimated, "job")));
  return jobs;
}

bool is_swf(std::string_view text) {
  std::vector<std::string> words;
  while (words.empty() && !text.empty()) words = take_swf_line(text);
  return words.size() == kSwfTitles.size() && std::ranges::all_of(words, is_number);
}

Sheet read_swf(std::string_view text, FileReport& report) {
  Sheet sheet{' ', {{1, {kSwfTitles.begin(), kSwfTitles.end()}}}, true};
  for (std::size_t line = 1; !text.empty(); line++) {
    if (text.starts_with(';')) report.skip(1, "comment or caption");
    SheetRow row{line, take_swf_line(text)};
    if (row.cells.empty()) continue;
    if (line > kSheetLinesMax || sheet.rows.size() * kSwfTitles.size() > kSheetCellsMax)
      throw TableError(fmt::format("the table has more than {} cells or lines", kSheetCellsMax));
    if (row.cells.size() != kSwfTitles.size() && !row.is_comment())
      throw CellError(cell_place(row, row.cells.size() - 1),
                      "the line does not have the 18 fields of the Standard Workload Format",
                      "write -1 for an unknown value");
    // A job that was checkpointed has one line for the whole, and one with such a status for each part.
    if (const std::string& status = row.cell(kSwfStatus); status == "2" || status == "3" || status == "4") {
      report.skip(1, "part of another row");
      continue;
    }
    if (row.cell(kSwfProcessors) == "-1") row.cells[kSwfProcessors] = row.cell(kSwfRequestedProcessors);
    sheet.rows.push_back(std::move(row));
  }
  return sheet;
}

}  // namespace conclave
