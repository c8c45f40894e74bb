// An ordered map of auctions or tasks. It remembers the entry that it found last, because the events of one auction
// come in long runs.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "core/ids.hpp"

namespace conclave {

template <class Value>
class AuctionMap {
 public:
  /// An auctioneer, and its number for an auction or a task.
  using Key = std::pair<AgentId, std::uint64_t>;

  AuctionMap() = default;
  AuctionMap(const AuctionMap&) = delete;
  AuctionMap& operator=(const AuctionMap&) = delete;

  /// Returns null if there is no such entry.
  [[gnu::always_inline]] Value* find(const Key& key) { return is_recent(key) ? &recent_->second : search(key); }
  [[gnu::always_inline]] Value& operator[](const Key& key) { return is_recent(key) ? recent_->second : insert(key); }
  void erase(Key key) {
    recent_ = nullptr;
    all_.erase(key);
  }
  const std::map<Key, Value>& all() const { return all_; }

 private:
  [[gnu::always_inline]] bool is_recent(const Key& key) const {
    return recent_ && key.first == recent_->first.first && key.second == recent_->first.second;
  }
  Value* search(const Key& key) {
    const auto found = all_.find(key);
    if (found == all_.end()) return nullptr;
    recent_ = &*found;
    return &recent_->second;
  }
  Value& insert(const Key& key) {
    recent_ = &*all_.try_emplace(key).first;
    return recent_->second;
  }

  std::map<Key, Value> all_;
  std::pair<const Key, Value>* recent_ = nullptr;
};

}  // namespace conclave
