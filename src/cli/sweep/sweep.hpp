// The commands of `conclave sweep`, a file each.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "cli/command.hpp"
#include "sweep/locations.hpp"
#include "sweep/store.hpp"
#include "sweep/where.hpp"

namespace conclave {

void add_sweep_plan(const Command& sweep);
void add_sweep_run(const Command& sweep);
void add_sweep_status(const Command& sweep);
void add_sweep_export(const Command& sweep);
void add_sweep_merge(const Command& sweep);
void add_sweep_submit(const Command& sweep);
void add_sweep_cancel(const Command& sweep);

/// The `--where` of a command, which may not have been given. Throws UserError.
Where chosen_by(const std::string& written, const std::vector<std::string>& paths);

}  // namespace conclave
