// The queue of one direction of a link. It never overflows.
//
// A first-in, first-out queue needs no storage: a burst's start is known when it arrives. A fair queue serves
// connections in turn, one burst each, and lets the single segments of sparse connections overtake, as Linux's fq_codel
// does. A sender's link may also know priorities, and then serves the highest one that waits.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/queues/packet_limits.hpp"
#include "simulator/engine/tcp/burst.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

class BurstQueue {
 public:
  /// Permission to use the link. Its holder must call occupy() before the next call.
  struct Grant {
    Time start;
    bool overtakes = false;
  };

  explicit BurstQueue(QueueDiscipline discipline, bool has_priorities = false)
      : is_fair_(discipline == QueueDiscipline::fair),
        fair_(is_fair_ || has_priorities ? std::make_unique<Fair>() : nullptr) {}

  /// The time at which all granted bursts have passed the link.
  Time free_at() const { return free_; }
  /// Other traffic uses the link until then.
  void busy_until(Time time) { free_ = std::max(free_, time); }

  /// Admits a burst that arrives at its `head`. Returns nothing if the burst must wait: then it is moved into the
  /// queue.
  std::optional<Grant> admit(Burst& burst, std::uint8_t priority = 0);
  void occupy(const Grant& grant, const Burst& burst, Duration takes);

  /// Returns the time of the next turn, if bursts wait and no event has been scheduled for it. The caller must then
  /// schedule one. Otherwise it returns kNever.
  Time claim_turn(Time now) {
    if (!fair_ || fair_->waiting.empty() || fair_->turn_at != kNever) return kNever;
    return fair_->turn_at = std::max(now, free_);
  }
  /// Moves the burst whose turn it is out of the queue. Returns nothing if the event is obsolete.
  std::optional<Grant> take_turn(Time now, Burst& burst);
  /// Empties the queue and frees the link.
  std::vector<Burst> clear(Time now);

 private:
  using Flow = std::pair<std::uint64_t, std::uint32_t>;
  struct Fair {
    std::map<Flow, Fifo<Burst>> waiting;  ///< the waiting bursts of each flow
    /// The keys of `waiting` at each priority, in the order in which they are served.
    std::array<Fifo<Flow>, kPriorities> turns;
    Time turn_at = kNever;
    Time sparse_free{};  ///< when the next burst may overtake, because overtaking bursts wait for each other
    std::uint64_t overtaken_bytes = 0;  ///< the bytes that have overtaken the burst in service
    Flow serving{};
    Time serving_until{};
  };

  static Flow flow_of(const Burst& burst) {
    const std::uint64_t datagram = burst.connection == Burst::kDatagram ? 1 : 0;
    return {datagram << 63 | std::uint64_t{index(burst.from)} << 32 | index(burst.to), burst.channel};
  }

  Time free_{};
  bool is_fair_;
  std::unique_ptr<Fair> fair_;  ///< It is null if every burst's start is known when it arrives.
};

}  // namespace conclave
