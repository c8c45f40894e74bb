#include "simulator/engine/tcp/stream_ranges.hpp"

#include <algorithm>
#include <iterator>

#include "core/assert.hpp"

namespace conclave {

void StreamRanges::add(StreamRange range) {
  if (range.size() == 0) return;
  bytes_ += range.size();

  auto next = ends_.lower_bound(range.first);
  if (next != ends_.end() && next->first == range.end) {
    range.end = next->second;
    next = ends_.erase(next);
  }

  if (next != ends_.begin() && std::prev(next)->second == range.first) {
    std::prev(next)->second = range.end;
  } else {
    ends_.emplace_hint(next, range.first, range.end);
  }
}

void StreamRanges::remove(StreamRange range) {
  if (range.size() == 0) return;
  const auto next = ends_.upper_bound(range.first);
  CONCLAVE_ASSERT(next != ends_.begin() && std::prev(next)->second >= range.end);
  const auto holder = std::prev(next);

  bytes_ -= range.size();
  if (holder->second > range.end) ends_.emplace_hint(next, range.end, holder->second);
  holder->second = range.first;
  if (holder->first == range.first) ends_.erase(holder);
}

void StreamRanges::subtract(StreamRange range) {
  while (range.size() > 0) {
    const auto next = ends_.lower_bound(range.end);
    if (next == ends_.begin() || std::prev(next)->second <= range.first) return;
    const auto [first, end] = *std::prev(next);
    remove({std::max(first, range.first), std::min(end, range.end)});
  }
}

}  // namespace conclave
