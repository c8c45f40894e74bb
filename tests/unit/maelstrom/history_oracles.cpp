// Compares the checkers of sets, counters, IDs, echoes, registers and logs with brute-force oracles.

#include <map>
#include <set>

#include "timed_history.hpp"

namespace conclave {
namespace {

/// Whether `holds` is true for any choice of the operations with an unknown result that took effect.
bool for_some_effects(const TimedHistory& history, const auto& holds) {
  for (unsigned chosen = 0; chosen < 1u << history.size(); chosen++) {
    std::vector<const TimedOperation*> effective;
    bool possible = true;
    for (std::size_t i = 0; i < history.size() && possible; i++) {
      const bool happened = (chosen >> i & 1) != 0;
      possible = history[i].end == kInfo || happened == history[i].ok();
      if (happened) effective.push_back(&history[i]);
    }
    if (possible && holds(effective)) return true;
  }
  return false;
}

TimedHistory random_set_history(Random& draws) {
  TimedHistory history = random_schedule(draws, 6);
  for (std::uint64_t finals = draws.below(3); finals > 0; finals--) append_last(history, "read").final = true;
  for (std::size_t i = 0; i < history.size(); i++)
    if (!history[i].final && draws.below(2) == 0)
      history[i].function = "add", history[i].asked = history[i].answered = i;
  for (TimedOperation& read : history) {
    if (read.function == "add") continue;
    read.function = "read", read.answered = Json::array();
    for (const TimedOperation& add : history)
      if (add.function == "add" && add.begun < read.ended && draws.below(6) != 0) read.answered.push_back(add.asked);
  }
  return history;
}

/// After an element is known, each read that lacks it must be followed by one that has it, and must not be final.
bool is_valid_set_history(const TimedHistory& history) {
  const auto any = [&](const auto& holds) { return std::any_of(history.begin(), history.end(), holds); };
  for (std::size_t element = 0; element < history.size(); element++) {
    const auto has = [&](const TimedOperation& each) {
      return each.ok() &&
             (each.function == "add" ? each.asked == element
                                     : std::count(each.answered.begin(), each.answered.end(), Json(element)) > 0);
    };
    for (const TimedOperation& read : history) {
      if (read.function != "read" || !read.ok() || has(read)) continue;
      const bool known = any([&](const auto& each) { return has(each) && each.ended < read.begun; });
      const bool returns =
          any([&](const auto& each) { return each.function == "read" && has(each) && each.begun > read.begun; });
      if (known && (read.final || !returns)) return false;
    }
  }
  return true;
}

TimedHistory random_counter_history(Random& draws) {
  TimedHistory history = random_schedule(draws, 6);
  int sum = 0;
  for (TimedOperation& add : history) {
    const int delta = static_cast<int>(draws.below(10)) - 5;
    add.function = "add", add.asked = add.answered = delta;
    if (add.ok() ? draws.below(12) != 0 : draws.below(2) == 0) sum += delta;
  }
  TimedOperation& read = append_last(history, "read");
  read.final = true, read.answered = sum;
  return history;
}

bool is_valid_counter_history(const TimedHistory& history) {
  return for_some_effects(history, [&](const auto& effective) {
    int sum = 0;
    for (const TimedOperation* each : effective) sum += each->function == "add" ? each->asked.get<int>() : 0;
    return history.back().answered == sum;
  });
}

TimedHistory random_register_history(Random& draws) {
  TimedHistory history = random_schedule(draws, 6);
  for (TimedOperation& each : history) {
    const std::uint64_t key = draws.below(5) / 4, value = draws.below(2), kind = draws.below(6);
    each.function = kind == 0 ? "cas" : kind < 3 ? "read" : "write";
    each.asked = each.answered = kind == 0 ? Json{key, {draws.below(2), value}} : Json{key, value};
    if (each.function == "read") each.asked[1] = nullptr, each.end = each.ok() ? kOk : kFail;
  }
  return history;
}

/// Tries every operation that may come next.
bool can_linearize(const std::vector<const TimedOperation*>& left, const std::map<int, Json>& store) {
  for (const TimedOperation* next : left) {
    if (std::any_of(left.begin(), left.end(), [&](auto* other) { return other->ok() && other->ended < next->begun; }))
      continue;
    std::map<int, Json> after = store;
    Json& value = after[next->asked[0].get<int>()];
    const Json& argument = next->answered[1];
    if (next->function != "write" && value != (next->function == "cas" ? argument[0] : argument)) continue;
    value = next->function == "cas" ? argument[1] : argument;
    std::vector<const TimedOperation*> rest = left;
    std::erase(rest, next);
    if (can_linearize(rest, after)) return true;
  }
  return left.empty();
}

/// Message i is sent by operation i to one log. Offsets are mostly right, and have holes.
TimedHistory random_log_history(Random& draws) {
  TimedHistory history = random_schedule(draws, 5);
  append_last(history, "poll");
  std::vector<std::pair<int, std::size_t>> log;
  std::map<std::uint64_t, std::size_t> positions;
  const auto rarely = [&draws] { return draws.below(16) == 0; };
  for (std::size_t i = 0; i < history.size(); i++) {
    TimedOperation& each = history[i];
    if (i + 1 < history.size() && draws.below(2) == 0) {
      const int offset = 2 * static_cast<int>(rarely() ? draws.below(4) : log.size());
      each.function = "send", each.asked = {"k", i}, each.answered = {"k", i, offset};
      if (each.end == kFail ? rarely() : each.ok() || draws.below(2) == 0) log.emplace_back(offset, i);
      continue;
    }
    each.function = "poll", each.answered = {{"k", Json::array()}};
    std::size_t& position = positions[each.process];
    if (rarely()) position = draws.below(log.size() + 1);
    for (; each.ok() && position < log.size() && !rarely(); position++)
      each.answered["k"].push_back({log[position].first + (rarely() ? 1 : 0), log[position].second});
  }
  return history;
}

/// Offset and message.
using LogEntries = std::vector<std::pair<int, std::size_t>>;

/// Whether the log explains every reply: consumers read a contiguous part of it, and producers append in order.
bool log_explains(const LogEntries& log, const TimedHistory& history) {
  std::map<std::uint64_t, LogEntries> polled, sent;
  std::set<std::size_t> seen;
  for (const TimedOperation& each : history) {
    if (!each.ok()) continue;
    if (each.function == "send") sent[each.process].emplace_back(each.answered[2], each.answered[1]);
    if (each.function == "send") continue;
    for (const Json& entry : each.answered["k"]) {
      polled[each.process].emplace_back(entry[0], entry[1]);
      seen.insert(entry[1].get<std::size_t>());
    }
  }
  for (const auto& [process, entries] : polled)
    if (std::search(log.begin(), log.end(), entries.begin(), entries.end()) == log.end()) return false;
  for (const auto& [process, entries] : sent) {
    if (!std::is_sorted(entries.begin(), entries.end())) return false;
    for (const auto& entry : entries)
      if (std::count(log.begin(), log.end(), entry) == 0 || !seen.contains(entry.second)) return false;
  }
  return true;
}

/// Tries every log in which each message has at most one of the offsets that were reported for it.
bool some_log_explains(const TimedHistory& history, std::size_t message, const std::map<int, std::size_t>& log) {
  if (message == history.size()) return log_explains({log.begin(), log.end()}, history);
  if (some_log_explains(history, message + 1, log)) return true;
  const TimedOperation& send = history[message];
  if (send.function != "send" || send.end == kFail) return false;
  std::set<int> offsets{send.answered[2].get<int>()};
  for (const TimedOperation& poll : history)
    if (poll.function == "poll")
      for (const Json& entry : poll.answered["k"])
        if (entry[1] == message) offsets.insert(entry[0].get<int>());
  return std::any_of(offsets.begin(), offsets.end(), [&](int offset) {
    std::map<int, std::size_t> longer = log;
    return longer.emplace(offset, message).second && some_log_explains(history, message + 1, longer);
  });
}

}  // namespace

TEST_CASE("maelstrom: the set checker agrees with its oracle") {
  compare_with_oracle("set_full", 2000, random_set_history, is_valid_set_history);
}

TEST_CASE("maelstrom: the counter checker agrees with trying all subsets") {
  compare_with_oracle("counter", 2000, random_counter_history, is_valid_counter_history);
}

TEST_CASE("maelstrom: the linearizability checker agrees with trying all orders") {
  compare_with_oracle("linearizable", 2000, random_register_history, [](const TimedHistory& history) {
    return for_some_effects(history, [](const auto& effective) { return can_linearize(effective, {}); });
  });
}

TEST_CASE("maelstrom: the log checker agrees with trying all logs") {
  compare_with_oracle("logs", 2000, random_log_history,
                      [](const TimedHistory& history) { return some_log_explains(history, 0, {}); });
}

TEST_CASE("maelstrom: the checkers of IDs and echoes agree with comparing all pairs") {
  static const std::vector<std::string> kTexts{"1",
                                               "\"1\"",
                                               "[1]",
                                               "null",
                                               "18446744073709551615",
                                               "18446744073709551616",
                                               "18446744073709551617",
                                               "[18446744073709551616]",
                                               "\"18446744073709551616\"",
                                               "-9223372036854775809",
                                               "-9223372036854775810"};
  std::vector<std::size_t> chosen;
  std::string function = "generate";
  const auto generate = [&](Random& draws) {
    TimedHistory history = random_schedule(draws, 3);
    chosen.clear();
    for (TimedOperation& each : history) {
      each.function = function;
      chosen.push_back(draws.below(kTexts.size()));
      each.answered = parse_exact_json(kTexts[chosen.back()]);
      each.asked = parse_exact_json(kTexts[chosen.back() == 5 ? 6 : chosen.back()]);
    }
    return history;
  };
  compare_with_oracle("unique_ids", 2000, generate, [&](const TimedHistory& history) {
    for (std::size_t a = 0; a < history.size(); a++)
      for (std::size_t b = 0; b < a; b++)
        if (history[a].ok() && history[b].ok() && chosen[a] == chosen[b]) return false;
    return true;
  });
  function = "echo";
  compare_with_oracle("echoes", 2000, generate, [&](const TimedHistory& history) {
    return std::count(chosen.begin(), chosen.end(), 5) == 0 &&
           std::all_of(history.begin(), history.end(), [](const auto& each) { return each.ok(); });
  });
}

TEST_CASE("maelstrom: JSON keeps wide integers and rejects deep nesting") {
  for (const std::string& text :
       {std::string(R"({"a":[-170141183460469231731687303715884105728,1.5,"\"99999999999999999999"],"b":{}})"),
        std::string(400, '9')})
    CHECK(exact_json_line(parse_exact_json(text)) == text);
  for (const char* text : {"{99999999999999999999:1}", "099999999999999999999", "[99999999999999999999", "-", "\"\\"})
    CHECK_MESSAGE(parse_exact_json(text).is_discarded(), text);
  CHECK(parse_exact_json("99999999999999999999.0").is_number_float());
  CHECK(parse_exact_json(std::string(100'000, '[') + std::string(100'000, ']')).is_discarded());
}

}  // namespace conclave
