// The rate of one direction of an access link over time: the platform's nominal rate, lowered by faults and profiles.
#pragma once

#include <cstdint>
#include <span>

#include "simulator/engine/network/routes.hpp"

namespace conclave {

/// A period in which a link has at most this rate.
struct BandwidthCut {
  Time from;
  Time until;
  SerialisationRate rate;
};

enum class AccessDirection : std::uint8_t { up, down };

class LinkRate {
 public:
  /// A rate, and the time up to which the link keeps it.
  struct Period {
    SerialisationRate rate;
    Time until;
  };

  /// A message of this size cannot be counted in parts of a byte, so it keeps the rate at which it begins.
  static constexpr std::uint64_t kIndivisibleBytes = std::uint64_t{1} << 43;

  /// Borrows the cuts, which must be in the order of time and must not overlap.
  explicit LinkRate(SerialisationRate nominal, std::span<const BandwidthCut> cuts = {})
      : nominal_(nominal), cuts_(cuts) {}

  /// The rate at this time. All other methods follow from this one.
  Period at(Time time) const { return cuts_.empty() ? Period{nominal_, kNever} : limited_at(time); }

  /// True if the rate does not change between two times.
  bool is_steady(Time from, Time until) const { return at(from).until >= until; }

  /// How long the link takes for bytes that begin to cross at this time. They continue at each new rate.
  Duration crossing(std::uint64_t bytes, Time begins) const {
    return cuts_.empty() ? nominal_.of(bytes) : limited_crossing(bytes, begins);
  }
  /// Like crossing(), for an amount in parts of a byte.
  Duration crossing_of_parts(std::uint64_t parts, Time begins) const;
  /// The parts of a byte that the link can carry between two times. The count saturates.
  std::uint64_t parts_between(Time from, Time until) const;

 private:
  Period limited_at(Time time) const;
  Duration limited_crossing(std::uint64_t bytes, Time begins) const;

  SerialisationRate nominal_;
  std::span<const BandwidthCut> cuts_;
};

}  // namespace conclave
