// The operations of all clients of a run, in the order in which they began, for checkers that judge histories.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "observers/ledgers/maelstrom/operation_faults.hpp"
#include "words/maelstrom/events.hpp"

namespace conclave {

struct HistoryOperation {
  std::uint64_t process = 0;
  std::string function;
  Json asked;
  Json answered;  ///< set only if the operation ended with `ok`
  std::string_view end = kInfo;
  std::string problem;
  Time begun;
  Time ended = kNever;  ///< kNever if it is unknown whether the operation took effect
  bool final = false;
  std::vector<EventPlace> events{};  ///< The events that began and ended the operation, as far as they exist.
  AgentId client{};
  bool excused = false;  ///< it did not succeed, and its node or client was down or Byzantine

  bool ok() const { return end == kOk; }
};

/// A vector would reserve up to twice the memory of a long history.
using OperationHistory = std::deque<HistoryOperation>;

class HistoryChecker : public Checker {
 public:
  HistoryChecker() = default;
  /// For a checker of liveness: sets HistoryOperation::excused.
  explicit HistoryChecker(const RunFacts& facts) : faults_(facts) {}
  explicit HistoryChecker(const Roster& roster) : faults_(roster) {}

  EventKinds interests() const override { return faults_ ? OperationFaults::kInterests : Checker::interests(); }

  void observe(const Event& event) override {
    if (faults_) faults_->observe(event);
    if (event.kind != EventKind::emitted) return;

    if (const auto* begun = event.record->as<OperationBegun>()) {
      const auto [place, added] = open_.try_emplace({event.agent, begun->process});
      if (!added) excuse(operations_[place->second], event.time);  // the client has lost its state
      place->second = operations_.size();
      operations_.push_back({.process = begun->process,
                             .function = begun->function,
                             .asked = begun->value.parse(),
                             .begun = std::max(event.time, next_begin_[event.agent]),
                             .final = begun->final,
                             .events = {event},
                             .client = event.agent});
    } else if (const auto* ended = event.record->as<OperationEnded>()) {
      const auto at = open_.find({event.agent, ended->process});
      if (at == open_.end()) return;

      HistoryOperation& operation = operations_[at->second];
      operation.end = ended->end == kOk ? kOk : ended->end == kFail ? kFail : kInfo;
      operation.problem = ended->problem;
      operation.events.emplace_back(event);
      if (operation.ok()) {
        // Unlike the parsed value, its copy has no spare capacity in its lists.
        const Json parsed = ended->value.parse();
        operation.answered = parsed;
      }
      if (operation.end != kInfo) {
        operation.ended = std::max(event.time, operation.begun);
        next_begin_[event.agent] = std::max(next_begin_[event.agent], operation.ended + Duration(1));
      }

      if (!operation.ok()) excuse(operation, event.time);
      open_.erase(at);
    }
  }

  Verdict conclude(const RunEnd& end) override {
    for (const auto& [process, place] : open_) excuse(operations_[place], end.at);
    Verdict verdict = judge(operations_);
    if (!verdict.holds && !verdict.judged) verdict.judged = operations_.size();
    return verdict;
  }

 protected:
  virtual Verdict judge(const OperationHistory& operations) = 0;

 private:
  void excuse(HistoryOperation& operation, Time until) const {
    operation.excused = faults_ && faults_->excuses(operation.client, {operation.begun, until + Duration(1)});
  }

  std::optional<OperationFaults> faults_;
  OperationHistory operations_;
  std::map<std::pair<AgentId, std::uint64_t>, std::size_t> open_;  ///< The key is the client and its process.
  /// An operation follows those that its client has ended, also within one instant.
  std::map<AgentId, Time> next_begin_;
};

/// The events of these operations, as the subject of a verdict. Null pointers are skipped.
inline Subject shown_by(std::initializer_list<const HistoryOperation*> operations) {
  Subject subject;
  for (const HistoryOperation* each : operations)
    if (each) subject.events.insert(subject.events.end(), each->events.begin(), each->events.end());
  return subject;
}

inline Verdict violated(std::string story, std::initializer_list<const HistoryOperation*> operations) {
  return {false, std::move(story), std::nullopt, shown_by(operations)};
}

/// The verdict for a history that shows neither a violation nor that the property holds.
inline Verdict unknown_verdict(std::string_view why) {
  return {.holds = false, .detail = fmt::format("unknown: {}", why), .kind = "undecided"};
}

}  // namespace conclave
