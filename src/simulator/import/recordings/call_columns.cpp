#include "simulator/import/recordings/call_columns.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "core/text/utf8.hpp"
#include "simulator/import/gzip.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/recordings/call_spans.hpp"
#include "simulator/import/text_decoding.hpp"

namespace conclave {

namespace {

/// Sums, limits and figures that follow from the fields. LLMPerf's `inter_token_latency_s` is not a time per token: the
/// sum that it divides by the output tokens begins with the time to the first token.
constexpr std::string_view kRedundantCallTitles[] = {"span.start_time",       "total_tokens",
                                                     "token_count.total",     "max_tokens",
                                                     "inter_token_latency_s", "request_output_throughput_token_per_s"};

void declare_times(std::vector<Column>& all, const CallRequest& request, bool sheet) {
  const auto instant = [](const char* name, std::vector<std::string> titles) {
    return Column{.name = name, .kind = QuantityKind::duration, .titles = std::move(titles), .instants = true};
  };

  Column& start = all[CallField::start];
  start = instant(request.arrivals ? "time" : "start",
                  {"time", "timestamp", "arrival", "arrival_time", "arrived_at", "start", "start_time"});
  std::vector<std::string>& started_at_list = request.arrivals && sheet ? start.fallbacks : start.titles;
  started_at_list.emplace_back("started_at");

  // Records have many members, so the rarer names must not compete with the usual ones.
  std::vector<std::string>& rarer_list = sheet ? start.titles : start.fallbacks;
  for (const char* title : {"at", "t", "ts", "datetime", "epoch", "unix_time", "submit_time", "created_at"})
    if (request.arrivals) rarer_list.emplace_back(title);

  if (request.jobs) {  // a job's start is not its arrival
    start.titles = {"submit_time",  "submit", "submission_time", "submitted", "arrival",
                    "arrival_time", "time",   "timestamp"};
    start.fallbacks = {"time_submit", "submitted_time", "subtime"};
    start.default_unit = "s";
    start.ordered = true;
  }

  all[CallField::date] = instant("time", {"date"});
  all[CallField::end] = instant("end", {"end", "end_time", "ended_at", "finished_at"});
  all[CallField::first_token_at] = instant("first_token_at", {"completion_start_time"});
  all[CallField::duration] = {
      .name = "duration",
      .kind = QuantityKind::duration,
      .titles = {"duration", "latency", "end_to_end_latency", "e2e_latency", "total_latency", "request_latency",
                 "total_time", "response_time", "elapsed", "elapsed_time", "request_duration", "total_duration"}};
  all[CallField::first_token] = {
      .name = "first_token",
      .kind = QuantityKind::duration,
      .titles = {"first_token", "ttft", "time_to_first_token", "time_to_first_chunk", "first_token_latency"}};
}

void declare_tokens(std::vector<Column>& all) {
  const auto tokens = [](std::vector<std::string> titles, std::vector<std::string> fallbacks, bool ordered) {
    Column column{.name = titles.front(), .kind = QuantityKind::integer, .fallbacks = std::move(fallbacks)};
    column.titles = std::move(titles);
    column.ordered = ordered;
    column.nested = column.count = true;
    return column;
  };

  all[CallField::input_tokens] =
      tokens({"input_tokens", "prompt_tokens", "context_tokens", "request_tokens", "number_input_tokens",
              "input_length", "tokens_in", "num_input_tokens", "num_prefill_tokens"},
             {"input_usage", "prompt_token_count", "prompt_eval_count", "attributes.llm.token_count.prompt"}, false);
  all[CallField::output_tokens] =
      tokens({"output_tokens", "completion_tokens", "generated_tokens", "response_tokens", "number_output_tokens",
              "output_length", "tokens_out", "num_output_tokens", "num_decode_tokens"},
             {"output_usage", "candidates_token_count", "eval_count", "attributes.llm.token_count.completion"}, false);
  all[CallField::cached_tokens] = tokens(
      {"cached_tokens", "cached_input_tokens", "cache_read_tokens", "cache_read_input_tokens", "input_cached_tokens",
       "prompt_cache_hit_tokens", "cached_content_token_count"},
      {"usage_metadata.input_token_details.cache_read", "attributes.llm.token_count.prompt_details.cache_read"}, true);
  all[CallField::cache_write_tokens] = tokens(
      {"cache_write_tokens", "cache_creation_input_tokens", "cache_creation_tokens", "cache_write_input_tokens"},
      {"usage_metadata.input_token_details.cache_creation", "attributes.llm.token_count.prompt_details.cache_write"},
      true);
}

void declare_texts(std::vector<Column>& all) {
  all[CallField::model] = {
      .name = "model",
      .titles = {"model", "model_name", "request_model", "provided_model_name", "attributes.llm.model_name"},
      .ordered = true};
  all[CallField::error] = {.name = "error", .titles = {"error_code", "error_type", "error"}, .ordered = true};
  all[CallField::status] = {.name = "status", .titles = {"status_code", "http_status", "status"}, .ordered = true};
  all[CallField::kind] = {.name = "kind", .titles = {"span_kind", "type"}, .ordered = true};
  all[CallField::key] = {.name = "key", .titles = {"key"}};
  all[CallField::text] = {.name = "text", .titles = {"text", "reply", "response", "completion"}};
}

bool is_field_read(const CallRequest& request, std::size_t field) {
  switch (field) {
    case CallField::start: return request.arrivals || request.durations;
    case CallField::date: return request.arrivals;
    case CallField::requests: return request.arrivals && request.count != kNoColumn;
    case CallField::size: return request.sizes;
    case CallField::end:
    case CallField::duration:
    case CallField::first_token:
    case CallField::first_token_at: return request.durations;
    case CallField::key:
    case CallField::text: return request.replies;
    default: return request.tokens;
  }
}

void apply_options(std::vector<Column>& all, const CallRequest& request, bool spans) {
  const auto choose = [&](std::size_t field, const std::optional<std::string>& title) {
    Column& column = all[field];
    column.chosen = title;
    if (!request.arrivals || column.kind != QuantityKind::text) column.option = choice_option(column.name);
  };

  const RecordingColumns& titles = request.titles;
  if (request.arrivals && !spans) choose(CallField::start, request.time);
  choose(CallField::size, request.payload);
  choose(CallField::requests, request.count);
  choose(CallField::duration, titles.duration);
  choose(CallField::first_token, titles.first_token);
  choose(CallField::input_tokens, titles.input_tokens);
  choose(CallField::cached_tokens, titles.cached_tokens);
  choose(CallField::output_tokens, titles.output_tokens);
  choose(CallField::model, titles.model);
  choose(CallField::error, titles.error);
  choose(CallField::key, titles.key);
  choose(CallField::text, titles.text);

  if (titles.error && !spans) all[CallField::status].titles.clear();
  for (Column& column : all) {
    if (column.kind != QuantityKind::duration) continue;
    column.unit_option = "time_unit";
    column.option_unit_first = request.arrivals && !spans;
    if (request.time_unit) column.option_unit = static_cast<std::uint64_t>(request.time_unit->count());
  }
  if (request.payload_unit) all[CallField::size].option_unit = request.payload_unit->bytes;
}

/// A line of a log has its time amid other text, where a table has a cell for it.
void reject_other_log(const TableRows& rows) {
  constexpr std::size_t kSearchedRows = 50, kTimestampBytesMax = 36;
  const auto is_log_text = [](std::string cell) {
    if (cell.size() <= kTimestampBytesMax || is_datum(cell)) return false;
    std::ranges::replace_if(cell, is_digit, '0');
    return cell.find("00:00:00") != cell.npos;
  };

  for (std::size_t i = 0; i <= std::min(rows.rows.size(), kSearchedRows); i++) {
    const SheetRow& row = i == 0 ? rows.header : rows.rows[i - 1];
    if (std::ranges::any_of(row.cells, is_log_text) &&
        std::ranges::none_of(row.cells, [](const std::string& cell) { return scan_timestamp(cell).has_value(); }))
      throw CellError(cell_place(row, 0), "this kind of log is not supported",
                      "expected the Common, Combined, W3C or Zeek format, JSON records, or a table with a header; "
                      "extract the times into a column `time`");
  }
}

}  // namespace

std::vector<Column> call_columns(const CallRequest& request, TableRows::Format format) {
  std::vector<Column> all(CallField::count);
  declare_times(all, request, format == TableRows::Format::sheet);
  declare_tokens(all);
  declare_texts(all);
  all[CallField::size] = {.name = "payload",
                          .kind = QuantityKind::size,
                          .titles = {"payload", "size", "bytes", "payload_size", "request_size"},
                          .unit_option = "payload_unit",
                          .option_unit_first = true};
  all[CallField::requests] = {
      .name = "count",
      .kind = QuantityKind::integer,
      .titles = {"requests", "request_count", "num_requests", "number_of_requests", "http_requests"},
      .count = true};
  all[CallField::start].identifies_header = request.arrivals;

  const bool spans = format == TableRows::Format::spans;
  for (std::size_t field = 0; spans && field < all.size(); field++) {
    all[field].titles = span_titles(field);
    all[field].fallbacks.clear();
    all[field].ordered = true;
    all[field].nested = false;
  }

  apply_options(all, request, spans);
  for (std::size_t field = 0; field < all.size(); field++)
    if (!is_field_read(request, field)) all[field] = {.name = all[field].name};

  if (!request.jobs) return all;
  for (Column& column : job_columns(*request.jobs, request.time_unit)) {
    // A log without submissions can arrive at its starts, which still give the run times.
    if (column.name == "start" && request.time && !match_title({&column, 1}, *request.time).empty())
      column.chosen = request.time;
    all.push_back(std::move(column));
  }
  return all;
}

namespace {

/// The decoded text of a file, and its format. Throws TableError for another kind of export.
struct TextOfCalls {
  TextOfCalls(std::string_view bytes, bool has_replies) : text(decoded_text(bytes)) {
    const bool json = holds_json(text);
    if (json && has_replies) text = decode_text(unpacked(bytes), TextForm::verbatim);

    if (holds_spans(text, json)) {
      format = TableRows::Format::spans;
    } else if (json) {
      format = TableRows::Format::records;
      reject_other_exports(text);
    }
  }

  std::string text;
  TableRows::Format format = TableRows::Format::sheet;
};

}  // namespace

CallTable::CallTable(std::string_view bytes, const CallRequest& request, FileReport& report)
    : rows_(read(bytes, request, report)),
      table_(rows_, columns_, report,
             {.surplus = request.arrivals ? TableRules::SurplusText::note : TableRules::SurplusText::reject,
              .redundant = kRedundantCallTitles}) {}

TableRows CallTable::read(std::string_view bytes, const CallRequest& request, FileReport& report) {
  using Format = TableRows::Format;
  // Many groups can select rows of one file, and decoding it for each would take most of their time.
  const auto file = request.where.empty() ? std::make_shared<const TextOfCalls>(bytes, request.replies)
                                          : share_parsed<TextOfCalls>(ParseKey("text of calls", bytes, request.replies),
                                                                      bytes, request.replies);
  const std::string& text = file->text;
  const Format format = file->format;
  const bool json = format == Format::records;
  columns_ = call_columns(request, format);

  if (format == Format::spans && !request.where.empty())
    throw TableError("`where` does not apply to spans; `model` selects among them");
  if (format == Format::spans) return read_span_rows(text, columns_, report);

  TableRows rows = read_rows(text, columns_, report, request.where, request.jobs ? drop_job_steps : nullptr);
  const auto is_titled = [&](const Column& column) { return rows.has(column); };
  if (!json && !rows.log && !chosen_position(request.time.value_or("")) && std::ranges::none_of(columns_, is_titled))
    reject_other_log(rows);
  if (rows.rows.empty()) throw CellError(cell_place(rows.header, 0), "there are no rows below the header");

  if (request.arrivals && !rows.has(columns_[CallField::start]) && !rows.has(columns_[CallField::date]))
    columns_[CallField::start].titles.emplace_back("submit");
  const bool plain_list = rows.is_sheet() && rows.header.cells.empty() && rows.rows.front().width() == 1;
  if (request.arrivals && plain_list && !request.time) columns_[CallField::start].chosen = "1";
  return rows;
}

RecordedCall::Status status_of_cell(std::size_t field, const std::string& cell) {
  using Status = RecordedCall::Status;
  if (is_missing(cell)) return Status::answered;
  if (const std::optional<WrittenNumber> number = scan_number(cell); number && !number->negative) {
    const std::string code = number->mantissa.substr(0, number->mantissa.find_first_of(".,"));  // pandas writes 429.0
    if (code == "429") return Status::refused;
    return code == "0" || (code.size() == 3 && code[0] == '2') ? Status::answered : Status::failed;
  }

  const std::string word = title_key(cell);
  if (is_one_of(word, {"null", "none", "ok", "unset", "statuscodeok", "statuscodeunset", "success", "successful",
                       "succeeded", "completed", "complete", "finished", "answered"}) ||
      (field == CallField::error ? is_one_of(word, {"false", "no"}) : is_one_of(word, {"true", "yes"})))
    return Status::answered;
  for (const std::string_view sign : {"ratelimit", "toomanyrequests", "resourceexhausted", "throttl", "code429"})
    if (word.find(sign) != word.npos) return Status::refused;
  return word == "refused" ? Status::refused : Status::failed;
}

}  // namespace conclave
