// The type of Session::waiting: bidders in ascending order, with the interfaces of both std::vector and std::set.
//
// It is a vector, so that the auctioneer can fill it and pass it to a multicast without an allocation for each bidder.
// An insertion or an erasure therefore invalidates iterators: write `at = erase(at)`, and not `erase(at++)`.
//
// Do not convert it to a set in the auctioneer, because it is slower from then on.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <functional>
#include <initializer_list>
#include <iterator>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "core/ids.hpp"

namespace conclave {

/// The functions of a set keep the order. Whoever uses those of the vector, such as push_back(), must keep it too.
class BidderSet : public std::vector<AgentId> {
  using Vector = std::vector<AgentId>;
  using Tree = std::set<AgentId>;

 public:
  using key_type = AgentId;
  using key_compare = std::less<AgentId>;
  using value_compare = key_compare;
  using node_type = Tree::node_type;

  BidderSet() = default;
  BidderSet(Vector ascending) : Vector(std::move(ascending)) {}
  BidderSet(const Tree& bidders) : Vector(bidders.begin(), bidders.end()) {}
  BidderSet(std::initializer_list<AgentId> bidders) { insert(bidders); }
  template <class Iterator>
  BidderSet(Iterator first, Iterator last) {
    insert(first, last);
  }
  BidderSet(const BidderSet& other) : Vector(other) {}
  BidderSet(BidderSet&& other) noexcept { swap(other); }
  BidderSet& operator=(BidderSet other) noexcept {
    swap(other);
    return *this;
  }
  ~BidderSet() = default;

  /// The reference lasts as long as this object. It shows the changes that the functions of a set make. Those that only
  /// a vector has, and std::erase_if, take effect there at the next conversion.
  operator const Tree&() const {
    if (!tree_) tree_ = std::make_unique<Tree>();
    update_tree();
    return *tree_;
  }

  bool contains(AgentId bidder) const { return std::binary_search(begin(), end(), bidder); }
  std::size_t count(AgentId bidder) const { return contains(bidder) ? 1 : 0; }
  iterator find(AgentId bidder) { return contains(bidder) ? lower_bound(bidder) : end(); }
  const_iterator find(AgentId bidder) const { return contains(bidder) ? lower_bound(bidder) : end(); }
  iterator lower_bound(AgentId bidder) { return std::lower_bound(begin(), end(), bidder); }
  const_iterator lower_bound(AgentId bidder) const { return std::lower_bound(begin(), end(), bidder); }
  iterator upper_bound(AgentId bidder) { return std::upper_bound(begin(), end(), bidder); }
  const_iterator upper_bound(AgentId bidder) const { return std::upper_bound(begin(), end(), bidder); }
  auto equal_range(AgentId bidder) { return std::equal_range(begin(), end(), bidder); }
  auto equal_range(AgentId bidder) const { return std::equal_range(begin(), end(), bidder); }
  key_compare key_comp() const { return {}; }
  value_compare value_comp() const { return {}; }

  using Vector::emplace;
  using Vector::insert;
  std::pair<iterator, bool> insert(AgentId bidder) {
    if (contains(bidder)) return {lower_bound(bidder), false};
    if (tree_) tree_->insert(bidder);
    return {Vector::insert(lower_bound(bidder), bidder), true};
  }
  /// The position is only a hint, as for a set. These two hide the functions of the vector.
  iterator insert(const_iterator /*hint*/, const AgentId& bidder) { return insert(bidder).first; }
  iterator insert(const_iterator /*hint*/, AgentId&& bidder) { return insert(bidder).first; }
  template <class Iterator>
  void insert(Iterator first, Iterator last) {
    for (; first != last; ++first) insert(*first);
  }
  void insert(std::initializer_list<AgentId> bidders) { insert(bidders.begin(), bidders.end()); }
  std::pair<iterator, bool> emplace(AgentId bidder) { return insert(bidder); }
  iterator emplace_hint(const_iterator /*hint*/, AgentId bidder) { return insert(bidder).first; }
  /// Takes the bidders of another set that are not in this one.
  template <class Set>
  void merge(Set&& source) {
    for (auto at = source.begin(); at != source.end();) at = insert(*at).second ? source.erase(at) : std::next(at);
  }

  iterator erase(const_iterator first, const_iterator last) {
    const auto next = Vector::erase(first, last);
    update_tree();
    return next;
  }
  iterator erase(const_iterator at) { return erase(at, at + 1); }
  std::size_t erase(AgentId bidder) {
    if (!contains(bidder)) return 0;
    erase(lower_bound(bidder));
    return 1;
  }
  node_type extract(AgentId bidder) { return erase(bidder) > 0 ? Tree{bidder}.extract(bidder) : node_type(); }
  node_type extract(const_iterator at) { return extract(*at); }
  void clear() { erase(begin(), end()); }

  using Vector::swap;
  void swap(BidderSet& other) noexcept {
    Vector::swap(other);
    update_tree();
    other.update_tree();
  }
  void swap(Tree& other) { *this = std::exchange(other, Tree(begin(), end())); }

  /// These are templates so that a comparison with a vector, or with another BidderSet, remains that of two vectors.
  template <std::same_as<Tree> Set>
  friend bool operator==(const BidderSet& left, const Set& right) {
    return std::ranges::equal(left, right);
  }
  template <std::same_as<Tree> Set>
  friend auto operator<=>(const BidderSet& left, const Set& right) {
    return std::lexicographical_compare_three_way(left.begin(), left.end(), right.begin(), right.end());
  }

 private:
  /// Changes only the bidders that differ, so that iterators to the others stay valid.
  void update_tree() const {
    if (!tree_) return;
    std::erase_if(*tree_, [this](AgentId bidder) { return !contains(bidder); });
    tree_->insert(begin(), end());
  }

  /// The copy that conversions return. It is null until the first one.
  mutable std::unique_ptr<Tree> tree_;
};

}  // namespace conclave
