// Decides whether the files that stored runs have used (RunRecord::inputs) still have the same content.
//
// A sweep reads its file, its scenarios, tables and workflows once, so editing them does not affect it while it runs.
// Platform files, profiles, the files that code opens and `inputs` are read in each run.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "tools/sweep/storage/plan.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

class Store;

/// Hashes each file once, with hash_input().
class RunInputs {
 public:
  explicit RunInputs(const SweepPlan& plan);

  /// A canonical path as RunInput::path has it.
  std::string relative_path(const std::filesystem::path& file) const;
  /// The path of an input as seen from the current folder.
  std::filesystem::path path_of(const RunInput& input) const;
  /// An input that has another content now or is missing, or null.
  const RunInput* changed(const std::vector<RunInput>& inputs);
  /// Takes the runs with a changed input out of the store's current campaign. Throws StoreError.
  void supersede_stale_runs(Store& store);

 private:
  bool is_current(const RunInput& input);

  std::filesystem::path folder_;  ///< the scenario's folder, canonical
  std::map<std::string, std::string> hashes_;
};

}  // namespace conclave
