// The parent of each logged step: the step that sent its message, last set its timer, or began its work.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "simulator/engine/steps/step_log.hpp"
#include "simulator/run/waits/path_segment.hpp"

namespace conclave {

/// True for a start, a restart, and an answer that the host gives for a stopped process.
inline bool follows_stop(const LoggedStep& step) {
  return step.input == LoggedStep::Input::boot || step.input == LoggedStep::Input::host;
}

/// It finds a parent when it is first asked for, because most steps lie on no path.
class StepGraph {
 public:
  struct Origin {
    StepId parent;                       ///< A request, a start and a restart have none.
    const LoggedStart* start = nullptr;  ///< The setting of the timer or the beginning of the work, or null.
  };

  /// Borrows a complete log.
  explicit StepGraph(const StepLog& log);

  const StepLog& log() const { return log_; }
  /// The number of all steps.
  std::size_t size() const { return origins_.size(); }
  /// Gives each step its own number below size().
  std::size_t ordinal(StepId id) const { return first_of_agent_[index(id.agent)] + id.position; }
  const LoggedStep& operator[](StepId id) const { return log_.agents[index(id.agent)].steps[id.position]; }
  [[gnu::always_inline]] const StepDetails& details(AgentId agent) const {
    const StepDetails* own = log_.agents[index(agent)].details.get();
    return own ? *own : no_details_;
  }

  /// Each path is walked several times, and most of its steps have a message whose sender is known by then.
  [[gnu::always_inline]] Origin origin(StepId id) {
    const LoggedStep& step = (*this)[id];
    const std::uint32_t known = origins_[ordinal(id)];
    if (step.input == LoggedStep::Input::message && known < kNone) return {{AgentId{step.source}, known}};
    return find_origin(id);
  }
  StepId sender_of(AgentId from, std::uint64_t message) const;
  /// Returns the step that has emitted this event at this time, if it is in the log.
  StepId emitter_of(AgentId agent, std::uint64_t event, Time time) const;

 private:
  static constexpr std::uint32_t kUnknown = UINT32_MAX, kNone = UINT32_MAX - 1;

  Origin find_origin(StepId id);
  StepId last_step_up_to(AgentId agent, std::uint64_t LoggedStep::*first, std::uint64_t number) const;
  std::uint32_t find_start(StepId id);
  /// The positions of an agent's starts, ordered by their keys and then by time.
  std::span<const std::uint32_t> starts_by_key(AgentId agent);

  const StepLog& log_;
  const StepDetails no_details_{};
  /// The position at which the last search among each agent's steps ended. It affects only the speed of the next one.
  mutable std::vector<std::uint32_t> last_found_;
  std::vector<std::size_t> first_of_agent_;  ///< The position of each agent's first step in `origins_`.
  /// The position of the parent of a step with a message, or of the start of a step with a timer or work.
  std::vector<std::uint32_t> origins_;
  std::map<AgentId, std::vector<std::uint32_t>> starts_by_key_;
};

}  // namespace conclave
