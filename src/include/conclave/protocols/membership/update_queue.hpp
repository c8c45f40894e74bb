// The updates that a member still has to spread. Those sent least often go first, and among them the newest.
//
// A newer update about a member does not search for the one that it supersedes. The caller's `is_current` recognises
// superseded updates, and they are dropped when their turn comes.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "words/membership/messages.hpp"

namespace conclave {

class UpdateQueue {
 public:
  /// The count includes superseded updates.
  std::size_t size() const { return size_; }

  void add(const MemberUpdate& update) { put(update, 0); }

  /// Returns up to `count` updates for one message. Each leaves the queue with its `limit`-th transmission.
  template <class IsCurrent>
  std::vector<MemberUpdate> take(std::size_t count, std::uint32_t limit, const IsCurrent& is_current) {
    std::vector<MemberUpdate> taken;
    std::vector<std::uint32_t> transmissions;
    taken.reserve(std::min(count, size_));
    transmissions.reserve(taken.capacity());
    for (std::uint32_t sent = 0; sent < by_transmissions_.size() && size_ > 0; sent++) {
      std::vector<MemberUpdate>& updates = by_transmissions_[sent];
      for (; !updates.empty() && taken.size() < count; updates.pop_back(), size_--) {
        if (!is_current(updates.back())) continue;
        taken.push_back(updates.back());
        transmissions.push_back(sent + 1);
      }
      if (updates.empty() && updates.capacity() > count) updates.shrink_to_fit();
    }

    for (std::size_t i = taken.size(); i-- > 0;)
      if (transmissions[i] < limit) put(taken[i], transmissions[i]);
    return taken;
  }

  template <class IsCurrent>
  void drop_superseded(const IsCurrent& is_current) {
    for (std::vector<MemberUpdate>& updates : by_transmissions_)
      size_ -= std::erase_if(updates, [&](const MemberUpdate& update) { return !is_current(update); });
  }

 private:
  void put(const MemberUpdate& update, std::uint32_t transmissions) {
    if (transmissions >= by_transmissions_.size()) by_transmissions_.resize(transmissions + 1);
    by_transmissions_[transmissions].push_back(update);
    size_++;
  }

  std::vector<std::vector<MemberUpdate>> by_transmissions_;  ///< Each list has its newest update last.
  std::size_t size_ = 0;
};

}  // namespace conclave
