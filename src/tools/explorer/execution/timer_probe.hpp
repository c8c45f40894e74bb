// Records the timers that protocols and their layers set. The event stream only has those that fire, and a timeout that
// is cancelled in time is the one that a delay should provoke. The probe is a layer, because an event for each timer
// that is set would change every fingerprint.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct TimerSetting {
  AgentId agent{};
  TimerKey key;
  Time at;
  Time deadline;
  Time ended;  ///< the deadline, or the time at which it was cancelled or set again

  Duration length() const { return deadline - at; }
};

class TimerProbe {
 public:
  /// Settings beyond this many are not recorded.
  static constexpr std::size_t kSettingsMax = 16'384;

  /// Records only timers of at least this length. Writes the time of each input to `latest_input`, unless that is null.
  explicit TimerProbe(Duration shortest = {}, Time* latest_input = nullptr)
      : shortest_(shortest), latest_input_(latest_input) {}

  /// Adds a layer to each agent of the scenario, which changes no event. The probe must outlive the scenario's runs.
  void attach(Scenario& scenario);
  /// Returns the settings in the order of their times.
  std::vector<TimerSetting> take() { return std::move(settings_); }

 private:
  class Recorder;
  void end(AgentId agent, TimerKey key, Time now);
  void set(AgentId agent, TimerKey key, Time now, Duration length);

  Duration shortest_;
  Time* latest_input_;
  std::vector<TimerSetting> settings_;
  std::map<std::pair<AgentId, TimerKey>, std::size_t> latest_;  ///< positions in `settings_`
};

/// The deadlines after `at` of the timers that are pending at some time from `at` to `at + window`, ascending.
/// Deadlines within `window` of an earlier one are left out.
std::vector<Time> deadlines_at(std::span<const TimerSetting> settings, Time at, Duration window);

}  // namespace conclave
