// Describes a declared timer (timer_names.hpp) whose name alone would mislead in the parts of a latency.
//
//   const bool described = add_timer_meaning({.component = "oven", .timer = "baking", .is_service = true});
#pragma once

#include <string_view>
#include <vector>

namespace conclave {

/// The texts must live as long as the process.
struct TimerMeaning {
  std::string_view component;
  std::string_view timer;   ///< The name that the component has declared.
  bool is_service = false;  ///< It simulates the work itself, so it counts however often it is set.
  /// The timer's name if its length is not that of its option, or a doubling of it.
  std::string_view if_other_length{};
};

inline std::vector<TimerMeaning>& timer_meanings() {
  static std::vector<TimerMeaning> meanings;
  return meanings;
}

/// Call it before main(). Returns true.
inline bool add_timer_meaning(const TimerMeaning& meaning) {
  timer_meanings().push_back(meaning);
  return true;
}

/// Returns null for an ordinary timer.
inline const TimerMeaning* find_timer_meaning(std::string_view component, std::string_view timer) {
  for (const TimerMeaning& meaning : timer_meanings())
    if (meaning.component == component && meaning.timer == timer) return &meaning;
  return nullptr;
}

}  // namespace conclave
