// The faults that caused an event, as positions in `faults` of the resolved scenario. No fingerprint depends on them.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace conclave {

/// A small set of positions. It is empty if there is no source, if the source is unknown, or if the sources do not fit.
class FaultSources {
 public:
  /// Requires ascending positions.
  void add(std::size_t entry) {
    if (count_ < kMost && entry <= UINT16_MAX)
      entries_[count_++] = static_cast<std::uint16_t>(entry);
    else
      count_ = kMost + 1;
  }
  const std::uint16_t* begin() const { return entries_.data(); }
  const std::uint16_t* end() const { return begin() + (count_ > kMost ? 0 : count_); }
  bool empty() const { return begin() == end(); }

 private:
  static constexpr std::uint16_t kMost = 7;
  std::array<std::uint16_t, kMost> entries_{};
  std::uint16_t count_ = 0;
};

}  // namespace conclave
