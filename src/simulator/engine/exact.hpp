// The exact executor: one global queue in content order. It is the reference, and the one for whatever needs a global
// instant: SimGrid activities, zero-delay links, an adversary that reacts to what is in flight.
//
// A packet that meets no shared queue gets its times when it is sent (network/wire.hpp). Other messages travel as
// parcels (queues/queued_transport.hpp).
//
// On an idle network that is latency + size / (bandwidth of the slowest link), SimGrid's CM02 model to the nanosecond.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "simulator/engine/agents/ended_processes.hpp"
#include "simulator/engine/event_queue.hpp"
#include "simulator/engine/executor.hpp"
#include "simulator/engine/mechanics_disk.hpp"
#include "simulator/engine/mechanics_links.hpp"
#include "simulator/engine/mechanics_stops.hpp"
#include "simulator/engine/step_prefetcher.hpp"

namespace conclave {

class ExactExecutor final : public Executor, private Mechanics<ExactExecutor>, private SharedLinkOutput {
 public:
  ExactExecutor(Simulation& simulation, Poll poll);

  void run_until(Time horizon) override;
  void finished(Ticket ticket, Time at, bool completed, std::uint64_t flops_left) override;
  Time now() const override { return Mechanics::now(); }
  bool interrupted() const override { return interrupted_; }
  bool has_activities() const override { return activities_ > 0; }
  Time last_event() const override { return Mechanics::last_event(); }
  const TrunkLoads& trunk_loads() override {
    loads_.add(crossings());
    if (simulation_.network.shared_links) loads_.add(simulation_.network.shared_links->crossings());
    return loads_;
  }

 private:
  friend class Mechanics<ExactExecutor>;

  /// One message on its way to one or many. A broadcast is one of these however many receive it.
  struct Flight {
    struct Arrival {
      Time tail;
      AgentId to;
      std::uint32_t copy;
      std::optional<DropReason> lost;
      std::optional<DropReason> by_distance;  ///< as it seemed when the message was queued
      float slack;                            ///< of that distance
      Time leaves;                            ///< its first bit, from the sender
      Time left;                              ///< its last bit
    };
    CopyId id;  ///< of the message itself
    std::uint64_t bytes = 0;
    RecordPtr body;
    // The arrivals ascend by (tail, to, copy), and lie in `only` or in `several`. Those before `next` have arrived.
    Arrival* next = nullptr;
    Arrival* end = nullptr;
    Arrival only{};
    std::vector<Arrival> several;
    Mobility::Signal signal;

    /// Requires at least one arrival, and leaves unspecified ones in the vector.
    [[gnu::always_inline]] void take_arrivals(std::vector<Arrival>& unsorted) {
      const std::size_t count = unsorted.size();
      if (count == 1) {
        only = unsorted.front();
      } else {
        const auto earlier = [](const Arrival& a, const Arrival& b) {
          return std::tie(a.tail, a.to, a.copy) < std::tie(b.tail, b.to, b.copy);
        };
        several.swap(unsorted);
        if (!std::is_sorted(several.begin(), several.end(), earlier))
          std::sort(several.begin(), several.end(), earlier);
      }
      next = count == 1 ? &only : several.data();
      end = next + count;
    }
    std::size_t arrivals_left() const { return static_cast<std::size_t>(end - next); }
    /// Of the next arrival, or of one that comes so many later. Requires that there is one.
    QueueEntry entry(std::uint32_t slot, std::size_t later = 0) const {
      const Arrival& arrival = next[later];
      return id.with_copy(arrival.copy).entry(Occurrence::arrival, arrival.tail, arrival.to, slot);
    }
  };
  // NOLINTNEXTLINE(bugprone-sizeof-container): this is the part of a Flight that a message to one agent uses.
  static constexpr std::size_t kUsualFlightBytes = sizeof(Flight) - sizeof(Flight::several) - sizeof(Flight::signal);

  void begin();
  void switch_at(Time at, WorldRequest&& request);
  void prefetch_steps(const QueueEntry& current, std::size_t position);
  template <int kStage>
  void prefetch_step(const QueueEntry& entry);
  void on_arrival(const QueueEntry& entry);
  void on_activity(const QueueEntry& entry);

  void schedule(const QueueEntry& entry) { queue_.push(entry); }
  void post(const QueueEntry& entry, Burst&& burst) { queue_.push(bursts_.put(entry, std::move(burst))); }
  void launch(Agent& from, const Departure& departure);
  template <class AnyWire>
  void launch_messages(Agent& from, const Departure& departure);
  void note_size(std::uint64_t bytes) {
    simulation_.network.largest_message = std::max(simulation_.network.largest_message, bytes);
  }
  void buffer_flow(Agent& from, const Agent& to, const Departure& departure);
  void launch_flows(Agent& from, const Departure& departure);
  void begin_errand(Time at, Errand&& errand);
  std::optional<DropReason> interruption(const Errand& errand, Time ended) const;
  void note_progress(Errand& errand, Time at, std::uint64_t flops_left);
  void land_flow(const Errand& errand, Time when, bool completed);

  // In exact_queues.cpp.
  void post(LinkParcel&& parcel) { queue_.push(queues_->store(std::move(parcel))); }
  void post_to_links(LinkParcel&& parcel);
  void post_to_links(const SenderStop& stop);
  void wake_links();
  void run_links(const QueueEntry& entry, Time horizon);
  void deliver(LinkParcel&& parcel) override { post(std::move(parcel)); }
  void deliver_batch(const LinkParcel& batch) override;
  void notify(const QueueEntry& entry) override { queue_.push(entry); }
  /// True for a transfer that travels as a large message, and not as a flow.
  bool is_carried(const Errand& errand) const {
    return errand.kind == Errand::Kind::transfer && simulation_.scenario.network.model == NetworkModel::message;
  }
  void start_transfer(Ticket ticket);
  bool is_route_off(const Errand& transfer) const;
  void end_transfers_on_dead_links();
  void abort_transfer(Ticket ticket);
  bool ends_transfer(const CopyId& id, std::optional<DropReason> lost);

  // In exact_stops.cpp.
  void control_work(Agent& owner, Time at, const RecordPtr& record);
  bool computes(const Agent& owner) const;
  void apply_control(const Errand& request);
  void apply_to_own(const WorkControl& control, Ticket ticket);
  void stop_activity(Ticket ticket, AgentId crashed = kNobody);
  void note_lost_to_crash(const CopyId& id, AgentId to, AgentId crashed);
  void stop_activities_of(std::uint32_t host);
  void refuse_transfer(Ticket ticket);

  const Poll poll_;
  TrunkLoads loads_{simulation_};
  EventQueue queue_;
  const bool calm_;
  StepPrefetcher prefetcher_;
  const bool prefetches_;  ///< False if all agents stay in the cache.
  /// Room for prefetch_steps(), which would otherwise initialise it in every step.
  std::array<QueueEntry, 4> coming_copies_;
  bool begun_ = false;
  bool interrupted_ = false;
  std::uint64_t handled_ = 0;
  std::uint64_t activities_ = 0;
  Pool<Flight> flights_;
  std::vector<Flight::Arrival> arrivals_;  ///< The arrivals of the message that is being launched.
  Pool<Errand> errands_;
  std::uint64_t serials_ = 0;
  std::set<std::pair<AgentId, Ticket>> begun_by_, sent_to_;  ///< the running and suspended activities
  /// The transfers that travel as large messages, by sender and number. One that was aborted has no ticket, and stays
  /// because a part of it may still arrive.
  std::map<std::pair<AgentId, std::uint64_t>, std::optional<Ticket>> transfers_;
  Time links_due_ = kNever;  ///< The time of the entry that runs the shared links next.
  EndedProcesses ended_;
  std::map<AgentId, FaultSources> last_crashes_;
};

}  // namespace conclave
