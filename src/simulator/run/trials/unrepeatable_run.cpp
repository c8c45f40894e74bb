#include "simulator/run/trials/unrepeatable_run.hpp"

#include <fmt/format.h>

#include "simulator/process/shell_word.hpp"
#include "simulator/run/results/files/stored_run.hpp"
#include "simulator/trace/format/trace_writer.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Returns FOLDER-again, or FOLDER-again-2 and so on if that exists.
fs::path unused_folder_beside(const fs::path& folder) {
  std::error_code ignored;
  fs::path named = folder.has_filename() ? folder : folder.parent_path();
  if (named.filename() == "." || named.filename() == "..") named = fs::canonical(named, ignored);

  fs::path unused = named.string() + "-again";
  for (unsigned number = 2; fs::exists(unused, ignored); number++)
    unused = fmt::format("{}-again-{}", named.string(), number);
  return unused;
}

}  // namespace

bool has_trace_file(const fs::path& folder) {
  std::error_code ignored;
  return fs::exists(folder / kTraceFile, ignored) || fs::exists(folder / kCompressedTraceFile, ignored);
}

std::string command_for_new_run(const fs::path& folder) {
  return fmt::format("{} run {} --trace --out {}", program_name(), shell_word((folder / "scenario.yaml").string()),
                     shell_word(unused_folder_beside(folder).string()));
}

UnrepeatableRun::UnrepeatableRun(const fs::path& folder, const std::string& obstacle)
    : command(command_for_new_run(folder)) {
  const std::string release = release_of_run(folder);
  reason = fmt::format("{} was written by {}{}, and {}", folder.string(),
                       release.empty() ? "an unknown release" : "Conclave " + release,
                       has_trace_file(folder) ? "" : " without a trace", obstacle);
  reason.erase(reason.find_last_not_of('\n') + 1);
}

std::string UnrepeatableRun::message() const {
  return fmt::format("{}\n      = for a new run with its settings: {}", reason, command);
}

}  // namespace conclave
