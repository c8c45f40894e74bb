// What the executor of a replica with `execution` reports to the trace, the results and the engine.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// A step has given blocks to the executor. The engine makes that step last until max(`decided`, `ready_at`) + `then`.
/// It is no Outbox::spend(), because the wait occupies no processor, and neither a pause nor a slow host lengthens it.
struct BlocksQueued : RecordOf<BlocksQueued> {
  static constexpr std::string_view kName = "blocks_queued";
  std::uint64_t sequence = 0;    ///< The slot of the last block.
  std::uint64_t unfinished = 0;  ///< The blocks that the step leaves to the executor, which are at most `lag`.

  // A trace does not have these members.
  Time ready_at{};
  Duration then{};
  /// The executor has finished all its blocks at max(`decided`, `free_at`) + `cost`.
  Time free_at{};
  Duration cost{};
  /// The engine sets it to the end of the step's own work, which a layer cannot know.
  mutable std::optional<Time> decided{};

  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("unfinished", self.unfinished);
  }
};

/// A step has done its own work, and waits for the blocks beyond its `lag`. Its other events follow that wait, so they
/// are missing if the run ends first.
struct ExecutorAwaited : RecordOf<ExecutorAwaited> {
  static constexpr std::string_view kName = "executor_awaited";
  Duration lasts{};
  static void fields(auto& self, auto& field) { field("lasts", self.lasts); }
};

/// The replica releases the results of a block. That is later than `ended` if it was paused or in a step.
struct BlockExecuted : RecordOf<BlockExecuted> {
  static constexpr std::string_view kName = "block_executed";
  std::uint64_t sequence = 0;
  Duration waited{};  ///< The time from the decision until the executor began the block.
  Duration took{};
  Time ended{};
  std::uint64_t released = 0;    ///< The replies and completions that have waited for it.
  std::uint64_t unfinished = 0;  ///< The later blocks that the executor has.
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("waited", self.waited);
    field("took", self.took);
    field("ended", self.ended);
    field("released", self.released);
    field("unfinished", self.unfinished);
  }
};

}  // namespace conclave
