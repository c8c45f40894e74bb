#include "report/causal_trace.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "core/fault_events.hpp"
#include "trace/line_fields.hpp"

namespace conclave {

namespace {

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
        suspects_(suspects),
        agents_(causal_trace.roster_.size()),
        last_input_(agents_, kNoRow),
        sent_(agents_) {
    causal_trace_.names_.emplace_back();
    names_.emplace("", 0);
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
    if (row.kind == EventKind::emitted) subject_ = LineFields::find(text_, "name");
    if (subject_ == kProgramMessage && row.kind == EventKind::sent) subject_ = type_of_program_message();
    if (subject_.starts_with('"')) subject_ = subject_.substr(1, subject_.size() - 2);
    row.subject = number_of(subject_);
    row.text_begin = causal_trace_.texts_.size();
    row.text_size = static_cast<std::uint32_t>(text_.size());
    causal_trace_.texts_ += text_;
    causal_trace_.rows_.push_back(row);
    if (subject_ == FaultInjected::kName && suspects_.contains(agent(row.agent)))
      causal_trace_.roster_.mark_faulty(agent(row.agent));
    note();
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

  /// What programs write to each other is one kind of record. People know it by the type that stands in it.
  static constexpr std::string_view kProgramMessage = "node_message";
  std::string_view type_of_program_message() const {
    const std::string_view type = LineFields::find(LineFields::find(text_, "body"), "type");
    return type.size() > 2 && type.starts_with('"') ? type : subject_;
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
  }

  std::uint32_t number_of(std::string_view name) {
    const auto [found, added] = names_.try_emplace(std::string(name), causal_trace_.names_.size());
    if (added) causal_trace_.names_.emplace_back(name);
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
  const std::set<AgentId>& suspects_;
  std::uint32_t agents_;
  std::vector<std::uint32_t> last_input_;
  std::vector<std::vector<std::pair<std::uint64_t, std::uint32_t>>> sent_;  ///< by agent: number and row
  std::vector<std::uint32_t> early_;
  std::map<std::string, std::size_t, std::less<>> names_;
  // Of the line that is being read.
  std::string_view kind_, subject_, text_, reason_;
  int members_ = 0;
};

CausalTrace::CausalTrace(const std::filesystem::path& trace) {
  const TraceReader header(trace);
  roster_ = header.roster();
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

std::size_t CausalTrace::find(std::int64_t time_ns, std::uint32_t agent, std::uint64_t number) const {
  const std::tuple wanted(time_ns, agent, number);
  const auto place = [](const CausalTraceRow& row) { return std::tuple(row.time_ns, row.agent, row.number); };
  const auto found = std::lower_bound(rows_.begin(), rows_.end(), wanted,
                                      [&](const CausalTraceRow& row, const auto& value) { return place(row) < value; });
  return found != rows_.end() && place(*found) == wanted ? static_cast<std::size_t>(found - rows_.begin()) : kNone;
}

}  // namespace conclave
