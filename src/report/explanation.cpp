#include "report/explanation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>

#include "report/phrases.hpp"
#include "trace/line_fields.hpp"

namespace conclave {

namespace {

/// Records that begin something: when one of them shows a broken promise, it is the end that is missing.
constexpr std::string_view kBeginnings[] = {"request_issued", "message_submitted", "broadcast_started", "job_submitted",
                                            "auction_opened"};

/// Messages on the way to a piece of evidence that are told at most.
constexpr std::size_t kWayMax = 3;

/// Things of one kind that happened to several agents, told in one sentence.
struct Happening {
  std::size_t first = 0;  ///< row
  std::size_t count = 0;
  std::set<std::uint32_t> agents;
  std::set<std::uint32_t> peers;
  std::set<std::string> messages;  ///< kinds of those that were dropped
  bool direct = false;             ///< on the way from or to the evidence, not only at the same time
};

/// Kind, what of it, which message: `fault_injected`, `withhold_votes: withheld`, `prepare`.
using Manner = std::tuple<std::string_view, std::string, std::string>;
using Happenings = std::map<Manner, Happening>;

std::string text_at(std::string_view record, std::string_view key) {
  return std::string(LineFields::find_text(record, key));
}

/// What no run without faults would have; nothing for other rows.
Manner manner_of(const CausalTrace& trace, const CausalTraceRow& row) {
  const std::string& subject = trace.subject(row);
  if (row.kind == EventKind::dropped) {
    const auto reason = static_cast<DropReason>(row.reason);
    const bool any_message = reason != DropReason::loss && reason != DropReason::undecodable;
    return {"dropped", std::string(in_words(reason)), any_message ? "" : subject};
  }
  if (row.kind == EventKind::stopped) return {"stopped", "", ""};
  if (row.kind != EventKind::emitted) return {};
  const std::string_view record = trace.text(row);
  if (subject == "fault_injected")
    return {"fault_injected", text_at(record, "behaviour") + ": " + text_at(record, "what"),
            text_at(record, "message")};
  if (subject == "phase_timed_out") return {"phase_timed_out", text_at(record, "phase"), ""};
  if (subject == "dead_lettered") return {"dead_lettered", text_at(record, "reason"), text_at(record, "message")};
  if (subject == "proposal_refused") return {"proposal_refused", text_at(record, "reason"), ""};
  return {};
}

/// Those that are `near` alone, if there are any.
Happenings happenings(const CausalTrace& trace, const std::vector<char>& near, std::size_t from, std::size_t until) {
  Happenings found;
  for (std::size_t i = 0; i < until; i++) {
    const CausalTraceRow& row = trace.rows()[i];
    // Whoever is switched off at the beginning of the story counts, however long that is.
    if (row.kind == EventKind::restarted && i < from) found.erase({"stopped", "", ""});
    if (i < from && row.kind != EventKind::stopped) continue;
    Manner manner = manner_of(trace, row);
    if (std::get<0>(manner).empty()) continue;
    Happening& happening = found.try_emplace(std::move(manner), Happening{.first = i}).first->second;
    if (happening.direct && !near[i]) continue;
    if (near[i] && !happening.direct) happening = {.first = i, .direct = true};
    happening.count++;
    happening.agents.insert(row.agent);
    if (row.kind != EventKind::dropped) continue;
    happening.peers.insert(row.peer);
    happening.messages.insert(trace.subject(row));
  }
  return found;
}

ExplanationStep step_of(const CausalTrace& trace, const Manner& manner, const Happening& happening) {
  const auto& [kind, what, message] = manner;
  const std::string who = in_words(happening.agents, trace.roster());
  const std::string times = happening.count > 1 ? fmt::format(" ({} times)", happening.count) : "";
  if (kind == "dropped") {
    const std::string from = in_words(happening.peers, trace.roster());
    if (happening.messages.size() > 1)
      return {happening.first, fmt::format("{} messages from {} do not reach {}: {}", happening.count, from, who, what),
              "lost"};
    const std::string one = spoken(*happening.messages.begin());
    return {happening.first, fmt::format("{} from {} does not reach {}: {}{}", one, from, who, what, times), "lost"};
  }
  if (kind == "stopped") return {happening.first, fmt::format("{}: host down", who), "host off"};
  if (kind == "phase_timed_out") return {happening.first, fmt::format("{} timed out: {}{}", who, what, times), {}};
  if (kind == "dead_lettered")
    return {happening.first, fmt::format("{} dead-lettered a {}: {}{}", who, spoken(message), what, times), {}};
  if (kind == "proposal_refused")
    return {happening.first, fmt::format("{} rejected a proposal: {}{}", who, what, times), {}};
  const std::size_t colon = what.find(": ");
  const std::string about = message.empty() ? "" : " " + spoken(message);
  return {happening.first, fmt::format("{}: {}{}{}", who, what.substr(colon + 2), about, times), what.substr(0, colon)};
}

/// The messages that led to a row, the last first, as far as `kWayMax` of them go back.
std::vector<std::size_t> way_to(const CausalTrace& trace, std::size_t row) {
  const std::vector<CausalTraceRow>& rows = trace.rows();
  std::vector<std::size_t> arrivals;
  for (std::size_t at = rows[row].cause; arrivals.size() < kWayMax; at = rows[at].cause) {
    if (rows[at].kind == EventKind::delivered) arrivals.push_back(at);
    if (rows[at].cause == at) break;
  }
  return arrivals;
}

/// The evidence, and either what became of it or what led to it.
class Telling {
 public:
  Telling(const CausalTrace& trace, const std::vector<std::size_t>& evidence) : trace_(trace) {
    for (const std::size_t row : evidence) add(row, in_words(trace, trace.rows()[row]));
    if (evidence.empty()) {
      tell_faults(std::vector<char>(trace.rows().size()), 0, trace.rows().size());
      return;
    }
    const std::size_t last = *std::max_element(evidence.begin(), evidence.end());
    const std::string& subject = trace.subject(trace.rows()[last]);
    if (std::find(std::begin(kBeginnings), std::end(kBeginnings), subject) != std::end(kBeginnings)) {
      const std::vector<char> led = consequences(trace, last);
      tell_faults(led, trace.rows()[last].cause, trace.rows().size());
      show_messages(led, last);
    } else {
      for (const std::size_t row : evidence) tell_way(row);
      tell_faults(between_those_involved(last), 0, last);
    }
  }

  Explanation story() && {
    std::stable_sort(story_.steps.begin(), story_.steps.end(),
                     [](const ExplanationStep& a, const ExplanationStep& b) { return a.row < b.row; });
    return std::move(story_);
  }

 private:
  /// What the agents of the steps so far did, and what they lost of each other since the first of these.
  std::vector<char> between_those_involved(std::size_t last) const {
    std::set<std::uint32_t> involved;
    std::size_t first = last;
    for (const std::size_t row : told_) {
      involved.insert(trace_.rows()[row].agent);
      first = std::min(first, row);
    }
    std::vector<char> rows = causal_past(trace_, last);
    for (std::size_t i = 0; i < rows.size(); i++) {
      const CausalTraceRow& row = trace_.rows()[i];
      const bool lost = row.kind == EventKind::dropped;
      rows[i] = involved.contains(row.agent) && (lost ? i > first && i < last && involved.contains(row.peer) : rows[i]);
    }
    return rows;
  }

  bool full() const { return story_.steps.size() >= Explanation::kStepsMax; }

  void add(std::size_t row, std::string text) {
    if (full() || !told_.insert(row).second) return;
    story_.steps.push_back({row, std::move(text), {}});
  }

  void tell_way(std::size_t evidence) {
    for (const std::size_t arrival : way_to(trace_, evidence)) {
      story_.arrows.push_back({arrival, 0});
      if (story_.steps.size() < Explanation::kStepsMax - 2)
        add(trace_.rows()[arrival].cause, in_words(trace_, trace_.rows()[trace_.rows()[arrival].cause]));
    }
  }

  /// Those on the way first, then the most frequent.
  void tell_faults(const std::vector<char>& led, std::size_t from, std::size_t until) {
    const Happenings found = happenings(trace_, led, from, until);
    std::vector<const Happenings::value_type*> order;
    for (const auto& happening : found) order.push_back(&happening);
    const bool any_direct = std::any_of(order.begin(), order.end(), [](const auto* one) { return one->second.direct; });
    std::stable_sort(order.begin(), order.end(), [](const auto* a, const auto* b) {
      return std::pair(b->second.direct, b->second.count) < std::pair(a->second.direct, a->second.count);
    });
    for (const auto* happening : order) {
      const bool outage = std::get<0>(happening->first) == "stopped";
      if (full() || (any_direct && !happening->second.direct && !outage)) continue;
      story_.steps.push_back(step_of(trace_, happening->first, happening->second));
    }
  }

  void show_messages(const std::vector<char>& led, std::size_t evidence) {
    for (std::size_t i = evidence; i < led.size() && story_.arrows.size() < kArrowsMax; i++)
      if (led[i] && trace_.rows()[i].arrival()) story_.arrows.push_back({i, 0});
  }

  static constexpr std::size_t kArrowsMax = 40;

  const CausalTrace& trace_;
  Explanation story_;
  std::set<std::size_t> told_;
};

bool contradictory_decisions(const CausalTrace& trace, const std::vector<std::size_t>& evidence) {
  if (evidence.size() != 2) return false;
  const CausalTraceRow& a = trace.rows()[evidence[0]];
  const CausalTraceRow& b = trace.rows()[evidence[1]];
  return trace.subject(a) == "decided" && trace.subject(b) == "decided" &&
         LineFields::find(trace.text(a), "sequence") == LineFields::find(trace.text(b), "sequence") &&
         LineFields::find(trace.text(a), "digest") != LineFields::find(trace.text(b), "digest");
}

}  // namespace

Explanation tell(const CausalTrace& trace, const std::vector<std::size_t>& evidence, const std::string& detail) {
  Explanation story = contradictory_decisions(trace, evidence) ? tell_of_decisions(trace, evidence[0], evidence[1])
                                                               : Telling(trace, evidence).story();
  if (story.sentence.empty()) {
    story.sentence = detail;
    if (!story.sentence.ends_with('.')) story.sentence += '.';
  }
  std::stable_sort(story.steps.begin(), story.steps.end(),
                   [](const ExplanationStep& a, const ExplanationStep& b) { return a.row < b.row; });
  return story;
}

std::vector<char> consequences(const CausalTrace& trace, std::size_t row) {
  const std::vector<CausalTraceRow>& rows = trace.rows();
  std::vector<char> led(rows.size());
  led[rows[row].cause] = led[row] = 1;
  for (std::size_t i = rows[row].cause; i < rows.size(); i++)
    if (led[rows[i].cause]) led[i] = 1;
  return led;
}

std::vector<char> causal_past(const CausalTrace& trace, std::size_t row) {
  const std::vector<CausalTraceRow>& rows = trace.rows();
  std::vector<char> past(rows.size()), involved(trace.roster().size());
  past[row] = 1;
  for (std::size_t i = row + 1; i-- > 0;) {
    past[i] = past[i] || involved[rows[i].agent];
    if (!past[i]) continue;
    involved[rows[i].agent] = 1;
    if (rows[i].kind == EventKind::delivered) past[rows[i].cause] = 1;
  }
  return past;
}

}  // namespace conclave
