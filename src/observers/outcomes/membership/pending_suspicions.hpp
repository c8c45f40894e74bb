// The probes and suspicions that can still end in a false declaration of death. A derived end waits for them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/options/time_window.hpp"

namespace conclave {

class PendingSuspicions {
 public:
  explicit PendingSuspicions(std::uint32_t agents) : probe_began_(agents, kNever) {}

  /// A member's probe has ended when it begins the next.
  void begin_probe(AgentId prober, Time now) { probe_began_[index(prober)] = now; }
  /// Returns kNever if the member has not probed yet.
  Time probe_began(AgentId prober) const { return probe_began_[index(prober)]; }

  void suspect(AgentId observer, AgentId member, TimeWindow lasting) { suspicions_[{observer, member}] = lasting; }
  /// The suspicion was refuted, or has led to a declaration.
  void resolve(AgentId observer, AgentId member) { suspicions_.erase({observer, member}); }
  /// The latest timeout of the suspicions that began by this time; kStartOfRun if there is none.
  Time last_timeout(Time begun_by) const {
    Time last = kStartOfRun;
    for (const auto& [pair, lasting] : suspicions_)
      if (lasting.from <= begun_by) last = std::max(last, lasting.until);
    return last;
  }
  /// Drops the probe and the suspicions of a member that has gone down, and those about it.
  void forget(AgentId id) {
    probe_began_[index(id)] = kNever;
    std::erase_if(suspicions_, [id](const auto& each) { return each.first.first == id || each.first.second == id; });
  }

 private:
  std::vector<Time> probe_began_;                                 ///< The index is the agent's number.
  std::map<std::pair<AgentId, AgentId>, TimeWindow> suspicions_;  ///< The key is the observer and the suspected member.
};

}  // namespace conclave
