// Notes on the default settings that make a long run expensive.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "run/report.hpp"

namespace conclave {

/// If real signatures take most of the time of a long run. It depends only on counts, so equal runs get equal notes.
std::optional<Advisory> signing_note(const Report& report, std::uint64_t signatures);

/// If the run folder holds a large uncompressed trace.
std::optional<Advisory> trace_size_note(const Report& report);

}  // namespace conclave
