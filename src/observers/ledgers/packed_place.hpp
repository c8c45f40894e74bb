// An EventPlace as three columns of a PackedTable.
#pragma once

#include <cstdint>

#include "core/checker.hpp"

namespace conclave {

class PackedPlace {
 public:
  PackedPlace() = default;
  explicit PackedPlace(const EventPlace& place)
      : time_(place.time), agent_(index(place.agent)), number_(place.number) {}

  EventPlace place() const {
    EventPlace place;
    place.time = time_;
    place.agent = agent(static_cast<std::uint32_t>(agent_));
    place.number = number_;
    return place;
  }

 private:
  Time time_{};
  std::uint64_t agent_ = 0;
  std::uint64_t number_ = 0;
};

}  // namespace conclave
