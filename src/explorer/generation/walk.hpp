// Random walks: each schedule adds to the one before it, whether or not that reached anything new. So a walk reaches
// faults that depend on each other sooner than variations of kept schedules, which compete with thousands of others.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/random.hpp"
#include "explorer/generation/generators.hpp"
#include "explorer/search_state.hpp"

namespace conclave {

/// One walk after another. Borrows the state, the roster and the adversary.
class Walks {
 public:
  /// `baseline` is the fault-free execution, with its timers. The state tells what is rare.
  Walks(Execution baseline, const SearchState& state, const Roster& roster, const Adversary& adversary, Duration hop,
        Stream draws);

  /// Pass the schedule as it was executed to advance() before the next call.
  Generated next();
  /// The first execution with a rare situation holds the walk: many schedules then add to that same one. The first
  /// with a rare kind of message interrupts the walk, until each field of that message has been forged.
  void advance(const Schedule& schedule, Execution execution);

 private:
  void begin();
  bool is_rare(std::uint64_t executions) const;
  void plan_forgeries(const Schedule& schedule, const InjectionPoint& point);

  const Execution baseline_;
  const SearchState& state_;
  const Roster& roster_;
  const Adversary& adversary_;
  const Duration hop_;
  Random random_;
  std::uint8_t rare_ = 0;   ///< situations that no walk has reached yet
  std::uint64_t left_ = 0;  ///< schedules of this walk
  bool held_ = false;
  Schedule parent_;
  std::optional<Execution> execution_;  ///< of `parent_`; the baseline stands for it at first
  /// Kinds of messages without a role that only faults have caused, such as those that fetch or repeat others.
  std::vector<const RecordType*> repairs_;
  std::vector<const RecordType*> forged_;  ///< the rare kinds whose forgeries have been planned
  std::vector<Schedule> forgeries_;        ///< those that are still to be executed
  bool interrupted_ = false;               ///< the latest schedule was one of them
};

}  // namespace conclave
