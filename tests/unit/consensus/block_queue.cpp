// The queue of a replica's executor.

#include "protocols/consensus/block_queue.hpp"

#include <doctest/doctest.h>

#include <chrono>

namespace conclave {
namespace {

constexpr Duration kBlockCost = std::chrono::milliseconds(100);

Time queue_time(int milliseconds) {
  return Time(std::chrono::milliseconds(milliseconds));
}

TEST_CASE("a block begins at its decision, or when the previous one ends") {
  BlockQueue blocks;
  for (const int decided : {10, 50, 400}) {
    blocks.add({blocks.size() + 1, 1}, kBlockCost);
    blocks.schedule(queue_time(decided));
  }

  CHECK(blocks.take_first().end == queue_time(110));
  CHECK(blocks.take_first().end == queue_time(210));
  CHECK(blocks.take_first().end == queue_time(500));
  CHECK(blocks.empty());
}

TEST_CASE("a step waits until only `lag` blocks are unfinished") {
  BlockQueue blocks;
  blocks.add({1, 1}, kBlockCost);
  blocks.schedule(queue_time(10));
  blocks.add({2, 1}, kBlockCost);
  blocks.add({3, 1}, kBlockCost);
  blocks.enlarge_last({3, 2}, kBlockCost);
  const auto wait = [&](std::size_t lag) { return blocks.wait_for_lag(lag).value_or(BlockQueue::Wait()); };

  CHECK(!blocks.wait_for_lag(3));
  CHECK((wait(2).ready_at == queue_time(110) && wait(2).then == Duration::zero()));
  CHECK((wait(1).ready_at == queue_time(110) && wait(1).then == kBlockCost));
  CHECK((wait(0).ready_at == queue_time(110) && wait(0).then == 3 * kBlockCost));
}

TEST_CASE("after a crash, blocks begin again and keep only their completions") {
  BlockQueue blocks;
  blocks.add({1, 1}, kBlockCost);
  blocks.hold_reply(CancelTimer{});
  blocks.hold_completion(CancelTimer{});
  blocks.schedule(queue_time(10));

  blocks.begin_again();
  blocks.schedule(queue_time(60));
  const BlockQueue::Block block = blocks.take_first();
  CHECK(block.end == queue_time(160));
  CHECK(block.replies.empty());
  CHECK(block.completions.size() == 1);
}

}  // namespace
}  // namespace conclave
