// What the bare loops in windows share: broadcasts in flight, and which window comes next.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <vector>

#include "performance/bench/loops.hpp"

namespace conclave::bench {

struct Flight {
  std::int64_t head;  ///< when its first copy has crossed the sender's leg
  std::uint32_t from;
  std::uint32_t round;
};

class Flights {
 public:
  /// `late_most_ns`: by how much a copy can be late.
  explicit Flights(const Star& star, std::int64_t late_most_ns = 0)
      : star_(star), window_ns_(star.delay_ns(0, 0)), late_most_ns_(late_most_ns) {}

  void send(std::int64_t now, std::uint32_t from, std::uint32_t round) {
    sent_.push_back({now + star_.leg_ns(from) + star_.serialisation_ns, from, round});
  }
  /// The copy for `to` leaves after those for the agents before it.
  std::int64_t arrival(const Flight& flight, std::uint32_t to) const {
    return flight.head + star_.leg_ns(to) + (to - (flight.from < to)) * star_.serialisation_ns;
  }

  /// Goes on to the next window in which something arrives; false if nothing is in flight.
  bool next_window() {
    const std::uint32_t last = star_.agents - 1;
    const std::int64_t way = star_.leg_ns(last) + last * star_.serialisation_ns + late_most_ns_;
    std::erase_if(flying_, [&](const Flight& flight) { return flight.head + way < begins_ + window_ns_; });
    flying_.insert(flying_.end(), sent_.begin(), sent_.end());
    sent_.clear();
    std::sort(flying_.begin(), flying_.end(),
              [](const Flight& a, const Flight& b) { return a.head != b.head ? a.head < b.head : a.from < b.from; });
    if (flying_.empty()) return false;
    // Heads ascend, so the first one is the first to arrive anywhere.
    begins_ = std::max(begins_ + window_ns_, flying_.front().head + star_.leg_ns(0));
    return true;
  }
  std::int64_t begins() const { return begins_; }
  std::int64_t window_ns() const { return window_ns_; }
  /// In the order of their heads.
  const std::vector<Flight>& flying() const { return flying_; }

 private:
  const Star star_;
  const std::int64_t window_ns_;
  const std::int64_t late_most_ns_;
  std::int64_t begins_ = std::numeric_limits<std::int64_t>::min() / 2;
  std::vector<Flight> flying_, sent_;
};

}  // namespace conclave::bench
