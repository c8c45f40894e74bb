#include "tools/report/explanations/explanation_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>

#include "core/faults/fault_events.hpp"
#include "core/hosting/disk_events.hpp"
#include "core/hosting/file_changes.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/explanations/phrases.hpp"

namespace conclave {

namespace {

/// Something that a fault-free run would not have. Those from `timed_out` on are symptoms, not injected faults.
enum class Anomaly { injected, host_off, dropped, delayed, duplicated, timed_out, dead_lettered, refused, suspected };

struct AnomalyKind {
  Anomaly anomaly;
  std::string what{};
  std::string message{};    ///< the kind of message concerned
  std::string behaviour{};  ///< set for `injected`
  int entry = -1;           ///< The position of the fault that stops or restarts agents. Each has a step of its own.
  auto operator<=>(const AnomalyKind&) const = default;
};

/// The most relevant occurrences of one kind, which one sentence describes.
struct Occurrences {
  Relevance relevance = Relevance::none;
  std::size_t first = 0;  ///< the row of the first occurrence
  std::size_t last = 0;   ///< the row of the last one
  std::size_t count = 0;
  std::set<std::uint32_t> agents{};
  std::set<std::uint32_t> peers{};
  std::set<std::string> messages{};
  std::uint64_t longest_delay_ns = 0;
};

/// Says between which two changes of its files an agent has crashed. Empty unless its last event was such a change.
std::string place_of_crash(const CausalTrace& trace, std::size_t crash) {
  std::string before;
  for (std::size_t i = crash; i-- > 0 && trace.rows()[i].time_ns == trace.rows()[crash].time_ns;) {
    const CausalTraceRow& row = trace.rows()[i];
    if (row.agent != trace.rows()[crash].agent) continue;
    if (row.kind != EventKind::emitted) break;
    const auto field = [&](std::string_view key) { return LineFields::find_text(trace.text(row), key); };
    const std::string change = fmt::format("{} ({} {})", field("line"), field("operation"), field("file"));
    if (trace.subject(row) == FileChanged::kName) return fmt::format(" after {}{}", change, before);
    if (trace.subject(row) == FileChangePrevented::kName) before = " and before " + change;
  }
  return {};
}

bool is_stop_or_restart(FaultEffect effect) {
  return effect == FaultEffect::crashed || effect == FaultEffect::paused || is_process_restart(effect);
}

std::optional<AnomalyKind> anomaly_of(const CausalTrace& trace, const CausalTraceRow& row) {
  const std::string& subject = trace.subject(row);
  if (row.kind == EventKind::dropped) {
    const auto reason = static_cast<DropReason>(row.reason);
    const bool any_message = reason != DropReason::loss && reason != DropReason::undecodable;
    return AnomalyKind{Anomaly::dropped, std::string(in_words(reason)), any_message ? "" : subject};
  }
  if (row.kind == EventKind::delivered && row.copy > 0) return AnomalyKind{Anomaly::duplicated};
  if (row.kind == EventKind::delivered && row.amount > 0) return AnomalyKind{Anomaly::delayed};
  if (row.kind == EventKind::stopped) return AnomalyKind{Anomaly::host_off};
  if (row.kind != EventKind::emitted) return std::nullopt;

  const auto field = [&](std::string_view key) { return std::string(LineFields::find_text(trace.text(row), key)); };
  if (subject == "fault_injected") {
    const bool has_own_step = is_stop_or_restart(effect_of(field("what"))) && !row.faults.empty();
    return AnomalyKind{Anomaly::injected, field("what"), field("message"), field("behaviour"),
                       has_own_step ? *row.faults.begin() : -1};
  }
  if (subject == "disk_interrupted" && LineFields::find(trace.text(row), "lost") != "0")
    return AnomalyKind{Anomaly::injected, "lost unsynced writes", "", std::string(kPowerFailure)};
  if (subject == "phase_timed_out") return AnomalyKind{Anomaly::timed_out, field("phase")};
  if (subject == "dead_lettered") return AnomalyKind{Anomaly::dead_lettered, field("reason"), field("message")};
  if (subject == "proposal_refused") return AnomalyKind{Anomaly::refused, field("reason")};
  if (subject == "suspected") return AnomalyKind{Anomaly::suspected};
  return std::nullopt;
}

/// Names up to three ranges of agents, as in `replica[2..3] and client[0]`, and counts more.
std::string agents_in_sentence(const std::set<std::uint32_t>& agents, const Roster& roster) {
  std::string names = agents_text(agents, roster);
  if (std::ranges::count(names, ',') > 2) return fmt::format("{} agents", agents.size());
  if (const std::size_t last = names.rfind(','); last != std::string::npos) names.replace(last, 1, " and");
  return names;
}

ExplanationStep message_step(const CausalTrace& trace, const AnomalyKind& kind, const Occurrences& found) {
  const std::string to = agents_in_sentence(found.agents, trace.roster());
  const std::string route = found.agents == found.peers && found.agents.size() > 1
                                ? "among " + to
                                : fmt::format("from {} to {}", agents_in_sentence(found.peers, trace.roster()), to);
  const std::string name = found.messages.size() > 1 ? "" : fmt::format("“{}” ", spoken(*found.messages.begin()));
  const std::string subject = found.count > 1 ? fmt::format("{} {}messages {} are", found.count, name, route)
                                              : fmt::format("{}{} is", name, route);

  if (kind.anomaly == Anomaly::dropped) return {found.first, subject + " " + kind.what, "lost"};
  if (kind.anomaly == Anomaly::duplicated) return {found.first, subject + " duplicated", "duplicated"};
  return {found.first,
          fmt::format("{} delayed by {}{}", subject, found.count > 1 ? "up to " : "",
                      rounded(Duration(static_cast<std::int64_t>(found.longest_delay_ns)))),
          "delayed"};
}

/// What a fault does to one agent or to several, to follow their names. A behaviour's own text follows a colon.
std::string injection_predicate(std::string_view what, bool is_one) {
  const std::string restarts = is_one ? " restarts" : " restart";
  const FaultEffect effect = effect_of(what);
  switch (effect_text(effect) == what ? effect : FaultEffect::other) {
    case FaultEffect::crashed: return is_one ? " crashes" : " crash";
    case FaultEffect::paused: return is_one ? " pauses" : " pause";
    case FaultEffect::restarted_with_state: return restarts + " with all state";
    case FaultEffect::restarted_from_disk: return restarts + " from disk";
    case FaultEffect::restarted_without_state: return restarts + " without state";
    default: return fmt::format(": {}", shown_fault(what));
  }
}

/// The verb for a behaviour's text that says what happened to a message, such as "omits" for "not sent". Empty for
/// other texts.
std::string_view verb_for_messages(std::string_view what, bool is_one) {
  struct Verb {
    std::string_view what, singular, plural;
  };
  constexpr Verb kVerbs[] = {{"altered", "alters", "alter"},
                             {"corrupted", "corrupts", "corrupt"},
                             {"delayed", "delays", "delay"},
                             {"equivocated", "sends conflicting", "send conflicting"},
                             {"forged", "forges", "forge"},
                             {"ignored", "ignores", "ignore"},
                             {"not forwarded", "does not forward", "do not forward"},
                             {"not received", "misses", "miss"},
                             {"not sent", "omits", "omit"},
                             {"repeated", "repeats", "repeat"},
                             {"replayed", "replays", "replay"},
                             {"withheld", "withholds", "withhold"}};
  const Verb* verb = std::ranges::find(kVerbs, what, &Verb::what);
  if (verb == std::end(kVerbs)) return {};
  return is_one ? verb->singular : verb->plural;
}

ExplanationStep step_of(const CausalTrace& trace, const AnomalyKind& kind, const Occurrences& found) {
  const std::string who = agents_in_sentence(found.agents, trace.roster());
  const bool is_one = found.agents.size() == 1;
  const std::string_view ending = is_one ? "s" : "";
  const std::string times = found.count > found.agents.size() ? fmt::format(" ({})", counted(found.count, "time")) : "";
  const std::size_t row = found.first;

  switch (kind.anomaly) {
    case Anomaly::injected: {
      const bool is_named =
          !kind.message.empty() && !kind.message.ends_with("_envelope") && kind.message != "node_message";
      if (const std::string_view verb = verb_for_messages(kind.what, is_one); !verb.empty() && !kind.message.empty()) {
        const std::string name = is_named ? fmt::format("“{}” ", spoken(kind.message)) : "";
        return {row, fmt::format("{} {} {}messages{}", who, verb, name, times), kind.behaviour};
      }

      const std::string about = is_named ? " (" + spoken(kind.message) + ")" : "";
      const bool is_one_crash = found.count == 1 && effect_of(kind.what) == FaultEffect::crashed;
      const std::string place = is_one_crash ? place_of_crash(trace, row) : "";
      const Duration last(trace.rows()[found.last].time_ns);
      const bool is_spread = effect_of(kind.what) == FaultEffect::crashed && last.count() > trace.rows()[row].time_ns;
      const std::string span = is_spread ? " between this time and " + rounded(last) : "";
      return {row, fmt::format("{}{}{}{}{}{}", who, injection_predicate(kind.what, is_one), place, about, span, times),
              kind.behaviour};
    }
    case Anomaly::host_off:
      return {row, fmt::format("the {} of {} {} down", is_one ? "host" : "hosts", who, is_one ? "goes" : "go"),
              "host off"};
    case Anomaly::timed_out:
      if (kind.what == "leader" || kind.what == "quorum")
        return {row, fmt::format("{} time{} out waiting for a {}{}", who, ending, kind.what, times), {}};
      return {row, fmt::format("{} time{} out in the phase “{}”{}", who, ending, spoken(kind.what), times), {}};
    case Anomaly::dead_lettered:
      return {row, fmt::format("{} dead-letter{} “{}”: {}{}", who, ending, spoken(kind.message), kind.what, times), {}};
    case Anomaly::refused: return {row, fmt::format("{} reject{} a proposal: {}{}", who, ending, kind.what, times), {}};
    case Anomaly::suspected: return {row, in_words(trace, trace.rows()[row]), {}};
    default: return message_step(trace, kind, found);
  }
}

}  // namespace

std::vector<ExplanationStep> fault_steps(const CausalTrace& trace, const std::vector<Relevance>& relevance) {
  std::map<AnomalyKind, Occurrences> kinds;
  bool close_fault = false;
  for (std::size_t i = 0; i < relevance.size(); i++) {
    if (relevance[i] == Relevance::none) continue;
    const CausalTraceRow& row = trace.rows()[i];
    const std::optional<AnomalyKind> kind = anomaly_of(trace, row);
    if (!kind) continue;
    // Jitter delays every message, so a delay alone does not rule out the other faults.
    close_fault = close_fault || (relevance[i] > Relevance::possible && kind->anomaly < Anomaly::timed_out &&
                                  kind->anomaly != Anomaly::delayed);

    Occurrences& found = kinds[*kind];
    if (relevance[i] < found.relevance) continue;
    if (relevance[i] > found.relevance) found = {.relevance = relevance[i], .first = i};
    found.last = i;
    found.count++;
    found.agents.insert(row.agent);
    if (!row.arrival()) continue;
    found.peers.insert(row.peer);
    found.messages.insert(trace.subject(row));
    found.longest_delay_ns = std::max(found.longest_delay_ns, row.amount);
  }

  std::vector<const decltype(kinds)::value_type*> order;
  for (const auto& kind : kinds)
    if (kind.second.relevance > Relevance::possible || !close_fault) order.push_back(&kind);
  std::ranges::stable_sort(order, std::greater(), [](const auto* kind) {
    const Anomaly anomaly = kind->first.anomaly;
    return std::tuple(anomaly < Anomaly::timed_out, anomaly != Anomaly::delayed, anomaly <= Anomaly::host_off,
                      kind->second.relevance, kind->second.count);
  });

  std::vector<ExplanationStep> steps;
  steps.reserve(order.size());
  for (const auto* kind : order) steps.push_back(step_of(trace, kind->first, kind->second));
  return steps;
}

}  // namespace conclave
