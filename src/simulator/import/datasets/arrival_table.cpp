#include "simulator/import/datasets/arrival_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <numeric>
#include <utility>

#include "simulator/import/parse_cache.hpp"
#include "simulator/import/recordings/call_selection.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

namespace {

/// Returns the time from the earliest instant to the latest.
WideCount extent_of(const Table::Instants& instants) {
  std::optional<WideCount> first, last;
  for (const std::optional<WideCount>& time : instants.times) {
    if (time && (!first || time < first)) first = time;
    last = std::max(last, time);
  }
  return last.value_or(0) - first.value_or(0);
}

Duration smallest_gap(const std::vector<WideCount>& times) {
  WideCount smallest = std::min<WideCount>(times.back() - times.front(), kLongestDuration.count());
  for (std::size_t i = 1; i < times.size(); i++)
    if (times[i] > times[i - 1]) smallest = std::min(smallest, times[i] - times[i - 1]);
  return Duration(static_cast<std::int64_t>(smallest));
}

/// Whether an unread column of a job log probably holds the cores. It has whole numbers, and its title says nothing
/// else. Either the title hints at processors, or most numbers are powers of two, as the widths of real jobs are.
bool may_hold_cores(const TableRows::Other& column, const TableRows& rows) {
  if (title_has(column.title, {"id",     "uid",  "gid",   "job",  "user",  "group",   "queue", "partition", "priority",
                               "status", "code", "time",  "wait", "hours", "seconds", "s",     "ms",        "mem",
                               "memory", "ram",  "bytes", "kb",   "mb",    "gb",      "gpu",   "gpus"}) &&
      !title_has(column.title, {"cores", "cpus", "processors", "width"}))
    return false;

  const std::string key = title_key(column.title);
  for (const char* hint : {"core", "cpu", "proc", "node", "slot", "thread", "width"})
    if (key.find(hint) != std::string::npos) return is_whole_number(column.first_cell);

  const std::vector<std::string>& titles = rows.header.cells;
  const auto position = static_cast<std::size_t>(std::ranges::find(titles, column.title) - titles.begin());
  std::size_t powers = 0;
  std::uint32_t largest = 0;
  for (const SheetRow& row : rows.rows) {
    const std::string& cell = row.cell(position);
    std::uint32_t number = 0;
    if (is_whole_number(cell)) std::from_chars(cell.data(), cell.data() + cell.size(), number);
    if (!std::has_single_bit(number)) continue;
    powers++;
    largest = std::max(largest, number);
  }

  constexpr std::uint32_t kWideJobCores = 8;  // smaller numbers are often codes
  return largest >= kWideJobCores && 3 * powers >= 2 * rows.rows.size();
}

class ArrivalReader {
 public:
  ArrivalReader(std::string_view text, const ArrivalColumns& columns, ArrivalContent content, FileReport& report)
      : wanted_(columns),
        request_{.titles = {.input_tokens = columns.input_tokens,
                            .cached_tokens = columns.cached_tokens,
                            .output_tokens = columns.output_tokens},
                 .time = columns.time,
                 .payload = columns.payload,
                 .count = columns.count,
                 .where = columns.where,
                 .time_unit = columns.time_unit,
                 .payload_unit = columns.payload_unit,
                 .arrivals = true,
                 .sizes = content.sizes,
                 .tokens = content.tokens && !content.jobs,
                 .jobs = content.jobs},
        beginning_(content.beginning),
        report_(report),
        file_(text, request_, report),
        table_(file_.table()) {}

  /// Returns the times of all rows, in ascending order.
  std::vector<WideCount> sorted_times() {
    if (times_.times.empty()) read_times();
    std::vector<WideCount> all;
    for (const std::optional<WideCount>& time : times_.times)
      if (time) all.push_back(*time);
    std::ranges::sort(all);
    return all;
  }

  /// `unfiltered` are the sorted_times() without `where`, so that all selections from a file share one time axis.
  ArrivalTable read(const std::vector<WideCount>& unfiltered) {
    read_times();
    const bool sized = has_sizes(), counted = has_counts();
    select_rows();

    for (const Arrival& arrival : arrivals_)
      if (!times_.times[arrival.row]) throw CellError(table_.cell(arrival.row, time_).at, "the time is missing");
    for (Arrival& arrival : arrivals_) arrival.bytes = sized ? read_size(arrival.row) : 0;

    std::ranges::stable_sort(arrivals_, {}, [&](const Arrival& arrival) { return time_of(arrival); });
    const WideCount origin = !times_.absolute     ? 0
                             : unfiltered.empty() ? time_of(arrivals_.front())
                                                  : std::min(unfiltered.front(), time_of(arrivals_.front()));
    if (counted) out_.gap = smallest_gap(unfiltered.empty() ? sorted_times() : unfiltered);
    check_extent(origin);

    for (const Arrival& arrival : arrivals_) {
      out_.times.emplace_back(static_cast<std::int64_t>(time_of(arrival) - origin));
      if (sized) out_.sizes.push_back(arrival.bytes);
      if (request_.jobs) out_.jobs.push_back(jobs_[arrival.row].value_or(RecordedJob()));
      if (counted) out_.counts.push_back(read_count(arrival.row));
      if (!tokens_.empty()) out_.tokens.push_back(tokens_[arrival.call]);
    }

    const auto gives_cores = [&](const Column& column) { return column.name == "cores" && file_.rows().has(column); };
    const bool coreless =
        request_.jobs && !request_.jobs->cores && std::ranges::none_of(job_columns(*request_.jobs, {}), gives_cores);
    if (coreless) warn_of_unread_cores();
    table_.report_columns(coreless ? "; each job has one core, unless `columns: { cores: TITLE }` names a column"
                          : counted || request_.jobs || !tokens_.empty()
                              ? ""
                              : "; each row is one request, unless `count` names a column");
    return std::move(out_);
  }

 private:
  struct Arrival {
    std::uint32_t row = 0, call = 0, bytes = 0;
  };

  WideCount time_of(const Arrival& arrival) const { return times_.times[arrival.row].value_or(0); }

  void warn_of_unread_cores() {
    std::vector<std::string> titles;
    for (const TableRows::Other& column : table_.unread())
      if (may_hold_cores(column, file_.rows())) titles.push_back(column.title);
    if (titles.empty()) return;
    report_.warnings.push_back(
        fmt::format("each job gets one core, although {} may hold its cores; set `columns: {{ cores: {} }}`, or "
                    "`cores: none` there",
                    listed_names(titles), titles.front()));
  }

  void read_times() {
    if (!table_.find(CallField::start) && (wanted_.time || !table_.find(CallField::date)))
      table_.require(CallField::start);
    if (!table_.find(CallField::start) || (!wanted_.time && numbers_contradict_dates())) time_ = CallField::date;
    if (time_ == CallField::date) table_.forget(CallField::start);
    times_ = table_.instants(time_, time_ == CallField::start ? std::optional(CallField::date) : std::nullopt);
  }

  /// A log can have its timestamps under `date` and its response times under `time_ms`. Numbers are arrival times only
  /// if they cover about as long a period as the timestamps.
  bool numbers_contradict_dates() {
    constexpr WideCount kSecondNs = 1'000'000'000;
    if (!table_.find(CallField::date)) return false;

    const Table::Cell date = table_.cell(0, CallField::date), time = table_.cell(0, CallField::start);
    const bool stamped = date.text && date.text->find(':') != std::string::npos && scan_timestamp(*date.text);
    const WideCount dated = stamped && time.text && !scan_timestamp(*time.text) ? extent_or_zero(CallField::date) : 0;
    table_.forget(CallField::date);

    if (dated == 0) return false;
    const WideCount counted = extent_or_zero(CallField::start);
    return std::max(counted - dated, dated - counted) > kSecondNs + dated / 2 || counted == 0;
  }

  /// Ignores errors, which are reported when the chosen column is read again.
  WideCount extent_or_zero(std::size_t column) {
    try {
      return extent_of(table_.instants(column));
    } catch (const CellError&) {
      return 0;
    }
  }

  /// In records, `payload` and `size` are often something else, so they count only with a unit.
  bool has_sizes() {
    if (wanted_.payload || wanted_.payload_unit) {
      if (request_.sizes) table_.require(CallField::size);
      return request_.sizes;
    }
    if (!table_.find(CallField::size)) return false;
    if (file_.rows().is_sheet()) return true;

    const Table::Cell first = table_.cell(0, CallField::size);
    const std::optional<WrittenNumber> number = first.text ? scan_number(*first.text) : std::nullopt;
    table_.forget(CallField::size);
    return number &&
           standard_unit(QuantityKind::size, number->suffix.empty() ? first.source->match.unit : number->suffix);
  }

  bool has_counts() {
    if (table_.column(CallField::requests).chosen) {
      table_.require(CallField::requests);
      return true;
    }
    if (!table_.find(CallField::requests)) return false;

    for (std::size_t row = 0; row < table_.size(); row++)
      if (const Table::Cell cell = table_.cell(row, CallField::requests); cell.text && is_number(*cell.text))
        return true;
    table_.forget(CallField::requests);
    report_.notes.push_back(
        fmt::format("`{}` holds no numbers, so each row is one request", table_.find(CallField::requests)->title));
    return false;
  }

  std::uint32_t read_count(std::size_t row) {
    const Table::Cell cell = table_.cell(row, CallField::requests);
    if (!cell.has_value()) throw table_.missing(row, CallField::requests, "the row");
    return table_.count(cell, "requests", UINT32_MAX);
  }

  std::uint32_t read_size(std::size_t row) {
    const Table::Cell cell = table_.cell(row, CallField::size);
    if (!cell.has_value())
      throw CellError(cell.at, "the size is missing", "write 0, or give the workload one `payload` for all requests");
    const WideCount bytes = table_.scaled(cell);
    if (bytes > kPayloadMax.bytes)
      throw CellError(cell.at, fmt::format("`{}` is above the largest payload, {}", *cell.text, text(kPayloadMax)));
    return static_cast<std::uint32_t>(bytes);
  }

  /// Selects the rows that become arrivals. If the table has token counts, its rows are model calls.
  void select_rows() {
    const auto is_wanted = [&](std::size_t field) { return table_.find(field) || table_.column(field).chosen; };
    if (is_wanted(CallField::input_tokens) || is_wanted(CallField::output_tokens) ||
        table_.column(CallField::cached_tokens).chosen)
      return select_calls();

    if (wanted_.model && request_.tokens) table_.require(CallField::input_tokens);
    if (request_.jobs) jobs_ = read_jobs(table_, CallField::count, request_.jobs->core_speed, report_);
    for (std::uint32_t row = 0; row < table_.size(); row++)
      if (!request_.jobs || jobs_[row]) arrivals_.push_back({row});
  }

  void select_calls() {
    CallSelection selection(table_, request_, report_);
    if (wanted_.model) selection.keep_model(wanted_.model);

    const auto has_failed = [](const MeasuredCall& call) { return call.status == RecordedCall::Status::failed; };
    if (std::ranges::all_of(selection.calls(), has_failed) && !is_number(selection.file().first_failure))
      selection.count_all_as_answered();
    selection.keep_answered("");
    selection.keep_counted();

    const auto models = std::make_shared<const std::vector<std::string>>(selection.file().models);
    out_.model_names = models;
    out_.models = selection.model_names();
    for (const MeasuredCall& call : selection.calls()) {
      arrivals_.push_back({call.row, static_cast<std::uint32_t>(tokens_.size())});
      tokens_.push_back(selection.tokens(call));
      tokens_.back().model = (*models)[call.model];
    }
  }

  void check_extent(WideCount origin) {
    const auto is_late = [&](const Arrival& arrival) { return time_of(arrival) - origin > kLongestDuration.count(); };
    if (!is_late(arrivals_.back())) return;

    if (beginning_ && !is_late(arrivals_.front())) {
      const std::size_t late = std::erase_if(arrivals_, is_late);
      report_.notes.push_back(fmt::format("rows after the first {} are skipped: {}", text(kLongestDuration), late));
      return report_.drop(late, "after the longest run");
    }

    const Table::Cell first = table_.cell(arrivals_.front().row, time_),
                      last = table_.cell(arrivals_.back().row, time_);
    throw CellError(last.at,
                    fmt::format("`{}` is too long after `{}` in line {}", *last.text, *first.text, first.at.line),
                    fmt::format("a recording can span at most {}; `duration` or `requests` takes its beginning",
                                text(kLongestDuration)));
  }

  const ArrivalColumns& wanted_;
  const CallRequest request_;
  const bool beginning_;
  FileReport& report_;
  CallTable file_;
  Table& table_;
  std::size_t time_ = CallField::start;
  Table::Instants times_;
  std::vector<Arrival> arrivals_;
  std::vector<RecordedTokens> tokens_;            ///< the tokens of each call
  std::vector<std::optional<RecordedJob>> jobs_;  ///< the job of each row
  ArrivalTable out_;
};

ParseKey key_of_arrivals(std::string_view reader, std::string_view text, const ArrivalColumns& columns,
                         ArrivalContent content) {
  const auto& [time, time_unit, payload, payload_unit, input, cached, output, model, count, where] = columns;
  const auto& [sizes, tokens, jobs, beginning] = content;
  ParseKey key(reader, text, time, time_unit, payload, payload_unit, input, cached, output, model, count, where, sizes,
               tokens, beginning);
  if (jobs) {
    const auto& [run_time, estimate, cores, tasks, start, end, job, core_speed] = *jobs;
    key.add(run_time, estimate, cores, tasks, start, end, job, core_speed);
  }
  return key;
}

/// The times of all rows of a file, in ascending order.
struct UnfilteredTimes {
  UnfilteredTimes(std::string_view text, const ArrivalColumns& columns, ArrivalContent content) {
    FileReport repeated;
    times = ArrivalReader(text, columns, content, repeated).sorted_times();
  }

  std::vector<WideCount> times;
};

ArrivalTable parse_arrivals(std::string_view text, const ArrivalColumns& columns, ArrivalContent content,
                            FileReport& report) {
  if (columns.where.empty()) return ArrivalReader(text, columns, content, report).read({});

  ArrivalColumns all = columns;
  all.where.clear();
  const auto unfiltered =
      share_parsed<UnfilteredTimes>(key_of_arrivals("times of arrivals", text, all, content), text, all, content);
  return ArrivalReader(text, columns, content, report).read(unfiltered->times);
}

}  // namespace

ArrivalTable read_arrivals(std::string_view text, const ArrivalColumns& columns, ArrivalContent content,
                           const TableMessages& messages) {
  return parse_once(key_of_arrivals("arrivals", text, columns, content), messages, [&](const TableMessages& own) {
    return reporting_position(own, [&] { return parse_arrivals(text, columns, content, own.report); });
  });
}

}  // namespace conclave
