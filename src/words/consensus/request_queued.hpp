// How a client that is embedded in a protocol or layer reports a request that does not leave at its offer.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// The request counts as offered before its RequestIssued. If a request has several of these, the first one applies.
struct RequestQueued : RecordOf<RequestQueued> {
  static constexpr std::string_view kName = "request_queued";
  std::uint64_t request = 0;
  /// The time at which the request was offered. By default it is the time of this event.
  std::optional<std::uint64_t> offered_ns{};
  static void fields(auto& self, auto& field) {
    field("request", self.request);
    field("offered_ns", self.offered_ns);
  }
};

}  // namespace conclave
