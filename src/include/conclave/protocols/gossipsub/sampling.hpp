// Random choices among peers.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

#include "core/random.hpp"

namespace conclave {

/// Moves a uniform sample of `count` items, in random order, to the front, by Fisher and Yates's shuffle.
template <class Item>
void shuffle_front(std::span<Item> items, std::size_t count, Random& random) {
  for (std::size_t i = 0; i < count && i + 1 < items.size(); i++)
    std::swap(items[i], items[i + random.below(items.size() - i)]);
}

}  // namespace conclave
