#include "protocols/delivery/total/atomic_log.hpp"

#include <algorithm>

namespace conclave::atomic {

void BundleLog::store(const BundlePtr& bundle) {
  if (!has(bundle->name())) stored_.emplace(bundle->name(), bundle);
}

BundlePtr BundleLog::find(const BundleName& name) const {
  const auto found = stored_.find(name);
  return found == stored_.end() ? nullptr : found->second;
}

bool BundleLog::has(const BundleName& name) const {
  const auto latest = latest_.find(name.author);
  return (latest != latest_.end() && name.number <= latest->second) || stored_.contains(name);
}

void BundleLog::decide(std::uint64_t index) {
  if (index > delivered_) decided_.push_back({index, {}, {}});
}

void BundleLog::assign(std::uint64_t index, const BundleName& name, const Digest& result) {
  if (!decided_.empty() && decided_.back().index == index) decided_.back() = {index, name, result};
}

std::optional<OrderedBundle> BundleLog::next() {
  for (; !decided_.empty() && decided_.front().index <= delivered_ + 1; decided_.pop_front()) {
    const Slot& slot = decided_.front();
    if (slot.index <= delivered_) continue;
    if (slot.name) {
      const BundlePtr bundle = find(*slot.name);
      if (!bundle) break;
      return OrderedBundle{slot.index, slot.result, bundle};
    }
    delivered_ = slot.index;
  }
  return std::nullopt;
}

void BundleLog::deliver(const OrderedBundle& ordered) {
  const BundleName name = ordered.bundle->name();
  // The replicas never execute a request after a later one of the same author.
  stored_.erase(stored_.lower_bound({name.author, 0}), stored_.upper_bound(name));
  latest_[name.author] = name.number;
  delivered_ = ordered.index;
  history_.push_back(ordered);
  if (history_.size() <= history_max_) return;
  floor_ = history_.front().index;
  history_.pop_front();
}

void BundleLog::advance_to(std::uint64_t index) {
  delivered_ = std::max(delivered_, index);
}

void BundleLog::skip_to(std::uint64_t index) {
  if (index <= delivered_) return;
  delivered_ = floor_ = index;
  history_.clear();
}

}  // namespace conclave::atomic
