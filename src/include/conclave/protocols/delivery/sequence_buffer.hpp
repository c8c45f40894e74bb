// Items with consecutive numbers, of which the first are taken off the front and new ones are put at the back. An agent
// has such a buffer for each of its peers, and mostly there is one item in it or none: that one takes no memory of its
// own.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace conclave {

template <class Item>
class SequenceBuffer {
 public:
  SequenceBuffer() = default;
  /// An empty buffer whose first item will have this number.
  explicit SequenceBuffer(std::uint64_t first) : first_(first) {}

  /// The number of the first item, or of the next one when there is none.
  std::uint64_t first() const { return first_; }
  /// The number that the next item will have.
  std::uint64_t next() const { return first_ + size_; }
  std::uint64_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  bool contains(std::uint64_t number) const { return number >= first_ && number < next(); }
  /// Requires contains(number).
  Item& operator[](std::uint64_t number) { return items_.empty() ? only_ : items_[number & (items_.size() - 1)]; }
  const Item& operator[](std::uint64_t number) const {
    return items_.empty() ? only_ : items_[number & (items_.size() - 1)];
  }

  std::uint64_t push(Item item) {
    if (size_ == std::max<std::size_t>(items_.size(), 1)) grow();
    const std::uint64_t number = first_ + size_++;
    (*this)[number] = std::move(item);
    return number;
  }
  /// Requires that it is not empty.
  void pop() {
    (*this)[first_++] = Item();
    size_--;
  }

 private:
  void grow() {
    std::vector<Item> larger(std::max<std::size_t>(2 * items_.size(), 4));
    for (std::uint64_t number = first_; number < next(); number++)
      larger[number & (larger.size() - 1)] = std::move((*this)[number]);
    items_ = std::move(larger);
    only_ = Item();
  }

  std::uint64_t first_ = 1;
  std::uint64_t size_ = 0;
  std::vector<Item> items_;  ///< a ring: a power of two, or none as long as there was never more than one
  Item only_{};              ///< where items_ is empty
};

}  // namespace conclave
