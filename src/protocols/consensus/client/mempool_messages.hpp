// The messages between the clients of a mempool.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "core/digest.hpp"
#include "core/record.hpp"
#include "core/signature.hpp"
#include "core/time.hpp"

namespace conclave {

/// One copy of a bundle. The network names its author.
struct MempoolBundle : RecordOf<MempoolBundle> {
  static constexpr std::string_view kName = "mempool_bundle";
  std::uint64_t number = 0;
  std::uint64_t transactions = 0;
  Filler body;
  /// The author's time when it sent this copy.
  Time sent_at{};
  static void fields(auto& self, auto& field) {
    field("number", self.number);
    field("transactions", self.transactions);
    field("body", self.body);
    field("sent_at", self.sent_at);
  }

  /// Names the bundle. It is the same for all copies.
  Digest digest(AgentId author) const;
};

/// The signer has stored the bundle with this digest.
struct MempoolReceipt : RecordOf<MempoolReceipt> {
  static constexpr std::string_view kName = "mempool_receipt";
  std::uint64_t number = 0;
  Digest digest;
  /// The `sent_at` of the copy that it answers. Like TCP's timestamp, it shows which earlier copies were lost.
  Time copy_sent_at{};
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("number", self.number);
    field("digest", self.digest);
    field("copy_sent_at", self.copy_sent_at);
    field("signature", self.signature);
  }
};

}  // namespace conclave
