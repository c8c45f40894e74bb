// The auctions of one auctioneer that are not over, by their numbers and by their tasks.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "protocols/auction/selling/session.hpp"

namespace conclave {

/// A task is in at most one auction. An auction reserves its bidders from its call on, and releases them once, before
/// it is forgotten. A reference to a session lasts until forget().
class AuctionSessions {
 public:
  /// The next auction gets the number after `base`.
  void number_from(std::uint64_t base) { latest_ = base; }
  /// The number of the auction that was opened last.
  std::uint64_t latest() const { return latest_; }

  /// Requires at least one task, and that none of them is in an auction.
  Session& open(std::vector<AuctionTask> tasks);
  /// Returns false if the auction has released its bidders before.
  bool release_bidders(const Session& session) { return reserving_.erase(session.number) > 0; }
  /// Closes the task at this position without a contract, so that a later auction can offer it.
  void give_back(Session& session, std::size_t at);
  /// Destroys the session. Requires that it is over and has released its bidders.
  void forget(const Session& session);

  /// Returns null if the auction is over or has never been opened.
  Session* find(std::uint64_t auction) {
    const auto found = sessions_.find(auction);
    return found == sessions_.end() ? nullptr : &found->second;
  }
  bool has_task(std::uint64_t task) const { return auction_of_task_.contains(task); }
  /// Returns null if the task is in no auction.
  Session* of_task(std::uint64_t task);
  /// Returns null also while the bidding for the task goes on.
  Session* settled_of_task(std::uint64_t task);
  const std::map<std::uint64_t, Session>& by_number() const { return sessions_; }
  /// The numbers of the auctions that have not released their bidders.
  const std::set<std::uint64_t>& reserving() const { return reserving_; }

 private:
  std::uint64_t latest_ = 0;
  std::map<std::uint64_t, Session> sessions_;
  std::map<std::uint64_t, std::uint64_t> auction_of_task_;
  std::set<std::uint64_t> reserving_;
};

}  // namespace conclave
