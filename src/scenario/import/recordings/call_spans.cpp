#include "scenario/import/recordings/call_spans.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "core/join_text.hpp"
#include "core/utf8.hpp"

namespace conclave {

namespace {

using SpanNames = std::initializer_list<std::string_view>;

/// The attributes of each field. The current name comes first, and takes precedence.
constexpr std::pair<CallField, std::string_view> kSpanAttributes[] = {
    {CallField::model, "gen_ai.request.model"},
    {CallField::model, "gen_ai.response.model"},
    {CallField::input_tokens, "gen_ai.usage.input_tokens"},
    {CallField::input_tokens, "gen_ai.usage.prompt_tokens"},
    {CallField::output_tokens, "gen_ai.usage.output_tokens"},
    {CallField::output_tokens, "gen_ai.usage.completion_tokens"},
    {CallField::cached_tokens, "gen_ai.usage.cache_read.input_tokens"},
    {CallField::cached_tokens, "gen_ai.usage.cache_read_input_tokens"},
    {CallField::cached_tokens, "gen_ai.usage.cache_read_tokens"},
    {CallField::first_token, "gen_ai.response.time_to_first_chunk"},
    {CallField::error, "error.type"}};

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

class SpanAttributes {
 public:
  struct Attribute {
    const std::string* name;
    Location at;
    const Value* value;
  };

  /// OTLP has a list of `{"key": ..., "value": {"intValue": ...}}`, and the console has an object. Jaeger's
  /// `tags` are a list with plain values.
  explicit SpanAttributes(const Value& span) {
    const Value* written = span_member(&span, {"attributes", "tags"});
    if (!written) return;
    for (const Value::Entry& entry : written->entries) all_.push_back({&entry.key, entry.at, &entry.value});
    for (const Value& item : written->items) {
      const Value* key = span_member(&item, {"key"});
      if (!key) throw RecordingError(item.at, "the attribute has no `key`", "expected `key` and `value`");
      const Value* value = span_member(&item, {"value"});
      if (value && value->entries.size() == 1) value = &value->entries[0].value;
      if (value && !(value->is_map() && value->entries.empty())) all_.push_back({&key->text, key->at, value});
    }
  }

  const std::vector<Attribute>& all() const { return all_; }
  const Value* find(SpanNames names) const {
    for (const std::string_view name : names)
      for (const Attribute& attribute : all_)
        if (*attribute.name == name && attribute.value->kind != Value::Kind::null) return attribute.value;
    return nullptr;
  }

 private:
  std::vector<Attribute> all_;
};

CallCell span_cell(const Value* value, std::optional<std::uint64_t> unit = std::nullopt) {
  if (!value) return {};
  if (!value->is_scalar())
    throw RecordingError(value->at, fmt::format("found {}, expected a number or a text", value->describe()));
  return {&value->text, value->at, unit};
}

/// The operation of a span that is not a call; nothing for a call. Agents' spans repeat the tokens of their calls.
std::optional<std::string> other_operation(const SpanAttributes& attributes) {
  const Value* operation = attributes.find({"gen_ai.operation.name", "llm.request.type"});
  if (!operation) {
    const bool call = attributes.find(
        {"gen_ai.request.model", "gen_ai.response.model", "gen_ai.usage.input_tokens", "gen_ai.usage.prompt_tokens"});
    return call ? std::nullopt : std::optional<std::string>("");
  }
  for (const std::string_view name : {"chat", "text_completion", "generate_content", "completion", "call_llm"})
    if (operation->text == name) return std::nullopt;
  return cut_off(operation->text, 40);
}

bool is_jaeger_span(const Value& span) {
  return span.find("spanID") != nullptr;
}

/// Jaeger gives the start and the duration, both in microseconds.
void add_jaeger_times(const Value& span, CallCells& cells) {
  constexpr std::uint64_t kMicrosecondNs = 1000;
  cells[CallField::start] = span_cell(span_member(&span, {"startTime"}), kMicrosecondNs);
  if (!cells[CallField::duration].text)
    cells[CallField::duration] = span_cell(span_member(&span, {"duration"}), kMicrosecondNs);
  if (!cells[CallField::start].text || !cells[CallField::duration].text)
    throw RecordingError(span.at, "the span lacks its times", "expected `startTime` and `duration`");
}

std::string parent_of_span(const Value& span) {
  if (const Value* references = span_member(&span, {"references"}))
    for (const Value& reference : references->items)
      if (span_text(&reference, {"refType"}) == "CHILD_OF") return span_text(&reference, {"spanID"});
  return span_text(&span, {"parentSpanId", "parent_span_id", "parent_id"});
}

CallCells span_cells(const Value& span, const SpanAttributes& attributes, const CallTitles& titles) {
  constexpr std::uint64_t kSecondNs = 1'000'000'000;
  CallCells cells{};
  for (const auto& [field, name] : kSpanAttributes)
    if (!cells[field].text && !titles.given(field)) cells[field] = span_cell(attributes.find({name}), kSecondNs);
  for (const CallField field : kCallFields)
    if (const std::optional<std::string>& name = titles.given(field))
      cells[field] = span_cell(attributes.find({*name}), titles.find(*name).value_or(TitledField{}).unit);
  if (is_jaeger_span(span)) {
    add_jaeger_times(span, cells);
    return cells;
  }
  cells[CallField::start] =
      span_cell(span_member(&span, {"startTimeUnixNano", "start_time_unix_nano", "start_time"}), 1);
  cells[CallField::end] = span_cell(span_member(&span, {"endTimeUnixNano", "end_time_unix_nano", "end_time"}), 1);
  for (const CallField field : {CallField::start, CallField::end})
    if (!cells[field].text)
      throw RecordingError(span.at, fmt::format("the span has no {} time", field_name(field)),
                           fmt::format("expected `{0}TimeUnixNano` or `{0}_time`", field_name(field)));
  return cells;
}

/// Says whether the span failed, and whether a rate limit was the reason. The status of a span is no HTTP status.
CallCell span_status(const Value& span, const SpanAttributes& attributes) {
  static const std::string kFailed = "ERROR";
  const CallCell http = span_cell(attributes.find({"http.response.status_code", "http.status_code"}));
  if (http.text && status_of_cell(CallField::status, *http.text) != RecordedCall::Status::answered) return http;
  const bool tagged = is_jaeger_span(span);
  const Value* status = span_member(&span, {"status"});
  const Value* code =
      tagged ? attributes.find({"error", "otel.status_code"}) : span_member(status, {"code", "status_code"});
  if (!code || (code->text != "2" && code->text != "true" && !code->text.ends_with("ERROR"))) return {};
  const CallCell reason = span_cell(tagged ? attributes.find({"otel.status_description"})
                                           : span_member(status, {"message", "description"}));
  const bool refused = reason.text && status_of_cell(CallField::error, *reason.text) == RecordedCall::Status::refused;
  return refused ? reason : CallCell{&kFailed, code->at, std::nullopt};
}

}  // namespace

std::vector<std::string> span_attributes_of(CallField field) {
  std::vector<std::string> names;
  for (const auto& [each, name] : kSpanAttributes)
    if (each == field) names.emplace_back(name);
  return names;
}

bool CallSpans::is_span(const Value& record) {
  return record.is_map() && (record.find("startTimeUnixNano") || record.find("start_time_unix_nano") ||
                             (record.find("attributes") && record.find("start_time")));
}

void CallSpans::add(const Value& span) {
  constexpr std::size_t kOperationsMax = 10;
  const SpanAttributes attributes(span);
  if (const std::optional<std::string> operation = other_operation(attributes)) {
    skipped_++;
    if (!operation->empty() &&
        (skipped_operations_.size() < kOperationsMax || skipped_operations_.contains(*operation)))
      skipped_operations_[*operation]++;
    return;
  }
  CallCells cells = span_cells(span, attributes, titles_);
  cells[CallField::status] = span_status(span, attributes);
  collector_.add(cells, span.at);
  for (const SpanAttributes::Attribute& attribute : attributes.all())
    if (std::ranges::none_of(kSpanAttributes, [&](const auto& known) { return known.second == *attribute.name; }))
      into_.add_unknown(*attribute.name, attribute.at);
  const Value* context = span.find("context") ? span.find("context") : &span;
  const std::string trace = span_text(context, {"traceId", "trace_id", "traceID"}) + " ";
  const std::string id = span_text(context, {"spanId", "span_id", "spanID"});
  const std::string parent = parent_of_span(span);
  ids_.push_back(trace + id);
  if (!parent.empty() && parent != id) parents_.insert(trace + parent);
}

void CallSpans::finish() {
  std::vector<std::string> operations;
  for (const auto& [name, count] : skipped_operations_) operations.push_back(fmt::format("{} `{}`", count, name));
  const std::string among = operations.empty() ? "" : fmt::format(" (among them {})", join_text(operations, ", "));
  std::size_t kept = 0;
  for (std::size_t i = 0; i < ids_.size(); i++)
    if (!parents_.contains(ids_[i])) into_.calls[kept++] = into_.calls[i];
  const std::size_t wrappers = ids_.size() - kept;
  into_.calls.resize(kept);
  if (into_.calls.empty())
    throw TableError(
        fmt::format("none of the {} spans{} is a model call; expected `gen_ai.operation.name` with `chat`, "
                    "`text_completion` or `generate_content`, or `gen_ai.request.model` without an operation",
                    skipped_ + wrappers, among));
  if (skipped_ > 0)
    into_.notes.push_back(fmt::format("spans that are not model calls are skipped: {}{}", skipped_, among));
  if (wrappers > 0) into_.notes.push_back(fmt::format("spans that wrap another model call are skipped: {}", wrappers));
}

}  // namespace conclave
