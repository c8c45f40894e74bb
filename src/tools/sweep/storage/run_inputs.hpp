// Decides whether the inputs of stored runs (RunRecord::inputs) are unchanged.
//
// A sweep reads its file, its scenarios, tables and workflows once, so editing them does not affect it while it runs.
// Platform files, profiles, the files that code opens and `inputs` are read in each run. A run of Python code also
// keeps each Question with its answer, and the files that it has changed. Those files are no input of any run.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/scenario/python/python_reads.hpp"
#include "tools/sweep/storage/plan.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

class Store;

/// Hashes each file once, and answers each question once.
class RunInputs {
 public:
  /// A command that only shows or merges runs ignores the shell's variables, because it may run in any shell.
  enum class Variables : std::uint8_t { compared, ignored };

  explicit RunInputs(const SweepPlan& plan, Variables variables = Variables::compared);

  /// A canonical path as RunInput::path has it.
  std::string relative_path(const std::filesystem::path& file) const;
  /// The entries that a run keeps for its Python code.
  std::vector<RunInput> entries_for(const PythonReads& reads) const;

  /// The path of an input as seen from the current folder, or `$NAME` for a variable.
  std::filesystem::path path_of(const RunInput& input) const;
  /// Whether a run has read the content of the file at path_of().
  static bool is_read_file(const RunInput& input);

  /// Notes the files that a run has changed. No later call of changed() counts them.
  void note_outputs(const std::vector<RunInput>& inputs);
  /// An input that has changed, or null. It calls note_outputs() first.
  const RunInput* changed(const std::vector<RunInput>& inputs);
  /// Takes the runs with a changed input out of the store's current campaign. Throws StoreError.
  void supersede_stale_runs(Store& store);

 private:
  std::filesystem::path file_of(const RunInput& input) const;
  bool is_current(const RunInput& input);

  std::filesystem::path folder_;  ///< the scenario's folder, canonical
  Variables variables_;
  /// The present hash or answer, by the kind of question and RunInput::path.
  std::map<std::pair<std::optional<QuestionKind>, std::string>, std::string> present_;
  std::set<std::filesystem::path> outputs_;
};

}  // namespace conclave
