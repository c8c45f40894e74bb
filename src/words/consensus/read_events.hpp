// Events of reads that a replica answers without ordering them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// Set in the number of an unordered read on the wire, so that a late answer is not taken for that of an ordered
/// request. Events carry the number without it.
inline constexpr std::uint64_t kUnorderedReadBit = std::uint64_t{1} << 47;

/// A leader has answered a read from its state after slot `sequence`.
struct ReadServed : RecordOf<ReadServed> {
  static constexpr std::string_view kName = "read_served";
  AgentId client = kNobody;
  std::uint64_t request = 0;
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  std::string basis;  ///< how it knew that it still led: `read_index` or `lease`
  static void fields(auto& self, auto& field) {
    field("client", self.client);
    field("request", self.request);
    field("view", self.view);
    field("sequence", self.sequence);
    field("basis", self.basis);
  }
};

}  // namespace conclave
