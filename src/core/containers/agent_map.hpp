// A map from agents to values in one sorted array, for state that is read with every message and rarely gains a key.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/ids.hpp"

namespace conclave {

/// Iterates in ascending order. An insertion or a removal invalidates all references and moves the later entries, so
/// insert large values in ascending order. Do not assign to the key of an entry.
template <class Mapped>
class AgentMap {
 public:
  using Entry = std::pair<AgentId, Mapped>;

  auto begin() { return entries_.begin(); }
  auto end() { return entries_.end(); }
  auto begin() const { return entries_.begin(); }
  auto end() const { return entries_.end(); }
  bool empty() const { return entries_.empty(); }
  std::size_t size() const { return entries_.size(); }

  auto find(AgentId id) { return begin() + position(id); }
  auto find(AgentId id) const { return begin() + position(id); }
  bool contains(AgentId id) const { return find(id) != end(); }
  /// Requires the key.
  const Mapped& at(AgentId id) const {
    const auto entry = find(id);
    CONCLAVE_ASSERT(entry != end());
    return entry->second;
  }
  Mapped& at(AgentId id) { return const_cast<Mapped&>(std::as_const(*this).at(id)); }

  Mapped& operator[](AgentId id) {
    if (const auto entry = find(id); entry != end()) return entry->second;
    const auto key = keys_.insert(std::ranges::lower_bound(keys_, id), id);
    return entries_.emplace(begin() + (key - keys_.begin()), id, Mapped())->second;
  }
  /// Removes the entries for whose key the predicate holds.
  template <class Predicate>
  void erase_if(const Predicate& goes) {
    if (std::erase_if(entries_, [&](const Entry& entry) { return goes(entry.first); }) > 0) std::erase_if(keys_, goes);
    CONCLAVE_ASSERT(keys_.size() == entries_.size());
  }
  bool erase(AgentId id) {
    const std::ptrdiff_t at = position(id);
    if (at == std::ssize(keys_)) return false;
    keys_.erase(keys_.begin() + at);
    entries_.erase(begin() + at);
    return true;
  }

 private:
  /// Returns the index of the key, or the size if there is no such key.
  std::ptrdiff_t position(AgentId id) const {
    const std::ptrdiff_t count = std::ssize(keys_);
    if (count <= 1) return count == 1 && entries_[0].first != id ? 1 : 0;

    const AgentId* key = keys_.data();  // a binary search without unpredictable branches
    for (std::ptrdiff_t left = count; left > 1; left -= left / 2) key += key[left / 2] <= id ? left / 2 : 0;
    return *key == id ? key - keys_.data() : count;
  }

  std::vector<AgentId> keys_;  ///< A copy of the entries' keys, so that a search reads few cache lines.
  std::vector<Entry> entries_;
};

}  // namespace conclave
