// How a client reports the size of a request that its workload does not show.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// The RequestIssued that follows is a bundle of transactions.
struct BundleIssued : RecordOf<BundleIssued> {
  static constexpr std::string_view kName = "bundle_issued";
  std::uint64_t request = 0;
  std::uint32_t transactions = 0;
  /// The size of the request's operation, which with a mempool only names the bundle.
  std::uint32_t operation_bytes = 0;
  static void fields(auto& self, auto& field) {
    field("request", self.request);
    field("transactions", self.transactions);
    field("operation_bytes", self.operation_bytes);
  }
};

}  // namespace conclave
