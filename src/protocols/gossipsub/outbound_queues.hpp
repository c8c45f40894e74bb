// The bounded queue that libp2p keeps for each peer. A copy that finds it full is dropped, so a slow peer cannot make
// its backlog grow without limit.
//
//   admit() --> queue: `outbound_queue` copies --> stream buffer: 256 KiB --> connection and link
//
// The copies themselves wait in the network or in the send queue. This type only tracks how many have not arrived.
// Under TCP they wait before the congestion window, or in the unbounded queue of a slow receiver's link. A real stream
// would keep the latter at the sender, so they count too once they have been unacknowledged for two round trips.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/estimate.hpp"
#include "core/protocol.hpp"
#include "protocols/gossipsub/limits.hpp"
#include "protocols/gossipsub/options.hpp"

namespace conclave {

class GossipSubOutboundQueues {
 public:
  /// Bytes that a stream takes before a write blocks: the initial window of yamux.
  static constexpr std::uint64_t kStreamBufferBytes = std::uint64_t{256} * 1024;

  /// `own` is the bandwidth of this peer's access link.
  GossipSubOutboundQueues(const GossipSubOptions& options, const PathEstimate& path, Bandwidth own);

  /// Queues a copy of this size for the peer, or returns the limit that forbids it.
  std::optional<GossipSubLimit> admit(const View& view, AgentId peer, std::uint64_t bytes);
  /// Discards the prediction of earlier steps. The layer holds no copy back, so the view shows all that they admitted.
  void forget_prediction(const View& view) {
    if (std::exchange(predicted_at_, view.now) != view.now) link_free_ = {};
  }
  /// Notes that admitted copies of this total size will not use the link after all.
  void withdrawn(std::uint64_t bytes) { link_free_ -= transmission(bytes); }
  /// Frees the memory of the queues that are empty.
  void on_heartbeat(const View& view);

 private:
  /// The copies to one peer that are not known to have arrived, oldest first.
  class Backlog {
   public:
    bool empty() const { return first_ == copies_.size(); }
    /// The number of copies behind the stream buffer that are unsent, or that left before `overdue`.
    std::size_t queued(Time overdue) const;
    void push(std::uint64_t bytes, Time leaves_link);
    void update(const View& view, AgentId peer);

   private:
    struct Copy {
      std::uint64_t offset;  ///< The position of the first byte in the stream.
      Time leaves_link;      ///< predicted, if only the link delays it
    };
    /// The first copy that does not fit into a stream buffer that begins with this one.
    std::size_t behind_buffer(std::size_t front) const;
    /// The first copy from `front` on that is on the link or among the last `bytes` of the stream.
    std::size_t first_pending(std::size_t front, Time now, std::uint64_t bytes) const;

    std::vector<Copy> copies_;
    std::size_t first_ = 0;   ///< earlier entries are acknowledged
    std::size_t unsent_ = 0;  ///< earlier entries have left
    std::uint64_t end_ = 0;   ///< the offset of the next copy
    Time updated_ = kNever;
  };
  Duration transmission(std::uint64_t bytes) const;

  std::map<AgentId, Backlog> backlogs_;
  Time link_free_{};  ///< when the link will have sent all admitted copies
  Time predicted_at_ = kNever;
  Bandwidth bandwidth_;
  Duration round_trip_;
  std::optional<std::uint32_t> capacity_;
  std::optional<Duration> timeout_;
};

}  // namespace conclave
