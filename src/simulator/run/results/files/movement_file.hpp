// movement.json of a run folder: the tracks and the marked tasks, from which the report draws its map.
#pragma once

#include <filesystem>

#include "core/roster.hpp"

namespace conclave {

struct MovementLog;

/// Throws OutputError.
void write_movement_file(const MovementLog& log, const Roster& roster, Time end, const std::filesystem::path& file);

}  // namespace conclave
