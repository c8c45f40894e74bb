#include "tools/report/explanations/explanation.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string_view>

#include "core/faults/fault_events.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/explanations/explanation_faults.hpp"
#include "tools/report/explanations/phrases.hpp"

namespace conclave {

namespace {

/// Records that begin a unit of work. If one of them is the evidence of a violation, the unit's end is missing.
constexpr std::string_view kBeginnings[] = {"request_issued",  "message_submitted", "broadcast_started",
                                            "job_submitted",   "auction_opened",    "bundles_begun",
                                            "operation_begun", "gossip_published"};

/// The most pieces of evidence, and kinds of faults, that an explanation shows.
constexpr std::size_t kEvidenceMax = 6;
constexpr std::size_t kFaultKindsMax = 3;
constexpr std::size_t kConsequenceArrowsMax = 40;

bool begins_work(const CausalTrace& trace, std::size_t row) {
  return trace.rows()[row].kind == EventKind::emitted &&
         std::ranges::find(kBeginnings, trace.subject(trace.rows()[row])) != std::end(kBeginnings);
}

/// The agent's earlier event with the same record. Checkers for duplicates do not keep it, because that would take
/// memory for every message.
std::size_t earlier_equal(const CausalTrace& trace, std::size_t row) {
  const CausalTraceRow& later = trace.rows()[row];
  for (std::size_t i = 0; i < row && later.kind == EventKind::emitted; i++) {
    const CausalTraceRow& other = trace.rows()[i];
    if (other.kind == later.kind && other.agent == later.agent && other.subject == later.subject &&
        trace.text(other) == trace.text(later))
      return i;
  }
  return CausalTrace::kNone;
}

/// Sorts the evidence and removes duplicates. If there is too much, it keeps the first and the last rows.
std::vector<std::size_t> chosen_evidence(const CausalTrace& trace, std::vector<std::size_t> rows) {
  if (rows.size() == 1 && !begins_work(trace, rows.front())) rows.push_back(earlier_equal(trace, rows.front()));
  std::erase(rows, CausalTrace::kNone);
  std::ranges::sort(rows);
  rows.erase(std::unique(rows.begin(), rows.end()), rows.end());
  if (rows.size() > kEvidenceMax) rows.erase(rows.begin() + kEvidenceMax / 2, rows.end() - kEvidenceMax / 2);
  return rows;
}

/// For the arrival of a bid, returns the event in which the bidder placed it, because the message alone lacks the
/// price.
std::size_t placed_bid(const CausalTrace& trace, std::size_t arrival) {
  const CausalRows& rows = trace.rows();
  if (!rows[arrival].arrival()) return CausalTrace::kNone;
  const CausalTraceRow& sent = rows[rows[arrival].cause];
  for (std::size_t i = sent.cause; i < rows.size() && rows[i].time_ns <= sent.time_ns; i++)
    if (rows[i].cause == sent.cause && rows[i].kind == EventKind::emitted && trace.subject(rows[i]) == "bid_placed")
      return i;
  return CausalTrace::kNone;
}

/// Explains a failure by its evidence, the faults that can have caused it, and the messages that led to it or followed
/// from it.
class Telling {
 public:
  Telling(const CausalTrace& trace, const TracedFailure& check)
      : trace_(trace),
        rows_(trace.rows()),
        evidence_(chosen_evidence(trace, check.evidence)),
        relevance_(rows_.size()) {
    for (const std::size_t row : evidence_) add_evidence(row);

    if (evidence_.empty()) {
      std::ranges::fill(relevance_, Relevance::possible);
    } else if (begins_work(trace, evidence_.back())) {
      rate_consequences(evidence_.back(), rows_.size());
    } else {
      if (begins_work(trace, evidence_.front())) rate_consequences(evidence_.front(), evidence_.back());
      rate_causes(check.agents);
      // A message can matter without a chain of messages to the evidence, for example through a timer that it sets.
      for (std::size_t i = 0; i < evidence_.back(); i++)
        if (check.faults.is_needed_message(rows_[i])) raise(i, Relevance::direct);
    }

    for (std::size_t i = 0; i < rows_.size(); i++)
      if (relevance_[i] != Relevance::none && check.faults.need_of(rows_[i]) == KnownFaults::Need::ruled_out)
        relevance_[i] = Relevance::none;

    add_faults();
    for (const std::size_t arrival : way_) add(rows_[arrival].cause);
    for (const std::size_t arrival : arrows_) story_.add_arrow(trace, arrival);
  }

  Explanation story() && { return std::move(story_); }

 private:
  void raise(std::size_t row, Relevance relevance) { relevance_[row] = std::max(relevance_[row], relevance); }

  void add(std::size_t row) {
    if (story_.steps.size() < Explanation::kStepsMax && told_.insert(row).second)
      story_.steps.push_back({row, in_words(trace_, rows_[row]), {}});
  }

  void add_evidence(std::size_t row) {
    const std::size_t bid = placed_bid(trace_, row);
    add(bid == CausalTrace::kNone ? row : bid);
    if (rows_[row].arrival()) arrows_.insert(row);
    if (bid != CausalTrace::kNone || begins_work(trace_, row)) return;
    for (const std::size_t arrival : way_to(trace_, row))
      if (arrows_.insert(arrival).second) way_.push_back(arrival);
  }

  /// Rates the rows for work that began at one row and had not ended by another.
  void rate_consequences(std::size_t beginning, std::size_t until) {
    const std::vector<char> led = consequences(trace_, beginning);
    // the agents that are down when the work begins, with the row since when
    std::map<std::uint32_t, std::size_t> down;
    for (std::size_t i = 0; i < rows_[beginning].cause; i++) {
      const bool injected = rows_[i].kind == EventKind::emitted && trace_.subject(rows_[i]) == "fault_injected";
      const FaultEffect effect =
          injected ? effect_of(LineFields::find_text(trace_.text(rows_[i]), "what")) : FaultEffect::none;
      if (rows_[i].kind == EventKind::stopped || effect == FaultEffect::crashed) down[rows_[i].agent] = i;
      if (rows_[i].kind == EventKind::restarted || is_process_restart(effect)) down.erase(rows_[i].agent);
      if (injected && effect != FaultEffect::crashed) raise(i, Relevance::possible);
    }
    for (const auto& [agent, row] : down) raise(row, Relevance::direct);

    for (std::size_t i = rows_[beginning].cause; i < until; i++) {
      const bool fault = rows_[i].kind == EventKind::stopped || trace_.subject(rows_[i]) == "fault_injected";
      raise(i, led[i] ? Relevance::direct : fault ? Relevance::indirect : Relevance::possible);
      if (led[i] && rows_[i].arrival() && until == rows_.size() && arrows_.size() < kConsequenceArrowsMax)
        arrows_.insert(i);
    }
  }

  /// Rates the rows for evidence that shows a violation by itself.
  void rate_causes(const std::vector<std::uint32_t>& named) {
    const std::size_t last = evidence_.back();
    std::map<std::uint32_t, std::size_t> acted;  // the agents involved, and the last row at which each took part
    std::set<std::size_t> inputs;                // the inputs of the steps in which they took part
    std::size_t first = last;
    const auto involve = [&](std::size_t row) {
      acted[rows_[row].agent] = std::max(acted[rows_[row].agent], row);
      inputs.insert(rows_[row].input() ? row : rows_[row].cause);
      first = std::min(first, row);
    };

    for (const std::size_t row : evidence_) involve(row);
    for (const std::size_t arrival : arrows_) involve(rows_[arrival].cause);
    for (const std::uint32_t agent : named) acted.try_emplace(agent, last);

    std::vector<char> past(rows_.size());
    for (const std::size_t row : evidence_)
      std::ranges::transform(past, causal_past(trace_, row), past.begin(), std::bit_or());
    for (std::size_t i = 0; i < rows_.size() && rows_[i].time_ns <= rows_[last].time_ns; i++) {
      const CausalTraceRow& row = rows_[i];
      const auto own = acted.find(row.agent);
      // A message that is lost after its receiver has played its part cannot be a cause.
      const bool in_time = own != acted.end() && i <= own->second;
      if (row.kind == EventKind::emitted && inputs.contains(row.cause)) {
        raise(i, Relevance::same_step);
      } else if (row.kind == EventKind::delivered) {
        if (arrows_.contains(i)) raise(i, Relevance::direct);
      } else if (row.kind == EventKind::dropped) {
        const bool between = in_time && i > first && acted.contains(row.peer);
        // A sender on the way acted without the lost message, as when it retransmits for lack of an acknowledgement.
        const bool at_sender = row.agent != rows_[last].agent && row.peer == rows_[last].agent &&
                               static_cast<DropReason>(row.reason) == DropReason::loss;
        if (past[i]) raise(i, !between ? Relevance::possible : at_sender ? Relevance::same_step : Relevance::direct);
      } else if (in_time || past[i]) {
        const bool symptom = row.kind == EventKind::emitted && trace_.subject(row) != "fault_injected";
        const bool recent = in_time && i > first;
        raise(i, recent ? Relevance::direct : symptom ? Relevance::possible : Relevance::indirect);
      } else if (i < last) {
        raise(i, Relevance::possible);
      }
    }
  }

  /// Adds arrows for the first few arrivals of the messages that left in the same step as a row.
  void show_sent_with(std::size_t row) {
    constexpr std::size_t kShownMax = 4;
    std::size_t shown = 0;
    for (std::size_t i = row; i < rows_.size() && shown < kShownMax; i++) {
      if (!rows_[i].arrival() || rows_[i].cause == i || rows_[rows_[i].cause].cause != rows_[row].cause) continue;
      if (!evidence_.empty() && !begins_work(trace_, evidence_.back()) && i > evidence_.back()) return;
      arrows_.insert(i);
      shown++;
    }
  }

  void add_faults() {
    const std::size_t most =
        evidence_.size() > 1 ? story_.steps.size() + kFaultKindsMax : Explanation::kStepsMax - way_.size();
    for (ExplanationStep& step : fault_steps(trace_, relevance_)) {
      if (story_.steps.size() >= std::min(most, Explanation::kStepsMax)) return;
      if (rows_[step.row].arrival() && rows_[step.row].cause != step.row) arrows_.insert(step.row);
      if (rows_[step.row].kind == EventKind::emitted && !step.fault.empty()) show_sent_with(step.row);
      if (told_.insert(step.row).second || !step.fault.empty()) story_.steps.push_back(std::move(step));
    }
  }

  const CausalTrace& trace_;
  const CausalRows& rows_;
  const std::vector<std::size_t> evidence_;
  std::vector<Relevance> relevance_;  ///< The relevance of each row.
  std::vector<std::size_t> way_;      ///< arrivals that led to the evidence
  std::set<std::size_t> arrows_;      ///< arrivals that the picture shows
  std::set<std::size_t> told_;
  Explanation story_;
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

Explanation tell(const CausalTrace& trace, const TracedFailure& check) {
  const std::vector<std::size_t>& evidence = check.evidence;
  std::optional<Explanation> stall = tell_of_stall(trace, check);
  Explanation story = stall                                      ? std::move(*stall)
                      : contradictory_decisions(trace, evidence) ? tell_of_decisions(trace, evidence[0], evidence[1])
                                                                 : Telling(trace, check).story();

  if (story.sentence.empty()) {
    story.sentence = check.detail;
    if (!story.sentence.ends_with('.')) story.sentence += '.';
  }

  if (story.stall)
    for (const auto* agents : {&check.agents, &check.mentioned})
      for (const std::uint32_t one : *agents)
        if (std::ranges::find(story.agents, one) == story.agents.end()) story.agents.push_back(one);
  story.sort_steps(trace);
  return story;
}

std::optional<ExplanationStep> onset_of(const CausalTrace& trace, const KnownFaults& faults,
                                        const ExplanationStep& step) {
  const ListedFault* fault = faults.dropped_by(trace.rows()[step.row]);
  if (!fault || fault->window.from == kStartOfRun) return std::nullopt;
  return ExplanationStep{step.row, fault->what + " begins", fault->name, nanoseconds(fault->window.from)};
}

void Explanation::add_arrow(const CausalTrace& trace, std::size_t arrival) {
  // All lost messages have one colour, so their kinds need no key in the legend.
  if (trace.rows()[arrival].kind == EventKind::dropped) return arrows.push_back({arrival, UINT32_MAX});

  const std::string kind = spoken(trace.subject(trace.rows()[arrival]));
  const auto known = std::find(sides.begin(), sides.end(), kind);
  arrows.push_back({arrival, static_cast<std::uint32_t>(known - sides.begin())});
  if (known == sides.end()) sides.push_back(kind);
}

void Explanation::sort_steps(const CausalTrace& trace) {
  std::ranges::stable_sort(steps, {},
                           [&](const ExplanationStep& step) { return std::pair(step.time_in(trace), step.row); });
}

std::vector<std::size_t> way_to(const CausalTrace& trace, std::size_t row, std::size_t limit) {
  const CausalRows& rows = trace.rows();
  std::vector<std::size_t> arrivals;
  for (std::size_t at = rows[row].cause; arrivals.size() < limit && rows[at].cause != at; at = rows[at].cause)
    if (rows[at].kind == EventKind::delivered) arrivals.push_back(at);
  return arrivals;
}

std::vector<char> consequences(const CausalTrace& trace, std::size_t row) {
  const CausalRows& rows = trace.rows();
  std::vector<char> led(rows.size());
  led[rows[row].cause] = led[row] = 1;
  for (std::size_t i = rows[row].cause; i < rows.size(); i++)
    if (led[rows[i].cause]) led[i] = 1;
  return led;
}

std::vector<char> causal_past(const CausalTrace& trace, std::size_t row) {
  const CausalRows& rows = trace.rows();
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
