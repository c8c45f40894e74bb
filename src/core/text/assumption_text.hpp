// The words for an assumption, in the causes of a failure and in `conclave explain`.
#pragma once

#include <string_view>

#include "core/traits.hpp"

namespace conclave {

/// Completes "it assumes".
inline std::string_view assumed_text(Assumed condition) {
  switch (condition) {
    case Assumed::reliable_links: return "reliable links";
    case Assumed::connected_group: return "a connected group";
    case Assumed::live_coordinator: return "a live and honest coordinator";
    case Assumed::live_members: return "that its members stay up";
    case Assumed::honest_members: return "honest members";
    case Assumed::temporary_cuts: return "that partitions end";
    case Assumed::connected_majority: break;
  }
  return "a connected majority";
}

}  // namespace conclave
