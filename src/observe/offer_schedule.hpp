// The offered requests that an agent has not taken up yet.
//
// Kept for checkers written against earlier releases. The built-in ones read the work ledger.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "core/checker.hpp"
#include "core/offers.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

/// Finds the requests that still wait for a busy agent when the run ends.
class OfferBacklog {
 public:
  struct Offer {
    std::uint64_t number;
    Time at;
  };

  /// Borrows the estimate.
  explicit OfferBacklog(const RunFacts& facts) : estimate_(&facts.estimate) {}

  /// Returns true if it is a `requested` event. Other events are ignored.
  bool observe(const Event& event) {
    if (event.kind == EventKind::requested) last_[event.agent] = event.message;
    return event.kind == EventKind::requested;
  }

  OfferSchedule schedule(AgentId id) const { return offer_schedule(*estimate_, id); }
  /// The number of the last request that the agent took up; 0 if there is none.
  std::uint64_t last(AgentId id) const {
    const auto found = last_.find(id);
    return found == last_.end() ? 0 : found->second;
  }
  /// The oldest request that the agent has not taken up, although it has been up since the offer. A burst has none.
  std::optional<Offer> oldest(AgentId id, const FaultTimeline& faults, Time end) const {
    const OfferSchedule offers = schedule(id);
    const std::uint64_t number = std::max(last(id), offers.before(faults.up_since(id, end))) + 1;
    if (offers.burst() || number > offers.before(end)) return std::nullopt;
    return Offer{number, offers.at(number)};
  }

 private:
  const NetworkEstimate* estimate_;
  std::map<AgentId, std::uint64_t> last_;
};

}  // namespace conclave
