// The retry schedule of each group's reliable layer, with the values that were derived for the run.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/backoff.hpp"
#include "core/checker.hpp"
#include "observers/outcomes/values.hpp"

namespace conclave {

struct RetrySchedule {
  std::string group;
  bool adaptive = false;
  Duration timeout{};  ///< An adaptive timer uses it until its first measurement.
  Duration least{};    ///< The minimum of an adaptive timer.
  Backoff backoff;
  std::uint32_t attempts = 0;
  std::optional<Duration> deadline;
  std::optional<Factor> budget;

  /// Returns one schedule for each group whose reliable layer has the options of the built-in ones.
  static std::vector<RetrySchedule> of(const RunFacts& facts);

  /// True if the timer is fixed, and the scenario has limited it by a deadline or by fewer attempts than the default.
  bool is_finite() const;
  /// The longest time from this attempt to the next one, or to the message's end. The first attempt has the number 1.
  Duration longest_wait_after(std::uint32_t attempt) const;

  OrderedJson value() const;
  /// Returns a sentence for the console.
  std::string summary() const;
};

}  // namespace conclave
