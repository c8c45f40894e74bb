#include "simulator/run/results/files/output_guard.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <optional>
#include <string>

#include "simulator/engine/platform/platform.hpp"
#include "simulator/run/results/files/stored_scenario.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/file_kind.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

struct ProtectedContent {
  std::string_view description;
  std::optional<OutputKind> replaced_by;
};

std::string first_bytes(const fs::path& file, std::size_t count) {
  std::string text(count, '\0');
  std::ifstream stream(file, std::ios::binary);
  stream.read(text.data(), static_cast<std::streamsize>(count));
  text.resize(static_cast<std::size_t>(stream.gcount()));
  return text;
}

/// A YAML file counts even if it is invalid or only a fragment for others to include.
bool holds_scenario(const fs::path& file) {
  const std::string text = first_bytes(file, kScenarioBytesMax);
  if (text.empty() || text.starts_with('<')) return false;
  if (file.extension() == ".yaml" || file.extension() == ".yml") return true;
  if (text.find("agents") == std::string::npos && text.find("include") == std::string::npos) return false;

  Diagnostics ignored;
  const std::optional<Value> document = parse_yaml(text, ignored);
  return document && document->is_map() && (document->find("agents") || document->find("include"));
}

std::optional<ProtectedContent> protected_content(const fs::path& file) {
  if (std::find(kRunFiles.begin(), kRunFiles.end(), file.filename().native()) != kRunFiles.end() &&
      is_run_folder(file.parent_path()))
    return ProtectedContent{"a result of a run", std::nullopt};

  switch (file_kind(file)) {
    case FileKind::sweep: return ProtectedContent{"a sweep file", std::nullopt};
    case FileKind::database: return ProtectedContent{"a database", OutputKind::database};
    case FileKind::journal: return ProtectedContent{"a journal of a sweep", OutputKind::journal};
    case FileKind::other: break;
  }

  if (first_bytes(file, 64).find(R"("conclave_search":)") != std::string::npos)
    return ProtectedContent{"the saved state of a search", OutputKind::search_state};
  if (holds_scenario(file)) return ProtectedContent{"a scenario", OutputKind::scenario};
  return std::nullopt;
}

bool is_among(const fs::path& file, const InputPaths& inputs) {
  std::error_code ignored;
  return std::any_of(inputs.begin(), inputs.end(),
                     [&](const fs::path& input) { return fs::equivalent(file, input, ignored); });
}

}  // namespace

void check_output(const fs::path& target, OutputKind kind, const InputPaths& inputs, std::string_view option) {
  std::error_code ignored;
  if (!fs::is_regular_file(target, ignored)) return;

  const auto refuse = [&](std::string_view what) {
    throw OutputError(target,
                      fmt::format("is {} and would be overwritten\n      = name another file with {}", what, option));
  };
  if (is_among(target, inputs)) refuse("an input of this command");
  const std::optional<ProtectedContent> content = protected_content(fs::canonical(target));
  if (content && content->replaced_by != kind) refuse(content->description);
}

void prepare_output(const fs::path& target) {
  std::error_code failed;
  const fs::path folder = target.has_parent_path() ? target.parent_path() : fs::path(".");
  fs::create_directories(folder, failed);
  if (failed) throw OutputError(target, "cannot create its folder", failed.value());

  if (fs::is_directory(target, failed)) throw OutputError(target, "cannot write the file", EISDIR);
  if (::access((fs::exists(target, failed) ? target : folder).c_str(), W_OK) != 0)
    throw OutputError(target, "cannot write the file", errno);
}

void check_run_folder(const fs::path& folder, const Scenario& scenario, const InputPaths& inputs) {
  for (const std::string_view name : kRunFiles) {
    const fs::path file = folder / name;
    if (!is_among(file, inputs)) continue;
    // Running a folder's own scenario.yaml again writes the same text, which loses nothing.
    const std::string resolved = StoredScenario(scenario, scenario.resolved, folder, false).text() + "\n";
    if (name == "scenario.yaml" && first_bytes(file, resolved.size() + 1) == resolved) continue;
    throw OutputError(file, "is an input of this run and would be overwritten\n      = name another folder with --out");
  }
}

InputPaths paths_of(const InputRecord& record) {
  InputPaths paths;
  for (const InputFile& file : record.files()) paths.push_back(file.path);
  return paths;
}

InputPaths scenario_inputs(const Scenario& scenario, const InputRecord& record) {
  try {
    record_platform_files(scenario.platform);
  } catch (const InputError&) {  // the run reports it, with the position
  }

  InputPaths paths = paths_of(record);
  for (const GroupSection& group : scenario.groups)
    if (const Value* program = group.protocol.options.find("program"))
      for (const Value& argument : program->items) paths.emplace_back(argument.text);
  return paths;
}

void check_output_of(const Scenario& scenario, const InputRecord& record, const fs::path& target, OutputKind kind,
                     std::string_view option) {
  check_output(target, kind, scenario_inputs(scenario, record), option);

  const auto is_program = [](const GroupSection& group) { return group.protocol.options.find("program") != nullptr; };
  std::error_code ignored;
  if (std::none_of(scenario.groups.begin(), scenario.groups.end(), is_program) || !fs::is_regular_file(target, ignored))
    return;

  const std::string start = first_bytes(target, 1);
  if (start.empty() ||
      (kind == OutputKind::other ? start == "<" : protected_content(fs::canonical(target)).has_value()))
    return;
  throw OutputError(target, fmt::format("may be read by the scenario's programs and would be overwritten\n"
                                        "      = remove it, or name another file with {}",
                                        option));
}

void check_output_of(const std::vector<fs::path>& scenarios, const Overrides& overrides, const fs::path& target,
                     std::string_view option) {
  if (std::error_code ignored; !fs::is_regular_file(target, ignored)) return;
  check_output(target, OutputKind::other, scenarios, option);

  for (const fs::path& file : scenarios) {
    const InputRecord record;
    const Loaded loaded = load_scenario(file, overrides);
    if (loaded.scenario) {
      check_output_of(*loaded.scenario, record, target, OutputKind::other, option);
    } else {
      check_output(target, OutputKind::other, paths_of(record), option);
    }
  }
}

}  // namespace conclave
