// Machines that do not fit the bounds within which an auctioneer judges performance. What machines there are is known
// only with the platform, so neither the auctioneer's options nor the bidders' can tell.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/event.hpp"
#include "core/roster.hpp"
#include "words/auction/ability.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class PerformanceBounds final : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::emitted}; }
  void observe(const Event& event) override;

  /// A sentence for each group of auctioneers that refuses bidders for their machines, or takes unequal ones for equal.
  std::vector<std::string> misfits(const Roster& roster) const;

 private:
  std::map<AgentId, Millionths> performance_;                            ///< by bidder
  std::map<AgentId, std::shared_ptr<const AuctionOpened>> first_calls_;  ///< by auctioneer
};

}  // namespace conclave
