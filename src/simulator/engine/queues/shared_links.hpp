// The queues of the links that several agents share. They belong to no agent, and run on one thread: under the exact
// executor between the agents' events, and under the windowed one after each window.
//
// An event here affects an agent only a lookahead later, so both executors give the same result.
//
// The backlog that an agent can read covers its own link with its limits, and is an estimate for shared links: the
// agent learns of other senders' load a lookahead later, and not of waits below 1 ms. The backlog covers neither the
// receiver's own queues nor bulk transfers. For flows it ignores those of other agents.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "observers/ledgers/link_contention.hpp"
#include "simulator/engine/network/trunk_crossings.hpp"
#include "simulator/engine/pool.hpp"
#include "simulator/engine/queues/parcel.hpp"
#include "simulator/engine/queues/turn_queue.hpp"

namespace conclave {

/// What the shared links cause at the agents.
class SharedLinkOutput {
 public:
  /// Schedules the arrival_entry() of a parcel at its receiver.
  virtual void deliver(LinkParcel&& parcel) = 0;
  /// The copies of a batch reach their receivers' links. The executor applies the link rules to them.
  virtual void deliver_batch(const LinkParcel& batch) = 0;
  /// Schedules an event without a parcel at any agent.
  virtual void notify(const QueueEntry& entry) = 0;

 protected:
  SharedLinkOutput() = default;
  ~SharedLinkOutput() = default;
};

/// A sender has crashed or lost its host. Its parcels that would enter a shared link from then on are lost, because a
/// real sender would have been slowed to the rate of that link, and would still hold them.
struct SenderStop {
  AgentId sender;
  Time at;
  std::uint64_t messages;             ///< Only the messages with lower numbers are lost.
  std::optional<FaultSources> crash;  ///< It is empty for an outage.
};

/// The flow of a parcel at a link. `priority` is 0 if the link ignores priorities.
inline FlowKey flow_of(const LinkParcel& parcel, std::uint8_t priority) {
  return {parcel.is_transfer ? kPriorities + parcel.id.number : priority, parcel.id.from, parcel.to};
}

/// Counts a parcel in the load of those trunks of its route that have no queue.
void count_unqueued_trunks(const Simulation& simulation, const LinkParcel& parcel, TrunkCrossings& crossings);

class SharedLinks {
 public:
  /// Borrows the simulation. Requires its routes, agents and link faults.
  explicit SharedLinks(Simulation& simulation);

  const Colocation& colocation() const { return colocation_; }
  /// The list is empty if no broadcast can travel in batches.
  const std::vector<std::vector<AgentId>>& classes() const { return classes_; }
  /// True if a parcel could overtake an earlier one of its pair after the last queue, which only leave() prevents.
  bool must_keep_order() const { return must_keep_order_; }
  /// The receiver's link counts at most this time from the first bit of a packet to its last.
  Duration packet_presence_max() const { return packet_presence_max_; }

  /// Takes a parcel that move_to_next_queue() has placed. Requires that it is not due before any event so far.
  void accept(LinkParcel&& parcel);
  void accept(const SenderStop& stop);
  /// Requires the exact executor.
  void cancel_transfer(const CopyId& id) { cancelled_.emplace(id.from, id.number); }
  bool is_cancelled(const LinkParcel& parcel) const {
    return parcel.is_transfer && cancelled_.contains({parcel.id.from, parcel.id.number});
  }

  Time next_due() const { return events_.empty() ? kNever : events_.top().time; }
  /// Handles all events before `ends`.
  void run(Time ends, SharedLinkOutput& output);

  /// The total time that messages have waited for a trunk. Those that still wait count up to `until`.
  double waited_s(std::uint32_t trunk, Time until) const;
  /// The same for all links before the receiver's card, by the sender's host, and for that card, by its own host. These
  /// leave out the messages that still wait.
  double outgoing_waited_s(std::uint32_t host) const { return outgoing_waited_s_[host]; }
  double incoming_waited_s(std::uint32_t host) const { return incoming_waited_s_[host]; }
  TrunkCrossings& crossings() { return crossings_; }
  /// The periods in which transfers competed for core links.
  const LinkContention& contention() const { return contention_; }

 private:
  struct Link {
    LinkRate rate;
    TurnQueue queue = TurnQueue::counting_senders();
    Time free_at{};
    Time reserved_until{};  ///< When the packets have passed that got their times without entering the queue.
    double waited_s = 0;
  };
  /// The latest times at which parcels of a pair reach their receiver.
  struct PairTimes {
    Time head{};
    Time tail{};
  };
  /// When the parcels that a sender's limit has held back will have passed that limit, and the route to each zone.
  struct LimitedSender {
    Time limit_free{};
    std::map<std::uint32_t, Time> route_free{};
  };
  using Pair = std::pair<AgentId, AgentId>;

  void schedule(std::uint32_t slot);
  void on_parcel(std::uint32_t slot);
  void on_batch_at_cards(std::uint32_t slot);
  void enter_link(std::uint32_t slot);
  void on_turn(std::uint32_t trunk);
  void on_stop(AgentId sender);

  Link& link_at(std::uint32_t trunk);
  bool is_at_senders_card(const LinkParcel& parcel) const;
  std::uint8_t priority_at_link(const LinkParcel& parcel) const {
    return parcel.priority > 0 && is_at_senders_card(parcel) ? parcel.priority : std::uint8_t{0};
  }
  bool may_reserve(const Link& link, const LinkParcel& parcel) const;
  void enqueue(Link& link, std::uint32_t slot);
  void split_batch(std::uint32_t slot);
  void report_backlog(const Link& link, const LinkParcel& parcel, std::uint64_t bytes);
  bool discard_if_stopped(std::uint32_t slot);
  void carry(Link& link, std::uint32_t slot, Time from);
  void note_contention(const Link& link, const LinkParcel& parcel, TimeWindow crossing);
  void pass_fat_pipe(std::uint32_t slot);
  void move_on(std::uint32_t slot);
  void leave(LinkParcel&& parcel);
  bool may_stay_batch(const LinkParcel& batch) const;
  void leave_singly(LinkParcel&& parcel);
  void apply_senders_limit(LinkParcel& parcel);
  void keep_order(LinkParcel& parcel);
  LinkParcel release(std::uint32_t slot);

  Simulation& simulation_;
  const Colocation colocation_;
  std::vector<std::vector<AgentId>> classes_;
  bool must_keep_order_ = false;
  Duration packet_presence_max_{};

  Time now_{};
  SharedLinkOutput* output_ = nullptr;  ///< It is borrowed during run().
  EventQueue events_;
  Pool<LinkParcel> parcels_;
  std::deque<Link> links_;  ///< The index is that of the trunk. The list grows on demand.
  /// When the fat pipes are free for each sender, receiver and channel of a FlowKey.
  std::map<std::tuple<AgentId, AgentId, std::uint64_t>, Time> fat_pipes_;
  std::map<AgentId, LimitedSender> limited_;
  std::map<Pair, PairTimes> latest_arrivals_;
  std::size_t arrivals_kept_ = 0;  ///< The size of `latest_arrivals_` when its old entries were last removed.
  std::map<AgentId, std::vector<SenderStop>> stops_;
  std::set<std::pair<AgentId, std::uint64_t>> cancelled_;
  std::vector<Time> reported_backlogs_;  ///< What each sender was last told about the end of its backlog.

  std::vector<double> outgoing_waited_s_, incoming_waited_s_;
  TrunkCrossings crossings_;
  LinkContention contention_;
};

}  // namespace conclave
