#include "simulator/trace/parting.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <set>

#include "core/faults/fault_events.hpp"
#include "core/text/json.hpp"
#include "core/units.hpp"
#include "simulator/trace/ladder.hpp"

namespace conclave {

namespace {

/// A trace read line by line, which remembers the last ones.
class Side {
 public:
  explicit Side(const std::filesystem::path& file) : header_(file), lines_(file) {
    std::string_view ignored;
    lines_.next(ignored);
  }

  /// The next event's line; false after the last.
  bool next() {
    if (!current_.empty()) {
      before_.push_back(std::move(current_));
      if (before_.size() > kCauseWindow) before_.pop_front();
    }
    std::string_view line;
    const bool there = lines_.next(line);
    current_ = there ? std::string(line) : std::string();
    return there;
  }

  const std::string& line() const { return current_; }

  /// Reads on, so it is the last call.
  PartingSide parting() {
    PartingSide side{.roster = header_.roster()};
    if (current_.empty()) return side;
    side.event = parse_trace_event(current_, header_.roster());
    side.causes = causes(*side.event);
    side.effects = read_effects(*side.event);
    return side;
  }

 private:
  static bool is_reaction(const TraceEvent& event) {
    return event.kind == EventKind::sent || event.kind == EventKind::emitted;
  }

  /// Whether `earlier` led to `event`: the message that arrives was sent, or the agent reacted to an input. A timer has
  /// no cause, because a trace does not say which step or fault has set it.
  static bool leads_to(const TraceEvent& earlier, const TraceEvent& event) {
    if (event.arrival()) return earlier.kind == EventKind::sent && earlier.message == event.message;
    const bool is_input = !is_reaction(earlier) && earlier.kind != EventKind::dropped;
    return is_reaction(event) && is_input && earlier.agent == event.agent;
  }

  std::vector<TraceEvent> causes(const TraceEvent& event) const {
    std::vector<TraceEvent> chain;
    const TraceEvent* of = &event;
    for (auto line = before_.rbegin(); line != before_.rend() && chain.size() < kCausesMax; ++line) {
      if (!of->arrival() && !is_reaction(*of)) break;
      const TraceEvent earlier = parse_trace_event(*line, header_.roster());
      if (!leads_to(earlier, *of)) continue;
      chain.reserve(kCausesMax);  // so that `of` stays where it is
      chain.push_back(earlier);
      of = &chain.back();
    }
    std::reverse(chain.begin(), chain.end());
    return chain;
  }

  std::vector<TraceEvent> read_effects(const TraceEvent& input) {
    std::vector<TraceEvent> effects;
    while (effects.size() < kEffectsMax && next()) {
      TraceEvent later = parse_trace_event(current_, header_.roster());
      if (!is_reaction(later) || !leads_to(input, later)) break;
      effects.push_back(std::move(later));
    }
    return effects;
  }

  TraceReader header_;
  LineReader lines_;
  std::string current_;
  std::deque<std::string> before_;
};

/// Whether the lines differ only by the fields of `sent` and `worked` that versions up to 0.13.0 did not write.
bool differ_by_added_fields(const std::string& a, const std::string& b) {
  auto older = parse_json<nlohmann::json>(a.size() < b.size() ? a : b, BadJson::discarded);
  auto newer = parse_json<nlohmann::json>(a.size() < b.size() ? b : a, BadJson::discarded);
  if (!older.is_object() || !newer.is_object()) return false;

  std::size_t added = 0;
  for (const char* key : {"receivers", "innermost_kind", "duration_ns", "activity"}) added += newer.erase(key);
  return added > 0 && older == newer;
}

std::string name_of(AgentId id, const Roster& roster) {
  return id == kNobody ? "many" : roster.name(id);
}

}  // namespace

const TraceEvent* PartingSide::fault() const {
  for (const TraceEvent& effect : effects)
    if (effect.kind == EventKind::emitted && effect.subject == FaultInjected::kName) return &effect;
  return nullptr;
}

std::optional<Parting> find_parting(const std::filesystem::path& a, const std::filesystem::path& b, std::uint64_t from,
                                    std::uint64_t& compared) {
  Side left(a), right(b);
  for (std::uint64_t number = 0;; number++) {
    const bool more_left = left.next(), more_right = right.next();
    if (!more_left && !more_right) return std::nullopt;
    if (number < from && more_left && more_right) continue;
    compared++;
    if (left.line() == right.line() || differ_by_added_fields(left.line(), right.line())) continue;
    return Parting{number, left.parting(), right.parting()};
  }
}

Comparison compare_runs(const std::filesystem::path& a, const std::filesystem::path& b) {
  Comparison comparison;
  const auto ladder_a = read_ladder(a), ladder_b = read_ladder(b);
  if (ladder_a && ladder_b) comparison.from = window_of_parting(*ladder_a, *ladder_b).first;
  comparison.parting = find_parting(find_trace(a), find_trace(b), comparison.from, comparison.compared);
  return comparison;
}

std::string describe(const TraceEvent& event, const Roster& roster) {
  static const std::set<std::string> kTold{"t", "agent", "n", "event", "from", "to", "kind", "innermost_kind"};
  std::string out = fmt::format("{:>12}  {:<12} {}", rounded(event.time.time_since_epoch()), roster.name(event.agent),
                                name(event.kind));
  if (!event.subject.empty()) out += " " + event.subject;
  if (event.arrival()) out += " from " + name_of(event.peer, roster);
  if (event.kind == EventKind::sent) out += " to " + name_of(event.peer, roster);
  out += fmt::format("   t={}", nanoseconds(event.time));
  for (const auto& [key, value] : event.fields.items())
    if (!kTold.contains(key) && (key != "receivers" || event.peer == kNobody))
      out += fmt::format(" {}={}", key, json_line(value));
  return out;
}

}  // namespace conclave
