// What the clients of a mempool share with the observers: who belongs to one, and the event of storing a bundle.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/catalog.hpp"
#include "core/digest.hpp"
#include "core/record.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {

inline constexpr std::string_view kMempoolOption = "mempool";

/// True if the group's clients spread their bundles among themselves, and submit only the digests.
inline bool has_mempool(const NetworkEstimate& estimate, const Group& group) {
  return group.protocol == ProtocolCatalog::built_in_name("consensus_client") &&
         configured_option<bool>(estimate, group, kMempoolOption).value_or(false);
}

/// A client of a mempool has the body of a bundle. The author reports this first, and others do so for each copy.
struct BundleStored : RecordOf<BundleStored> {
  static constexpr std::string_view kName = "bundle_stored";
  AgentId author = kNobody;
  /// The number that the author's RequestIssued has for the bundle.
  std::uint64_t request = 0;
  Digest digest;
  static void fields(auto& self, auto& field) {
    field("author", self.author);
    field("request", self.request);
    field("digest", self.digest);
  }
};

}  // namespace conclave
