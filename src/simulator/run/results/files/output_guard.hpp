// Decides which files a command may write. Every command calls it before it does any work.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/load.hpp"

namespace conclave {

/// What a command is about to write. A file of one of the named kinds is only replaced by the same kind.
enum class OutputKind { other, scenario, database, journal, search_state };

using InputPaths = std::vector<std::filesystem::path>;

/// Throws OutputError if `target` is one of the inputs under any name, is a sweep file or a result in a run folder, or
/// holds a scenario, database, journal or search state and `kind` is something else. The message recommends `option`.
void check_output(const std::filesystem::path& target, OutputKind kind, const InputPaths& inputs,
                  std::string_view option);

/// Creates the folder of a file that a command writes after long work. Throws OutputError if that fails, or if the file
/// cannot be written there.
void prepare_output(const std::filesystem::path& target);

/// Throws OutputError if publishing a run of the scenario in `folder` would change or remove one of its inputs.
void check_run_folder(const std::filesystem::path& folder, const Scenario& scenario, const InputPaths& inputs);

InputPaths paths_of(const InputRecord& record);

/// The files that a scenario needs: those that were recorded while it was loaded, its platform's, and its programs.
InputPaths scenario_inputs(const Scenario& scenario, const InputRecord& record);

/// check_output() against the inputs of a scenario. External programs may read any file, so with those it also refuses
/// to replace a file that is not an earlier output: markup for `other`, or a file of the same kind.
void check_output_of(const Scenario& scenario, const InputRecord& record, const std::filesystem::path& target,
                     OutputKind kind, std::string_view option);
/// This overload is for a target of kind `other` and scenario files, which are loaded only if `target` exists.
void check_output_of(const std::vector<std::filesystem::path>& scenarios, const Overrides& overrides,
                     const std::filesystem::path& target, std::string_view option);

}  // namespace conclave
