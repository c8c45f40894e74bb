// The windowed executor: no message sent inside a window shorter than the smallest latency can arrive inside it, so
// within a window each agent runs to completion alone, in its own time order, with its state in the first-level cache,
// in any order of agents and on any number of threads. The result is that of the exact executor, event by event.
//
//   repeat until nothing is left
//     the next window [k L, (k + 1) L) in which anything happens; L is the smallest latency of the platform
//     each worker, for each of its agents with something to do:
//       gather the broadcasts that reach it in the window, in order of their last bits
//       merge them with its own occurrences (single messages, timers, wake-ups), and handle all in content order
//     all together: what was sent joins what is in flight
//     one thread: the shared links run through the window
//
// On one thread, L can ignore the loopback, because the agents of a host are then interleaved (shared_hosts.hpp).
//
// It needs a positive smallest latency, and no SimGrid activities.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "simulator/engine/executor.hpp"
#include "simulator/engine/windowed/window_worker.hpp"

namespace conclave {

/// Windows shorter than this are not worth their while.
inline constexpr Duration kLookaheadMin = std::chrono::microseconds(1);
/// Offsets within a window fit 31 bits.
inline constexpr Duration kLookaheadMax = std::chrono::seconds(2);

/// The time within which no agent can affect another. The executor can pause at each multiple of it.
Duration lookahead_of(const Simulation& simulation);

class WindowCrew;

class WindowedExecutor final : public Executor, private SharedLinkOutput {
 public:
  /// Requires why_not() to be empty and threads >= 1.
  WindowedExecutor(Simulation& simulation, Poll poll, unsigned threads);
  ~WindowedExecutor() override;

  /// Why this simulation needs the exact executor; nullopt if it does not.
  static std::optional<std::string> why_not(const Simulation& simulation);

  void run_until(Time horizon) override;
  void finished(Ticket ticket, Time at, bool completed, std::uint64_t flops_left) override;
  void conclude() override;
  Time now() const override { return now_; }
  bool interrupted() const override { return interrupted_; }
  Time last_event() const override;
  const TrunkLoads& trunk_loads() override;

 private:
  std::optional<std::int64_t> next_window() const;
  void run_window(std::int64_t window, Time last);
  void run_interleaved(std::int64_t window, Time ends, Time last);
  void run_workers(std::int64_t window, Time begins, Time ends);
  void merge();
  void hand_on_bursts(Time ends);
  void accept_segment_batches();
  bool hand_on_segment_batches();
  void run_shared_links(Time ends);
  WindowWorker& worker_of(AgentId id);
  void deliver(LinkParcel&& parcel) override;
  void deliver_batch(const LinkParcel& batch) override;
  void notify(const QueueEntry& entry) override;
  void release_batched();
  void store(std::uint32_t slot, Broadcast&& broadcast, Duration turn);
  std::uint32_t take_slot();
  void each_worker(const std::function<void(std::size_t)>& job);
  void expect_arrivals(const Broadcast& broadcast, Duration turn);
  Lane& lane_of(const Broadcast& broadcast, Duration turn);
  void put_in_flight(Broadcast&& broadcast, std::int64_t at_once);
  bool worth_a_lane(const Broadcast& broadcast, Duration turn, std::int64_t at_once) const;
  void drop_landed(Time before);
  bool release(std::uint32_t slot);

  WindowState state_;
  /// The largest size and the longest turn that the links of a range of receivers expect already.
  struct ExpectedBroadcasts {
    std::uint64_t bytes = 0;
    Duration turn{};
  };
  std::map<std::pair<AgentId, std::uint32_t>, ExpectedBroadcasts> expected_;  ///< The key is the first and the count.
  const Poll poll_;
  TrunkLoads loads_{state_.simulation};
  Time loads_collected_;
  Time now_;
  bool interrupted_ = false;
  std::int64_t last_window_ = -1;
  /// The time up to which the last window has run, if it is unfinished.
  std::optional<Time> suspended_at_;
  std::vector<SparseBroadcast> sparse_;  ///< sent in this window
  /// Broadcasts that are in no lane, by when they would have arrived everywhere.
  std::multimap<Time, std::uint32_t> fanned_;
  /// Broadcasts that have a slot, and whose further batches may still be in the shared links.
  std::vector<std::shared_ptr<BatchedBroadcast>> batched_;
  std::size_t still_batched_ = 0;  ///< Their number after the last check.
  bool has_handed_on_ = false;     ///< True if a worker has got an event since its window ended.
  /// Broadcasts that would have arrived everywhere, but link rules may hold copies back until then.
  std::multimap<Time, std::uint32_t> late_;
  /// A broadcast that has arrived everywhere, though links may still be busy with it.
  struct Landed {
    Time busy_until;
    std::uint32_t broadcast;
  };
  std::deque<Landed> landed_;  ///< ascending
  /// Broadcasts that have passed all links, but waited for a busy agent when they were last checked.
  std::vector<std::uint32_t> held_;
  std::size_t still_held_ = 0;  ///< of those, after the last check
  std::vector<std::unique_ptr<WindowWorker>> workers_;
  std::vector<WindowWorker*> ran_;  ///< in this window
  /// That their agents took. Before the first window: all are about to start.
  std::uint64_t inputs_ = state_.simulation.agents.size();
  std::optional<CoreWorker> core_;    ///< only with TCP
  std::unique_ptr<WindowCrew> crew_;  ///< only with several workers
};

}  // namespace conclave
