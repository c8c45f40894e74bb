#include "simulator/trace/format/trace_event.hpp"

#include <fmt/format.h>

#include <charconv>
#include <optional>
#include <stdexcept>

#include "core/text/json.hpp"
#include "core/text/wording.hpp"

namespace conclave {

namespace {

using nlohmann::json;

const json& member(const json& object, const char* key) {
  const auto found = object.find(key);
  if (found == object.end()) throw std::runtime_error(fmt::format("`{}` is missing", key));
  return *found;
}

std::uint64_t number_of(const json& object, const char* key) {
  const json& value = member(object, key);
  if (!value.is_number_unsigned())
    throw std::runtime_error(fmt::format("`{}` should be a whole number, and is {}", key, json_line(value)));
  return value.get<std::uint64_t>();
}

std::string text_of(const json& object, const char* key) {
  const json& value = member(object, key);
  if (!value.is_string())
    throw std::runtime_error(fmt::format("`{}` should be text, and is {}", key, json_line(value)));
  return value.get<std::string>();
}

AgentId agent_of(const json& object, const char* key, const Roster& roster) {
  const std::uint64_t number = number_of(object, key);
  if (number >= roster.size())
    throw std::runtime_error(
        fmt::format("`{}` is {}, but the trace has {}", key, number, counted(roster.size(), "agent")));
  return agent(number);
}

EventKind kind_of(const json& object) {
  const std::string text = text_of(object, "event");
  for (int i = 0; i < kEventKinds; i++)
    if (const auto kind = static_cast<EventKind>(i); name(kind) == text) return kind;
  throw std::runtime_error(fmt::format("`{}` is no kind of event", text));
}

/// Reads what is particular to the kind of event, and checks the rest of it.
void parse_details(TraceEvent& event, const Roster& roster) {
  const json& fields = event.fields;
  switch (event.kind) {
    case EventKind::started:
    case EventKind::stopped:
    case EventKind::restarted: return;
    case EventKind::requested: event.label = number_of(fields, "request"); return;
    case EventKind::sent:
      event.message = {event.agent, number_of(fields, "message")};
      event.subject = text_of(fields, "kind");
      if (member(fields, "to") != "many") event.peer = agent_of(fields, "to", roster);
      number_of(fields, "bytes");
      return;
    case EventKind::delivered:
    case EventKind::dropped:
      event.peer = agent_of(fields, "from", roster);
      event.message = {event.peer, number_of(fields, "message")};
      event.subject = text_of(fields, "kind");
      event.kind == EventKind::delivered ? void(number_of(fields, "latency_ns")) : void(text_of(fields, "reason"));
      return;
    case EventKind::timer: event.label = number_of(fields, "timer"), number_of(fields, "id"); return;
    case EventKind::worked:
      number_of(fields, "id");
      if (!member(fields, "completed").is_boolean()) throw std::runtime_error("`completed` should be true or false");
      event.label = fields.at("completed") ? 1 : 0;
      return;
    case EventKind::emitted: event.subject = text_of(member(fields, "record"), "name"); return;
  }
}

/// Takes expected text, numbers and names from the start of a line. After a mismatch, ok() stays false.
class LineScanner {
 public:
  LineScanner(std::string_view line, const Roster& roster) : rest_(line), agents_(roster.size()) {}

  bool ok() const { return ok_; }
  bool skip(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }
  void expect(std::string_view text) { ok_ = skip(text) && ok_; }
  std::uint64_t number(std::string_view before) {
    expect(before);
    std::uint64_t value = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
    rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
    ok_ = ok_ && error == std::errc() && (rest_.starts_with(',') || rest_.starts_with('}'));
    return value;
  }
  AgentId agent_id(std::string_view before) {
    const std::uint64_t value = number(before);
    ok_ = ok_ && value < agents_;
    return ok_ ? agent(value) : kNobody;
  }
  /// A string without escapes. `before` ends with its opening quote.
  std::string_view text(std::string_view before) {
    expect(before);
    const std::string_view found = rest_.substr(0, rest_.find('"'));
    ok_ = ok_ && found.find('\\') == found.npos;
    rest_.remove_prefix(found.size());
    expect("\"");
    return found;
  }

 private:
  std::string_view rest_;
  const std::uint32_t agents_;
  bool ok_ = true;
};

void scan_details(LineScanner& line, TraceEvent& event) {
  switch (event.kind) {
    case EventKind::started:
    case EventKind::stopped:
    case EventKind::restarted: return;
    case EventKind::requested: event.label = line.number(R"(,"request":)"); return;
    case EventKind::sent:
      event.message = {event.agent, line.number(R"(,"message":)")};
      event.subject = line.text(R"(,"kind":")");
      if (!line.skip(R"(,"to":"many")")) event.peer = line.agent_id(R"(,"to":)");
      line.number(R"(,"bytes":)");
      return;
    case EventKind::delivered:
    case EventKind::dropped:
      event.peer = line.agent_id(R"(,"from":)");
      event.message = {event.peer, line.number(R"(,"message":)")};
      event.subject = line.text(R"(,"kind":")");
      event.kind == EventKind::delivered ? void(line.number(R"(,"latency_ns":)")) : void(line.text(R"(,"reason":")"));
      return;
    case EventKind::timer:
      event.label = line.number(R"(,"timer":)");
      line.number(R"(,"id":)");
      return;
    case EventKind::worked:
      line.number(R"(,"id":)");
      event.label = line.skip(R"(,"completed":true)") ? 1 : 0;
      if (event.label == 0) line.expect(R"(,"completed":false)");
      return;
    case EventKind::emitted: event.subject = line.text(R"(,"record":{"name":")"); return;
  }
}

}  // namespace

bool scan_trace_event(std::string_view line, const Roster& roster, TraceEvent& event) {
  LineScanner scanner(line, roster);
  event.time = Time(Duration(static_cast<std::int64_t>(scanner.number(R"({"t":)"))));
  event.agent = scanner.agent_id(R"(,"agent":)");
  event.number = scanner.number(R"(,"n":)");
  const std::string_view kind = scanner.text(R"(,"event":")");
  int found = 0;
  while (found < kEventKinds && name(static_cast<EventKind>(found)) != kind) found++;
  if (found == kEventKinds) return false;
  event.kind = static_cast<EventKind>(found);
  event.peer = kNobody;
  event.message = {};
  event.subject.clear();
  event.label = 0;
  scan_details(scanner, event);
  // A record can have a field of its own that is called `name`. In JSON the last member with a key counts.
  const bool second_name = event.kind == EventKind::emitted && line.find(R"(,"name":)") != line.npos;
  return scanner.ok() && !second_name && line.ends_with('}');
}

TraceEvent parse_trace_event(std::string_view line, const Roster& roster) {
  TraceEvent event;
  event.fields = parse_json<json>(line);
  if (!event.fields.is_object()) throw std::runtime_error("it is not a JSON object");
  event.time = Time(Duration(static_cast<std::int64_t>(number_of(event.fields, "t"))));
  event.agent = agent_of(event.fields, "agent", roster);
  event.number = number_of(event.fields, "n");
  event.kind = kind_of(event.fields);
  parse_details(event, roster);
  return event;
}

std::string title(const TraceEvent& event) {
  const std::string subject = printable(event.subject);
  switch (event.kind) {
    case EventKind::delivered:
    case EventKind::emitted: return subject;
    case EventKind::sent: return "send " + subject;
    case EventKind::dropped: return "drop " + subject;
    case EventKind::requested: return fmt::format("request {}", event.label);
    case EventKind::timer: return fmt::format("timer {}", event.label);
    case EventKind::worked: return event.label == 1 ? "work done" : "work failed";
    case EventKind::started:
    case EventKind::stopped:
    case EventKind::restarted: break;
  }
  return std::string(name(event.kind));
}

std::string printable(std::string_view text) {
  if (text.empty()) return "unnamed";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    byte < 0x20 || byte == 0x7f ? void(out += fmt::format("\\u{:04x}", byte)) : void(out += c);
  }
  return out;
}

}  // namespace conclave
