// The copies that are still arriving at `stop_at`. A receiver's link accepts a copy with its last bit, so without
// these a link that one long message fills would seem idle.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <vector>

#include "core/ids.hpp"
#include "simulator/engine/network/downlink.hpp"
#include "simulator/engine/network/link_rate.hpp"

namespace conclave {

class CutOffArrivals {
 public:
  /// Adds a copy whose bits reach the link evenly during `presence`. Several threads may call it at once.
  void add(AgentId to, std::uint64_t bytes, Downlink::Presence presence);

  /// The time before `until` that the copies for this agent add to the busy time of its link.
  Duration busy_time(AgentId to, const Downlink& link, const LinkRate& rate, Time until) const;

 private:
  struct Copy {
    Time first_bit;
    Time last_bit;
    std::uint64_t bytes;

    auto operator<=>(const Copy&) const = default;
  };

  std::mutex mutex_;
  std::map<AgentId, std::vector<Copy>> copies_;
};

}  // namespace conclave
