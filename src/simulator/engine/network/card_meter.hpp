// Measures for how long the cards that agents share are busy in each direction.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "simulator/engine/network/link_rate.hpp"

namespace conclave {

class CardMeter {
 public:
  struct Busy {
    Duration total{};
    Time until{};  ///< The end of the latest crossing.
  };

  void add(std::uint32_t host, AccessDirection direction, Time begins, Duration takes) {
    if (hosts_.size() <= host) hosts_.resize(std::size_t{host} + 1);
    Busy& busy = hosts_[host][static_cast<std::size_t>(direction)];
    busy = {busy.total + takes, std::max(busy.until, begins + takes)};
  }

  Busy of(std::uint32_t host, AccessDirection direction) const {
    return host < hosts_.size() ? hosts_[host][static_cast<std::size_t>(direction)] : Busy();
  }

 private:
  std::vector<std::array<Busy, 2>> hosts_;
};

}  // namespace conclave
