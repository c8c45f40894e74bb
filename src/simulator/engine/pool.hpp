// A pool whose slots are used again, last freed first.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "core/containers/prefetch.hpp"

namespace conclave {

/// References stay valid while more slots are taken.
template <class Item>
class Pool {
 public:
  [[gnu::always_inline]] std::uint32_t take() {
    if (free_.empty()) return make();
    const std::uint32_t slot = free_.back();
    free_.pop_back();
    return slot;
  }
  /// Begins to load the first bytes of the slot that take() would return.
  [[gnu::always_inline]] void prefetch_next(std::size_t bytes) const {
    if (!free_.empty()) prefetch_bytes(&(*this)[free_.back()], bytes);
  }
  /// Slots that were ever taken: all are below.
  std::uint32_t made() const { return made_; }
  bool all_free() const { return free_.size() == made_; }
  void give_back(std::uint32_t slot) { free_.push_back(slot); }
  Item& operator[](std::uint32_t slot) { return chunks_[slot / kChunk][slot % kChunk]; }
  const Item& operator[](std::uint32_t slot) const { return chunks_[slot / kChunk][slot % kChunk]; }

 private:
  static constexpr std::uint32_t kChunk = 128;
  [[gnu::noinline]] std::uint32_t make() {
    if (made_ % kChunk == 0) chunks_.push_back(std::make_unique<Item[]>(kChunk));
    return made_++;
  }

  std::vector<std::unique_ptr<Item[]>> chunks_;
  std::uint32_t made_ = 0;
  std::vector<std::uint32_t> free_;
};

}  // namespace conclave
