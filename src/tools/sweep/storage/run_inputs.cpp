#include "tools/sweep/storage/run_inputs.hpp"

#include <algorithm>

#include "simulator/scenario/files/file_identity.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/python/shell_variables.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// The RunInput::hash of a file that the run has changed.
constexpr std::string_view kOutputOfRun = "output";

bool is_shell_answer(const RunInput& input) {
  const std::optional<QuestionKind> kind = kind_of_answer(input.hash);
  return kind && Question{*kind, {}}.is_about_shell();
}

}  // namespace

RunInputs::RunInputs(const SweepPlan& plan, Variables variables) : variables_(variables) {
  std::error_code failed;
  folder_ = fs::weakly_canonical(fs::absolute(plan.provenance.scenario, failed).parent_path(), failed);
}

std::string RunInputs::relative_path(const fs::path& file) const {
  return file.lexically_relative(folder_).string();
}

std::vector<RunInput> RunInputs::entries_for(const PythonReads& reads) const {
  // The project's files move with it. A file that has only the root in common with it stays in its place.
  const auto stored_path = [&](const fs::path& file) {
    const auto common = std::ranges::mismatch(folder_, file).in1;
    const bool moves = std::distance(folder_.begin(), common) > 1;
    return concealed_values().referenced_in(moves ? relative_path(file) : file.string());
  };

  std::vector<RunInput> entries;
  for (const fs::path& output : reads.outputs()) entries.push_back({stored_path(output), std::string(kOutputOfRun)});
  for (const auto& [question, answer] : reads.answers())
    entries.push_back({question.is_about_shell() ? question.subject : stored_path(question.subject), answer});
  return entries;
}

fs::path RunInputs::file_of(const RunInput& input) const {
  const fs::path file = (folder_ / with_shell_values(input.path)).lexically_normal();
  return file.has_filename() ? file : file.parent_path();
}

fs::path RunInputs::path_of(const RunInput& input) const {
  if (is_shell_answer(input)) return "$" + input.path;
  std::error_code failed;
  return file_of(input).lexically_proximate(fs::current_path(failed));
}

bool RunInputs::is_read_file(const RunInput& input) {
  return input.hash != kOutputOfRun &&
         kind_of_answer(input.hash).value_or(QuestionKind::content) == QuestionKind::content;
}

void RunInputs::note_outputs(const std::vector<RunInput>& inputs) {
  for (const RunInput& input : inputs)
    if (input.hash == kOutputOfRun) outputs_.insert(file_of(input));
}

bool RunInputs::is_current(const RunInput& input) {
  if (input.hash == kOutputOfRun || (variables_ == Variables::ignored && refers_to_shell(input.path))) return true;
  const std::optional<QuestionKind> kind = kind_of_answer(input.hash);
  const auto question = [&] {
    return Question{kind.value_or(QuestionKind::content),
                    is_shell_answer(input) ? input.path : file_of(input).string()};
  };

  const auto [known, added] = present_.try_emplace({kind, input.path});
  try {
    if (added) known->second = kind ? answer_to(question()) : identity_of_file(path_of(input));
  } catch (const InputError&) {
    return false;
  }

  if (known->second == input.hash) return true;
  return is_shell_answer(input) ? variables_ == Variables::ignored : kind && is_about_outputs(question(), outputs_);
}

const RunInput* RunInputs::changed(const std::vector<RunInput>& inputs) {
  note_outputs(inputs);
  for (const RunInput& input : inputs)
    if (!is_current(input)) return &input;
  return nullptr;
}

void RunInputs::supersede_stale_runs(Store& store) {
  const std::vector<RunInput> inputs = store.run_inputs();
  note_outputs(inputs);
  for (const RunInput& input : inputs)
    if (!is_current(input)) store.supersede_runs_using(input);
}

}  // namespace conclave
