// Notes on the settings that make a long run expensive.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "simulator/run/results/report.hpp"

namespace conclave {

inline constexpr std::string_view kSigningCost = "signing_cost";

/// Returns a note if real signatures take most of the time of a long run. It depends only on counts, so equal runs get
/// equal notes.
std::optional<Advisory> signing_note(const RunResult& result, std::uint64_t signatures);

/// Returns a note if the run folder holds a large uncompressed trace.
std::optional<Advisory> trace_size_note(const Report& report);

}  // namespace conclave
