#include "report/causal_trace.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "core/component.hpp"
#include "core/fault_events.hpp"
#include "report/abbreviation.hpp"
#include "trace/line_fields.hpp"

namespace conclave {

namespace {

// Bytes of JSON that are kept of one message or record, and of a message once all texts together are large.
constexpr std::size_t kBodyBytesMax = 1024;
constexpr std::size_t kRecordBytesMax = 4096;
constexpr std::size_t kLateBodyBytesMax = 128;
constexpr std::size_t kManyTextBytes = std::size_t{24} << 20;

/// Records whose lists the report reads.
constexpr std::string_view kWholeRecords[] = {"bundles_begun", "bundle_agreed", "certified"};

/// What programs write to each other is one kind of record. People know it by the type that stands in it.
constexpr std::string_view kProgramMessage = "node_message";

/// The kind of the innermost message in a body of this kind.
std::string_view innermost_kind(std::string_view kind, std::string_view body) {
  for (;;) {
    body = LineFields::find(body, "body");
    const std::string_view inner = LineFields::find_text(body, kind == kProgramMessage ? "type" : "name");
    if (inner.empty()) return kind;
    if (kind == kProgramMessage) return inner;
    kind = inner;
  }
}

/// The enumerator of that name.
template <class Kind>
std::optional<Kind> find_name(std::string_view text, int kinds) {
  for (int i = 0; i < kinds; i++)
    if (name(static_cast<Kind>(i)) == text) return static_cast<Kind>(i);
  return std::nullopt;
}

}  // namespace

/// Fills a causal trace line by line.
class CausalTrace::Filling {
 public:
  Filling(CausalTrace& causal_trace, LineReader& lines, const std::set<AgentId>& suspects)
      : causal_trace_(causal_trace),
        lines_(lines),
        agents_(causal_trace.roster_.size()),
        last_input_(agents_, kNoRow),
        sent_(agents_),
        crashed_(agents_) {
    causal_trace_.names_.emplace_back();
    names_.emplace("", 0);
    for (std::uint32_t i = 0; i < agents_; i++)
      if (!causal_trace_.roster_.honest(agent(i)) && !suspects.contains(agent(i))) listed_.insert(i);
  }

  void add(std::string_view line) {
    if (causal_trace_.rows_.size() >= kNoRow) lines_.fail("the trace is too long for a report");
    CausalTraceRow row;
    kind_ = subject_ = text_ = reason_ = {};
    members_ = 0;
    for (LineFields fields(line); fields.next();) read(fields, row);
    const auto kind = find_name<EventKind>(kind_, kEventKinds);
    const bool arrival = kind == EventKind::delivered || kind == EventKind::dropped;
    if (!line.ends_with('}') || members_ < 3 || !kind || row.agent >= agents_ || (arrival && row.peer >= agents_))
      lines_.fail("damaged: it is no event");
    row.kind = *kind;
    if (const auto reason = find_name<DropReason>(reason_, kDropReasons))
      row.reason = static_cast<std::uint8_t>(*reason);
    if (row.kind == EventKind::emitted) subject_ = LineFields::find_text(text_, "name");
    keep_text(row);
    if (row.kind == EventKind::sent) subject_ = innermost_kind(subject_, causal_trace_.text(row));
    row.subject = number_of(subject_);
    causal_trace_.rows_.push_back(row);
    // The header does not list agents that a fault chooses during the run, or that restart with their state.
    if (subject_ == FaultInjected::kName && !listed_.contains(row.agent))
      causal_trace_.roster_.mark(agent(row.agent), fault_class_of(LineFields::find_text(text_, "behaviour")));
    note();
    note_downtime();
  }

  /// When messages take no time, an arrival stands before its departure: it finds its cause at the end.
  void finish() {
    for (const std::uint32_t at : early_) {
      CausalTraceRow& row = causal_trace_.rows_[at];
      if (const std::uint32_t cause = departure(row); cause != kNoRow) link(row, cause);
    }
  }

 private:
  static constexpr std::uint32_t kNoRow = std::numeric_limits<std::uint32_t>::max();

  void keep_text(CausalTraceRow& row) {
    std::string& texts = causal_trace_.texts_;
    std::size_t limit = texts.size() < kManyTextBytes ? kBodyBytesMax : kLateBodyBytesMax;
    if (row.kind == EventKind::emitted)
      limit = std::ranges::find(kWholeRecords, subject_) == std::end(kWholeRecords) ? kRecordBytesMax : text_.size();
    row.text_begin = texts.size();
    append_abbreviated(text_, limit, texts);
    row.text_size = static_cast<std::uint32_t>(texts.size() - row.text_begin);
  }

  void read(const LineFields& field, CausalTraceRow& row) {
    const std::string_view key = field.key();
    const std::uint64_t number = field.number().value_or(0);
    if (key == "t")
      row.time_ns = static_cast<std::int64_t>(number), members_++;
    else if (key == "agent")
      row.agent = static_cast<std::uint32_t>(number), members_++;
    else if (key == "n")
      row.number = number, members_++;
    else if (key == "event")
      kind_ = field.text();
    else if (key == "kind")
      subject_ = field.text();
    else if (key == "body" || key == "record")
      text_ = field.value();
    else if (key == "reason")
      reason_ = field.text();
    else if (key == "from")
      row.peer = static_cast<std::uint32_t>(number);
    else if (key == "to")
      row.peer = field.number() ? static_cast<std::uint32_t>(number) : index(kNobody);
    else if (key == "message" || key == "request" || key == "id")
      row.message = number;
    else if (key == "bytes" || key == "held_back_ns" || key == "timer")
      row.amount = number;
    else if (key == "completed")
      row.amount = field.value() == "true" ? 1 : 0;
    else if (key == "copy")
      row.copy = static_cast<std::uint8_t>(std::min<std::uint64_t>(number, 255));
    else if (key == "faults")
      for (const nlohmann::json& entry : nlohmann::json::parse(field.value(), nullptr, false))
        row.faults.add(entry.is_number_unsigned() ? entry.get<std::size_t>() : kNone);
  }

  std::uint32_t number_of(std::string_view name) {
    auto found = names_.find(name);
    if (found == names_.end()) {
      found = names_.emplace(name, causal_trace_.names_.size()).first;
      causal_trace_.names_.emplace_back(name);
    }
    return static_cast<std::uint32_t>(found->second);
  }

  /// Finds what led to the last row, and remembers what that may lead to.
  void note() {
    const auto at = static_cast<std::uint32_t>(causal_trace_.rows_.size() - 1);
    CausalTraceRow& row = causal_trace_.rows_[at];
    row.cause = at;
    if (row.arrival()) {
      const std::uint32_t cause = departure(row);
      cause == kNoRow ? early_.push_back(at) : link(row, cause);
    } else if (last_input_[row.agent] != kNoRow && !row.input()) {
      row.cause = last_input_[row.agent];
    }
    if (row.kind == EventKind::sent) sent_[row.agent].emplace_back(row.message, at);
    if (row.input()) last_input_[row.agent] = at;
  }

  /// A message to a crashed agent counts as dropped, unless the agent reacts to it after all.
  void note_downtime() {
    CausalTraceRow& row = causal_trace_.rows_.back();
    const FaultEffect effect = causal_trace_.effect(row);
    std::optional<FaultSources>& crash = crashed_[row.agent];
    if (effect == FaultEffect::crashed) crash = row.faults;
    if (is_process_restart(effect)) crash.reset();
    if (row.kind == EventKind::delivered && crash) {
      row.faults = *crash;
      row.kind = EventKind::dropped;
      row.reason = kDropReasons;
    } else if (CausalTraceRow& input = causal_trace_.rows_[row.cause]; !row.arrival() && input.ignored()) {
      input.kind = EventKind::delivered;
      input.faults = {};
    }
  }

  void link(CausalTraceRow& arrival, std::uint32_t departure) const {
    arrival.cause = departure;
    arrival.subject = causal_trace_.rows_[departure].subject;
  }

  /// Where the message of an arrival left; an agent numbers its messages in the order in which they leave.
  std::uint32_t departure(const CausalTraceRow& arrival) const {
    const auto& sent = sent_[arrival.peer];
    const auto found = std::lower_bound(sent.begin(), sent.end(), std::pair(arrival.message, std::uint32_t{0}));
    return found != sent.end() && found->first == arrival.message ? found->second : kNoRow;
  }

  CausalTrace& causal_trace_;
  LineReader& lines_;
  std::uint32_t agents_;
  std::set<std::uint32_t> listed_;  ///< agents whose fault class the header states
  std::vector<std::uint32_t> last_input_;
  std::vector<std::vector<std::pair<std::uint64_t, std::uint32_t>>> sent_;  ///< by agent: number and row
  std::vector<std::optional<FaultSources>> crashed_;
  std::vector<std::uint32_t> early_;
  std::map<std::string, std::size_t, std::less<>> names_;
  // Of the line that is being read.
  std::string_view kind_, subject_, text_, reason_;
  int members_ = 0;
};

CausalTrace::CausalTrace(const std::filesystem::path& trace) {
  const TraceReader header(trace);
  roster_ = header.roster();
  has_fault_classes_ = header.has_fault_classes();
  names_sources_ = header.header().contains("fault_sources");
  const nlohmann::json phrases = header.header().value("phrases", nlohmann::json::object());
  for (const auto& [kind, words] : phrases.items())
    if (words.is_string()) phrases_[kind] = words.get<std::string>();
  LineReader lines(trace);
  std::string_view line;
  lines.next(line);  // the header
  Filling filling(*this, lines, header.suspects());
  while (lines.next(line)) filling.add(line);
  filling.finish();
}

std::string_view CausalTrace::text(const CausalTraceRow& row) const {
  const CausalTraceRow& said = row.arrival() ? rows_[row.cause] : row;
  return std::string_view(texts_).substr(said.text_begin, said.text_size);
}

std::string_view CausalTrace::phrase(const CausalTraceRow& row) const {
  const auto found = phrases_.find(subject(row));
  return found == phrases_.end() ? std::string_view() : found->second;
}

FaultEffect CausalTrace::effect(const CausalTraceRow& row) const {
  if (row.kind == EventKind::stopped) return FaultEffect::host_off;
  if (row.kind == EventKind::restarted) return FaultEffect::host_on;
  const bool injected = row.kind == EventKind::emitted && subject(row) == FaultInjected::kName;
  return injected ? effect_of(LineFields::find_text(text(row), "what")) : FaultEffect::none;
}

std::size_t CausalTrace::find(std::int64_t time_ns, std::uint32_t agent, std::uint64_t number) const {
  const std::tuple wanted(time_ns, agent, number);
  const auto place = [](const CausalTraceRow& row) { return std::tuple(row.time_ns, row.agent, row.number); };
  const auto found = std::lower_bound(rows_.begin(), rows_.end(), wanted,
                                      [&](const CausalTraceRow& row, const auto& value) { return place(row) < value; });
  return found != rows_.end() && place(*found) == wanted ? static_cast<std::size_t>(found - rows_.begin()) : kNone;
}

}  // namespace conclave
