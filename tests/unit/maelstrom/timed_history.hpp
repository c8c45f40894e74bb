// Histories with explicit times, for comparing checkers with brute-force oracles.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <tuple>
#include <vector>

#include "core/catalog.hpp"
#include "core/random.hpp"
#include "words/maelstrom/events.hpp"

namespace conclave {

struct TimedOperation {
  std::uint64_t process = 0;
  std::string function;
  Json asked{};
  Json answered{};
  std::string_view end = kOk;
  int begun = 0, ended = 0;
  bool final = false;

  bool ok() const { return end == kOk; }
};
using TimedHistory = std::vector<TimedOperation>;

/// Operations without content. They overlap, their times are distinct, and each process runs one at a time.
inline TimedHistory random_schedule(Random& draws, std::size_t count) {
  constexpr std::size_t kClients = 3, kIdle = SIZE_MAX;
  TimedHistory history;
  std::vector<std::size_t> open(kClients, kIdle);
  std::vector<std::uint64_t> processes{0, 1, 2};
  std::size_t ended = 0;
  for (int now = 1; ended < count; now++) {
    const std::size_t client = draws.below(kClients);
    if (open[client] != kIdle) {
      TimedOperation& operation = history[std::exchange(open[client], kIdle)];
      const std::uint64_t result = draws.below(10);
      operation.ended = now, operation.end = result == 0 ? kFail : result == 1 ? kInfo : kOk;
      if (operation.end == kInfo) processes[client] += kClients;
      ended++;
    } else if (history.size() < count) {
      open[client] = history.size();
      history.push_back({.process = processes[client], .function = {}, .begun = now});
    }
  }
  return history;
}

/// Adds a successful operation of a new process after all others.
inline TimedOperation& append_last(TimedHistory& history, const std::string& function) {
  const int now = 10'000 + 2 * static_cast<int>(history.size());
  return history.emplace_back(
      TimedOperation{.process = 1000 + history.size(), .function = function, .begun = now, .ended = now + 1});
}

inline std::string history_text(const TimedHistory& history) {
  std::string text;
  for (const TimedOperation& each : history)
    text += "\n" +
            exact_json_line({each.process, each.function, each.begun, each.ended, each.end, each.asked, each.answered});
  return text;
}

/// Also requires that a violation names the events that show it.
inline Verdict check_history(std::string_view checker, const TimedHistory& history, const std::string& isolation = {}) {
  Value options = Value::map();
  if (!isolation.empty()) options.set("isolation", Value::scalar(isolation));
  Diagnostics diagnostics;
  const Roster roster;
  const auto made =
      CheckerCatalog::configure(checker, options, diagnostics).make(RunFacts{roster, 1, kStartOfRun, kNever});
  REQUIRE(diagnostics.empty());
  std::vector<std::pair<int, RecordPtr>> records;
  for (const TimedOperation& each : history) {
    OperationBegun begun;
    begun.process = each.process, begun.function = each.function, begun.value = JsonText(each.asked),
    begun.final = each.final;
    OperationEnded ended;
    ended.process = each.process, ended.function = each.function, ended.end = each.end;
    ended.value = JsonText(each.ok() ? each.answered : each.asked);
    records.emplace_back(each.begun, share(std::move(begun)));
    records.emplace_back(each.ended, share(std::move(ended)));
  }
  std::sort(records.begin(), records.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  for (const auto& [time, record] : records)
    made->observe({.time = Time(Duration(time)), .kind = EventKind::emitted, .type = record->type, .record = record});
  Verdict verdict = made->conclude({Time(std::chrono::seconds(1)), false});
  REQUIRE((verdict.holds || verdict.detail.starts_with("unknown") || !verdict.subject.events.empty()));
  return verdict;
}

inline bool is_violation(const Verdict& verdict) {
  return !verdict.holds && !verdict.detail.starts_with("unknown");
}

/// Compares a checker with an oracle on random histories, of which at least a tenth must be valid and a tenth invalid.
inline void compare_with_oracle(std::string_view checker, int rounds, const auto& generate, const auto& is_valid,
                                const std::string& isolation = {}) {
  Random draws(Stream(46, std::string(checker) + isolation));
  int valid = 0;
  for (int round = 0; round < rounds; round++) {
    const TimedHistory history = generate(draws);
    const Verdict verdict = check_history(checker, history, isolation);
    const bool expected = is_valid(history);
    if (is_violation(verdict) == expected) FAIL(checker, " ", isolation, ": ", verdict.detail, history_text(history));
    valid += expected;
  }
  CHECK_MESSAGE(valid > rounds / 10, checker, " ", isolation);
  CHECK_MESSAGE(valid < rounds - rounds / 10, checker, " ", isolation);
}

}  // namespace conclave
