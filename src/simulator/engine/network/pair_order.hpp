// Keeps one sender's copies for each receiver in order.
//
// At a link that is slower than the sender's, a large copy is still arriving when a small one behind it would be
// complete. The sender therefore records such copies in its PairOrder, and
// lets no later one for the same receiver end sooner. Link rules add their delays afterwards, so they can still
// reorder. Only a receiver knows its limits, so it does the same for them with PostponedPairs.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/time.hpp"
#include "simulator/engine/copy_id.hpp"

namespace conclave {

class PairOrder {
 public:
  /// A copy that a later one could overtake.
  struct SlowCopy {
    AgentId to;
    std::uint64_t bytes;  ///< Only a smaller copy could overtake it.
    Time tail;            ///< When its last bit reaches the receiver, without the delays of link rules.
    Time until;           ///< No copy that leaves from then on can overtake it.
  };
  /// A broadcast of the windowed executor. Its copies are recorded only if a smaller message follows closely.
  struct DeferredBroadcast {
    CopyId id;
    AgentRange to;
    std::uint64_t bytes;
    Time first_leaves;
    RecordPtr body;
    Time until;  ///< No copy that leaves from then on can overtake it.
  };

  /// Call it for each message. It frees the records if none of them matters any more.
  void forget_before(Time departed) {
    if (departed >= until_ && largest_ > 0) *this = {};
  }

  /// False if no copy of this size that leaves at this time or later needs the records.
  bool may_overtake(std::uint64_t bytes, Time leaves) const { return leaves < until_ && bytes < largest_; }
  /// The earliest tail of the next copy for this receiver.
  Time earliest_tail(AgentId to) const;

  void record(const SlowCopy& copy);

  void defer(DeferredBroadcast&& broadcast);
  std::vector<DeferredBroadcast> take_deferred() { return std::exchange(deferred_, {}); }

 private:
  void extend(std::uint64_t bytes, Time until);

  Time until_;                     ///< No copy that leaves from then on can overtake an earlier one.
  std::uint64_t largest_ = 0;      ///< The largest `bytes` since the records were last freed.
  std::map<AgentId, Time> tails_;  ///< The latest tail at each receiver.
  std::vector<DeferredBroadcast> deferred_;
};

/// The PairOrder of each sender, and the time for which copies have waited behind earlier ones at each receiver.
class PairOrders {
 public:
  PairOrders() = default;
  explicit PairOrders(std::size_t agents) : senders_(agents), waited_ns_(agents) {}

  /// The number of agents, or 0 if no copy can overtake another.
  std::size_t size() const { return senders_.size(); }
  bool empty() const { return senders_.empty(); }
  PairOrder& of(AgentId sender) { return senders_[index(sender)]; }

  /// The sender's thread calls it, so several threads may do so at once.
  void add_wait(AgentId receiver, Duration wait) {
    waited_ns_[index(receiver)].fetch_add(wait.count(), std::memory_order_relaxed);
  }
  Duration waited(AgentId receiver) const { return Duration(empty() ? 0 : waited_ns_[index(receiver)].load()); }

 private:
  std::vector<PairOrder> senders_;
  std::vector<std::atomic<std::int64_t>> waited_ns_;
};

/// The last bit of the latest copy that each receiver has postponed for each sender.
class PostponedPairs {
 public:
  /// Returns when a copy is complete whose own last bit arrives at `last_bit`.
  Time behind_earlier(AgentId from, AgentId to, Time last_bit) const {
    const auto earlier = last_bits_.find({to, from});
    return earlier == last_bits_.end() ? last_bit : std::max(last_bit, earlier->second);
  }
  /// Requires a result of behind_earlier().
  void postpone(AgentId from, AgentId to, Time last_bit);
  /// Call it when the last bit of a postponed copy arrives.
  void release(AgentId from, AgentId to, Time now);

 private:
  std::map<std::pair<AgentId, AgentId>, Time> last_bits_;  ///< The key is the receiver and the sender.
};

}  // namespace conclave
