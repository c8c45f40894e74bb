// An unpaced workload has no times of its own: it offers a request whenever its agent asks for one, as a closed loop
// does. Its `every` is zero, which no scenario can state.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/offers.hpp"
#include "core/record.hpp"

namespace conclave {

inline bool is_unpaced(const OfferSchedule& offers) {
  return offers.requests > 0 && offers.every == Duration::zero();
}

/// An agent emits this record to ask for requests. They come at once or at the workload's start, unless it has ended.
/// The record is not an event.
struct RequestsWanted : RecordOf<RequestsWanted> {
  static constexpr std::string_view kName = "requests_wanted";
  std::uint32_t count = 0;
  static void fields(auto& self, auto& field) { field("count", self.count); }
};

}  // namespace conclave
