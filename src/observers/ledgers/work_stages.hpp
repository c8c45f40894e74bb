// The stages that a completed unit of work has passed, from the events that name it. run/waits/ cuts the unit's
// critical path at their steps, because the input of a step only sets it off, while the unit's own state makes it serve
// the unit.
//
// A kind's tracker has all its stages and its end, and takes their words from the family's WorkPath. The families
// register their trackers in outcomes/stages/. Only a run that measures its waits makes them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "core/event.hpp"
#include "core/roster.hpp"
#include "observers/ledgers/work_ends.hpp"

namespace conclave {

struct UnitStage {
  enum class Role : std::uint8_t {
    wait,       ///< Any computation in it is that of other units.
    execution,  ///< An agent computes for the unit.
    attempt,    ///< It belongs to an attempt that has failed.
    condition,  ///< Its event is not the unit's, so it divides its stage only if the path is unknown otherwise.
    milestone,  ///< Its event need not be on the path, so it only changes the words of the next listed stage.
  };

  EventPlace began{};          ///< Its agent is kNobody for the stage that begins with the offer.
  std::string_view waits_for;  ///< The words follow "waits for", and live as long as the tracker.
  Role role = Role::wait;
  AgentId holder = kNobody;  ///< The winner or worker of a failed attempt.
};

/// Returns the stage of a milestone, which needs no step.
inline UnitStage milestone_at(Time time, std::string_view waits_for) {
  UnitStage stage{.waits_for = waits_for, .role = UnitStage::Role::milestone};
  stage.began.time = time;
  return stage;
}

/// The members of a completed WorkUnit that identify its events.
struct StagedUnit {
  AgentId owner = kNobody;
  AgentId peer = kNobody;
  std::uint64_t number = 0;
  std::uint64_t part = 0;
  Time offered;
  Time ended;
};

/// Relates the events of a finished run to its steps. The results only identify steps.
class EventSteps {
 public:
  virtual std::optional<std::uint64_t> step_of(const EventPlace& event) = 0;
  /// Returns the step that sent the message, set the timer or began the work that led to the event.
  virtual std::optional<std::uint64_t> parent_of(const EventPlace& event) = 0;

 protected:
  ~EventSteps() = default;
};

/// Collects the events of one family during a run, and lists the stages of its units afterwards.
class StageTracker {
 public:
  virtual ~StageTracker() = default;

  virtual bool reads_record(const RecordType& type) const = 0;
  /// Takes an emitted record that it reads.
  virtual void observe(const Event& event) = 0;

  /// Returns the events that have ended the units of this kind, or null if it does not keep them.
  virtual WorkEnds* ends_of(std::string_view /*kind*/) { return nullptr; }
  /// Whether it knows the stages of this key of `work_timing`.
  virtual bool covers(std::string_view kind) const = 0;
  /// Appends the stages, the latest first. The last one begins with the offer. The caller drops any stage that is out
  /// of order, as the events of a Byzantine agent can be. Requires covers().
  virtual void list(std::string_view kind, const StagedUnit& unit, EventSteps& steps,
                    std::vector<UnitStage>& stages) = 0;
  /// Returns the agent without which `agent` could serve no unit at this time, such as its leader, or kNobody.
  virtual AgentId relied_on(AgentId /*agent*/, Time /*time*/) const { return kNobody; }
};

using StageTrackerMaker = std::unique_ptr<StageTracker> (*)(const Roster& roster);

/// Call it before main(). Returns true.
bool add_stage_tracker(StageTrackerMaker make);
/// Makes the tracker of the event `work_unit_reached`, which borrows the roster.
std::unique_ptr<StageTracker> make_user_stages(const Roster& roster);
/// The trackers borrow the roster. That of users' events is the last, because a built-in kind keeps its name.
std::vector<std::unique_ptr<StageTracker>> make_stage_trackers(const Roster& roster);

template <class Tracker>
bool add_stage_tracker() {
  return add_stage_tracker(
      [](const Roster& roster) -> std::unique_ptr<StageTracker> { return std::make_unique<Tracker>(roster); });
}

/// Returns what a unit waits for after this record, by the family's WorkPath. Requires such a stage.
std::string_view waits_after(std::string_view family, std::string_view record);

}  // namespace conclave
