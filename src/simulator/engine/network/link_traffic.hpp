// Counts the bytes of messages on each link over time, so that FlowLinks can give flows the remaining bandwidth. Only
// runs that can have both messages and flows keep these counts.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

/// A larger message has several packets, and each of its copies is followed along the route. Smaller ones take so
/// little time that a whole broadcast counts at once, and without a latency.
inline constexpr std::uint64_t kOnePacketBytes = 1500;

/// The messages on one link.
///
/// SimGrid lets a flow wait for the latency of its route, and then use all its links at once. So a flow occupies its
/// sender's link later than its bits really do. Messages count later by the same time, or else a flow would yield to
/// one message twice: first at the sender, and then at the receiver.
class LinkTraffic {
 public:
  /// The agent that sends some bytes, and the time at which they have left it. If it stops earlier, they are lost.
  struct Source {
    AgentId sender;
    Time left;
  };
  /// Bytes that cross at a constant rate.
  struct Crossing {
    Time begins;
    Time ends;
    std::uint64_t bytes;
    Source source{kNobody, kStartOfRun};
    Duration latency{};  ///< The time from this link to the receiver, which is the most that they count later.

    double carried_by(Time at) const {
      if (at <= begins) return 0;
      const auto all = static_cast<double>(bytes);
      return at >= ends ? all : all * (seconds(at - begins) / seconds(ends - begins));
    }
  };

  /// Later queries must not be for times before `now`.
  void add(const Crossing& crossing, Time now) {
    if (is_over(latest_, now)) {
      over_ += latest_.bytes;
    } else {
      keep_latest(now);
    }
    latest_ = crossing;
  }
  /// Takes back what would have crossed after `at`, of the messages that a stopping agent has not completely sent.
  void withdraw(AgentId sender, Time at) {
    const auto cut_off = [&](Crossing& each) {
      if (each.source.sender != sender || each.source.left <= at || each.ends <= at) return;
      each.bytes = static_cast<std::uint64_t>(each.carried_by(at));
      each.begins = std::min(each.begins, at);
      each.ends = at;
    };
    for (Crossing& each : going_) cut_off(each);
    cut_off(latest_);
  }
  /// Sets the longest latency of the flows that use the link.
  void set_flow_latency(Duration latency) { flow_latency_ = latency; }

  /// The bytes carried up to `now`. Later queries must not be for earlier times.
  double carried(Time now) {
    settle(now);
    if (is_over(latest_, now)) over_ += std::exchange(latest_.bytes, 0);
    return carried_by(now);
  }
  /// The bytes that will have been carried by `at`, counting only messages that are already sent.
  double carried_by(Time at) const {
    double bytes = static_cast<double>(over_);
    for (const Crossing& each : going_) bytes += part_by(each, at);
    return bytes + part_by(latest_, at);
  }
  /// The crossings of several packets that are in progress, cut off at `now`. The latest beginning comes first.
  std::vector<Crossing> unfinished_parts(Time now) const {
    std::vector<Crossing> parts;
    const auto add_if_unfinished = [&](const Crossing& each) {
      if (each.begins >= now || each.ends <= now || each.bytes <= kOnePacketBytes) return;
      parts.push_back({each.begins, now, static_cast<std::uint64_t>(part_by(each, now))});
    };
    for (const Crossing& each : going_) add_if_unfinished(each);
    add_if_unfinished(latest_);

    std::ranges::stable_sort(parts, std::greater{}, &Crossing::begins);
    return parts;
  }

 private:
  static bool is_over(const Crossing& crossing, Time now) { return crossing.ends + crossing.latency <= now; }

  double part_by(const Crossing& crossing, Time at) const {
    return crossing.carried_by(at - std::min(crossing.latency, flow_latency_));
  }

  void settle(Time now) {
    std::erase_if(going_, [&](const Crossing& each) {
      if (is_over(each, now)) over_ += each.bytes;
      return is_over(each, now);
    });
  }
  [[gnu::noinline]] void keep_latest(Time now) {
    if (going_.size() == going_.capacity()) make_room(now);
    going_.push_back(latest_);
  }
  void make_room(Time now) {
    const std::size_t size = going_.size();
    settle(now);
    // Grow unless at least half of the entries were removed, which keeps the amortised cost of add() constant.
    if (2 * going_.size() > size) going_.reserve(2 * size);
  }

  std::uint64_t over_ = 0;       ///< the bytes of completed crossings
  Crossing latest_{};            ///< On most links it has ended before the next begins.
  std::vector<Crossing> going_;  ///< the earlier crossings that are not yet counted in `over_`
  Duration flow_latency_{};
};

/// The message traffic of all links.
struct MessageTraffic {
  Time now{};                      ///< the time of the message that is being sent
  std::vector<LinkTraffic> up;     ///< the traffic from the agents of each host
  std::vector<LinkTraffic> down;   ///< the traffic to the agents of each host
  std::deque<LinkTraffic> trunks;  ///< the traffic of each trunk, by its index in the route table

  /// The traffic of a trunk. Extends the list, because routes that are looked up on demand can add trunks.
  LinkTraffic& over(std::uint32_t trunk) {
    if (trunk >= trunks.size()) trunks.resize(trunk + 1);
    return trunks[trunk];
  }
  /// Calls LinkTraffic::withdraw() for all links.
  void withdraw(AgentId sender, Time at) {
    for (LinkTraffic& link : up) link.withdraw(sender, at);
    for (LinkTraffic& link : down) link.withdraw(sender, at);
    for (LinkTraffic& link : trunks) link.withdraw(sender, at);
  }
};

}  // namespace conclave
