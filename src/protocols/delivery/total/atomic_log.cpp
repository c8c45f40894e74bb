#include "protocols/delivery/total/atomic_log.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave::atomic {

void BundleLog::store(const BundlePtr& bundle) {
  if (!has(bundle->name())) stored_.emplace(bundle->name(), bundle);
}

BundlePtr BundleLog::find(const BundleName& name) const {
  if (const auto stored = stored_.find(name); stored != stored_.end()) return stored->second;
  const auto author = history_by_author_.find(name.author);
  if (author == history_by_author_.end()) return nullptr;
  const auto found = std::ranges::lower_bound(author->second, name.number, {}, &Bundle::number);
  return found != author->second.end() && (*found)->number == name.number ? *found : nullptr;
}

std::vector<BundleRange> BundleLog::held() const {
  std::vector<BundleRange> ranges;
  for (const auto& [name, bundle] : stored_) {
    if (ranges.empty() || BundleName{ranges.back().first.author, ranges.back().last + 1} != name)
      ranges.push_back({.first = name});
    ranges.back().last = name.number;
  }
  return ranges;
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
      const auto stored = stored_.find(*slot.name);
      if (stored == stored_.end()) break;
      return OrderedBundle{slot.index, slot.result, stored->second};
    }
    delivered_ = slot.index;
  }
  return std::nullopt;
}

std::vector<BundleName> BundleLog::isolated_gaps() const {
  if (decided_.empty() || decided_.front().index != delivered_ + 1) return {};
  std::vector<BundleName> missing;
  for (const Slot& slot : decided_) {
    if (slot.name && !stored_.contains(*slot.name)) missing.push_back(*slot.name);
    if (missing.size() > stored_.size()) return {};
  }
  return missing;
}

void BundleLog::deliver(const OrderedBundle& ordered) {
  CONCLAVE_ASSERT(ordered.index > delivered_);  // The total order is that of the indices.
  const BundleName name = ordered.bundle->name();
  // The replicas never execute a request after a later one of the same author.
  stored_.erase(stored_.lower_bound({name.author, 0}), stored_.upper_bound(name));
  latest_[name.author] = name.number;
  delivered_ = ordered.index;

  history_.push_back(ordered);
  history_by_author_[name.author].push_back(ordered.bundle);

  if (history_.size() <= history_max_) return;
  floor_ = history_.front().index;
  history_by_author_[history_.front().bundle->author].pop_front();
  history_.pop_front();
}

void BundleLog::advance_to(std::uint64_t index) {
  delivered_ = std::max(delivered_, index);
}

void BundleLog::skip_to(std::uint64_t index) {
  if (index <= delivered_) return;
  delivered_ = floor_ = index;
  history_.clear();
  history_by_author_.clear();
}

}  // namespace conclave::atomic
