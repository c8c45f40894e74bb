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
#include "simulator/engine/queues/fair_link.hpp"
#include "simulator/engine/queues/parcel.hpp"
#include "simulator/engine/queues/slot_map.hpp"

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

/// The messages of a pair with one channel stay in order. Each priority is a channel, and so is each transfer.
inline std::uint64_t channel_of(const LinkParcel& parcel) {
  return parcel.is_transfer() ? kPriorities + parcel.id.number : parcel.priority;
}

/// Counts a parcel in the load of those trunks of its route that have no queue. A last packet counts its body.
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
  /// The highest priority that a message can have.
  std::uint8_t highest_priority() const { return highest_priority_; }
  /// The receiver's link counts at most this time from the first bit of a packet to its last.
  Duration packet_presence_max() const { return packet_presence_max_; }

  /// Takes a parcel that move_to_next_queue() has placed. Requires that it is not due before any event so far.
  void accept(LinkParcel&& parcel);
  void accept(const SenderStop& stop);
  /// Requires the exact executor.
  void cancel_transfer(Time now, const CopyId& id);
  bool is_cancelled(const CopyId& transfer) const { return cancelled_.contains({transfer.from, transfer.number}); }

  Time next_due() const { return events_.empty() ? kNever : events_.top().time; }
  /// Handles all events before `ends`.
  void run(Time ends, SharedLinkOutput& output);

  /// The total time that messages have waited for a trunk. Those that still wait count up to `until`.
  double waited_s(std::uint32_t trunk, Time until) const;
  /// The same for all links before the receiver's card, by the sender's host, and for that card, by its own host. These
  /// leave out the messages that still wait.
  double outgoing_waited_s(std::uint32_t host) const { return outgoing_waited_s_[host]; }
  double incoming_waited_s(std::uint32_t host) const { return incoming_waited_s_[host]; }
  /// Adds the bodies that are crossing to the meters, up to this time. Requires that all earlier events have run.
  void meter_bodies_until(Time until);
  TrunkCrossings& crossings() { return crossings_; }
  /// The periods in which transfers competed for core links.
  const LinkContention& contention() const { return contention_; }

 private:
  // The kinds of events, in the order in which those of one instant are handled.
  static constexpr Occurrence kLinkIsBack = Occurrence::outage_ends, kSenderStops = Occurrence::alarm,
                              kLinkIsSwept = Occurrence::reset, kParcelArrives = Occurrence::arrival,
                              kLinkIsDue = Occurrence::ready;
  /// The values of LinkParcel::link from here on stand for the limits of senders.
  static constexpr std::uint32_t kFirstLimit = 1U << 31;

  struct PairState {
    FairLink::Tag tag = 0;
    FairLink::BodyId body = FairLink::kNoBody;  ///< The body whose last packet has not come.
    std::uint8_t priority = 0;                  ///< The priority to whose clock the tag belongs.

    bool operator==(const PairState&) const = default;
  };
  struct Link {
    static constexpr std::size_t kPairsKeptMin = 4096;

    std::uint32_t id;
    LinkRate rate;
    Time due = kNever;      ///< The time of the event that serves it next.
    Time reserved_until{};  ///< When the packets have passed that got their times without entering the queue.
    Time metered_until{};
    Duration metered_ahead{};  ///< The busy time that the meters have got before the queue has been advanced.
    Duration offset{};         ///< How far the real time at the link is ahead of its clock.
    double waited_s = 0;
    std::uint64_t waiting_bytes = 0;  ///< The total of the packets in the queue.
    FairLink queue{};                 ///< The items of its packets are the slots of parcels.
    SlotMap<2, PairState> pairs{};
    std::size_t pairs_kept = kPairsKeptMin;  ///< The tags that have been passed are removed at twice this size.
    std::vector<LinkParcel> heads{};         ///< The index is the body.
    std::set<std::pair<AgentId, std::uint64_t>> transfers{};
    /// When the link began to carry each body, by its sender, number and receiver. Only outages of links need it.
    std::map<std::tuple<AgentId, std::uint64_t, AgentId>, Time> beginnings{};
    Time back_at = kNever;  ///< The end of the latest outage that has an event.

    /// Requires an empty queue.
    void forget_pairs() {
      pairs.clear();
      clear_and_trim(heads);
      transfers.clear();
    }
  };
  /// The latest times at which parcels of a pair reach their receiver.
  struct PairTimes {
    Time head{};
    Time tail{};
  };
  using Pair = std::pair<AgentId, AgentId>;
  /// How the link rules change the way of a copy through its receiver's card.
  struct Detour {
    Duration delay{};
    bool is_lost = false;

    bool any() const { return is_lost || delay > Duration::zero(); }
  };

  // shared_links.cpp
  void schedule(std::uint32_t slot);
  void on_parcel(std::uint32_t slot);
  void on_batch_at_cards(std::uint32_t slot);
  void on_stop(AgentId sender);
  const SenderStop* stop_of(const LinkParcel& parcel) const;
  bool is_stopped(const LinkParcel& parcel) const;
  bool discard_if_stopped(std::uint32_t slot);
  Duration crossing_of_fat_pipe(const LinkParcel& parcel, std::uint64_t bytes, Time start) const;
  void pass_fat_pipe(std::uint32_t slot);
  void estimate_at_fat_pipe(LinkParcel& estimate, Time& free_at) const;
  void move_on(std::uint32_t slot);
  void leave(LinkParcel&& parcel);
  bool may_stay_batch(const LinkParcel& batch) const;
  void leave_singly(LinkParcel&& parcel);
  bool enter_limit(LinkParcel& parcel);
  void keep_order(LinkParcel& parcel);
  LinkParcel release(std::uint32_t slot);

  // shared_link_rules.cpp
  void enter_card(std::uint32_t slot);
  bool is_affected(const LinkParcel& batch, std::size_t receiver) const;
  void divide_by_rules(std::uint32_t slot);
  void apply_rules(std::uint32_t slot);
  Detour rule_on(LinkParcel& parcel);
  Detour follow_head(const LinkParcel& part);

  // shared_link_queues.cpp
  Link& link_at(std::uint32_t id);
  bool is_at_senders_card(const LinkParcel& parcel) const;
  std::uint8_t priority_at_link(const LinkParcel& parcel) const {
    return parcel.priority > 0 && is_at_senders_card(parcel) ? parcel.priority : std::uint8_t{0};
  }
  void enter_link(std::uint32_t slot);
  bool find_pairs(Link& link, const LinkParcel& parcel);
  void split_batch(std::uint32_t slot);
  FairLink::Tag behind_other_priorities(const Link& link, const LinkParcel& estimate, AgentId to) const;
  void begin_body(Link& link, std::uint32_t slot);
  void revise_bodies(Link& link, const LinkParcel& revision);
  void enter_packet(Link& link, std::uint32_t slot);
  bool may_reserve(const Link& link, const LinkParcel& parcel) const;
  void report_backlog(const LinkParcel& parcel, Time through);
  void wake(Link& link);
  void on_due(Link& link);
  void pass_on(Link& link, const FairLink::Estimate& estimate);
  bool is_off(const Link& link, const LinkParcel& parcel, TimeWindow crossing) const;
  void carry(Link& link, std::uint32_t slot);
  void catch_up(Link& link);
  void meter_bodies(Link& link, Duration busy, Time until, bool is_contended);
  void meter_card(const Link& link, Duration busy, Time until);
  void note_contention(const Link& link, TimeWindow crossing);
  void sweep_at(Time time, const Link& link);
  void sweep_after_stop(const Link& link, AgentId sender);
  void sweep(Link& link);
  void expect_outage(Link& link, Time after);
  void remove_cut_bodies(Link& link);

  Simulation& simulation_;
  const Colocation colocation_;
  std::vector<std::vector<AgentId>> classes_;
  bool must_keep_order_ = false;
  std::uint8_t highest_priority_ = 0;
  Duration packet_presence_max_{};

  Time now_{};
  SharedLinkOutput* output_ = nullptr;  ///< It is borrowed during run().
  EventQueue events_;
  Pool<LinkParcel> parcels_;
  std::deque<Link> links_;                  ///< The index is that of the trunk. The list grows on demand.
  std::vector<std::uint32_t> found_pairs_;  ///< The slots that find_pairs() has found.
  /// When the fat pipes are free for each sender, receiver and channel.
  std::map<std::tuple<AgentId, AgentId, std::uint64_t>, Time> fat_pipes_;
  std::deque<Link> limits_;
  std::map<std::pair<AgentId, std::uint64_t>, std::uint32_t> limit_ids_;  ///< The key is a sender and one of its ways.
  /// The detours of the large messages whose last packets have not come, by sender, number and receiver.
  std::map<std::tuple<AgentId, std::uint64_t, AgentId>, Detour> detours_;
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
