// The decided blocks that a replica's executor has not finished, with the results that wait for them.
//
// The executor takes the blocks in order: end = max(decision, previous end) + cost. A step learns only afterwards when
// it has ended, so a block is new at first, and gets its times from schedule().
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/hosting/applied_position.hpp"
#include "core/outbox.hpp"
#include "core/time.hpp"

namespace conclave {

class BlockQueue {
 public:
  struct Block {
    AppliedPosition through{};  ///< The position of its last request.
    Duration cost{};
    Time decided{};
    Time end{};
    std::vector<Effect> replies{};
    std::vector<Effect> completions{};  ///< The events that end the replica's own work.
  };
  /// A wait that ends at max(`ready_at`, the decision of the new blocks) + `then`.
  struct Wait {
    Time ready_at{};
    Duration then{};
  };

  bool empty() const { return blocks_.empty(); }
  std::size_t size() const { return blocks_.size(); }
  /// Both require a block.
  const Block& first() const { return blocks_.front(); }
  const Block& last() const { return blocks_.back(); }

  void add(AppliedPosition through, Duration cost) { blocks_.push_back({.through = through, .cost = cost}); }
  /// Adds a request to the last block, which must be new.
  void enlarge_last(AppliedPosition through, Duration cost) {
    CONCLAVE_ASSERT(scheduled_ < blocks_.size());
    blocks_.back().through = through;
    blocks_.back().cost = std::min(blocks_.back().cost + cost, kLongestDuration);
  }
  /// Both require a block, and make the effect wait for all present ones.
  void hold_reply(const Effect& reply) { blocks_.back().replies.push_back(reply); }
  void hold_completion(const Effect& event) { blocks_.back().completions.push_back(event); }

  /// Gives the new blocks their times.
  void schedule(Time decided) {
    for (; scheduled_ < blocks_.size(); scheduled_++) {
      Block& block = blocks_[scheduled_];
      block.decided = decided;
      block.end = std::min(std::max(decided, free_at_) + block.cost, kFarFuture);
      free_at_ = block.end;
    }
  }

  /// Returns the wait until only `lag` blocks are unfinished; nothing if there are no more than that.
  std::optional<Wait> wait_for_lag(std::size_t lag) const {
    if (blocks_.size() <= lag) return std::nullopt;
    const std::size_t awaited = blocks_.size() - lag;
    if (awaited <= scheduled_) return Wait{.ready_at = blocks_[awaited - 1].end};

    Wait wait{.ready_at = free_at_};
    for (std::size_t i = scheduled_; i < awaited; i++)
      wait.then = std::min(wait.then + blocks_[i].cost, kLongestDuration);
    return wait;
  }

  /// Removes the first block, which must be scheduled.
  Block take_first() {
    CONCLAVE_ASSERT(scheduled_ > 0);
    Block block = std::move(blocks_.front());
    blocks_.pop_front();
    scheduled_--;
    return block;
  }

  /// After a crash that has kept the memory, all blocks are new again. Their replies are lost.
  void begin_again() {
    for (Block& block : blocks_) block.replies.clear();
    scheduled_ = 0;
    free_at_ = kStartOfRun;
  }

 private:
  std::deque<Block> blocks_;
  std::size_t scheduled_ = 0;  ///< This many blocks at the front have their times.
  Time free_at_{};             ///< The end of the last scheduled block.
};

}  // namespace conclave
