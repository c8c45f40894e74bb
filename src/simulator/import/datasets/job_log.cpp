#include "simulator/import/datasets/job_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <map>
#include <set>
#include <utility>

#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"

namespace conclave {

namespace {

enum JobField : std::uint8_t { kJobRunTime, kJobEstimate, kJobCores, kJobTasks, kJobStart, kJobEnd };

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
constexpr std::size_t kSwfRunTime = 3, kSwfProcessors = 4, kSwfRequestedProcessors = 7, kSwfStatus = 10;

/// Logs write a negative number for an unknown value, and Slurm a word for a job without a time limit.
bool is_recorded(const Table::Cell& cell) {
  if (!cell.has_value()) return false;
  const std::string value = folded(*cell.text);
  return !value.starts_with('-') && value != "unlimited" && value != "invalid" && !value.starts_with("partition");
}

/// Returns a cell's time in seconds. It also reads Slurm's `1-02:00:00`, and its raw fields.
double recorded_seconds(Table& table, const Table::Cell& cell) {
  std::string clock = *cell.text;
  if (const std::size_t dash = clock.find('-'); dash != clock.npos) clock.replace(dash, 1, " days ");
  std::uint32_t hours = 0;  // PBS counts them beyond 24
  if (const std::size_t colon = clock.find(':'); colon < clock.rfind(':') && is_whole_number(clock.substr(0, colon)) &&
                                                 std::from_chars(&clock[0], &clock[colon], hours).ec == std::errc())
    clock.replace(0, colon, "00");

  if (const std::string key = title_key(cell.source->title); cell.source->match.unit.empty())
    cell.source->match.unit = key == "elapsedraw" ? "s" : key == "timelimitraw" ? "min" : "";

  const std::optional<WrittenTimestamp> stamp = scan_timestamp(clock);
  const bool plain = !stamp || stamp->date || stamp->zone;
  return static_cast<double>(plain ? table.scaled(cell) : stamp->time.count() + WideCount{hours} * 3'600'000'000'000) /
         1e9;
}

/// Returns 1 without the column, and 0 for an unknown value. Also reads Slurm's `billing=8,cpu=4,mem=1G`.
std::uint32_t recorded_count(Table& table, std::size_t row, std::size_t column) {
  constexpr std::uint32_t kCountMax = 100'000'000;
  Table::Cell cell = table.cell(row, column);
  if (!is_recorded(cell)) return cell.text ? 0 : 1;

  const std::size_t at = ("," + *cell.text).find(",cpu=");
  const std::string digits =
      at == std::string::npos ? *cell.text : cell.text->substr(at + 4, cell.text->find(',', at) - at - 4);
  cell.text = &digits;
  return table.count(cell, table.column(column).name, kCountMax);
}

/// Returns the run time of each row, or 0 if it is unknown. A log without run times can have the start and the end of
/// each job.
std::vector<double> recorded_run_times(Table& table, std::size_t first) {
  std::vector<double> times(table.size());
  if (!table.find(first + kJobRunTime) && table.find(first + kJobStart) && table.find(first + kJobEnd)) {
    const auto starts = table.instants(first + kJobStart).times, ends = table.instants(first + kJobEnd).times;
    for (std::size_t row = 0; row < times.size(); row++)
      if (const auto start = starts[row], end = ends[row]; start && end)
        times[row] = static_cast<double>(*end - *start) / 1e9;
    return times;
  }

  table.require(first + kJobRunTime);
  for (std::size_t row = 0; row < times.size(); row++)
    if (const Table::Cell cell = table.cell(row, first + kJobRunTime); is_recorded(cell))
      times[row] = recorded_seconds(table, cell);
  return times;
}

/// Takes a line from the text, and returns its words before any `;`, up to one more than the format has.
std::vector<std::string> take_swf_line(std::string_view& text) {
  std::string_view line = take_line(text);
  line = line.substr(0, line.find(';'));
  std::vector<std::string> words;
  for (std::size_t at = 0; words.size() <= kSwfTitles.size() && (at = line.find_first_not_of(" \t", at)) != line.npos;
       at += words.back().size())
    words.emplace_back(line.substr(at, line.find_first_of(" \t", at) - at));
  return words;
}

/// A job that was preempted has a line for each part, with the status 2, or 3 or 4 if it then completed or failed.
/// Without a line for the whole job, its first part gets the sum of the run times and the final status.
void join_swf_parts(std::vector<SheetRow>& rows, FileReport& report) {
  const auto is_part = [](const SheetRow& row) { return is_one_of(row.cell(kSwfStatus), {"2", "3", "4"}); };
  const auto time_of = [](const SheetRow& row) { return std::strtod(row.cells[kSwfRunTime].c_str(), nullptr); };
  std::map<std::string, std::size_t> joined;
  std::set<std::string> whole;
  for (const SheetRow& row : rows)
    if (!is_part(row)) whole.insert(row.cell(0));

  for (std::size_t i = 0; i < rows.size(); i++) {
    if (!is_part(rows[i])) continue;
    if (!whole.contains(rows[i].cells[0])) {
      SheetRow& job = rows[joined.try_emplace(rows[i].cells[0], i).first->second];
      const std::string& status = rows[i].cells[kSwfStatus];
      job.cells[kSwfStatus] = status == "3" ? "1" : status == "4" ? "0" : "-1";
      if (&job == &rows[i]) continue;
      job.cells[kSwfRunTime] = fmt::format("{}", std::max(time_of(job), 0.0) + std::max(time_of(rows[i]), 0.0));
    }
    rows[i].cells.clear();
  }

  report.skip(std::erase_if(rows, [](const SheetRow& row) { return row.cells.empty(); }), "part of another row");
  if (!joined.empty())
    report.notes.push_back(fmt::format("the run times of the parts are added up for {} without a summary line",
                                       counted(joined.size(), "job")));
}

std::size_t position_of_title(const SheetRow& header, std::string_view title) {
  return static_cast<std::size_t>(std::ranges::find(header.cells, title) - header.cells.begin());
}

/// `sacct` does not quote a bar within a field. The surplus cells go to the first field of free text with which the
/// times and counts of the row are in their places.
void join_barred_field(SheetRow& row, const SheetRow& header) {
  const auto surplus = static_cast<std::ptrdiff_t>(row.cells.size() - header.cells.size());
  for (const char* field : {"Constraints", "SubmitLine", "Comment", "JobName", "WorkDir"}) {
    if (position_of_title(header, field) == header.cells.size()) continue;

    std::vector<std::string> cells = row.cells;
    const auto first = cells.begin() + static_cast<std::ptrdiff_t>(position_of_title(header, field));
    *first = join_text(std::vector(first, first + surplus + 1), "|");
    cells.erase(first + 1, first + surplus + 1);

    const auto fits = [&](std::string_view title) {
      const std::size_t at = position_of_title(header, title);
      return at == cells.size() || (title == "State" ? cells[at] != folded(cells[at]) && !is_datum(cells[at])
                                                     : !cells[at].empty() && is_digit(cells[at][0]));
    };
    if (!std::ranges::all_of(std::array{"Submit", "Elapsed", "ElapsedRaw", "NCPUS", "AllocCPUS", "State"}, fits))
      continue;
    row.cells = std::move(cells);
    return;
  }

  throw CellError(cell_place(row, header.cells.size()), "the row has more fields than the header",
                  "if a field contains `|`, write the log with `sacct --delimiter=';'`");
}

/// Without identifiers or a field that only jobs have, steps show only as rows that repeat the times above them.
void report_possible_steps(const TableRows& rows, FileReport& report) {
  const std::size_t submit = position_of_title(rows.header, "Submit"), time = position_of_title(rows.header, "Elapsed");
  std::size_t repeated = 0;
  for (std::size_t i = 1; i < rows.rows.size() && time < rows.header.cells.size(); i++)
    repeated += rows.rows[i].cell(submit) == rows.rows[i - 1].cell(submit) &&
                rows.rows[i].cell(time) == rows.rows[i - 1].cell(time);

  std::vector<std::string>& texts = 4 * repeated > rows.rows.size() ? report.warnings : report.notes;
  texts.emplace_back("without `JobID`, steps cannot be told from jobs; write the log with `sacct -X` and that field");
}

}  // namespace

std::vector<Column> job_columns(const JobColumns& chosen, std::optional<Duration> unit) {
  const auto column = [&](QuantityKind kind, const std::optional<std::string>& choice, std::vector<std::string> titles,
                          bool instants = false) {
    if (choice == kNoColumn && titles[0] != "run_time") return Column{};
    Column made{.name = titles[0], .kind = kind, .chosen = choice, .unit_option = "time_unit", .ordered = true};
    made.titles = std::move(titles);
    made.option = choice_option(made.name);
    made.instants = instants;
    if (kind == QuantityKind::duration) made.default_unit = "s";
    if (unit) made.option_unit = static_cast<std::uint64_t>(unit->count());
    return made;
  };

  constexpr QuantityKind kTime = QuantityKind::duration, kCount = QuantityKind::integer;
  return {
      column(kTime, chosen.run_time,
             {"run_time", "execution_time", "elapsed", "actual_time", "actual", "duration", "elapsed_raw"}),
      column(kTime, chosen.estimate,
             {"estimate", "estimated_time", "estimated", "requested_time", "time_limit", "time_limit_raw", "req_time"}),
      column(kCount, chosen.cores,
             {"cores", "processors", "procs", "cpus", "ncpus", "alloc_cpus", "num_cpus", "num_cores", "nprocs",
              "cpu_num", "num_processors", "alloc_tres", "req_cpus", "requested_number_of_resources",
              "requested_number_of_processors", "req_tres"}),
      column(kCount, chosen.tasks, {"tasks", "num_tasks"}),
      column(kTime, chosen.start, {"start", "start_time", "starting_time", "time_start"}, true),
      column(kTime, chosen.end, {"end", "end_time", "finish_time", "stop_time", "time_end"}, true),
      column(QuantityKind::text, chosen.job, {"job_id", "job_id_raw"})};
}

// Slurm lists the steps `7.batch` and `7.0` beside the job `7`, and gives them no time limit, partition or user.
void drop_job_steps(TableRows& rows, std::span<const Column> columns, FileReport& report) {
  FileReport reported_later;
  Table ids(rows, columns.last(1), reported_later);
  if (columns.back().chosen) ids.require(0);

  const bool slurm = rows.is_sheet() && std::ranges::count(rows.header.cells, "Submit") > 0;
  std::vector<std::size_t> marks;
  for (const char* title : {"Timelimit", "TimelimitRaw", "Partition", "User"}) {
    const std::size_t at = position_of_title(rows.header, title);
    const auto is_filled = [&](const SheetRow& row) { return !row.cell(at).empty(); };
    if (slurm && at < rows.header.cells.size() && std::ranges::any_of(rows.rows, is_filled)) marks.push_back(at);
  }

  std::set<std::string_view> known;
  for (std::size_t row = 0; row < ids.size(); row++)
    if (const std::string* id = ids.cell(row, 0).text) known.insert(*id);
  std::vector<bool> steps(ids.size());
  for (std::size_t row = 0; row < ids.size(); row++) {
    const auto is_empty = [&](std::size_t at) { return rows.rows[row].cell(at).empty(); };
    const bool marked = !marks.empty() && std::ranges::all_of(marks, is_empty);
    const std::string* id = ids.cell(row, 0).text;
    const std::size_t dot = id ? id->find('.') : std::string::npos;
    steps[row] = dot == std::string::npos ? marked && !id
                                          : marked || known.contains(id->substr(0, dot)) ||
                                                is_one_of(id->substr(dot + 1), {"batch", "extern", "interactive"});
  }

  const auto count = static_cast<std::size_t>(std::ranges::count(steps, true));
  if (count == steps.size()) throw CellError(ids.place(0), "all rows are steps of jobs", "`sacct -X` lists the jobs");

  if (ids.find(0)) report.columns.push_back({ids.find(0)->title, "job", ""});
  if (!ids.find(0) && count > 0)
    report.notes.push_back(fmt::format("rows without `{}` are skipped as steps, which `sacct -X` omits: {} of {}",
                                       rows.header.cells[marks.front()], count, steps.size()));
  if (!ids.find(0) && slurm && marks.empty() && rows.separator == '|') report_possible_steps(rows, report);
  report.drop(count, "part of another row");
  rows.remove(steps);
}

std::vector<std::optional<RecordedJob>> read_jobs(Table& table, std::size_t first, ComputeSpeed core_speed,
                                                  FileReport& report) {
  for (std::size_t column = first; column <= first + kJobEnd; column++)
    if (table.column(column).chosen) table.require(column);

  const std::vector<double> times = recorded_run_times(table, first);
  const auto speed = static_cast<double>(core_speed.flops);
  std::vector<std::optional<RecordedJob>> jobs(table.size());
  std::size_t ran = 0, estimated = 0;
  for (std::size_t row = 0; row < table.size(); row++) {
    RecordedJob job{.tasks = recorded_count(table, row, first + kJobTasks),
                    .cores = recorded_count(table, row, first + kJobCores),
                    .flops = times[row] * speed,
                    .line = table.place(row).line};
    const Table::Cell estimate = table.cell(row, first + kJobEstimate);

    if (job.flops <= 0 || job.tasks == 0 || job.cores == 0) continue;
    if (job.flops > kRecordedFlopsMax)
      throw CellError(
          table.place(row),
          fmt::format("the job has {:.3g} operations on each core, and the limit is {:.0e}", job.flops,
                      kRecordedFlopsMax),
          "check the unit of its run time, or divide `jobs.core_speed` and the hosts' `speed` by one factor");
    if (const double time = is_recorded(estimate) ? recorded_seconds(table, estimate) : 0; time > 0) {
      job.estimated_flops = time * speed;
      estimated++;
    }
    jobs[row] = job;
    ran++;
  }

  if (ran == 0) throw CellError(table.place(0), "no job has a run time, cores and tasks");
  report.drop(jobs.size() - ran, "no run time, cores or tasks");
  if (ran < jobs.size())
    report.notes.push_back(
        fmt::format("jobs without a run time, cores or tasks are skipped: {} of {}", jobs.size() - ran, jobs.size()));
  if (estimated < ran && table.find(first + kJobEstimate))
    report.notes.push_back(
        fmt::format("the run time is also the estimate of {} without one", counted(ran - estimated, "job")));

  std::vector<std::string> assumed;
  for (std::size_t column = 0; column <= first + kJobEnd; column++)
    if (const Table::Source* source = table.find(column); source && source->unit_assumed && source->unit_used == "s")
      assumed.push_back(source->title);
  if (!assumed.empty())
    report.notes.push_back(fmt::format("the times under {} are read as seconds; `time_unit` or `columns` gives a unit",
                                       listed_names(assumed)));
  return jobs;
}

bool is_swf(std::string_view text) {
  std::vector<std::string> words;
  while (words.empty() && !text.empty()) words = take_swf_line(text);
  // Some logs have names for users and queues.
  return words.size() >= kSwfTitles.size() && std::all_of(words.begin(), words.begin() + kSwfStatus + 1, is_number);
}

Sheet read_swf(std::string_view text, FileReport& report) {
  Sheet sheet{' ', {{1, {kSwfTitles.begin(), kSwfTitles.end()}}}, true};
  std::optional<bool> extended;
  for (std::size_t line = 1; !text.empty(); line++) {
    if (text.starts_with(';')) report.skip(1, "comment or caption");
    SheetRow row{line, take_swf_line(text)};
    if (row.cells.empty()) continue;
    if (line > kSheetLinesMax || sheet.rows.size() * kSwfTitles.size() > kSheetCellsMax)
      throw TableError(fmt::format("the table has more than {} cells or lines", kSheetCellsMax));

    if (!extended) extended = row.cells.size() > kSwfTitles.size();
    if (*extended && row.cells.size() > kSwfTitles.size()) row.cells.pop_back();
    if (row.cells.size() != kSwfTitles.size() && !row.is_comment())
      throw CellError(cell_place(row, row.cells.size() - 1),
                      "the line does not have the 18 fields of the Standard Workload Format",
                      "write -1 for an unknown value");
    if (row.cell(kSwfProcessors).starts_with('-')) row.cells[kSwfProcessors] = row.cell(kSwfRequestedProcessors);

    sheet.rows.push_back(std::move(row));
  }

  if (extended == true) report.unused.emplace_back("19 and later");
  join_swf_parts(sheet.rows, report);
  return sheet;
}

std::optional<Sheet> read_sacct(std::string_view text, FileReport& report) {
  std::string_view rest = text, titles;
  while (!rest.empty() && (titles.empty() || titles.starts_with('#'))) titles = take_line(rest);
  const std::string_view rule = take_line(rest);
  const bool ruled = rule.starts_with("--") && rule.find_first_not_of("- ") == rule.npos;
  const auto framed = [&](std::string_view part) { return fmt::format("{0}{1}{0}", ruled ? ' ' : '|', part); };
  const auto has = [&](std::string_view title) { return framed(titles).find(framed(title)) != std::string::npos; };
  if (titles.find_first_of(" |") == titles.npos || (!has("Submit") && !has("JobID"))) return std::nullopt;

  std::string barred;
  for (rest = text; ruled && !rest.empty(); barred += '\n') {
    const std::string_view line = take_line(rest);
    for (std::size_t at = 0, end = 0; line != rule && (at = rule.find('-', end)) < line.size();) {
      end = std::min(rule.find(' ', at), rule.size());
      barred += fmt::format("{}|", line.substr(at, end - at));
    }
  }

  Sheet sheet = read_sheet(ruled ? barred : text, {}, '|');
  const auto header = std::ranges::find_if_not(sheet.rows, &SheetRow::is_comment);
  std::size_t joined = 0;
  for (auto row = header; row != sheet.rows.end(); ++row) {
    if (row->cells.size() > header->cells.size() && row->width() > header->width() && !row->is_comment()) {
      join_barred_field(*row, *header);
      joined++;
    }
  }
  if (joined > 0) report.notes.push_back(fmt::format("a `|` is read as text of a field in {}", counted(joined, "row")));
  return sheet;
}

}  // namespace conclave
