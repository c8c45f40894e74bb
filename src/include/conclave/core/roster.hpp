// Who takes part in a run: groups of agents, as the scenario declares them. Read-only during a run, shared by all.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/faults/standings.hpp"
#include "core/ids.hpp"
#include "core/options/time_window.hpp"

namespace conclave {

class MemberPlan;
struct Geography;
class Overlays;
class Stake;

struct Group {
  std::string name;
  AgentRange agents;
  std::string protocol;  ///< name of the innermost protocol of its stack
  /// Null if the scenario gives the members no weights; see core/stake.hpp.
  std::shared_ptr<const Stake> stake{};
  /// Null without `members` and `changes`; see core/member_plan.hpp. With it, `stake` has the weights at joining.
  std::shared_ptr<const MemberPlan> plan{};
  /// The kind of work that its workload becomes by Traits::serves_if; empty if it is that of Traits::serves.
  std::string_view serves{};
};

/// The worst behaviour of an agent. A benign agent crashes, pauses, slows down or restarts, but follows its protocol.
enum class FaultClass : std::uint8_t { none, benign, byzantine };

/// A behaviour that the scenario gives an agent, and when it may act. FaultTimeline records what happened.
struct PlannedFault {
  std::string behaviour;
  TimeWindow window;
};

class Roster {
 public:
  /// Appends a group of `count` agents after those already there and returns their numbers.
  AgentRange add(std::string name, std::uint32_t count, std::string protocol);
  /// Gives weights to the members of the group at this position in groups().
  void set_stake(std::size_t group, std::shared_ptr<const Stake> stake) { groups_.at(group).stake = std::move(stake); }
  void set_plan(std::size_t group, std::shared_ptr<const MemberPlan> plan) { groups_.at(group).plan = std::move(plan); }
  /// The text must live as long as the roster.
  void set_serves(std::size_t group, std::string_view kind) { groups_.at(group).serves = kind; }
  /// Declares the agent Byzantine.
  void mark_faulty(AgentId id);
  /// Raises the agent's class to at least this one.
  void mark(AgentId id, FaultClass fault);
  void plan_fault(AgentId id, PlannedFault fault) { planned_[id].push_back(std::move(fault)); }
  /// Undoes mark() and plan_fault() for all agents.
  void clear_faults() {
    faulty_.assign(faulty_.size(), FaultClass::none);
    planned_.clear();
    standings_ = {};
  }
  /// Gives the agent at least this standing from `since` on, which may be in the future. Call advance() afterwards.
  void plan_standing(AgentId id, Standing standing, Time since) { standings_.plan(id, standing, since); }
  /// See Standings::plan_period().
  void plan_period(AgentId id, Standing standing, TimeWindow period) { standings_.plan_period(id, standing, period); }
  /// See Standings::extend_excuse().
  void extend_excuse(AgentId id, Time last) { standings_.extend_excuse(id, last); }
  /// See Standings::declare_retries().
  void declare_retries(AgentRange agents) { standings_.declare_retries(agents); }
  /// Sets the time to which truthful(), cooperative() and is_attacker() refer. It never goes back.
  void advance(Time now);

  /// A view for the observers of one instance. Its groups() are those at these ascending positions, and its other
  /// queries answer for the whole run. It borrows this roster, and must not be changed.
  Roster part(std::span<const std::size_t> positions) const;
  /// The roster of the run, which is this one unless it is a part.
  const Roster& whole() const { return whole_ ? *whole_ : *this; }
  bool is_part() const { return whole_ != nullptr; }

  std::uint32_t size() const { return static_cast<std::uint32_t>(whole().faulty_.size()); }
  const std::vector<Group>& groups() const { return groups_; }
  /// Neither Byzantine nor benignly faulty. Checkers should use truthful() and a FaultTimeline.
  bool honest(AgentId id) const { return index(id) < size() && fault_class(id) == FaultClass::none; }
  /// Not Byzantine: all that it does follows its protocol, so safety properties apply to it.
  bool truthful(AgentId id) const { return index(id) < size() && fault_class(id) != FaultClass::byzantine; }
  /// The agent still has its first Standing, by which outcomes select agents. Liveness checks ask AgentExcuses instead.
  bool cooperative(AgentId id) const { return cooperative_at(id, whole().standings_.now()); }
  /// It is Byzantine or withholds messages, so it counts against the faults that a protocol tolerates.
  bool is_attacker(AgentId id) const { return is_attacker_at(id, whole().standings_.now()); }
  bool truthful_at(AgentId id, Time at) const { return standing(id, at) < Standing::byzantine; }
  bool cooperative_at(AgentId id, Time at) const { return standing(id, at) == Standing::cooperative; }
  bool is_attacker_at(AgentId id, Time at) const { return standing(id, at) >= Standing::withholding; }
  /// An invalid id is Byzantine.
  Standing standing(AgentId id, Time at) const {
    return index(id) < size() ? whole().standings_.at(id, at) : Standing::byzantine;
  }
  /// When the agent stops being truthful; kNever if it does not, as far as is known by now.
  Time byzantine_since(AgentId id) const { return whole().standings_.since(id, Standing::byzantine); }
  /// When the agent stops being cooperative; kNever if it does not, as far as is known by now.
  Time excused_since(AgentId id) const { return whole().standings_.since(id, Standing::excused); }

  const Standings& standings() const { return whole().standings_; }
  /// Requires a valid id.
  FaultClass fault_class(AgentId id) const { return whole().faulty_[index(id)]; }
  std::span<const PlannedFault> planned_faults(AgentId id) const;
  /// The group of that name, or nullptr.
  const Group* find(std::string_view name) const;
  /// The group of an agent. Requires a valid id.
  const Group& group_of(AgentId id) const;
  /// How people call an agent: `replica[3]`.
  std::string name(AgentId id) const;
  /// The agent that people call so; nothing if there is none.
  std::optional<AgentId> agent_called(std::string_view name) const;
  /// The overlay graphs of the run (core/overlay.hpp), or nullptr if there are none.
  const Overlays* overlays() const { return overlays_.get(); }
  void set_overlays(std::shared_ptr<const Overlays> overlays) { overlays_ = std::move(overlays); }
  /// The places of the groups and the radio range (core/groups/geography.hpp), or nullptr if no agent has a position.
  const Geography* geography() const { return geography_.get(); }
  void set_geography(std::shared_ptr<const Geography> geography) { geography_ = std::move(geography); }

  /// The argument of Stream::child() for an agent's own random stream. It depends only on the agent's name, so not on
  /// the size of any group.
  std::uint64_t random_key(AgentId id) const;

 private:
  /// Null if none of groups() has the agent.
  const Group* own_group_of(AgentId id) const;
  /// The slot of `by_name_` that has this name, or else the empty one for it. Requires a group.
  std::size_t slot_of(std::string_view name) const;

  const Roster* whole_ = nullptr;
  std::vector<Group> groups_;
  std::vector<std::uint32_t> by_name_;  ///< a hash table of positions in `groups_`, from 1; 0 is an empty slot
  std::vector<FaultClass> faulty_;
  std::map<AgentId, std::vector<PlannedFault>> planned_;
  std::shared_ptr<const Overlays> overlays_;
  std::shared_ptr<const Geography> geography_;
  Standings standings_;
};

}  // namespace conclave
