// The verdict of a checker that examines only honest auctioneers, and has had no case.
#pragma once

#include <string>
#include <utility>

#include "core/checker.hpp"
#include "core/groups/group_stack.hpp"
#include "observers/ledgers/served_work.hpp"

namespace conclave {

class NoAuctionCase {
 public:
  explicit NoAuctionCase(const RunFacts& facts) {
    for (const Group& group : facts.roster.groups()) {
      if (served_by(group) != kAuctionedWork && !sells_work(facts.estimate, group)) continue;
      for (const AgentId id : group.agents)
        if (byzantine_.empty() && facts.roster.is_attacker_at(id, kNever)) byzantine_ = facts.roster.name(id);
    }
  }

  /// `nothing_happened` would be false if a Byzantine auctioneer has done it, so such a run gets another text.
  Verdict verdict(std::string nothing_happened) const {
    if (byzantine_.empty()) return {false, std::move(nothing_happened), 0};
    return {false,
            "no case of an honest auctioneer; " + byzantine_ + " is Byzantine, and only `auction_trust` examines it",
            0};
  }

 private:
  std::string byzantine_;  ///< The name of the first Byzantine auctioneer.
};

}  // namespace conclave
