// The downtimes of one agent, in the order of their starts. Periods can overlap, so their ends need not ascend. The log
// keeps the latest end up to each period, which does. So a binary search finds the periods around any time.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "core/assert.hpp"
#include "core/faults/downtime.hpp"

namespace conclave {

class DowntimeLog {
 public:
  /// Requires that no earlier entry starts later.
  void add(const Downtime& downtime) {
    all_.push_back(downtime);
    latest_ends_.emplace_back();
    index_entry(all_.size() - 1);
  }

  /// Requires an entry of this log that has lost no work, and a new value with the same start.
  void replace(const Downtime& entry, const Downtime& changed) {
    const auto position = static_cast<std::size_t>(&entry - all_.data());
    CONCLAVE_ASSERT(position < all_.size() && changed.window.from == entry.window.from);
    all_[position] = changed;
    index_entry(position);
  }

  std::span<const Downtime> all() const { return all_; }

  /// Consecutive entries, among which are all that end at `window.from` or later and whose cause began at
  /// `window.until` or earlier.
  std::span<const Downtime> around(TimeWindow window) const {
    const auto may_have_begun = [&](const Downtime& each) { return each.window.from - longest_lead_ <= window.until; };
    const std::span<const Downtime> later = all().subspan(ended_before(window.from));
    return {later.begin(), std::ranges::partition_point(later, may_have_begun)};
  }

  /// The latest end among the entries that around() skips for a window from this time; kStartOfRun without any.
  Time latest_end_before(Time time) const {
    const std::size_t count = ended_before(time);
    return count == 0 ? kStartOfRun : latest_ends_[count - 1];
  }

  /// True if an entry that has ended at this time or later has lost any work.
  bool has_lost_work_since(Time time) const { return latest_loss_ >= time; }
  /// True if such an entry has lost even the work that was started.
  bool has_lost_all_work_since(Time time) const { return latest_full_loss_ >= time; }

 private:
  /// The number of entries before the first one that ends at this time or later.
  std::size_t ended_before(Time time) const {
    return static_cast<std::size_t>(std::ranges::lower_bound(latest_ends_, time) - latest_ends_.begin());
  }

  void index_entry(std::size_t position) {
    const Downtime& entry = all_[position];
    longest_lead_ = std::max(longest_lead_, entry.window.from - entry.began);
    if (entry.work_kept != Downtime::WorkKept::all) latest_loss_ = std::max(latest_loss_, entry.window.until);
    if (entry.work_kept == Downtime::WorkKept::none)
      latest_full_loss_ = std::max(latest_full_loss_, entry.window.until);

    for (std::size_t i = position; i < all_.size(); i++)
      latest_ends_[i] = std::max(all_[i].window.until, i == 0 ? kStartOfRun : latest_ends_[i - 1]);
  }

  std::vector<Downtime> all_;
  std::vector<Time> latest_ends_;  ///< For each entry, the latest end of it and of those before it.
  Duration longest_lead_{};        ///< The most by which a cause began before its window.
  Time latest_loss_ = Time::min();
  Time latest_full_loss_ = Time::min();
};

}  // namespace conclave
