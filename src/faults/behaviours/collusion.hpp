// The envelope in which Byzantine agents with two instances each talk to one another.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// A message between accomplices, from one instance (`face` 0 or 1) to the same instance of the other.
struct Collusion : RecordOf<Collusion> {
  static constexpr std::string_view kName = "collusion";
  std::uint8_t face = 0;
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("face", self.face);
    field("body", self.body);
  }
};

}  // namespace conclave
