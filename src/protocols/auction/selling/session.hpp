// One auction as its auctioneer keeps it: the bids, what they were judged to be, and the contract that each task is
// under.
#pragma once

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "protocols/auction/assessment/evaluation.hpp"
#include "protocols/auction/detail/bidder_pages.hpp"
#include "protocols/auction/detail/bidder_set.hpp"
#include "protocols/auction/selling/price_rounds.hpp"

namespace conclave {

/// A map by bidder with the interface of std::map, which needs no allocation for each entry. It differs from a std::map
/// in two ways. A move or a swap invalidates its iterators. And the first conversion to a std::map, or to one of its
/// iterators, copies the values, so an earlier reference to a value then refers to the old copy.
template <class Value>
class BidderMap {
  using Tree = std::map<AgentId, Value>;

 public:
  using key_type = AgentId;
  using mapped_type = Value;
  using value_type = std::pair<const AgentId, Value>;
  using size_type = std::size_t;
  using difference_type = std::ptrdiff_t;
  using reference = value_type&;
  using const_reference = const value_type&;
  using key_compare = typename Tree::key_compare;
  using node_type = typename Tree::node_type;
  using iterator = typename BidderPages<Value>::template Iterator<value_type>;
  using const_iterator = typename BidderPages<Value>::template Iterator<const value_type>;
  using reverse_iterator = std::reverse_iterator<iterator>;
  using const_reverse_iterator = std::reverse_iterator<const_iterator>;

  BidderMap() = default;
  BidderMap(const Tree& entries) : BidderMap(entries.begin(), entries.end()) {}
  BidderMap(std::initializer_list<value_type> entries) { insert(entries); }
  template <class Iterator>
  BidderMap(Iterator first, Iterator last) {
    insert(first, last);
  }
  /// The reference lasts as long as this map. A change through either is visible through the other.
  operator Tree&() { return entries_.tree(); }
  operator const Tree&() const { return entries_.tree(); }

  iterator begin() { return entries_.first_from(0); }
  const_iterator begin() const { return entries_.first_from(0); }
  const_iterator cbegin() const { return begin(); }
  iterator end() { return entries_.end(); }
  const_iterator end() const { return entries_.end(); }
  const_iterator cend() const { return end(); }
  reverse_iterator rbegin() { return reverse_iterator(end()); }
  const_reverse_iterator rbegin() const { return const_reverse_iterator(end()); }
  const_reverse_iterator crbegin() const { return rbegin(); }
  reverse_iterator rend() { return reverse_iterator(begin()); }
  const_reverse_iterator rend() const { return const_reverse_iterator(begin()); }
  const_reverse_iterator crend() const { return rend(); }

  std::size_t size() const { return entries_.size(); }
  std::size_t max_size() const { return Tree().max_size(); }
  bool empty() const { return size() == 0; }
  key_compare key_comp() const { return {}; }
  auto value_comp() const { return Tree().value_comp(); }

  bool contains(AgentId bidder) const { return entries_.find(bidder) != entries_.end(); }
  std::size_t count(AgentId bidder) const { return contains(bidder) ? 1 : 0; }
  iterator find(AgentId bidder) { return entries_.find(bidder); }
  const_iterator find(AgentId bidder) const { return entries_.find(bidder); }
  iterator lower_bound(AgentId bidder) { return entries_.first_from(index(bidder)); }
  const_iterator lower_bound(AgentId bidder) const { return entries_.first_from(index(bidder)); }
  iterator upper_bound(AgentId bidder) { return entries_.first_from(std::uint64_t{index(bidder)} + 1); }
  const_iterator upper_bound(AgentId bidder) const { return entries_.first_from(std::uint64_t{index(bidder)} + 1); }
  auto equal_range(AgentId bidder) { return std::pair(lower_bound(bidder), upper_bound(bidder)); }
  auto equal_range(AgentId bidder) const { return std::pair(lower_bound(bidder), upper_bound(bidder)); }
  /// Throws std::out_of_range if the bidder has no entry.
  Value& at(AgentId bidder) { return existing_value(bidder); }
  const Value& at(AgentId bidder) const { return existing_value(bidder); }
  Value& operator[](AgentId bidder) { return try_emplace(bidder).first->second; }

  template <class... Arguments>
  std::pair<iterator, bool> try_emplace(AgentId bidder, Arguments&&... arguments) {
    return entries_.try_emplace(bidder, std::forward<Arguments>(arguments)...);
  }
  template <class... Arguments>
  iterator try_emplace(const_iterator /*hint*/, AgentId bidder, Arguments&&... arguments) {
    return try_emplace(bidder, std::forward<Arguments>(arguments)...).first;
  }
  std::pair<iterator, bool> emplace(AgentId bidder, Value value) { return try_emplace(bidder, std::move(value)); }
  template <class... Arguments>
  std::pair<iterator, bool> emplace(Arguments&&... arguments) {
    return insert(value_type(std::forward<Arguments>(arguments)...));
  }
  template <class... Arguments>
  iterator emplace_hint(const_iterator /*hint*/, Arguments&&... arguments) {
    return emplace(std::forward<Arguments>(arguments)...).first;
  }
  std::pair<iterator, bool> insert(value_type entry) { return try_emplace(entry.first, std::move(entry.second)); }
  iterator insert(const_iterator /*hint*/, value_type entry) { return insert(std::move(entry)).first; }
  template <class Iterator>
  void insert(Iterator first, Iterator last) {
    for (; first != last; ++first) emplace(*first);
  }
  void insert(std::initializer_list<value_type> entries) { insert(entries.begin(), entries.end()); }
  auto insert(node_type&& node) { return entries_.tree().insert(std::move(node)); }
  template <class Assigned>
  std::pair<iterator, bool> insert_or_assign(AgentId bidder, Assigned&& value) {
    const iterator found = find(bidder);
    if (found == end()) return try_emplace(bidder, std::forward<Assigned>(value));
    found->second = std::forward<Assigned>(value);
    return {found, false};
  }
  template <class Assigned>
  iterator insert_or_assign(const_iterator /*hint*/, AgentId bidder, Assigned&& value) {
    return insert_or_assign(bidder, std::forward<Assigned>(value)).first;
  }
  void merge(Tree& source) { entries_.tree().merge(source); }
  void merge(Tree&& source) { merge(source); }

  std::size_t erase(AgentId bidder) { return entries_.erase(bidder); }
  /// The position may also be an iterator of the std::map to which this map converts.
  template <std::bidirectional_iterator Position>
  iterator erase(Position position) {
    const AgentId bidder = position->first;
    erase(bidder);
    return upper_bound(bidder);
  }
  iterator erase(const_iterator first, const_iterator last) {
    while (first != last) erase(first++);
    return last == end() ? end() : find(last->first);
  }
  node_type extract(AgentId bidder) { return entries_.tree().extract(bidder); }
  node_type extract(const_iterator position) { return extract(position->first); }
  void clear() { entries_.clear(); }
  void swap(BidderMap& other) noexcept { std::swap(entries_, other.entries_); }
  void swap(Tree& other) { entries_.tree().swap(other); }

  friend bool operator==(const BidderMap& left, const BidderMap& right) { return std::ranges::equal(left, right); }
  friend auto operator<=>(const BidderMap& left, const BidderMap& right) {
    return std::lexicographical_compare_three_way(left.begin(), left.end(), right.begin(), right.end());
  }

 private:
  Value& existing_value(AgentId bidder) const {
    const iterator found = entries_.find(bidder);
    if (found == entries_.end()) throw std::out_of_range("BidderMap::at");
    return found->second;
  }

  BidderPages<Value> entries_;
};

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
};

struct Session {
  std::uint64_t number = 0;
  std::vector<AuctionTask> tasks;
  std::vector<TaskState> states;  ///< as tasks
  Time deadline;
  std::optional<Time> due;  ///< the latest of its tasks
  BidderMap<BidPtr> bids;   ///< that count; in rounds the last to arrive of each bidder
  PriceRounds rounds;       ///< where bidding goes on in rounds
  std::map<std::pair<AgentId, std::uint32_t>, BidPtr> said;  ///< then all bids, by bidder and round: one for each
  /// When bidding is over, those that are considered. Their `measured` and `parts` have moved to their events.
  std::vector<Evaluated> evaluated;
  std::string infeasible;           ///< who made the first that is not, and why it is not
  BidderMap<std::string> declined;  ///< why they did not bid, as they say
  BidderSet waiting;                ///< bidders who have not been told that they have lost, in ascending order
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
  bool scaled_to_one_second = false;  ///< Its terms have that scale for a completion that prefers it.

  std::size_t position(std::uint64_t task) const { return task - tasks.front().number; }
  /// By task, what was offered in sealed bids.
  std::vector<TaskOffers> offers() const;
  bool over() const;
  /// Why nobody of those `asked` has bid: the reasons that they gave, with how many gave each.
  std::string why_no_bids(std::size_t asked) const;
  /// That have declined for lack of room.
  std::size_t busy_bidders() const;
  /// True if each of these bidders has bid, has declined or is excluded.
  bool all_answered(const std::vector<AgentRange>& bidders) const;
  /// True unless the bidder has declined or is excluded. A bidder keeps room from the call on.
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

// Programs call these by their qualified names, so only overloads in `std` can serve them.
namespace std {

template <class Value, class Predicate>
size_t erase_if(conclave::BidderMap<Value>& map, Predicate predicate) {
  const size_t before = map.size();
  for (auto at = map.begin(); at != map.end();) at = predicate(*at) ? map.erase(at) : std::next(at);
  return before - map.size();
}

template <class Predicate>
size_t erase_if(conclave::BidderSet& set, Predicate predicate) {
  const size_t before = set.size();
  set.erase(std::remove_if(set.begin(), set.end(), predicate), set.end());
  return before - set.size();
}

}  // namespace std
