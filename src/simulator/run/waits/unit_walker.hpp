// Divides the latency of one kind's units. It cuts a unit's path at the steps that began its stages
// (ledgers/work_stages.hpp), and lets the PathWalker follow the inputs only within one stage. A wrong turn, as into a
// heartbeat or another unit, thus costs at most that stage. Three rules then say what the pieces of a stage mean:
//
//   1. Computation is the unit's own only in an execution, and is `earlier_work` elsewhere. If the unit has not itself
//      caused all steps of the stage, so is the travel of a step that has also led to the end of an earlier unit.
//      The same holds for a timer that simulates the service of an earlier unit.
//   2. A timer that has run for more than its length only shows that something else was in the way. The stage is then
//      `waiting` until that timer's last expiry. The failed attempts of one task count together.
//   3. The time before a later offer or a stop is `waiting`. In a kind without stages, so is the time until the expiry
//      of a timer that the unit has not caused.
//
// A fault stands beside a timer or `waiting` only as a fact of the unit. Either it has stopped all that was sent with
// the timer, and the path has such a message later. Or the agent that held the unit or led the timer's agent was
// stopped, and then the fault stands only beside the time of that stop.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "observers/ledgers/work_stages.hpp"
#include "simulator/run/waits/path_walker.hpp"

namespace conclave {

class UnitWalker final : private EventSteps {
 public:
  /// Borrows all but the kind's name. `units` are all its ended units. `tracker` is null if it has no stages.
  UnitWalker(std::string kind, std::span<const EndedUnit> units, StageTracker* tracker, StepGraph& graph,
             const TimerCatalog& timers, PathWalker& walker);

  /// Replaces the segments by those of the unit, the latest first. None of them is empty.
  void walk(const EndedUnit& unit, std::vector<PathSegment>& segments);

 private:
  struct Stage {
    UnitStage about;
    PathStretch stretch;
    std::span<const UnitStage> within;  ///< The entries of `listed_` since the later stage, such as its milestones.
    bool is_closed = false;
    std::size_t end = 0;  ///< The position after its last segment in `plain_`.
  };
  struct TimerUse {
    std::uint32_t timer = kNoTimer;
    Duration total{};
    Duration length{};
  };

  std::optional<std::uint64_t> step_of(const EventPlace& event) override;
  std::optional<std::uint64_t> parent_of(const EventPlace& event) override;

  void find_stages(const EndedUnit& unit);
  bool is_fully_known(const PathStretch& stretch);
  void count_timers(std::span<const PathSegment> segments);
  bool is_repeated(std::uint32_t timer) const;
  Time start_of_known(std::span<const PathSegment> segments, bool is_closed) const;
  void add_stage(const EndedUnit& unit, const Stage& stage, std::span<const PathSegment> plain,
                 std::vector<PathSegment>& segments);
  WaitPart part_of_computation(const EndedUnit& unit, const Stage& stage, StepId step, StepId& own);
  bool is_service(std::uint32_t timer) const;
  void find_own_service(const Stage& stage, std::span<const PathSegment> plain);
  bool serves_another_unit(const EndedUnit& unit, const Stage& stage, StepId expiry, StepId& own);
  std::pair<Circumstance, Time> fault_of(const Stage& stage, const PathSegment& segment);
  bool is_sent_later(StepId expiry, const RecordType* kind);
  bool has_served_earlier_unit(StepId step, const EndedUnit& unit);

  const std::string kind_;
  const std::span<const EndedUnit> units_;
  StageTracker* const tracker_;
  StepGraph& graph_;
  const TimerCatalog& timers_;
  PathWalker& walker_;
  /// For each step of the run, the first unit to whose end it has led. It is empty until it is needed.
  std::vector<std::uint32_t> first_served_;

  // These belong to the current unit, and are members only to keep their memory.
  std::vector<UnitStage> listed_;
  std::vector<Stage> stages_;
  std::vector<StepId> executions_;  ///< The steps that began its executions, in ascending order.
  std::vector<PathSegment> plain_;
  std::vector<TimerUse> timer_uses_;
  std::vector<std::uint32_t> own_services_;  ///< The timers that have simulated its executions.
  /// The last arrival on its path for each sender and kind of message. It is empty until it is needed.
  std::map<std::pair<std::uint32_t, std::uint32_t>, Time> last_arrivals_;
};

}  // namespace conclave
