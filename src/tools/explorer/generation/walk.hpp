// Random walks: each schedule extends the previous one, whether or not that reached new coverage. A walk therefore
// finds faults that depend on each other sooner than variations do, whose parents compete with thousands in the corpus.
// Walks begin in the third generation, because the other methods find shallow bugs sooner. They do not replace those
// methods, which find the published Byzantine attacks that walks alone miss.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/random.hpp"
#include "tools/explorer/generation/generators.hpp"
#include "tools/explorer/search_state.hpp"

namespace conclave {

/// Generates the schedules of successive walks. Borrows the state, the roster and the adversary.
class Walks {
 public:
  /// `baseline` is the fault-free execution, with its timers. The counts in `state` decide which coverage is rare.
  Walks(Execution baseline, const SearchState& state, const Roster& roster, const Adversary& adversary, Duration hop,
        Stream draws);

  /// Returns the next schedule. Execute it and call advance() before calling this again.
  Generated next();
  /// Continues the walk from the executed schedule. The first execution to reach a rare CoverageGoal becomes the fixed
  /// parent of many schedules. The first to send a rare kind of message suspends the walk until each field of that
  /// message has been forged.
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
  std::uint8_t rare_ = 0;   ///< a bit for each rare CoverageGoal that these walks have not reached
  std::uint64_t left_ = 0;  ///< the schedules that remain in this walk
  bool held_ = false;
  Schedule parent_;
  /// The execution of `parent_`. It is empty at the start of a walk, which uses the baseline.
  std::optional<Execution> execution_;
  /// The kinds of messages that have no role and appear only under faults, such as fetches and retransmissions.
  std::vector<const RecordType*> repairs_;
  std::vector<const RecordType*> forged_;  ///< the rare kinds whose forgeries have been planned
  std::vector<Schedule> forgeries_;        ///< planned forgeries that have not been executed
  bool interrupted_ = false;               ///< the latest schedule was such a forgery
};

}  // namespace conclave
