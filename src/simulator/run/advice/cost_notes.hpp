// Notes on the settings that make a long run expensive.
#pragma once

#include <optional>

#include "simulator/run/results/report.hpp"

namespace conclave {

/// Returns a note if the run folder holds a large uncompressed trace.
std::optional<Advisory> trace_size_note(const Report& report);

}  // namespace conclave
