#include "simulator/run/trials/unrepeatable_run.hpp"

#include <fmt/format.h>

#include "simulator/process/shell_word.hpp"
#include "simulator/run/results/files/stored_run.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/python/python_application.hpp"
#include "simulator/trace/format/trace_writer.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Returns FOLDER-SUFFIX, or FOLDER-SUFFIX-2 and so on if that exists.
fs::path unused_folder_beside(const fs::path& folder, std::string_view suffix) {
  std::error_code ignored;
  fs::path named = folder.has_filename() ? folder : folder.parent_path();
  if (named.filename() == "." || named.filename() == "..") named = fs::canonical(named, ignored);

  fs::path unused = fmt::format("{}-{}", named.string(), suffix);
  for (unsigned number = 2; fs::exists(unused, ignored); number++)
    unused = fmt::format("{}-{}-{}", named.string(), suffix, number);
  return unused;
}

/// Names what lets a run of the folder's scenario change real files; empty if nothing does. The file is read as data,
/// because it may no longer load.
std::string_view access_to_real_files(const fs::path& folder) try {
  Diagnostics ignored;
  const std::optional<Value> document =
      parse_yaml(*read_input(folder / "scenario.yaml", InputKind::yaml).text, ignored);
  const Value* groups = document && document->is_map() ? document->find("agents") : nullptr;
  if (!groups) return {};

  for (const Value& group : groups->items) {
    if (!group.is_map()) continue;
    if (group.find("program")) return "external programs";

    const Value* application = group.find(kPythonApplication);
    const Value* changes = application && application->is_map() ? application->find("outside_changes") : nullptr;
    if (changes && changes->text == "report") return "`outside_changes: report`";
  }

  const Value* modules = document->find("python");
  return modules && !modules->items.empty() ? "Python modules" : "";
} catch (const InputError&) {
  return {};
}

fs::path folder_to_run(const fs::path& folder, std::string_view reason) {
  return reason.find(kUnloadableScenario) == std::string_view::npos ? folder
                                                                    : unused_folder_beside(folder, "corrected");
}

}  // namespace

bool has_trace_file(const fs::path& folder) {
  std::error_code ignored;
  return fs::exists(folder / kTraceFile, ignored) || fs::exists(folder / kCompressedTraceFile, ignored);
}

std::string command_for_new_run(const fs::path& folder, std::string_view reason) {
  return fmt::format("{} run {} --trace --out {}", program_name(),
                     shell_word((folder_to_run(folder, reason) / "scenario.yaml").string()),
                     shell_word(unused_folder_beside(folder, "again").string()));
}

UnrepeatableRun::UnrepeatableRun(const fs::path& folder, const std::string& obstacle) {
  const std::string release = release_of_run(folder);
  reason = fmt::format("{} was written by {}{}, and {}", folder.string(),
                       release.empty() ? "an unknown release" : "Conclave " + release,
                       has_trace_file(folder) ? "" : " without a trace", obstacle);
  reason.erase(reason.find_last_not_of('\n') + 1);

  if (const fs::path copy = folder_to_run(folder, reason); copy != folder)
    reason += fmt::format("\n      = first copy the folder, and correct the copy: cp -R {} {}",
                          shell_word((folder / ".").string()), shell_word(copy.string()));
  if (const std::string_view access = access_to_real_files(folder); !access.empty())
    reason += fmt::format("\n      = a new run can change real files, because the scenario has {}", access);

  command = command_for_new_run(folder, reason);
}

std::string UnrepeatableRun::message() const {
  return fmt::format("{}\n      = for a new run with its settings: {}", reason, command);
}

}  // namespace conclave
