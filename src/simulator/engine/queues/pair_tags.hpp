// The tags of one sender's pairs at its own link, as runs of receivers that have the same. So a broadcast costs as much
// as one copy, and as much as three after a message to a single receiver.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "simulator/engine/queues/fair_link.hpp"

namespace conclave {

class PairTags {
 public:
  /// The receivers from `first` up to and excluding `end`.
  struct Run {
    std::uint32_t first;
    std::uint32_t end;
    FairLink::Tag tag;

    bool operator==(const Run&) const = default;
  };

  void clear() { runs_.clear(); }

  /// Returns 0 for a receiver without a tag.
  FairLink::Tag of(std::uint32_t receiver) const {
    const auto run = std::ranges::upper_bound(runs_, receiver, {}, &Run::end);
    return run != runs_.end() && run->first <= receiver ? run->tag : 0;
  }

  /// Replaces `found` by the fewest runs that cover a range. Tags below that of the range count as equal to it.
  void find(const Run& range, std::vector<Run>& found) const {
    found.clear();
    auto run = std::ranges::upper_bound(runs_, range.first, {}, &Run::end);
    for (std::uint32_t first = range.first; first < range.end; first = found.back().end) {
      Run next{first, range.end, range.tag};
      if (run != runs_.end() && run->first <= first) {
        next = {first, std::min(run->end, range.end), std::max(run->tag, range.tag)};
        ++run;
      } else if (run != runs_.end()) {
        next.end = std::min(run->first, range.end);
      }

      if (!found.empty() && found.back().tag == next.tag) {
        found.back().end = next.end;
      } else {
        found.push_back(next);
      }
    }
  }

  void set(const Run& wanted) {
    auto first = std::ranges::upper_bound(runs_, wanted.first, {}, &Run::end);
    if (first != runs_.end() && first->first < wanted.first) {
      first = runs_.insert(first, {first->first, wanted.first, first->tag}) + 1;
      first->first = wanted.first;
    }

    auto end = first;
    while (end != runs_.end() && end->end <= wanted.end) ++end;
    if (end != runs_.end()) end->first = std::max(end->first, wanted.end);

    if (first == end) {
      runs_.insert(first, wanted);
    } else {
      *first = wanted;
      runs_.erase(first + 1, end);
    }
  }

 private:
  std::vector<Run> runs_;  ///< They ascend, and do not overlap.
};

}  // namespace conclave
