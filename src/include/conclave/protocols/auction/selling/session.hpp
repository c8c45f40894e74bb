// One auction as its auctioneer keeps it: the bids, what they were judged to be, and the contract that each task is
// under.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "protocols/auction/assessment/evaluation.hpp"
#include "protocols/auction/selling/price_rounds.hpp"

namespace conclave {

/// What has been agreed with a bidder about a task.
struct AuctionContract {
  AgentId bidder{};
  TaskOffer offer;
  Millionths payment = 0;
  Time answer_by;
  Time begun;  ///< when the bidder was told to start
  Time until;
  Time vacated;            ///< when `until` has passed on the bidder's clock for certain
  bool cut_short = false;  ///< for its task is due before the time that the bidder has asked for is over
  bool accepted = false;   ///< or was not asked; its data are on the way if it has not started
  bool started = false;
  std::optional<Time> ready;  ///< when its result was said to be under way
};

/// A task of an auction: offered to one bidder after the other until one has fulfilled it.
struct TaskState {
  std::uint32_t attempts = 0;
  std::set<AgentId> tried;  ///< bidders who have had their chance
  std::optional<AuctionContract> contract;
  bool closed = false;
  bool maybe_lost = false;  ///< a contract has ended in a way that a lost message or a restart can explain
  std::optional<Time> due{};
  std::set<AgentId> busy{};  ///< of those tried, the ones that had no room; empty unless the task waits for workers
  TaskSetback setback{};
  bool withdrawn = false;  ///< its seller no longer wants it
  bool rushed = false;     ///< its call leaves no time for `slack` and `margin` (detail/call_times.hpp)
  bool link_busy = false;  ///< it had no award, because its input would have been late or made another one late
  bool next_is_late = false;  ///< The next bid of the ranking promises to end after `due`.
  bool next_is_distrusted = false;  ///< The next bidder of the ranking is distrusted, so a new ranking is needed.
};

struct Session {
  std::uint64_t number = 0;
  std::vector<AuctionTask> tasks;
  std::vector<TaskState> states;  ///< as tasks
  Time deadline;
  std::optional<Time> due;  ///< the latest of its tasks
  std::map<AgentId, BidPtr> bids;  ///< that count; in rounds the last to arrive of each bidder
  PriceRounds rounds;       ///< where bidding goes on in rounds
  std::map<std::pair<AgentId, std::uint32_t>, BidPtr> said;  ///< then all bids, by bidder and round: one for each
  /// When bidding is over, those that are considered. Their `measured` and `parts` have moved to their events.
  std::vector<Evaluated> evaluated;
  std::string infeasible;           ///< who made the first that is not, and why it is not
  std::map<AgentId, std::string> declined;  ///< why they did not bid, as they say
  std::vector<AgentId> waiting;             ///< bidders who have not been told that they have lost, in ascending order
  bool settled = false;
  std::set<AgentId> excluded;  ///< bidders that are not asked, because they failed at this task before
  bool overlapped = false;     ///< another auction of this auctioneer reserved capacity when this one was opened
  bool quoted = false;         ///< its first round has begun
  RecordPtr results;           ///< of its first awards, if the mechanism publishes any

  std::set<AgentId> skipped;      ///< of those excluded, the ones that have just declined an award as busy
  bool needs_room = false;        ///< as in its call
  std::uint64_t ends_before = 0;  ///< contracts of this auctioneer that had ended when it was opened
  Time opened{};
  Duration slowest_answer{};  ///< from the call to the latest bid or refusal to bid
  bool closed_early = false;  ///< the bidding, or its first round, has ended before its time
  std::set<AgentId> withdrawn{};      ///< No bid of these bidders counts, even if it arrives after the withdrawal.
  /// The bidders that the call went to, in ascending order. It is empty if it went to all that are not excluded.
  std::vector<AgentId> invited{};

  std::size_t position(std::uint64_t task) const { return task - tasks.front().number; }
  /// By task, what was offered in sealed bids.
  std::vector<TaskOffers> offers() const;
  bool over() const;
  /// Why nobody of those `asked` has bid: the reasons that they gave, with how many gave each.
  std::string why_no_bids(std::size_t asked) const;
  /// That have declined for lack of room.
  std::size_t busy_bidders() const;
  /// False if the call went to a sample that lacks this bidder.
  bool is_invited(AgentId bidder) const { return invited.empty() || std::ranges::binary_search(invited, bidder); }
  /// The number of the market's `bidders` that are invited or excluded.
  std::size_t field(std::size_t bidders) const { return invited.empty() ? bidders : invited.size() + excluded.size(); }
  /// Calls `visit` in ascending order for the sample of the call, or for all these bidders if it has none.
  template <class Visit>
  void for_each_invited(const std::vector<AgentRange>& bidders, const Visit& visit) const {
    for (const AgentId bidder : invited) visit(bidder);
    if (!invited.empty()) return;
    for (const AgentRange group : bidders)
      for (const AgentId bidder : group) visit(bidder);
  }
  /// True if each of these bidders has bid, has declined, is excluded or is not invited.
  bool all_answered(const std::vector<AgentRange>& bidders) const;
  /// True unless the invited bidder has declined or is excluded. A bidder keeps room from the call on.
  bool may_keep_room(AgentId bidder) const { return !declined.contains(bidder) && !excluded.contains(bidder); }
  bool holds_contract(AgentId bidder) const;
  /// Whether every task is under way or over: then the losers need wait no longer.
  bool nothing_to_award() const;
  /// Settles the tasks at these positions among the bidders that can still have them.
  std::vector<std::pair<std::size_t, AuctionContract>> settle(const AuctionTerms& terms, const Mechanism& mechanism,
                                                              const std::vector<std::size_t>& open) const;
  /// The current awards as a message to all bidders; nullptr if nothing is disclosed.
  RecordPtr published(Disclosure disclosure) const;
  /// True if a considered bid for the task at this position has not had an award.
  bool has_untried_bid(std::size_t at) const;
  /// Of the bidder's bid for a task. Requires that it is considered.
  const Evaluated& evaluation(AgentId bidder, std::uint64_t task) const;
};

}  // namespace conclave
