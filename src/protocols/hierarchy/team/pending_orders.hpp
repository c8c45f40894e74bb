// Orders that a manager has assigned but not sent, because its link is full, or their input or the order that they
// follow is still in transit to the same subordinate. They leave in the order of assignment. An order is examined again
// only if something that it depends on has changed, so the end of a transfer does not cost a pass over all of them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

class PendingOrders {
 public:
  enum class Status { gone, waits_for_link, waits_for_input };

  /// `bytes` is the size of the data that will go with the order.
  void add(AgentId to, const OrderPtr& order, std::uint64_t bytes) {
    entries_.emplace_hint(entries_.end(), ++last_, Entry{to, order, bytes});
    changed_.insert(changed_.end(), last_);
    bytes_ += bytes;
  }
  std::uint64_t bytes() const { return bytes_; }

  /// Call when the subordinate's order for this task, or its copy of this task's result, has changed.
  void invalidate(AgentId to, TaskName name) {
    for (auto each = dependants_.lower_bound({to, name, 0});
         each != dependants_.end() && std::get<0>(*each) == to && std::get<1>(*each) == name; ++each)
      changed_.insert(std::get<2>(*each));
  }
  void invalidate_all() {
    for (const auto& [id, entry] : entries_) changed_.insert(id);
  }

  /// Calls `try_send(to, name)`, which returns a Status, for each order that may be able to leave. `link_free()` says
  /// whether the link has room for another transfer.
  template <class LinkFree, class TrySend>
  void drain(const LinkFree& link_free, const TrySend& try_send) {
    for (std::uint64_t id = next(0, link_free()); id != kNone; id = next(id, link_free())) {
      Entry& entry = entries_.at(id);
      const Status status = try_send(entry.to, entry.order->name);
      changed_.erase(id);
      if (status == Status::waits_for_link) {
        for_link_.insert(id);
      } else {
        for_link_.erase(id);
      }

      if (entry.indexed == (status == Status::gone)) toggle_index(id, entry);
      if (status != Status::gone) continue;
      bytes_ -= entry.bytes;
      entries_.erase(id);
    }
  }

 private:
  static constexpr std::uint64_t kNone = UINT64_MAX;
  struct Entry {
    AgentId to;
    OrderPtr order;
    std::uint64_t bytes = 0;
    /// True if the order is in `dependants_`. Most orders leave at once, and never get there.
    bool indexed = false;
  };

  std::uint64_t next(std::uint64_t after, bool link_free) const {
    const auto first_in = [after](const std::set<std::uint64_t>& ids) {
      const auto found = ids.upper_bound(after);
      return found == ids.end() ? kNone : *found;
    };
    return std::min(first_in(changed_), link_free ? first_in(for_link_) : kNone);
  }

  void toggle_index(std::uint64_t id, Entry& entry) {
    entry.indexed = !entry.indexed;
    const auto apply = [&](std::uint32_t task) {
      const std::tuple key(entry.to, TaskName{entry.order->name.job, task}, id);
      if (entry.indexed) {
        dependants_.insert(key);
      } else {
        dependants_.erase(key);
      }
    };
    apply(entry.order->name.task);
    if (const std::uint32_t before = entry.order->follows().task; before != kNoTask) apply(before);
    for (const std::uint32_t input : entry.order->task.after) apply(input);
  }

  /// The pending orders, numbered in the order of their assignment.
  std::map<std::uint64_t, Entry> entries_;
  std::set<std::uint64_t> changed_;
  std::set<std::uint64_t> for_link_;
  std::set<std::tuple<AgentId, TaskName, std::uint64_t>> dependants_;
  std::uint64_t last_ = 0;
  std::uint64_t bytes_ = 0;
};

}  // namespace conclave
