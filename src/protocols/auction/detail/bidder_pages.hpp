// The storage of a BidderMap (session.hpp), which supplies the interface of std::map.
//
// Consecutive agents share a page with one slot for each of them. So a bid needs no allocation of its own, and an entry
// keeps its address until it is erased, as in a std::map.
//
// A caller that needs a reference to a real std::map gets one from tree(). That tree holds the entries from then on, so
// the reference shows all later changes. The auctioneer never asks for it.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/ids.hpp"

namespace conclave {

template <class Value>
class BidderPages {
 public:
  using Tree = std::map<AgentId, Value>;
  using Entry = typename Tree::value_type;

 private:
  using Slot = std::optional<Entry>;
  /// A key is the index of a bidder. This one follows all of them.
  static constexpr std::uint64_t kEndKey = std::uint64_t{1} << 32;

 public:
  /// Visits the entries in ascending order of their bidders. It stays valid when the entries move to the tree.
  template <class Visited>
  class Iterator {
   public:
    using iterator_category = std::bidirectional_iterator_tag;
    using value_type = Entry;
    using difference_type = std::ptrdiff_t;
    using pointer = Visited*;
    using reference = Visited&;

    Iterator() = default;
    template <class Other>
    requires(std::is_const_v<Visited> && !std::is_const_v<Other>) Iterator(const Iterator<Other>& other)
        : Iterator(other.owner_, other.key_, other.slot_) {}
    operator typename Tree::const_iterator() const { return in_tree(); }
    operator typename Tree::iterator() const requires(!std::is_const_v<Visited>) { return in_tree(); }

    reference operator*() const { return owner_->uses_tree_ ? *in_tree() : **slot_; }
    pointer operator->() const { return &**this; }
    Iterator& operator++() {
      for (key_++; !owner_->uses_tree_ && key_ % kPageAgents != 0; key_++)
        if (*++slot_) return *this;
      return *this = owner_->first_from(key_);
    }
    Iterator& operator--() { return *this = owner_->last_before(key_); }
    Iterator operator++(int) {
      const Iterator before = *this;
      ++*this;
      return before;
    }
    Iterator operator--(int) { return std::exchange(*this, owner_->last_before(key_)); }
    template <class Other>
    bool operator==(const Iterator<Other>& other) const {
      return key_ == other.key_;
    }

   private:
    friend BidderPages;
    template <class Other>
    friend class Iterator;

    Iterator(const BidderPages* owner, std::uint64_t key, Slot* slot) : owner_(owner), key_(key), slot_(slot) {}
    typename Tree::iterator in_tree() const {
      return key_ == kEndKey ? owner_->tree().end() : owner_->tree().find(agent(key_));
    }

    const BidderPages* owner_ = nullptr;
    std::uint64_t key_ = kEndKey;
    /// The entry's slot. It has no meaning at the end, or once the tree holds the entries.
    Slot* slot_ = nullptr;
  };
  using Position = Iterator<Entry>;

  BidderPages() = default;
  BidderPages(const BidderPages& other) {
    for (Position at = other.first_from(0); at != other.end(); ++at) try_emplace(at->first, at->second);
  }
  BidderPages(BidderPages&& other) noexcept { *this = std::move(other); }
  BidderPages& operator=(const BidderPages& other) { return *this = BidderPages(other); }
  /// A reference from tree() stays valid, and shows the new entries.
  BidderPages& operator=(BidderPages&& other) noexcept {
    if (uses_tree_ || other.uses_tree_) {
      tree() = std::exchange(other.tree(), {});
    } else {
      pages_ = std::exchange(other.pages_, {});
      paged_entries_ = std::exchange(other.paged_entries_, 0);
    }
    return *this;
  }
  ~BidderPages() = default;

  std::size_t size() const { return uses_tree_ ? tree_.size() : paged_entries_; }
  Position end() const { return {this, kEndKey, nullptr}; }
  Position find(AgentId bidder) const {
    if (uses_tree_) return position_in_tree(tree_.find(bidder));
    const auto page = page_from(index(bidder));
    if (page == pages_.end() || page->first_key > index(bidder)) return end();
    Slot& slot = page->slot(index(bidder));
    return slot ? Position(this, index(bidder), &slot) : end();
  }
  /// The first entry whose key is at least `key`, or end().
  Position first_from(std::uint64_t key) const {
    if (key >= kEndKey) return end();
    if (uses_tree_) return position_in_tree(tree_.lower_bound(agent(key)));
    for (auto page = page_from(key); page != pages_.end(); ++page)
      for (key = std::max(key, page->first_key); key < page->first_key + kPageAgents; key++)
        if (page->slot(key)) return {this, key, &page->slot(key)};
    return end();
  }

  /// Constructs a value from the arguments unless the bidder has an entry. The flag tells whether it has done so.
  template <class... Arguments>
  std::pair<Position, bool> try_emplace(AgentId bidder, Arguments&&... arguments) {
    if (uses_tree_) {
      const auto [at, is_new] = tree_.try_emplace(bidder, std::forward<Arguments>(arguments)...);
      return {position_in_tree(at), is_new};
    }
    auto page = page_from(index(bidder));
    if (page == pages_.end() || page->first_key > index(bidder))
      page =
          pages_.insert(page, {index(bidder) - index(bidder) % kPageAgents, std::make_unique_for_overwrite<Slots>()});
    Slot& slot = page->slot(index(bidder));
    const bool is_new = !slot;
    if (is_new)
      slot.emplace(std::piecewise_construct, std::forward_as_tuple(bidder),
                   std::forward_as_tuple(std::forward<Arguments>(arguments)...));
    paged_entries_ += is_new;
    return {Position(this, index(bidder), &slot), is_new};
  }
  /// Returns the number of erased entries.
  std::size_t erase(AgentId bidder) {
    if (uses_tree_) return tree_.erase(bidder);
    const Position found = find(bidder);
    if (found == end()) return 0;
    CONCLAVE_ASSERT(paged_entries_ > 0);
    found.slot_->reset();
    paged_entries_--;
    return 1;
  }
  void clear() {
    pages_.clear();
    paged_entries_ = 0;
    tree_.clear();
  }

  /// The first call copies the entries. The pages are kept, so that an earlier reference to an entry does not dangle.
  Tree& tree() const {
    if (uses_tree_) return tree_;
    for (const Page& page : pages_)
      for (const Slot& slot : *page.slots)
        if (slot) tree_.insert(tree_.end(), *slot);
    CONCLAVE_ASSERT(tree_.size() == paged_entries_);
    uses_tree_ = true;
    return tree_;
  }

 private:
  static constexpr std::uint64_t kPageAgents = 32;
  using Slots = std::array<Slot, kPageAgents>;
  struct Page {
    std::uint64_t first_key = 0;
    std::unique_ptr<Slots> slots;
    Slot& slot(std::uint64_t key) const { return (*slots)[key % kPageAgents]; }
  };

  /// The page of this key if it exists, and otherwise the next one.
  auto page_from(std::uint64_t key) const {
    return std::ranges::lower_bound(pages_, key - key % kPageAgents, {}, &Page::first_key);
  }
  Position position_in_tree(typename Tree::iterator at) const {
    return at == tree_.end() ? end() : Position(this, index(at->first), nullptr);
  }
  /// The last entry whose key is below `key`, or end().
  Position last_before(std::uint64_t key) const {
    if (uses_tree_) {
      const auto next = key == kEndKey ? tree_.end() : tree_.lower_bound(agent(key));
      return next == tree_.begin() ? end() : position_in_tree(std::prev(next));
    }
    for (auto page = std::reverse_iterator(page_from(key + kPageAgents)); page != pages_.rend(); ++page)
      for (key = std::min(key, page->first_key + kPageAgents); key > page->first_key; key--)
        if (page->slot(key - 1)) return {this, key - 1, &page->slot(key - 1)};
    return end();
  }

  /// The pages in ascending order of their keys.
  std::vector<Page> pages_;
  std::size_t paged_entries_ = 0;
  mutable bool uses_tree_ = false;
  mutable Tree tree_;
};

}  // namespace conclave
