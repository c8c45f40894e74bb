// The links that agents share under TCP: those between access links, and the cards of hosts with several agents. Each
// has a queue that is scheduled like an agent.
//
// The queues run on a clock that is early by the smallest latency of any access link. That changes no result, and it
// leaves more latency between a queue and the receiver, which bounds the lookahead of the windowed executor.
//
// A link with a profile is shared at its present bandwidth. A fat pipe has no queue, and limits each connection
// separately.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <span>
#include <vector>

#include "simulator/engine/network/trunk_loads.hpp"
#include "simulator/engine/tcp/burst_queue.hpp"
#include "simulator/engine/tcp/segment_batch.hpp"

namespace conclave {

class TcpCoreLinks {
 public:
  /// Borrows the simulation. Requires its routes and destinations.
  explicit TcpCoreLinks(Simulation& simulation);

  /// The shared links between two hosts. The span stays valid. Thread-safe unless routes are looked up on demand.
  std::span<const CoreHop> hops(std::uint32_t from_host, std::uint32_t to_host);
  /// The latency from a sender's link to the first queue, on the clock of the queues. A core with a negative latency
  /// shortens it.
  Duration until_first_hop(std::uint32_t from_host, std::uint32_t to_host) const;
  /// The least time from an event of a queue to an event that it causes at an agent.
  Duration lookahead() const { return lookahead_; }
  const TrunkLoads& loads();
  /// The total time for which the last bursts of messages have waited for a trunk.
  double waited_s(std::uint32_t trunk) const { return trunk < links_.size() ? links_[trunk].waited_s : 0; }
  /// The value of TcpMetrics::core_wait_us, for the messages that have passed their last link here.
  std::uint64_t streams_waited_us() const { return streams_waited_us_; }

  /// Handles an event of a core link, whose agent is kNobody.
  void handle(const QueueEntry& entry, Burst&& burst, TcpScheduler& scheduler);
  /// Takes a copy of a batch over a trunk, as handle() would its burst. Requires a first-in, first-out queue, and a
  /// trunk that is no card and never changes.
  void carry_copy(std::uint32_t trunk, std::uint64_t bytes, SegmentBatch::Copy& copy);
  /// Counts messages of streams that have passed their last link here, and have waited so long in all.
  void note_stream_wait(Duration queued, std::size_t messages) {
    streams_waited_us_ +=
        static_cast<std::uint64_t>(std::chrono::round<std::chrono::microseconds>(queued).count()) * messages;
  }

 private:
  std::vector<CoreHop> read_hops(std::uint32_t from_zone, std::uint32_t to_zone) const;
  std::uint32_t next_trunk(const Burst& burst) const;
  void carry(std::uint32_t trunk, const BurstQueue::Grant& grant, Burst&& burst, TcpScheduler& scheduler);

  struct Shared {
    BurstQueue queue;
    SerialisationRate rate;
    double waited_s = 0;
    /// The bytes of batches in this part of one slice of the loads are summed here before they join those.
    TimeWindow summed_in{kStartOfRun, kStartOfRun};
    std::uint64_t summed_bytes = 0;
  };

  Shared& link_at(std::uint32_t trunk);
  void record_summed_load(std::uint32_t trunk);

  Simulation& simulation_;
  Duration lead_ = Duration::max();  ///< how much earlier than the agents' clock the queues run
  Duration lookahead_ = Duration::max();
  /// The hops between each pair of zones, at from * zones + to, unless routes are looked up on demand.
  /// If any host has a card, each list begins and ends with one.
  std::vector<std::vector<CoreHop>> between_;
  /// The hops of the routes that were looked up on demand, by RouteTable::pair().
  std::map<std::uint64_t, std::vector<CoreHop>> found_;
  std::deque<Shared> links_;  ///< the index is that in RouteTable::trunks; the list grows on demand
  TrunkLoads loads_;
  std::uint64_t streams_waited_us_ = 0;
};

}  // namespace conclave
