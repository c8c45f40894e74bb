// What checks and metrics demand of each agent, and from when on. An agent's standing never improves, but its
// excuse from liveness checks lasts only as long as its cause.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "core/ids.hpp"
#include "core/options/time_window.hpp"
#include "core/time.hpp"

namespace conclave {

/// Each standing includes the consequences of those before it.
enum class Standing : std::uint8_t {
  cooperative,  ///< All checks and metrics cover the agent.
  excused,      ///< The agent loses messages that nothing repairs, so liveness checks excuse it.
  withholding,  ///< The agent follows its protocol but suppresses messages, so it counts as an attacker.
  byzantine,    ///< The agent may do anything, so safety checks and the counts of work leave it out.
};

/// The standing that a behaviour gives its agent, whatever its options and the agent's stack are.
Standing standing_under(std::string_view behaviour);

class Standings {
 public:
  /// Gives the agent at least this standing from `from` on. An attacker's excuse then has no end.
  void plan(AgentId id, Standing standing, Time from);
  /// Gives the agent at least this standing from the start of the period on, and excuses it during that period.
  /// A Byzantine agent's excuse never ends, because it may have corrupted its state.
  void plan_period(AgentId id, Standing standing, TimeWindow period);
  /// Excuses the work that began by `last`, which may be kNever. Requires a plan that excuses the agent.
  void extend_excuse(AgentId id, Time last);
  /// Declares that retries() holds for these agents.
  void declare_retries(AgentRange agents);
  /// Returns all agents that are Byzantine by `now`, or nothing if none has become so since the last call.
  std::vector<AgentId> advance(Time now);

  /// The latest argument of advance().
  Time now() const { return now_; }
  /// True if every agent is cooperative at all times.
  bool empty() const { return starts_.empty(); }
  /// When the agent reaches at least this standing; kNever if it does not.
  Time since(AgentId id, Standing standing) const {
    if (standing == Standing::cooperative) return kStartOfRun;
    return index(id) < starts_.size() ? starts_[index(id)][static_cast<std::size_t>(standing) - 1] : kNever;
  }
  Standing at(AgentId id, Time time) const {
    if (index(id) >= starts_.size()) return Standing::cooperative;
    int reached = 0;
    for (const Time start : starts_[index(id)]) reached += start <= time && start != kNever;
    return static_cast<Standing>(reached);
  }
  /// True if the agent's stack repeats the work that lost messages have held up.
  bool retries(AgentId id) const { return index(id) < retries_.size() && retries_[index(id)]; }

 private:
  friend class AgentExcuses;

  struct ExcusedPeriod {
    Standing standing;
    TimeWindow period;
  };

  /// For each agent, the starts of the three standings after `cooperative`. They never descend.
  std::vector<std::array<Time, 3>> starts_;
  /// For each agent of `starts_`, its excuses. The periods of one standing neither overlap nor touch.
  std::vector<std::vector<ExcusedPeriod>> excuses_;
  std::vector<bool> retries_;
  Time now_ = kStartOfRun;
  Time next_byzantine_ = kNever;
};

}  // namespace conclave
