#include "simulator/import/recordings/call_spans.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <map>
#include <set>
#include <utility>

#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "simulator/import/json_records.hpp"
#include "simulator/import/recordings/call_columns.hpp"
#include "simulator/import/tables/record_rows.hpp"

namespace conclave {

namespace {

using SpanNames = std::initializer_list<std::string_view>;

/// The lists of OTLP that hold the spans.
constexpr std::string_view kSpanContainers[] = {"resourceSpans",  "scopeSpans",  "instrumentationLibrarySpans",
                                                "resource_spans", "scope_spans", "batches"};

bool is_span_container(std::string_view name) {
  return std::ranges::find(kSpanContainers, name) != std::end(kSpanContainers);
}

/// The first of these members that is not null.
const Value* span_member(const Value* object, SpanNames names) {
  if (!object || !object->is_map()) return nullptr;
  for (const std::string_view name : names)
    if (const Value* found = object->find(name); found && found->kind != Value::Kind::null) return found;
  return nullptr;
}

std::string span_text(const Value* object, SpanNames names) {
  const Value* found = span_member(object, names);
  return found ? found->text : "";
}

bool is_span_record(const Value& record) {
  return span_member(&record, {"startTimeUnixNano", "start_time_unix_nano"}) ||
         (span_member(&record, {"attributes", "span_kind"}) && record.find("start_time"));
}

bool is_observation(const Value& record) {
  return span_member(&record, {"type"}) && span_member(&record, {"startTime", "start_time"}) &&
         !record.find("attributes");
}

class SpanAttributes {
 public:
  struct Attribute {
    std::string name;
    Location at;
    const Value* value;
  };

  /// OTLP has a list of `{"key": ..., "value": {"intValue": ...}}`, and Jaeger's `tags` are a list with plain values.
  /// The console has an object. Phoenix nests objects, or puts `attributes.` before the names.
  explicit SpanAttributes(const Value& span) {
    constexpr std::string_view kPrefix = "attributes.";
    for (const Value::Entry& entry : span.entries)
      if (entry.key.starts_with(kPrefix)) add(entry.key.substr(kPrefix.size()), entry.at, entry.value);

    const Value* written = span_member(&span, {"attributes", "tags"});
    if (!written) return;
    for (const Value::Entry& entry : written->entries) add(entry.key, entry.at, entry.value);
    for (const Value& item : written->items) {
      const Value* key = span_member(&item, {"key"});
      if (!key) throw CellError(item.at, "the attribute has no `key`", "expected `key` and `value`");
      const Value* value = span_member(&item, {"value"});
      if (value && value->entries.size() == 1) value = &value->entries[0].value;
      if (value && value->is_scalar()) add(key->text, key->at, *value);
    }
  }

  const std::vector<Attribute>& all() const { return all_; }
  const Value* find(SpanNames names) const {
    for (const std::string_view name : names)
      for (const Attribute& attribute : all_)
        if (attribute.name == name) return attribute.value;
    return nullptr;
  }

 private:
  void add(const std::string& name, Location at, const Value& value) {
    constexpr std::size_t kNameBytesMax = 200;
    if (name.size() > kNameBytesMax || name.find("_messages.") != name.npos) return;  // the conversation itself
    for (const Value::Entry& entry : value.entries) add(name + "." + entry.key, entry.at, entry.value);
    if (value.is_scalar() || value.is_list()) all_.push_back({name, at, &value});
  }

  std::vector<Attribute> all_;
};

std::string parent_of_span(const Value& span) {
  if (const Value* references = span_member(&span, {"references"}))
    for (const Value& reference : references->items)
      if (span_text(&reference, {"refType"}) == "CHILD_OF") return span_text(&reference, {"spanID"});
  return span_text(&span,
                   {"parentSpanId", "parent_span_id", "parent_id", "parentObservationId", "parent_observation_id"});
}

/// The reason of a failure if it is a rate limit, and otherwise just that the span has failed.
std::string failure_text(const Value* reason) {
  const bool refused = reason && status_of_cell(CallField::error, reason->text) == RecordedCall::Status::refused;
  return refused ? reason->text : "ERROR";
}

std::uint64_t whole_number(const Value& value) {
  std::uint32_t number = 0;
  const char* end = value.text.data() + value.text.size();
  const auto read = std::from_chars(value.text.data(), end, number);
  if (value.is_scalar() && (read.ec != std::errc() || (read.ptr != end && *read.ptr != '.')))
    throw CellError(value.at, fmt::format("found {}, expected a whole number of tokens", value.describe()));
  return number;
}

/// Langfuse's usage types exclude each other, so the input is the sum of all whose name has `input`. Some integrations
/// give parts of `input` and `output` instead, which their `total` shows.
class ObservationUsage {
 public:
  explicit ObservationUsage(const Value& usage) {
    for (const Value::Entry& entry : usage.entries) {
      const std::string key = folded(entry.key);
      const auto has = [&](std::string_view part) { return key.find(part) != key.npos; };
      if (has("cost") || key == "unit") continue;

      const std::uint64_t count = whole_number(entry.value);
      if (key == "total") total_ = count;
      if (key == "input") {
        input_ = count;
      } else if (key == "output") {
        output_ = count;
      } else if (has("input")) {
        other_input_ += count;
      } else if (has("output")) {
        other_output_ += count;
      }

      std::uint64_t& cache_tokens = has("creation") || has("write") ? writes_ : reads_;
      if (has("cache")) cache_tokens += count;
    }

    if (total_ == input_.value_or(0) + output_.value_or(0)) other_input_ = other_output_ = 0;
  }

  void add_to(RecordRows& rows, Location at) const {
    if (input_.value_or(0) + output_.value_or(0) + other_input_ + other_output_ == 0) return;  // not measured
    if (input_ || other_input_ > 0) rows.add_text("usage.input", std::to_string(input_.value_or(0) + other_input_), at);
    if (output_ || other_output_ > 0)
      rows.add_text("usage.output", std::to_string(output_.value_or(0) + other_output_), at);
    if (reads_ > 0) rows.add_text("usage.cache_read", std::to_string(reads_), at);
    if (writes_ > 0) rows.add_text("usage.cache_write", std::to_string(writes_), at);
  }

 private:
  std::optional<std::uint64_t> input_, output_, total_;
  std::uint64_t other_input_ = 0, other_output_ = 0, reads_ = 0, writes_ = 0;
};

class SpanReceiver final : public JsonRecordReceiver {
 public:
  explicit SpanReceiver(std::span<const Column> columns)
      : columns_(columns), rows_(columns, TableRows::Format::spans) {}

  TableRows read(std::string_view text, FileReport& report) {
    read_json_records(text, *this);

    std::vector<bool> wraps;
    wraps.reserve(ids_.size());
    for (const std::string& id : ids_) wraps.push_back(parents_.contains(id));
    rows_.remove_rows(wraps);
    const std::size_t wrappers = ids_.size() - rows_.size();

    std::vector<std::string> operations;
    for (const auto& [name, count] : skipped_operations_) operations.push_back(fmt::format("{} `{}`", count, name));
    const std::string among = operations.empty() ? "" : fmt::format(" (among them {})", join_text(operations, ", "));
    if (rows_.size() == 0 && unfinished_ > 0)
      throw TableError(fmt::format("none of the {} calls has an `endTime`", unfinished_));
    if (rows_.size() == 0)
      throw TableError(
          fmt::format("none of the {} spans{} is a model call; expected `gen_ai.operation.name` with `chat`, "
                      "`text_completion` or `generate_content`, `openinference.span.kind` with `LLM`, the `type` "
                      "`GENERATION`, or `gen_ai.request.model` without an operation",
                      skipped_ + wrappers, among));

    report.taken = rows_.size();
    const auto note = [&](std::size_t count, std::string_view what, std::string_view more) {
      report.skip(count, std::string(what));
      if (count > 0) report.notes.push_back(fmt::format("{} are skipped: {}{}", what, count, more));
    };
    note(skipped_, "spans that are not model calls", among);
    note(wrappers, "spans that wrap another model call", "");
    note(unfinished_, "calls that have not ended", "");
    note(other_lines_, "lines and records that are not spans",
         fmt::format(", the first in line {}", first_other_.line));
    return rows_.take();
  }

  void take_record(const Value& record) override {
    const auto held_spans = [](const Value::Entry& entry) {
      return is_span_container(entry.key) || entry.key == "spans" || entry.key == "observations" ||
             (entry.key == "data" && entry.value.is_list() && entry.value.items.empty());
    };
    if (!take_span(record) && std::ranges::none_of(record.entries, held_spans)) skip_line(record.at);
  }

  /// Jaeger's list `data` holds traces, each with its `spans`. That of Phoenix and Langfuse holds the spans.
  bool take_element(std::string_view list, const Value& element) override {
    if (list == "spans") add_span(element);
    if (list == "observations" || list == "data") take_span(element);
    return list == "spans" || list == "observations" || list == "data" || is_span_container(list) ||
           (element.find("traceID") && element.find("spans"));
  }

  void skip_line(Location at) override {
    if (other_lines_++ == 0) first_other_ = at;
  }

 private:
  bool take_span(const Value& record) {
    const bool span = is_span_record(record), observation = !span && is_observation(record);
    if (span) add_span(record);
    if (observation) add_observation(record);
    return span || observation;
  }

  void skip(const std::string& operation) {
    constexpr std::size_t kOperationsMax = 10, kOperationBytesMax = 40;
    skipped_++;
    const std::string name = cut_off(operation, kOperationBytesMax);
    if (!name.empty() && (skipped_operations_.size() < kOperationsMax || skipped_operations_.contains(name)))
      skipped_operations_[name]++;
  }

  /// The operation of a span that is not a call; nothing for a call. Agents' spans repeat the tokens of their calls.
  std::optional<std::string> other_operation(const Value& span, const SpanAttributes& attributes) const {
    if (const Value* operation = attributes.find({"gen_ai.operation.name", "llm.request.type"})) {
      const SpanNames calls{"chat", "text_completion", "generate_content", "completion", "call_llm"};
      return std::ranges::count(calls, operation->text) > 0 ? std::nullopt : std::optional(operation->text);
    }
    if (attributes.find({"gen_ai.request.model", "gen_ai.response.model", "gen_ai.usage.input_tokens",
                         "gen_ai.usage.prompt_tokens"}))
      return std::nullopt;

    const Value* kind = attributes.find({"openinference.span.kind"});
    if (!kind) kind = span_member(&span, {"span_kind"});
    if (kind) return folded(kind->text) == "llm" ? std::nullopt : std::optional(kind->text);
    for (const std::size_t field : {CallField::input_tokens, CallField::output_tokens, CallField::model})
      if (const auto& chosen = columns_[field].chosen; chosen && attributes.find({*chosen})) return std::nullopt;
    return "";
  }

  /// Returns false if the span has none of these members.
  bool add_member(const Value& span, SpanNames names, std::string_view unit) {
    for (const std::string_view name : names) {
      const Value* value = span_member(&span, {name});
      if (!value) continue;
      if (!value->is_scalar()) throw CellError(value->at, fmt::format("found {}, expected a time", value->describe()));
      rows_.add_text(fmt::format("span.{}", name), value->text, value->at, unit);
      return true;
    }
    return false;
  }

  void add_times(const Value& span) {
    if (span.find("spanID")) {  // Jaeger
      if (!add_member(span, {"startTime"}, "us") || !add_member(span, {"duration"}, "us"))
        throw CellError(span.at, "the span lacks its times", "expected `startTime` and `duration`");
      return;
    }

    const std::string_view unit = span.find("span_kind") ? "" : "ns";  // pandas writes milliseconds
    const bool starts = add_member(span, {"startTimeUnixNano", "start_time_unix_nano", "start_time"}, unit);
    if (!starts || !add_member(span, {"endTimeUnixNano", "end_time_unix_nano", "end_time"}, unit))
      throw CellError(span.at, fmt::format("the span has no {} time", starts ? "end" : "start"),
                      fmt::format("expected `{0}TimeUnixNano` or `{0}_time`", starts ? "end" : "start"));
  }

  /// The status of a span is no HTTP status.
  void add_status(const Value& span, const SpanAttributes& attributes) {
    const Value* http = attributes.find({"http.response.status_code", "http.status_code"});
    if (http && status_of_cell(CallField::status, http->text) != RecordedCall::Status::answered)
      return rows_.add_text("span.status", http->text, http->at);

    const bool tagged = span.find("spanID") != nullptr;
    const Value* status = span.find("status_code") ? &span : span_member(&span, {"status"});
    const Value* code =
        tagged ? attributes.find({"error", "otel.status_code"}) : span_member(status, {"code", "status_code"});
    if (!code || (code->text != "2" && code->text != "true" && !code->text.ends_with("ERROR"))) return;
    const Value* reason = tagged ? attributes.find({"otel.status_description"})
                                 : span_member(status, {"message", "description", "status_message"});
    rows_.add_text("span.status", failure_text(reason), code->at);
  }

  void add_span(const Value& span) {
    const SpanAttributes attributes(span);
    if (const std::optional<std::string> operation = other_operation(span, attributes)) return skip(*operation);

    rows_.begin_row(span.at);
    add_times(span);
    add_status(span, attributes);
    for (const SpanAttributes::Attribute& attribute : attributes.all()) {
      if (attribute.name == "gen_ai.response.time_to_first_chunk" && attribute.value->is_scalar())
        rows_.add_text(attribute.name, attribute.value->text, attribute.value->at, "s");
      else
        rows_.add(attribute.name, *attribute.value, attribute.at);
    }

    const Value* context = span.find("context") ? span.find("context") : &span;
    link(span_text(context, {"traceId", "trace_id", "traceID", "context.trace_id"}),
         span_text(context, {"spanId", "span_id", "spanID", "context.span_id"}), parent_of_span(span));
  }

  /// An observation's `latency` is seconds in some exports and milliseconds in others, so only its points in time are
  /// read. The export of a trace can list an observation twice.
  void add_observation(const Value& span) {
    const std::string trace = span_text(&span, {"traceId", "trace_id"}), id = span_text(&span, {"id"});
    if (!id.empty() && !observed_.insert(trace + " " + id).second) return;
    if (const std::string type = span_text(&span, {"type"}); folded(type) != "generation") return skip(type);
    if (!span_member(&span, {"endTime", "end_time"}) && !columns_[CallField::end].titles.empty()) {
      unfinished_++;
      return;
    }

    rows_.begin_row(span.at);
    add_member(span, {"startTime", "start_time"}, "");
    add_member(span, {"endTime", "end_time"}, "");
    add_member(span, {"completionStartTime", "completion_start_time"}, "");
    if (const Value* model = span_member(&span, {"model", "providedModelName", "provided_model_name"}))
      rows_.add("span.model", *model, model->at);
    if (const Value* level = span_member(&span, {"level"}); level && level->text == "ERROR")
      rows_.add_text("span.status", failure_text(span_member(&span, {"statusMessage", "status_message"})), level->at);

    const Value* usage = span_member(&span, {"usageDetails", "usage_details"});
    if (!usage || usage->entries.empty()) usage = span_member(&span, {"usage"});
    if (usage) ObservationUsage(*usage).add_to(rows_, usage->at);
    for (const Column& column : columns_)
      if (const Value* chosen = column.chosen ? span.find(*column.chosen) : nullptr)
        rows_.add(*column.chosen, *chosen, chosen->at);

    link(trace, id, parent_of_span(span));
  }

  void link(const std::string& trace, const std::string& id, const std::string& parent) {
    ids_.push_back(trace + " " + id);
    if (!parent.empty() && parent != id) parents_.insert(trace + " " + parent);
  }

  std::span<const Column> columns_;
  RecordRows rows_;
  std::vector<std::string> ids_;  ///< the trace and span of each row
  std::set<std::string> parents_, observed_;
  std::size_t skipped_ = 0, unfinished_ = 0, other_lines_ = 0;
  std::map<std::string, std::size_t> skipped_operations_;
  Location first_other_;
};

}  // namespace

/// The prefix `span.` marks the members of a span itself, and `usage.` the sums of an observation's usage.
std::vector<std::string> span_titles(std::size_t field) {
  switch (field) {
    case CallField::start: return {"span.startTimeUnixNano", "span.start_time"};
    case CallField::end: return {"span.endTimeUnixNano", "span.end_time"};
    case CallField::duration: return {"span.duration"};
    case CallField::first_token: return {"gen_ai.response.time_to_first_chunk"};
    case CallField::first_token_at: return {"span.completion_start_time"};
    case CallField::model: return {"gen_ai.request.model", "gen_ai.response.model", "llm.model_name", "span.model"};
    case CallField::error: return {"error.type"};
    case CallField::status: return {"span.status"};
    case CallField::input_tokens:
      return {"gen_ai.usage.input_tokens", "gen_ai.usage.prompt_tokens", "llm.token_count.prompt",
              "ai.usage.inputTokens",      "ai.usage.promptTokens",      "usage.input"};
    case CallField::output_tokens:
      return {"gen_ai.usage.output_tokens", "gen_ai.usage.completion_tokens", "llm.token_count.completion",
              "ai.usage.outputTokens",      "ai.usage.completionTokens",      "usage.output"};
    case CallField::cached_tokens:
      return {"gen_ai.usage.cache_read.input_tokens",
              "gen_ai.usage.cache_read_tokens",
              "gen_ai.usage.details.cache_read_tokens",
              "gen_ai.usage.details.cache_read_input_tokens",
              "gen_ai.usage.details.cached_tokens",
              "gen_ai.usage.input_tokens.cached",
              "gen_ai.usage.cached_tokens",
              "llm.token_count.prompt_details.cache_read",
              "ai.usage.cachedInputTokens",
              "usage.cache_read"};
    case CallField::cache_write_tokens:
      return {"gen_ai.usage.cache_creation.input_tokens",
              "gen_ai.usage.cache_write.input_tokens",
              "gen_ai.usage.cache_write_tokens",
              "gen_ai.usage.details.cache_write_tokens",
              "gen_ai.usage.details.cache_creation_input_tokens",
              "gen_ai.usage.input_tokens.cache_write",
              "llm.token_count.prompt_details.cache_write",
              "usage.cache_write"};
    default: return {};
  }
}

/// On a console, the first line of a span holds only its brace.
bool holds_spans(std::string_view text, bool json) {
  const auto has = [text](std::string_view name) { return text.find(name) != text.npos; };
  if (!json && !has("\n{\n    \"name\": ") && !has("\n{\"resourceSpans\"")) return false;

  const bool observations = has(R"("GENERATION")") && (has(R"("traceId")") || has(R"("trace_id")")) &&
                            (has(R"("usageDetails")") || has(R"("usage_details")") || has(R"("observations")") ||
                             has(R"("parentObservationId")"));
  return observations || has(R"("startTimeUnixNano")") || has(R"("start_time_unix_nano")") ||
         has(R"("resourceSpans")") || (has(R"("spanID")") && has(R"("operationName")")) ||
         (has(R"("span_kind")") && has(R"("attributes.llm.)")) ||
         (has(R"("attributes")") && has(R"("start_time")") && (has(R"("span_id")") || has(R"("gen_ai.)")));
}

TableRows read_span_rows(std::string_view text, std::span<const Column> columns, FileReport& report) {
  return SpanReceiver(columns).read(text, report);
}

void reject_other_exports(std::string_view text) {
  const auto has = [text](std::string_view name) { return text.find(name) != text.npos; };
  if (has(R"("resourceLogs":)") || has(R"("resourceMetrics":)") || has(R"("resource_metrics":)") ||
      has(R"("severity_number":)"))
    throw TableError("these are logs or metrics of OpenTelemetry; export the traces");
  if (has(R"("mean_input_tokens":)") && has(R"("num_concurrent_requests":)"))
    throw TableError(
        "this is a summary of LLMPerf, which has no single calls; name the file that ends with "
        "`_individual_responses.json`");
}

}  // namespace conclave
