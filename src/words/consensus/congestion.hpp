// What a replica reports while its transport is slower than usual.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// A replica has found that another size of batches suits its transport. Changes by less than half are not reported.
struct BatchLimitChanged : RecordOf<BatchLimitChanged> {
  static constexpr std::string_view kName = "batch_limit_changed";
  /// It equals `usual_bytes` when the transport is healthy again.
  std::uint64_t bytes = 0;
  std::uint64_t usual_bytes = 0;
  /// False if the replica keeps the usual size, because `adapt_batches` is off.
  bool applied = false;
  static void fields(auto& self, auto& field) {
    field("bytes", self.bytes);
    field("usual_bytes", self.usual_bytes);
    field("applied", self.applied);
  }
};

/// A message that asks clients to retry less often.
struct CongestionHint : RecordOf<CongestionHint> {
  static constexpr std::string_view kName = "congestion_hint";
  /// A hint expires, because its withdrawal can be lost.
  static constexpr Duration kLifetime = std::chrono::seconds(10);
  /// The present rate of the sender's link. Zero withdraws the hint.
  std::uint64_t bits_per_second = 0;
  static void fields(auto& self, auto& field) { field("bits_per_second", self.bits_per_second); }
};

}  // namespace conclave
