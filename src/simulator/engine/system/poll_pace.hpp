// Lets a command keep its run responsive when single steps are slow. It changes no event of a run that is not
// interrupted. Like the signal that it serves, it applies to the whole process.
#pragma once

#include <atomic>
#include <cstdint>

namespace conclave {

struct PollPace {
  /// Searches count the polls to limit their events, so they rely on this number.
  static constexpr std::uint64_t kUsualEntries = 4096;

  /// The queue entries between two polls of the exact executor: a power of two, and at most kUsualEntries.
  inline static std::uint64_t entries = kUsualEntries;

  /// The windowed executor polls only between windows. Once `*interrupt` is set, each of its threads asks `is_overdue`
  /// before the next agent, and leaves the window unfinished if that is true. Set both or neither.
  inline static const std::atomic<bool>* interrupt = nullptr;
  inline static bool (*is_overdue)() = nullptr;

  static bool abandons_window() { return interrupt && interrupt->load(std::memory_order_relaxed) && is_overdue(); }
};

}  // namespace conclave
