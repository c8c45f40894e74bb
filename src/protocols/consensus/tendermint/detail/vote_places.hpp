// The places of a tally's votes, in the order of their arrival. Each of n replicas has about n of them for each phase
// of each round of a height, so they dominate the memory when rounds fail. A place therefore takes two bytes if it is
// small, and the list grows to exactly one place for each replica.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

namespace conclave {

class TendermintVotePlaces {
 public:
  std::size_t size() const { return size_; }

  /// Appends a place. Usually no more than `expected` are added in all.
  void add(std::uint32_t place, std::size_t expected) {
    if (words_.size() == words_.capacity() && words_.size() < expected)
      words_.reserve(std::min(2 * words_.size() + 1, expected));

    size_++;
    if (place >= kEscape) {
      words_.push_back(kEscape);
      words_.push_back(static_cast<std::uint16_t>(place >> kWordBits));
    }
    words_.push_back(static_cast<std::uint16_t>(place));
  }

  /// Calls visit(place) in order until it returns false.
  template <class Visit>
  void each(const Visit& visit) const {
    for (std::size_t at = 0; at < words_.size(); at++) {
      std::uint32_t place = words_[at];
      if (place == kEscape) {
        place = std::uint32_t{words_[at + 1]} << kWordBits | words_[at + 2];
        at += 2;
      }
      if (!visit(place)) return;
    }
  }

 private:
  /// The two words after this one hold a large place.
  static constexpr std::uint16_t kEscape = std::numeric_limits<std::uint16_t>::max();
  static constexpr unsigned kWordBits = 16;

  std::vector<std::uint16_t> words_;
  std::uint32_t size_ = 0;
};

}  // namespace conclave
