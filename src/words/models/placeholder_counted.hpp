#pragma once

#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// Nothing gives the length of a reply, so a gateway makes its call with that of a short placeholder. The run's costs
/// and latencies of calls are then unknown.
struct PlaceholderCounted : RecordOf<PlaceholderCounted> {
  static constexpr std::string_view kName = "placeholder_counted";

  static void fields(auto&, auto&) {}
};

}  // namespace conclave
