#include "tools/report/causality/causal_trace.hpp"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "core/component.hpp"
#include "core/faults/fault_events.hpp"
#include "simulator/trace/format/line_fields.hpp"

namespace conclave {

namespace {

/// The enumerator of that name.
template <class Kind>
std::optional<Kind> find_name(std::string_view text, int kinds) {
  for (int i = 0; i < kinds; i++)
    if (name(static_cast<Kind>(i)) == text) return static_cast<Kind>(i);
  return std::nullopt;
}

/// The fields of one line of a trace.
class EventLine {
 public:
  explicit EventLine(std::string_view line) : complete_(line.ends_with('}')) {
    for (LineFields fields(line); fields.next();) read(fields, row_);
  }

  /// Returns false if the line is no valid event of a run with this many agents.
  bool add_to(CausalEventsBuilder& builder, std::uint32_t agents) {
    const auto kind = find_name<EventKind>(kind_, kEventKinds);
    if (!complete_ || members_ < 3 || !kind || row_.agent >= agents) return false;
    row_.kind = *kind;
    if (row_.arrival() && row_.peer >= agents) return false;

    if (const auto reason = find_name<DropReason>(reason_, kDropReasons))
      row_.reason = static_cast<std::uint8_t>(*reason);
    builder.add(row_, row_.kind == EventKind::emitted ? LineFields::find_text(text_, "name") : subject_, text_);
    return true;
  }

 private:
  void read(const LineFields& field, CausalTraceRow& row) {
    const std::string_view key = field.key();
    const std::uint64_t number = field.number().value_or(0);
    if (key == "t") {
      row.time_ns = static_cast<std::int64_t>(number);
      members_++;
    } else if (key == "agent") {
      row.agent = static_cast<std::uint32_t>(number);
      members_++;
    } else if (key == "n") {
      row.number = number;
      members_++;
    } else if (key == "event") {
      kind_ = field.text();
    } else if (key == "kind" || key == "activity") {
      subject_ = field.text();
    } else if (key == "body" || key == "record") {
      text_ = field.value();
    } else if (key == "reason") {
      reason_ = field.text();
    } else if (key == "from") {
      row.peer = static_cast<std::uint32_t>(number);
    } else if (key == "to") {
      row.peer = field.number() ? static_cast<std::uint32_t>(number) : index(kNobody);
    } else if (key == "message" || key == "request" || key == "id" || key == "duration_ns") {
      row.message = number;
    } else if (key == "bytes" || key == "held_back_ns" || key == "timer") {
      row.amount = number;
    } else if (key == "completed") {
      row.amount = field.value() == "true" ? 1 : 0;
    } else if (key == "copy") {
      row.copy = static_cast<std::uint8_t>(std::min<std::uint64_t>(number, 255));
    } else if (key == "faults") {
      for (const nlohmann::json& entry : nlohmann::json::parse(field.value(), nullptr, false))
        row.faults.add(entry.is_number_unsigned() ? entry.get<std::size_t>() : CausalTrace::kNone);
    }
  }

  const bool complete_;
  CausalTraceRow row_;
  std::string_view kind_, subject_, text_, reason_;
  int members_ = 0;
};

CausalEvents read_causal_events(const std::filesystem::path& trace, std::uint32_t agents) {
  LineReader lines(trace);
  std::string_view line;
  lines.next(line);  // the header

  CausalEventsBuilder builder(agents);
  while (lines.next(line))
    if (!EventLine(line).add_to(builder, agents)) lines.fail("damaged: it is no event");
  return std::move(builder).finish();
}

}  // namespace

CausalTrace::CausalTrace(const std::filesystem::path& trace) : CausalTrace(TraceReader(trace), trace) {}

CausalTrace::CausalTrace(const TraceReader& header, const std::filesystem::path& trace)
    : CausalTrace(header, read_causal_events(trace, header.roster().size())) {}

CausalTrace::CausalTrace(const TraceReader& header, CausalEvents events)
    : roster_(header.roster()),
      has_fault_classes_(header.has_fault_classes()),
      names_sources_(header.header().contains("fault_sources")),
      outage_agents_(header.header().value("outage_agents", std::vector<std::vector<std::uint32_t>>())),
      limited_agents_(header.header().value("limited_agents", LimitedAgents())),
      events_(std::move(events)) {
  const nlohmann::json phrases = header.header().value("phrases", nlohmann::json::object());
  for (const auto& [kind, words] : phrases.items())
    if (words.is_string()) phrases_[kind] = words.get<std::string>();

  // The header does not list agents that a fault chooses during the run, or that restart with their state.
  for (const AgentId id : AgentRange{agent(0), roster_.size()})
    if (roster_.honest(id) || (roster_.truthful(id) && header.suspects().contains(id)))
      for (const std::string& behaviour : events_.behaviours[index(id)]) roster_.mark(id, shown_fault_class(behaviour));
}

std::string_view CausalTrace::text(const CausalTraceRow& row) const {
  const CausalTraceRow said = row.arrival() ? rows()[row.cause] : row;
  return events_.texts.hold(said.text_begin, said.text_size);
}

std::string_view CausalTrace::glance(const CausalTraceRow& row) const {
  return row.arrival() ? text(row) : events_.texts.glance(row.text_begin, row.text_size);
}

void CausalTrace::name_protocols(const Value& scenario) {
  const Value* groups = scenario.find("agents");
  if (!groups) return;
  for (const Value& group : groups->items) {
    const Value *name = group.find("group"), *stack = group.find("stack");
    if (name && stack && !stack->items.empty()) protocols_[name->text] = stack->items.back().text;
  }
}

std::string_view CausalTrace::protocol_of(AgentId id) const {
  const auto found = protocols_.find(roster_.group_of(id).name);
  return found == protocols_.end() ? std::string_view() : found->second;
}

std::string_view CausalTrace::phrase(const CausalTraceRow& row) const {
  const auto found = phrases_.find(subject(row));
  return found == phrases_.end() ? std::string_view() : found->second;
}

FaultEffect CausalTrace::effect(const CausalTraceRow& row) const {
  if (row.kind == EventKind::stopped) return FaultEffect::host_off;
  if (row.kind == EventKind::restarted) return FaultEffect::host_on;
  const bool injected = row.kind == EventKind::emitted && subject(row) == FaultInjected::kName;
  return injected ? effect_of(LineFields::find_text(glance(row), "what")) : FaultEffect::none;
}

std::vector<std::uint32_t> CausalTrace::agents_off_at_start() const {
  std::vector<bool> has_started(roster_.size());
  for (std::size_t i = 0; i < rows().size() && rows()[i].time_ns == 0; i++)
    if (rows()[i].kind == EventKind::started) has_started[rows()[i].agent] = true;

  std::vector<std::uint32_t> off;
  for (std::uint32_t number = 0; number < roster_.size(); number++)
    if (!has_started[number]) off.push_back(number);
  return off;
}

std::size_t CausalTrace::find(std::int64_t time_ns, std::uint32_t agent, std::uint64_t number) const {
  const std::tuple wanted(time_ns, agent, number);
  for (std::size_t low = 0, high = rows().size(); low < high;) {
    const std::size_t middle = (low + high) / 2;
    const CausalTraceRow row = rows()[middle];
    const std::tuple place(row.time_ns, row.agent, row.number);
    if (place == wanted) return middle;
    if (place < wanted) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return kNone;
}

}  // namespace conclave
