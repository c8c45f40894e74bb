// What is still to happen at a worker's agents: a diary with a page for each window. An entry is written once, at the
// end of its page, and read once, when the window has come. So no agent needs a queue of its own, and what thousands of
// agents send to each other is written one after the other in memory, not all over it.
//
// Windows are counted in epochs. Those of this epoch and the next have pages, which lie in a ring; what is further off
// waits in a list for its epoch, so that few entries far apart take little memory and time.
//
// A heap for each agent would be accessed in random order, which costs four or five cache misses for every message
// with 100,000 agents. The price is that no entry is removed early: a timer that is reset moves from page to page, and
// a cancelled timer is still visited once.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "simulator/engine/event_queue.hpp"

namespace conclave {

/// Items in the order in which they were written, in blocks that come from a store and go back to it: nothing is copied
/// when it grows, and memory that was touched once is touched again.
template <class Item, std::size_t kItems = 128>
class Blocks {
 public:
  /// Gets blocks from the system more and more at a time: a large piece of memory is quicker to have than its parts.
  class Store {
   public:
    Item* take() {
      if (spare_.empty()) grow();
      Item* block = spare_.back();
      spare_.pop_back();
      return block;
    }
    void give_back(Item* block) {
      spare_.push_back(block);
      if (spare_.size() == made_ && made_ > kGrowthMost) *this = {};  // after a rush others need the memory
    }

   private:
    static constexpr std::size_t kGrowthMost = 1024;
    void grow() {
      made_ += growth_;
      pieces_.push_back(std::make_unique<Item[]>(growth_ * kItems));
      for (std::size_t i = growth_; i-- > 0;) spare_.push_back(pieces_.back().get() + i * kItems);
      growth_ = std::min(2 * growth_, kGrowthMost);
    }
    std::vector<std::unique_ptr<Item[]>> pieces_;
    std::vector<Item*> spare_;
    std::size_t made_ = 0;    ///< blocks in all pieces
    std::size_t growth_ = 1;  ///< in the next one
  };

  std::size_t size() const { return blocks_.size() * kItems - static_cast<std::size_t>(end_ - free_); }
  Item& operator[](std::size_t i) { return blocks_[i / kItems][i % kItems]; }
  const Item& operator[](std::size_t i) const { return blocks_[i / kItems][i % kItems]; }

  /// The last one. Requires that there is one, and that nothing was forgotten since.
  const Item& back() const { return free_[-1]; }

  /// One more item, to be assigned to: what it holds is of no meaning.
  Item& add(Store& store) {
    if (free_ == end_) grow(store);
    __builtin_prefetch(free_ + kFetchedAhead, 1);  // many of these grow by turns
    return *free_++;
  }
  /// Gives back the blocks before that of item `i`, which then counts from the first that is left. Returns how many
  /// items are gone. Requires i < size().
  std::size_t forget_before(std::size_t i, Store& store) {
    const auto first_kept = blocks_.begin() + static_cast<std::ptrdiff_t>(i / kItems);
    for (auto block = blocks_.begin(); block != first_kept; ++block) store.give_back(*block);
    blocks_.erase(blocks_.begin(), first_kept);
    return i / kItems * kItems;
  }
  void clear(Store& store) {
    for (Item* block : blocks_) store.give_back(block);
    blocks_.clear();
    free_ = end_ = nullptr;
  }

 private:
  static constexpr std::ptrdiff_t kFetchedAhead = 4;

  [[gnu::noinline]] void grow(Store& store) {
    blocks_.push_back(store.take());
    free_ = blocks_.back();
    end_ = free_ + kItems;
  }

  std::vector<Item*> blocks_;
  Item* free_ = nullptr;  ///< what is left of the last block
  Item* end_ = nullptr;
};

/// What happens in one window, in no order.
using Page = Blocks<QueueEntry>;

/// Sorts by the upper halves, which are ranks below `agents`; equal ones stay in their order if they ascend.
void sort_by_rank(std::vector<std::uint64_t>& order, std::uint32_t agents, std::vector<std::uint64_t>& scratch);

/// Positions of a page's entries, ascending by agent: each with its agent's rank in the upper half. `scratch` is kept
/// by the caller for its capacity. Requires that all agents are of the range.
template <class Entry, std::size_t kItems>
void order_by_agent(const Blocks<Entry, kItems>& entries, AgentRange agents, std::vector<std::uint64_t>& order,
                    std::vector<std::uint64_t>& scratch) {
  order.resize(entries.size());
  for (std::size_t i = 0; i < entries.size(); i++) order[i] = std::uint64_t{agents.rank(entries[i].agent)} << 32 | i;
  sort_by_rank(order, agents.count, scratch);
}

class Agenda {
 public:
  explicit Agenda(AgentRange agents)
      : agents_(agents), part_(std::max(kPartLeast, (agents.count + kPartsMost - 1) / kPartsMost)) {}

  /// Requires window >= next().
  [[gnu::always_inline]] void add(std::int64_t window, const QueueEntry& entry) { room(window, entry.agent) = entry; }
  /// The same for an entry that is to be written where this says, before anything else is added.
  [[gnu::always_inline]] QueueEntry& room(std::int64_t window, AgentId agent) {
    return is_near(window) ? page(window, agent).add(entries_) : far_room(window);
  }

  /// The first window that has a page with something on it.
  std::optional<std::int64_t> first() const;

  /// Begins with a window. Requires first() >= window >= next(), and that there is nothing left of the one before.
  void turn(std::int64_t window);
  /// Exchanges a page that has been dealt with for the next one of the window, and says whose it is: one page is all
  /// agents', several are of some agents each, in ascending order. Nothing if there is no more; then the page is empty.
  std::optional<AgentRange> take(Page& page);

  /// Windows before this one have been dealt with.
  std::int64_t next() const { return next_; }

 private:
  static constexpr std::int64_t kEpoch = 1024;
  static constexpr std::int64_t kNear = 2 * kEpoch;
  static constexpr std::uint64_t bit(std::int64_t window) { return std::uint64_t{1} << (window % 64); }

  /// A page with more than this on it is divided among the agents: what some of them have to do then stays in the cache
  /// while it is done, and its room can be written on again at once.
  static constexpr std::size_t kPageMost = 1 << 14;
  static constexpr std::uint32_t kPartLeast = 1024, kPartsMost = 128;

  /// What happens in one window.
  struct Leaf {
    Page page;                ///< empty if there are parts
    std::vector<Page> parts;  ///< none, or by rank of the agent, part_ agents each
  };

  bool is_near(std::int64_t window) const { return window < (epoch_ + 2) * kEpoch; }
  /// Where to write what happens at an agent. Requires is_near(window).
  [[gnu::always_inline]] Page& page(std::int64_t window, AgentId agent) {
    written_[static_cast<std::size_t>(window) % kNear / 64] |= bit(window);
    Leaf& leaf = near_[static_cast<std::size_t>(window) % kNear];
    if (leaf.parts.empty()) [[likely]] {
      if (agents_.count <= part_ || leaf.page.size() < kPageMost) [[likely]]
        return leaf.page;
      divide(leaf);
    }
    return leaf.parts[agents_.rank(agent) / part_];
  }
  void divide(Leaf& leaf);
  void enter(std::int64_t epoch);

  /// What is to happen in an epoch without pages.
  struct Epoch {
    struct Entry {
      std::int64_t window;
      QueueEntry entry;
    };
    std::int64_t first;
    std::vector<Entry> entries;
  };
  QueueEntry& far_room(std::int64_t window);

  const AgentRange agents_;
  const std::uint32_t part_;  ///< agents that share a page when it is divided
  std::int64_t next_ = 0;
  std::int64_t epoch_ = 0;                           ///< of the window that was dealt with last
  std::array<Leaf, kNear> near_;                     ///< by window, modulo
  std::array<std::uint64_t, kNear / 64> written_{};  ///< a bit for each of them
  Leaf current_;                                     ///< of the window that is being dealt with
  std::size_t taken_ = 0;                            ///< pages of it
  std::map<std::int64_t, Epoch> far_;
  Blocks<QueueEntry>::Store entries_;
};

}  // namespace conclave
