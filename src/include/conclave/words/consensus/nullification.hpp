// The events of protocols that may skip a view only after a quorum has nullified it, as Simplex does.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/digest.hpp"
#include "core/record.hpp"

namespace conclave {

// The phases of their Voted and Certified events.
inline constexpr std::string_view kNotarizePhase = "notarize";
inline constexpr std::string_view kFinalizePhase = "finalize";
inline constexpr std::string_view kNullifyPhase = "nullify";

/// A replica votes for a block whose parent is not of the preceding view.
struct ViewsSkipped : RecordOf<ViewsSkipped> {
  static constexpr std::string_view kName = "views_skipped";
  std::uint64_t view = 0;
  std::uint64_t parent_view = 0;
  Digest digest;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("parent_view", self.parent_view);
    field("digest", self.digest);
  }
};

}  // namespace conclave
