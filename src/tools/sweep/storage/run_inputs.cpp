#include "tools/sweep/storage/run_inputs.hpp"

#include "simulator/scenario/files/file_identity.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

namespace fs = std::filesystem;

RunInputs::RunInputs(const SweepPlan& plan) {
  std::error_code failed;
  folder_ = fs::weakly_canonical(fs::absolute(plan.provenance.scenario, failed).parent_path(), failed);
}

std::string RunInputs::relative_path(const fs::path& file) const {
  return file.lexically_relative(folder_).string();
}

fs::path RunInputs::path_of(const RunInput& input) const {
  std::error_code failed;
  return (folder_ / input.path).lexically_normal().lexically_proximate(fs::current_path(failed));
}

bool RunInputs::is_current(const RunInput& input) {
  const auto [known, added] = hashes_.try_emplace(input.path);
  try {
    if (added) known->second = identity_of_file(path_of(input));
  } catch (const InputError&) {
    return false;
  }
  return known->second == input.hash;
}

const RunInput* RunInputs::changed(const std::vector<RunInput>& inputs) {
  for (const RunInput& input : inputs)
    if (!is_current(input)) return &input;
  return nullptr;
}

void RunInputs::supersede_stale_runs(Store& store) {
  for (const RunInput& input : store.run_inputs())
    if (!is_current(input)) store.supersede_runs_using(input);
}

}  // namespace conclave
