// How a protocol runs one computation on several cores (core/hosting/work_control.hpp).
#pragma once

#include <cstdint>
#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// As an annotation, it divides each later computation of the step evenly among this many threads. They compete for the
/// host's cores as that many separate computations would.
struct ParallelNote : RecordOf<ParallelNote> {
  static constexpr std::string_view kName = "parallel_note";
  std::uint32_t threads = 1;
  RecordPtr note;  ///< the note to attach to the divided computations; it may be null
  static void fields(auto&, auto&) {}
};

}  // namespace conclave
