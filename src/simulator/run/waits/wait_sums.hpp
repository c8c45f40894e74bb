// Adds up the segments of many paths, and divides the mean latency of their units.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <span>

#include "simulator/run/waits/path_segment.hpp"

namespace conclave {

/// A share of a part that belongs to one timer or one stage, or that has a fault beside it.
struct WaitItem {
  WaitPart part{};
  std::uint32_t timer = kNoTimer;
  Circumstance beside{};
  std::string_view waits_for{};  ///< It is empty unless is_told_by_stage().

  auto operator<=>(const WaitItem&) const = default;
};

/// The mean of each part over some units.
struct WaitBreakdown {
  std::uint64_t units = 0;
  std::uint64_t walked = 0;  ///< If it is less than `units`, the parts are those of a sample.
  Duration latency{};        ///< The mean over all `units`, rounded down. The parts add up to it.
  std::array<Duration, kWaitPartNames.size()> parts{};
  std::map<WaitItem, Duration> items{};

  Duration of(WaitPart part) const { return parts[static_cast<std::size_t>(part)]; }
};

class WaitSums {
 public:
  /// Every unit is counted once, whether or not its path is added.
  void count_unit(Duration latency) {
    units_++;
    latency_ += latency.count();
  }
  void add_path(std::span<const PathSegment> segments);
  WaitBreakdown breakdown() const;

 private:
  __extension__ using Sum = __int128;

  std::uint64_t units_ = 0;
  std::uint64_t walked_ = 0;
  Sum latency_ = 0;
  std::array<Sum, kWaitPartNames.size()> parts_{};
  std::map<WaitItem, Sum> items_;
};

}  // namespace conclave
