// Divides a run's events among the instances of its families (scenario/groups/instances.hpp). An observer of one part
// sees only the events of that part's agents, and a roster that lists only its groups. It reads the run's faults like
// any other. A family with one instance has no parts, so its observers subscribe to the run directly and pay nothing.
//
// An observer therefore must not assume that its roster's groups cover all agents; AgentTable holds a value for each
// agent that it sees.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/results/observer_list.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "simulator/run/judge/run_contexts.hpp"
#include "simulator/scenario/groups/instances.hpp"

namespace conclave {

/// The facts with which the observers of a run, or of a part, are constructed.
///
/// A shipped checker or outcome gets the run's own events, so it can share the sources of the WorkRecorder. A user's
/// component can hold shipped ones, and hand them events that it has selected or translated. Its facts therefore have a
/// stand-in for that recorder, which decides what they share (WorkRecorder::own_source()). The facts with the planned
/// roster (AgentScope) have the stand-in too, because a source covers the agents of one roster.
class ObserverFacts {
 public:
  ObserverFacts(const RunFacts& facts, const Roster& planned);
  ObserverFacts(const ObserverFacts&) = delete;
  ObserverFacts& operator=(const ObserverFacts&) = delete;

  const RunFacts& shared() const { return shared_; }
  const Roster& planned_roster() const { return with_planned_roster_.roster; }
  /// Returns the facts for the component of that kind and name.
  const RunFacts& of(std::string_view kind, std::string_view name) const;

 private:
  RunFacts shared_;
  mutable WorkRecorder stand_in_{shared_};
  RunFacts for_users_;
  RunFacts with_planned_roster_;
};

/// Some groups of a run, with their observers.
class RunPart {
 public:
  /// Borrows the instance, which is null for groups outside every instance, and what `run` refers to.
  RunPart(const ObserverFacts& run, const FamilyInstance* instance, std::span<const std::size_t> groups);
  RunPart(const RunPart&) = delete;
  RunPart& operator=(const RunPart&) = delete;

  const FamilyInstance* instance() const { return instance_; }
  const RunFacts& facts() const { return facts_.shared(); }
  const ObserverFacts& observer_facts() const { return facts_; }
  /// Borrows the observer.
  void add(Observer& observer) { observers_.push_back(&observer); }

 private:
  friend class EventRouter;

  const FamilyInstance* instance_;
  const Roster roster_;
  const Roster planned_roster_;
  WorkRecorder work_;
  const ObserverFacts facts_;
  std::vector<Observer*> observers_{&work_};
  ObserverList routes_;
};

/// Gives each event to the part of its agent, or to the part that the agent has addressed
/// (core/groups/group_addressed.hpp).
class EventRouter final : public Observer {
 public:
  /// Borrows the family's name and `run`.
  EventRouter(const ObserverFacts& run, std::string_view family);

  /// Requires groups that are in no other part.
  void add_part(const FamilyInstance* instance, std::span<const std::size_t> groups);
  std::deque<RunPart>& parts() { return parts_; }
  /// Requires that the parts have all their observers.
  void prepare();

  EventKinds interests() const override { return interests_; }
  bool follows_agent(AgentId agent) const override;
  void observe(const Event& event) override;

 private:
  /// An agent that has addressed other parts than its own.
  struct Guest {
    RunPart* next = nullptr;        ///< This part receives the guest's next emitted event.
    std::set<std::uint32_t> hosts;  ///< the first agents of the groups that it has addressed
  };

  void address(AgentId guest, AgentId group_first);
  /// Returns true if the event does not belong to the guest's own part.
  bool route_of_guest(const Event& event, Guest& guest);

  const ObserverFacts& run_;
  const std::string_view family_;
  std::deque<RunPart> parts_;
  std::vector<RunPart*> part_of_;  ///< The part of each agent, or null if it is in none.
  std::map<AgentId, Guest> guests_;
  EventKinds interests_{};
};

/// Returns for which part of a run this checker or outcome is made. The result is never `undeclared`.
JudgedPart judged_part(const ComponentInfo& component);

class RunInstances {
 public:
  /// Borrows the planned roster, and what the other arguments refer to.
  RunInstances(InstanceFinder finder, const RunFacts& run, const Roster& planned, RunTimes times)
      : finder_(std::move(finder)), facts_(run, planned), contexts_(std::move(times)) {}

  const Roster& roster() const { return facts_.shared().roster; }
  /// The facts for the observers of the whole run.
  const ObserverFacts& observer_facts() const { return facts_; }
  /// Each checker and outcome is made with facts that have passed through it.
  RunContexts& contexts() { return contexts_; }
  /// Returns the instances of the family. Borrows its name.
  const FamilyInstances& of(std::string_view family);
  /// The parts for which a component of this family is made; empty if it is made once for the run.
  std::vector<RunPart*> parts(std::string_view family, JudgedPart judged);
  /// Requires that the parts have all their observers.
  void subscribe(std::vector<Observer*>& observers);
  /// A note for each family so far whose instances could not be told apart.
  std::vector<Advisory> notes() const;

 private:
  using Division = std::vector<std::pair<const FamilyInstance*, std::vector<std::size_t>>>;

  /// The groups outside every instance get a part too, so that no event escapes a checker.
  Division by_instance(const FamilyInstances& instances) const;
  Division by_group(const FamilyInstances& instances) const;

  const InstanceFinder finder_;
  const ObserverFacts facts_;
  RunContexts contexts_;
  std::map<std::string_view, FamilyInstances> families_;
  std::map<std::pair<std::string_view, JudgedPart>, std::unique_ptr<EventRouter>> routers_;  ///< null without parts
};

}  // namespace conclave
