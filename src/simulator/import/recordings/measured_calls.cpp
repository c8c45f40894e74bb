#include "simulator/import/recordings/measured_calls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/text/utf8.hpp"

namespace conclave {

namespace {

constexpr std::size_t kQuotedCellMax = 60;

std::string quoted_cell(const Table::Cell& cell) {
  return cut_off(*cell.text, kQuotedCellMax);
}

/// True if the last part of the path in the cell's title has this key.
bool is_titled(const Table::Cell& cell, std::string_view key) {
  const std::string& title = cell.source->title;
  return title_key(std::string_view(title).substr(title.rfind('.') + 1)) == key;
}

class CallReader {
 public:
  CallReader(Table& table, const CallRequest& request, FileReport& report)
      : table_(table), request_(request), report_(report) {}

  MeasuredCalls read() {
    const bool has_kinds = table_.find(CallField::kind) && any_row([&](std::size_t row) { return is_call_kind(row); });
    if (!has_kinds) table_.forget(CallField::kind);
    if (request_.durations) read_instants();

    for (std::size_t row = 0; row < table_.size(); row++)
      if (!has_kinds || is_call_kind(row)) add(row);
    if (const std::size_t others = table_.size() - out_.calls.size(); others > 0)
      report_.notes.push_back(fmt::format("rows that are not model calls are skipped: {}", others));
    report_.drop(table_.size() - out_.calls.size(), "no model call");

    include_cache();
    return std::move(out_);
  }

 private:
  struct CacheUse {
    std::uint32_t writes = 0;
    bool apart = false;         ///< the names say that the input leaves out the cache
    bool may_be_apart = false;  ///< the names do not say
  };

  template <class Test>
  bool any_row(const Test& test) {
    for (std::size_t row = 0; row < table_.size(); row++)
      if (test(row)) return true;
    return false;
  }

  /// The tables of Phoenix and Langfuse have a row for each span.
  bool is_call_kind(std::size_t row) {
    const Table::Cell kind = table_.cell(row, CallField::kind);
    return kind.text && (*kind.text == "LLM" || *kind.text == "GENERATION");
  }

  /// Points in time matter only where they give a duration.
  void read_instants() {
    const bool spans = table_.find(CallField::end) &&
                       any_row([&](std::size_t row) { return !table_.cell(row, CallField::duration).text; });
    const bool first_tokens = table_.find(CallField::first_token_at) && !table_.find(CallField::first_token);
    if (!table_.find(CallField::start) || (!spans && !first_tokens)) return;

    starts_ = table_.instants(CallField::start).times;
    if (spans) ends_ = table_.instants(CallField::end).times;
    if (first_tokens) first_tokens_ = table_.instants(CallField::first_token_at).times;
  }

  std::optional<Duration> since_start(std::size_t row, std::size_t field,
                                      const std::vector<std::optional<WideCount>>& times) {
    if (times.empty()) return std::nullopt;
    const std::optional<WideCount> start = starts_[row], end = times[row];
    if (!start || !end) return std::nullopt;
    if (*end >= *start && *end - *start <= kLongestDuration.count())
      return Duration(static_cast<std::int64_t>(*end - *start));

    const Table::Cell cell = table_.cell(row, field);
    throw CellError(
        cell.at,
        fmt::format("the call {} at `{}`, but starts at `{}`", field == CallField::end ? "ends" : "has its first token",
                    quoted_cell(cell), quoted_cell(table_.cell(row, CallField::start))),
        fmt::format("expected a time within {} after the start", text(kLongestDuration)));
  }

  std::optional<Duration> read_duration(const Table::Cell& cell) {
    if (!cell.has_value()) return std::nullopt;
    const std::string& written = *cell.text;

    // `0:00:01.5` as Python prints a timedelta, or `0 days 00:00:01.5`. `1:30` could be hours or minutes.
    const auto clock = std::ranges::count(written, ':') == 2 ? scan_timestamp(written) : std::nullopt;
    if (clock && !clock->date && !clock->zone) return clock->time;

    const std::optional<WrittenNumber> number = scan_number(written);
    if (!is_spreadsheet_error(written) &&
        (!number || (!number->suffix.empty() && !standard_unit(QuantityKind::duration, number->suffix))))
      throw CellError(cell.at, fmt::format("found `{}`, expected a duration", quoted_cell(cell)),
                      "write a number, with or without a unit such as `s` or `ms`");

    const WideCount time = table_.scaled(cell);
    if (time > kLongestDuration.count())
      throw CellError(cell.at, fmt::format("`{}` is too long for a call", quoted_cell(cell)),
                      fmt::format("expected at most {}; check the unit", text(kLongestDuration)));
    return Duration(static_cast<std::int64_t>(time));
  }

  std::optional<std::uint32_t> read_tokens(const Table::Cell& cell) {
    if (!cell.has_value()) return std::nullopt;
    return table_.count(cell, "tokens", kRecordedTokensMax);
  }

  /// A refusal in either field counts, because `error` may only say that there was one.
  void read_status(MeasuredCall& call) {
    using Status = RecordedCall::Status;
    for (const std::size_t field : {CallField::error, CallField::status}) {
      const Table::Cell cell = table_.cell(call.row, field);
      const Status status = cell.text ? status_of_cell(field, *cell.text) : Status::answered;
      if (status == Status::answered) continue;
      if (call.status != Status::refused) call.status = status;
      if (out_.first_failure.empty()) out_.first_failure = quoted_cell(cell);
    }
  }

  /// In the responses of Anthropic and Bedrock, `input_tokens` leaves out the cache. OpenAI's `cached_tokens` are
  /// always part of the input.
  void read_counts(MeasuredCall& call) {
    const Table::Cell input = table_.cell(call.row, CallField::input_tokens);
    const Table::Cell reads = table_.cell(call.row, CallField::cached_tokens);
    const Table::Cell writes = table_.cell(call.row, CallField::cache_write_tokens);
    call.input = read_tokens(input);
    call.cached = read_tokens(reads);
    call.output = read_tokens(table_.cell(call.row, CallField::output_tokens));

    CacheUse& use = cache_.emplace_back(CacheUse{read_tokens(writes).value_or(0)});
    if (use.writes > 0) writes_title_ = writes.source->title;
    if (!call.input || call.cached.value_or(0) + use.writes == 0) return;
    if (request_.titles.cached_tokens || (reads.text && is_titled(reads, "cachedtokens"))) return;
    use.may_be_apart = true;
    use.apart = table_.format() != TableRows::Format::spans && !request_.titles.input_tokens &&
                is_titled(input, "inputtokens") &&
                (reads.text ? is_titled(reads, "cachereadinputtokens") : !is_titled(writes, "cachewritetokens"));
  }

  void add(std::size_t row) {
    if (out_.calls.size() == kRecordedCallsMax && !(request_.arrivals && table_.format() == TableRows::Format::sheet))
      throw CellError(table_.place(row), fmt::format("the file has more than {} calls", kRecordedCallsMax),
                      "use a part of it");

    MeasuredCall call{.row = static_cast<std::uint32_t>(row)};
    if (request_.durations) {
      const Table::Cell duration = table_.cell(row, CallField::duration);
      call.first_token = read_duration(table_.cell(row, CallField::first_token));
      if (!call.first_token) call.first_token = since_start(row, CallField::first_token_at, first_tokens_);
      call.duration = duration.text ? read_duration(duration) : since_start(row, CallField::end, ends_);
    }
    read_status(call);
    read_counts(call);

    const Table::Cell model = table_.cell(row, CallField::model);
    const auto [entry, added] =
        models_.try_emplace(model.text ? *model.text : "", static_cast<std::uint32_t>(out_.models.size()));
    if (added) out_.models.push_back(entry->first);
    call.model = entry->second;
    out_.calls.push_back(call);
  }

  /// One call whose cache exceeds its input shows that the instrumentation of its model counts the two apart.
  void include_cache() {
    const auto cache_of = [&](std::size_t i) { return out_.calls[i].cached.value_or(0) + cache_[i].writes; };
    std::set<std::uint32_t> apart;
    for (std::size_t i = 0; i < cache_.size(); i++) {
      const MeasuredCall& call = out_.calls[i];
      if (!cache_[i].may_be_apart || cache_[i].apart || cache_of(i) <= call.input.value_or(0)) continue;
      if (apart.empty())
        report_.notes.push_back(
            fmt::format("line {}: the cache's {} tokens exceed the input, so they are added to the input in all calls "
                        "of that model",
                        table_.place(call.row).line, cache_of(i)));
      apart.insert(call.model);
    }

    std::uint64_t writes = 0;
    for (std::size_t i = 0; i < cache_.size(); i++) {
      MeasuredCall& call = out_.calls[i];
      writes += cache_[i].writes;
      if (!cache_[i].apart && !(cache_[i].may_be_apart && apart.contains(call.model))) continue;
      call.input = call.input.value_or(0) + cache_of(i);
      if (call.input > kRecordedTokensMax)
        throw CellError(table_.place(call.row),
                        fmt::format("the call has more than {} input tokens", kRecordedTokensMax));
    }

    if (writes > 0)
      report_.notes.push_back(fmt::format("{} tokens of `{}` count as plain input tokens", writes, writes_title_));
  }

  Table& table_;
  const CallRequest& request_;
  FileReport& report_;
  MeasuredCalls out_;
  /// the times of each row; empty if they are not needed
  std::vector<std::optional<WideCount>> starts_, ends_, first_tokens_;
  std::vector<CacheUse> cache_;  ///< the use of the cache by each call
  std::string writes_title_;
  std::map<std::string, std::uint32_t> models_;
};

}  // namespace

MeasuredCalls read_measured_calls(Table& table, const CallRequest& request, FileReport& report) {
  for (std::size_t field = 0; field < CallField::count; field++)
    if (table.column(field).chosen) table.require(field);
  return CallReader(table, request, report).read();
}

}  // namespace conclave
