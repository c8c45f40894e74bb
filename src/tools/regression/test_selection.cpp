#include "tools/regression/test_selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>

#include "core/user_error.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/expectations/expect.hpp"
#include "simulator/scenario/files/file_kind.hpp"
#include "simulator/scenario/files/folder_entries.hpp"
#include "simulator/scenario/files/named_file.hpp"
#include "simulator/scenario/files/yaml_name_hint.hpp"
#include "tools/regression/foreign_yaml.hpp"
#include "tools/regression/test_expectations.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Run folders hold copies of scenarios, and virtual environments the shipped ones. A folder `results` can hold
/// counterexamples that serve as tests.
bool may_hold_tests(const fs::path& folder) {
  if (folder.filename() == "results") return !fs::exists(folder / "verdict.json");
  return role_in_folder(folder) == EntryRole::input;
}

bool has_yaml_extension(const fs::path& file) {
  return file.extension() == ".yaml" || file.extension() == ".yml";
}

/// Whether a test has saved the file in a folder for counterexamples that lies below `root`.
bool is_saved_finding(const fs::path& file, const fs::path& root, const fs::path& found_folder) {
  std::error_code missing;
  for (fs::path folder = file.parent_path(); folder != root && folder.has_relative_path();
       folder = folder.parent_path())
    if (is_found_folder(folder) || fs::equivalent(folder, found_folder, missing)) return was_found_by_test(file);
  return false;
}

void select_folder(const fs::path& folder, std::set<fs::path>& scenarios, std::set<fs::path>& sweeps,
                   std::set<fs::path>& searched) {
  searched.insert(folder);
  for (const fs::directory_entry& entry : fs::directory_iterator(folder)) {
    if (entry.path().filename().native().starts_with('.')) continue;
    if (entry.is_directory()) {
      if (may_hold_tests(entry.path())) select_folder(entry.path(), scenarios, sweeps, searched);
    } else if (has_yaml_extension(entry.path())) {
      (file_kind(entry.path()) == FileKind::sweep ? sweeps : scenarios).insert(entry.path());
    }
  }
}

/// The files that a scenario includes itself.
std::vector<fs::path> included_by(const fs::path& file) {
  const std::string text = text_of_file(file);
  std::vector<fs::path> included;
  if (text.find("include") == std::string::npos) return included;
  Diagnostics ignored;
  const std::optional<Value> document = parse_yaml(text, ignored);
  const Value* names = document && document->is_map() ? document->find("include") : nullptr;
  if (!names) return included;
  for (const Value& name : names->is_list() ? names->items : std::vector<Value>{*names})
    included.push_back((file.parent_path() / name.text).lexically_normal());
  return included;
}

void add_yaml_names(const Value& value, std::set<fs::path>& names) {
  if (value.is_scalar() && has_yaml_extension(value.text)) names.insert(value.text);
  for (const Value& item : value.items) add_yaml_names(item, names);
  for (const Value::Entry& entry : value.entries) add_yaml_names(entry.value, names);
}

/// The YAML files that a sweep names anywhere. A scenario is relative to the sweep, and an `include` to that scenario.
std::vector<fs::path> named_by_sweep(const fs::path& sweep) {
  Diagnostics ignored;
  std::set<fs::path> names;
  if (const std::optional<Value> document = parse_yaml(text_of_file(sweep), ignored)) add_yaml_names(*document, names);

  std::set<fs::path> folders{sweep.parent_path()};
  for (const fs::path& name : names) folders.insert((sweep.parent_path() / name).parent_path());

  std::vector<fs::path> files;
  for (const fs::path& folder : folders)
    for (const fs::path& name : names) files.push_back((folder / name).lexically_normal());
  return files;
}

bool is_complete(const fs::path& file) {
  Diagnostics problems;
  const std::optional<Value> document = read_document(text_of_file(file), file, problems);
  return !document || document->find("agents");
}

/// Leaves out what is only there for others to include: it lacks what a scenario must say.
void leave_out_parts(std::set<fs::path>& scenarios, const std::set<fs::path>& sweeps) {
  std::set<fs::path> included;
  for (const fs::path& sweep : sweeps)
    for (fs::path& file : named_by_sweep(sweep)) included.insert(std::move(file));
  for (const fs::path& scenario : scenarios)
    for (fs::path& file : included_by(scenario)) included.insert(std::move(file));
  std::erase_if(scenarios,
                [&](const fs::path& file) { return included.contains(file.lexically_normal()) && !is_complete(file); });
}

/// A file that expected.txt lists is a scenario, whatever it now holds.
bool belongs_to_other_tool(const fs::path& file) {
  std::vector<std::string> ignored;
  return is_foreign_yaml(text_of_file(file)) &&
         !read_expectations(file.parent_path(), ignored).contains(file.filename());
}

std::set<fs::path> scenarios_below(const fs::path& folder, const fs::path& found_folder, std::set<fs::path>& searched,
                                   std::set<fs::path>& skipped) {
  std::set<fs::path> found, sweeps;
  select_folder(folder, found, sweeps, searched);
  std::erase_if(found, [&](const fs::path& file) { return is_saved_finding(file, folder, found_folder); });
  leave_out_parts(found, sweeps);
  for (const fs::path& file : found)
    if (belongs_to_other_tool(file)) skipped.insert(file);
  for (const fs::path& file : skipped) found.erase(file);
  return found;
}

bool expects_to_fail(const fs::path& scenario, const Expectations& recorded) {
  const Expect expect = load_expect(scenario).value_or(Expect());
  if (expect.passes) return !*expect.passes;

  const auto record = recorded.find(scenario.filename());
  return !std::ranges::all_of(expect.checks, &ExpectedCheck::holds) ||
         (record != recorded.end() && record->second.verdict == "fail");
}

}  // namespace

std::set<fs::path> ScenarioSelection::folders() const {
  std::set<fs::path> all = searched;
  for (const fs::path& scenario : scenarios) all.insert(scenario.parent_path());
  return all;
}

ScenarioSelection select_scenarios(const std::vector<std::string>& paths, const fs::path& found_folder) {
  std::set<fs::path> scenarios, searched, skipped;
  for (const std::string& written : paths) {
    fs::path path = fs::path(written).lexically_normal();
    if (!path.has_filename()) path = path.parent_path();  // `scenarios/` is `scenarios`
    try {
      if (!fs::exists(path)) 
        throw UserError(fmt::format("{}: there is no such file or folder{}", written, yaml_name_hint(path)));
      if (!fs::is_directory(path)) {
        require_scenario(path);
        scenarios.insert(path);
      } else {
        std::set<fs::path> found = scenarios_below(path, found_folder, searched, skipped);
        for (const fs::path& file : found) require_scenario(file);
        if (found.empty())
          throw UserError(fmt::format("{}: there is no scenario (*.yaml, *.yml) in this folder", written));
        scenarios.merge(found);
      }
    } catch (const fs::filesystem_error& error) {
      throw UserError(fmt::format("{}: cannot look for scenarios: {}", written, error.code().message()));
    }
  }
  return {{scenarios.begin(), scenarios.end()}, std::move(searched), std::move(skipped)};
}

void filter_scenarios(ScenarioSelection& selection, const std::vector<std::string>& texts) {
  std::set<fs::path> kept;
  for (const std::string& text : texts) {
    const auto has_text = [&](const fs::path& scenario) { return scenario.native().find(text) != std::string::npos; };
    if (std::ranges::none_of(selection.scenarios, has_text))
      throw UserError(fmt::format("--filter: no scenario has `{}` in its path", text));
    std::ranges::copy_if(selection.scenarios, std::inserter(kept, kept.end()), has_text);
  }

  selection.scenarios.assign(kept.begin(), kept.end());
  selection.searched.clear();  // so that the records of the other scenarios are not taken for stale ones
}

void leave_out_expected_failures(ScenarioSelection& selection) {
  std::map<fs::path, Expectations> records;
  std::vector<std::string> reported_later;
  for (const fs::path& folder : selection.folders()) records[folder] = read_expectations(folder, reported_later);

  std::vector<fs::path> kept;
  for (const fs::path& scenario : selection.scenarios)
    (expects_to_fail(scenario, records.at(scenario.parent_path())) ? selection.left_out : kept).push_back(scenario);
  selection.scenarios = std::move(kept);
  selection.searched.clear();

  if (selection.scenarios.empty())
    throw UserError("--seed leaves out the scenarios that expect a failure, and there is no other");
}

std::set<fs::path> inputs_below(const fs::path& folder) {
  std::set<fs::path> searched, skipped, all_scenarios;
  std::set<fs::path> inputs = scenarios_below(folder, {}, searched, skipped);
  select_folder(folder, all_scenarios, inputs, searched);
  return inputs;
}

bool holds_scenarios(const fs::path& folder, const fs::path& found_folder) {
  try {
    std::set<fs::path> searched, skipped;
    return !scenarios_below(folder, found_folder, searched, skipped).empty();
  } catch (const fs::filesystem_error& error) {
    throw UserError(fmt::format("{}: cannot look for scenarios: {}", error.path1().string(), error.code().message()));
  }
}

}  // namespace conclave
