// What the events tell of each auction, for users' checkers. The shipped ones use OpenAuctions, which shares the bids.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/faults/fault_traits.hpp"
#include "observe/fault_timeline.hpp"
#include "words/auction/events.hpp"

namespace conclave {

/// An auction: who holds it, and that agent's number for it.
using AuctionName = std::pair<AgentId, std::uint64_t>;
/// A task likewise.
using TaskName = std::pair<AgentId, std::uint64_t>;

struct AuctionBook {
  struct Award {
    EventPlace said;
    std::shared_ptr<const TaskAwarded> award;
  };

  struct Auction {
    EventPlace opened_in;
    std::shared_ptr<const AuctionOpened> opened;
    std::map<std::uint64_t, std::vector<std::shared_ptr<const BidScored>>> scored;  ///< by task
    std::map<std::uint64_t, std::vector<EventPlace>> scored_in;                     ///< likewise, in the same order
    std::map<std::uint64_t, std::vector<Award>> awarded;                            ///< by task, in order

    /// Whether somebody could have had the task and the buyer would rather do without.
    bool declined(std::uint64_t number) const {
      const auto bids = scored.find(number);
      return !opened->terms.must_buy && !awarded.contains(number) && bids != scored.end() &&
             std::any_of(bids->second.begin(), bids->second.end(),
                         [](const auto& bid) { return bid->infeasible.empty(); });
    }

    /// What shows what became of a task: how the bids of these were scored, and its first award, if there was one.
    std::vector<EventPlace> shown_by(std::uint64_t number, std::initializer_list<AgentId> bidders) const {
      std::vector<EventPlace> places{opened_in};
      if (const auto bids = scored.find(number); bids != scored.end())
        for (std::size_t i = 0; i < bids->second.size(); i++)
          if (std::find(bidders.begin(), bidders.end(), bids->second[i]->bidder) != bidders.end())
            places.push_back(scored_in.at(number)[i]);
      if (const auto awards = awarded.find(number); awards != awarded.end())
        places.push_back(awards->second.front().said);
      return places;
    }
    /// Likewise of all.
    std::vector<EventPlace> shown() const {
      std::vector<EventPlace> places{opened_in};
      for (const auto& [task, awards] : awarded) places.push_back(awards.front().said);
      return places;
    }

    const AuctionTask* task(std::uint64_t number) const {
      for (const AuctionTask& each : opened->tasks)
        if (each.number == number) return &each;
      return nullptr;
    }
  };

  /// By name. Auctions that were never opened are not in it.
  std::map<AuctionName, Auction> auctions;

  Auction* find(AgentId auctioneer, std::uint64_t auction) {
    const auto found = auctions.find({auctioneer, auction});
    return found == auctions.end() ? nullptr : &found->second;
  }

  void observe(const Event& event) {
    if (event.record->as<AuctionOpened>()) {
      const auto opened = std::static_pointer_cast<const AuctionOpened>(event.record);
      auctions.try_emplace({event.agent, opened->auction}, Auction{event, opened, {}, {}, {}});
    } else if (event.record->as<BidScored>()) {
      const auto scored = std::static_pointer_cast<const BidScored>(event.record);
      if (Auction* auction = find(event.agent, scored->auction)) {
        auction->scored[scored->task].push_back(scored);
        auction->scored_in[scored->task].emplace_back(event);
      }
    } else if (event.record->as<TaskAwarded>()) {
      const auto awarded = std::static_pointer_cast<const TaskAwarded>(event.record);
      if (Auction* auction = find(event.agent, awarded->auction))
        auction->awarded[awarded->task].push_back({event, awarded});
    }
  }
};

}  // namespace conclave
