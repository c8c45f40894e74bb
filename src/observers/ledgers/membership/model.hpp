// The true state of each member, and which members each one lists as dead, rebuilt from the events of a run. The
// checkers and the outcome derive from this model. It ignores the events of Byzantine agents and claims about them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/checker.hpp"
#include "observe/fault_timeline.hpp"
#include "words/membership/events.hpp"
#include "words/membership/swim_options.hpp"

namespace conclave {

class MembershipModel {
 public:
  static constexpr EventKinds kInterests = FaultTimeline::kInterests;

  /// A group that runs a membership protocol. Groups do not monitor each other.
  struct Cluster {
    AgentRange agents;
    SwimOptions options;  ///< The defaults apply if the protocol is not SWIM.
    std::uint32_t down = 0;
    std::uint32_t most_down = 0;  ///< The most members that have been down at the same time so far.
  };

  explicit MembershipModel(const RunFacts& facts);
  MembershipModel(const MembershipModel&) = delete;
  MembershipModel& operator=(const MembershipModel&) = delete;
  virtual ~MembershipModel() = default;

 protected:
  /// Takes events of any kind, in order.
  void apply(const Event& event);
  /// Ends the pauses that are over by this time, because no event does.
  void advance(Time now);

  /// False if the model ignores the reports by and about this member from now on.
  virtual bool models_member(AgentId id) const { return roster_.cooperative(id); }

  // Each of these is called just before the model changes.
  /// `since` precedes the event for a pause, which is reported only at the member's next input.
  virtual void on_down(const Event&, Time /*since*/) {}
  virtual void on_up(AgentId /*member*/, Time, const Event* /*null at the end of a pause*/) {}
  virtual void on_suspected(const Event&, const MemberSuspected&) {}
  virtual void on_dead(const Event&, const MemberDead&) {}
  virtual void on_alive(const Event&, const MemberAlive&) {}
  /// The observer is about to stop listing the member as dead, because of an update or because it has lost its state.
  virtual void on_unlisted(AgentId /*observer*/, AgentId /*member*/, Time) {}

  const Roster& roster() const { return roster_; }
  const FaultTimeline& timeline() const { return timeline_; }
  const std::vector<Cluster>& clusters() const { return clusters_; }
  bool is_member(AgentId id) const { return index(id) < members_.size() && members_[index(id)].cluster != kNone; }
  /// Requires is_member(), as do all that follow.
  const Cluster& cluster_of(AgentId id) const { return clusters_[members_[index(id)].cluster]; }
  bool is_down(AgentId id) const { return members_[index(id)].down; }
  bool is_live(AgentId id) const { return !is_down(id) && models_member(id); }
  Time up_since(AgentId id) const { return members_[index(id)].up_since; }
  /// The start of the latest downtime.
  Time down_since(AgentId id) const { return members_[index(id)].down_since; }
  /// The end of the latest downtime, not counting pauses that are shorter than a probe interval. These only delay.
  Time recovered_at(AgentId id) const { return members_[index(id)].recovered_at; }
  Duration time_paused(AgentId id, TimeWindow during) const {
    return during.from < during.until ? timeline_.time_paused(id, during) : Duration::zero();
  }
  /// Requires that both are of one cluster.
  bool lists_dead(AgentId observer, AgentId member) const;
  /// The number of members that the observer lists as dead.
  std::uint32_t dead_in_list(AgentId observer) const { return members_[index(observer)].dead_in_list; }
  /// The members that at least one observer lists as dead, in ascending order.
  std::vector<AgentId> listed_dead() const;
  /// True if no downtime of the member explains the first accusation of this incarnation, or a late refutation of it. A
  /// failure detector is right to suspect a member that does not answer. So a downtime explains an accusation that was
  /// first made at one of these times:
  ///
  /// - while the member was down
  /// - within `health_max_multiplier` + 1 periods of its restart, because the probe may have begun earlier
  /// - within `probe_timeout` after a pause, or within the length of the pause if that is shorter
  /// - before a crash, or before pauses of at least one `probe_interval` in total, which can have kept it from refuting
  ///
  /// Requires that the accusation has been reported, which holds from on_suspected() and on_dead() on.
  bool falsely_accused(AgentId member, std::uint32_t incarnation) const;

 private:
  static constexpr std::uint32_t kNone = ~std::uint32_t{0};
  struct Member {
    std::uint32_t cluster = kNone;
    std::uint32_t dead_in_list = 0;
    bool down = false;
    Time up_since = kStartOfRun;
    Time down_since = kStartOfRun;  ///< The start of the latest downtime.
    Time recovered_at = kStartOfRun;
    Time excused_until = kStartOfRun;  ///< A downtime can have caused the accusations up to this time.
  };
  struct Listings {
    std::vector<bool> by_observer;  ///< The index is the observer's rank.
    std::uint32_t count = 0;
  };

  void apply_report(const Event& event);
  void update_liveness(AgentId id, Time now, const Event* event);
  void note_return(AgentId id, Time now);
  void note_accusation(AgentId member, std::uint32_t incarnation, Time now);
  void list(AgentId observer, AgentId member);
  void unlist(AgentId observer, AgentId member, Time now);

  const Roster& roster_;
  FaultTimeline timeline_;
  std::vector<Cluster> clusters_;
  std::vector<Member> members_;
  std::map<AgentId, Listings> listings_;
  /// The time of the first accusation, by member and incarnation. It is kNever if a downtime explains it.
  std::map<AgentId, std::map<std::uint32_t, Time>> accusations_;
  std::multimap<Time, AgentId> pause_ends_;
};

}  // namespace conclave
