// The partitions and link outages of a run that have had an effect. A cut counts from the first message that it drops,
// and then for all of its links and its whole period: dropped messages show only the links that a protocol happened to
// use. A cut that drops nothing does not exist for any checker.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "observe/fault_timeline.hpp"
#include "observers/ledgers/link_cuts.hpp"

namespace conclave {

/// The scenario's cuts, as the engine knows them before the run.
class CutSchedule : public LinkCuts {
 public:
  struct Cut {
    std::uint32_t partition;  ///< The partition's number from 1, or 0 for an outage.
    TimeWindow window;
  };
  /// The cuts of this direction that overlap the window.
  virtual std::vector<Cut> cuts(AgentId from, AgentId to, TimeWindow during) const = 0;
  /// No message between the two is faster.
  virtual Duration least_latency(AgentId from, AgentId to) const = 0;
  /// No message from any other agent to this one is faster.
  virtual Duration least_latency(AgentId to) const = 0;
  /// True with `network.range`.
  virtual bool limits_range() const { return false; }
  /// True if the receiver was beyond the sender's range at some time in the window, which must be in the past.
  virtual bool out_of_range(AgentId, AgentId, TimeWindow) const { return false; }
};

class CutTimeline final : public LinkCuts {
 public:
  /// A message that a partition, a link outage or an isolation has dropped.
  struct Drop {
    Time time;  ///< When the message would have arrived, or was sent by an isolated agent.
    AgentId from;
    AgentId to;  ///< It is kNobody if an isolated agent sent the message to several.
  };

  static constexpr EventKinds kInterests{EventKind::dropped, EventKind::emitted};

  /// Borrows the timeline, which must see each event first.
  explicit CutTimeline(const FaultTimeline& faults) : faults_(faults) {}

  /// Without a schedule, only isolations are known.
  void set_schedule(std::shared_ptr<const CutSchedule> schedule) { schedule_ = std::move(schedule); }
  void observe(const Event& event);

  /// Returns nothing unless the event reports such a message.
  static std::optional<Drop> drop_of(const Event& event);

  /// Counts only the cuts that have dropped a message by the end of the window.
  bool cut(AgentId from, AgentId to, TimeWindow during) const override;
  std::uint32_t side(AgentId id) const override;
  std::optional<Reach> reach(AgentId id, Time at) const override {
    return schedule_ ? schedule_->reach(id, at) : std::nullopt;
  }
  /// The end of the cut that dropped the message. Nothing if it never ends, or if it blocks only some messages.
  std::optional<Time> end_of_cut(const Drop& drop) const;
  /// True if a cut that dropped a message before this time is still in force.
  bool in_force(Time at) const;
  /// The drops within the window, in the order of time.
  std::span<const Drop> drops(TimeWindow during) const;
  Duration least_latency(AgentId from, AgentId to) const {
    return schedule_ ? schedule_->least_latency(from, to) : Duration::zero();
  }
  Duration least_latency(AgentId to) const { return schedule_ ? schedule_->least_latency(to) : Duration::zero(); }
  /// See CutSchedule. A broadcast has no copies beyond its range, so a range counts without a dropped message.
  bool limits_range() const { return schedule_ && schedule_->limits_range(); }
  bool out_of_range(AgentId from, AgentId to, TimeWindow during) const {
    return schedule_ && schedule_->out_of_range(from, to, during);
  }

 private:
  using Key = std::tuple<std::uint32_t, Time, Time>;
  static Key key_of(const CutSchedule::Cut& cut) { return {cut.partition, cut.window.from, cut.window.until}; }

  std::optional<CutSchedule::Cut> cause_of(const Drop& drop) const;
  bool is_isolated(AgentId id, TimeWindow during) const;

  const FaultTimeline& faults_;
  std::shared_ptr<const CutSchedule> schedule_;
  std::map<Key, Time> first_drops_;
  std::vector<Drop> drops_;
};

}  // namespace conclave
