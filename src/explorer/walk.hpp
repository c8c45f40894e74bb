// Random walks: each schedule adds to the one before it, whether or not that reached anything new. So a walk reaches
// faults that depend on each other sooner than variations of kept schedules, which compete with thousands of others.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/random.hpp"
#include "explorer/generators.hpp"

namespace conclave {

/// One walk after another. Borrows the roster and the adversary.
class Walks {
 public:
  /// `baseline` is the fault-free execution, with its timers. `rare` is a set of situations, as in Execution.
  Walks(Execution baseline, std::uint8_t rare, const Roster& roster, const Adversary& adversary, Duration hop,
        Stream draws);

  /// Pass the schedule as it was executed to advance() before the next call.
  Generated next();
  /// The first execution with a rare situation holds the walk: many schedules then add to that same one.
  void advance(const Schedule& schedule, Execution execution);

 private:
  void begin();

  const Execution baseline_;
  const Roster& roster_;
  const Adversary& adversary_;
  const Duration hop_;
  Random random_;
  std::uint8_t rare_;       ///< that no walk has reached yet
  std::uint64_t left_ = 0;  ///< schedules of this walk
  bool held_ = false;
  Schedule parent_;
  std::optional<Execution> execution_;  ///< of `parent_`; the baseline stands for it at first
  /// Kinds of messages without a role that only faults have caused, such as those that fetch or repeat others.
  std::vector<const RecordType*> repairs_;
};

}  // namespace conclave
