// The way between two agents of one host. Each pair of agents has the whole rate of the loopback, as on a fat pipe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "simulator/engine/network/routes.hpp"

namespace conclave {

/// The rate of a loopback that the platform does not declare. It is SimGrid's default.
inline constexpr double kLoopbackBitsPerSecond = 80e9;

struct Loopback {
  Duration latency{};
  SerialisationRate rate;

  /// The time of a message that meets no queue.
  Duration crossing(std::uint64_t bytes) const { return latency + rate.of(bytes); }
};

/// The loopbacks of a platform, and the messages that are on them. Different senders may use it on different threads.
class Loopbacks {
 public:
  /// A copy of a message. Its number rises with each message of its sender.
  struct Copy {
    AgentId from;
    AgentId to;
    std::uint64_t number;
    std::uint64_t bytes;
    Time departed;
  };

  Loopbacks() = default;
  /// `latency` applies to the hosts that are not in `declared`. `agents` may be 0 if no agents share a host.
  Loopbacks(Duration latency, std::map<std::uint32_t, Loopback> declared, std::size_t agents)
      : latency_(latency), declared_(std::move(declared)), senders_(agents) {}

  /// Returns the same loopbacks without any message on them.
  Loopbacks emptied() const { return {latency_, declared_, senders_.size()}; }
  const std::map<std::uint32_t, Loopback>& declared() const { return declared_; }

  Loopback of(std::uint32_t host) const {
    const auto known = declared_.find(host);
    return known == declared_.end() ? Loopback{latency_, usual_rate_} : known->second;
  }
  /// An agent's message to itself needs no link, so it takes the usual latency whatever its size.
  Loopback between(AgentId from, AgentId to, std::uint32_t host) const {
    return from == to ? Loopback{latency_, SerialisationRate::instant()} : of(host);
  }
  Duration least_latency() const {
    Duration least = latency_;
    for (const auto& [host, loopback] : declared_) least = std::min(least, loopback.latency);
    return least;
  }

  /// Queues a copy behind the earlier ones of its pair, and returns when it arrives. To ask again changes nothing.
  [[gnu::noinline]] Time arrival(const Copy& copy, std::uint32_t host) {
    if (copy.from == copy.to) return copy.departed + latency_;

    Sender& sender = senders_[index(copy.from)];
    if (sender.idle_at <= copy.departed) sender.pairs.clear();

    auto pair = std::ranges::lower_bound(sender.pairs, copy.to, {}, &Pair::to);
    const bool is_idle = pair == sender.pairs.end() || pair->to != copy.to;
    if (is_idle) pair = sender.pairs.insert(pair, {copy.to, copy.number, copy.departed});

    const Loopback loopback = of(host);
    if (is_idle || pair->number < copy.number) {
      pair->number = copy.number;
      pair->idle_at = std::min(std::max(pair->idle_at, copy.departed) + loopback.rate.of(copy.bytes), kFarFuture);
      sender.idle_at = std::max(sender.idle_at, pair->idle_at);
    }
    return pair->idle_at + loopback.latency;
  }

 private:
  /// The latest message for one receiver.
  struct Pair {
    AgentId to;
    std::uint64_t number;
    Time idle_at;
  };
  struct Sender {
    std::vector<Pair> pairs;  ///< ordered by receiver
    Time idle_at{};
  };

  Duration latency_{};
  SerialisationRate usual_rate_{kLoopbackBitsPerSecond};
  std::map<std::uint32_t, Loopback> declared_;  ///< by host
  std::vector<Sender> senders_;                 ///< by agent
};

}  // namespace conclave
