#include "simulator/run/results/files/stored_scenario.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "simulator/engine/platform/platform.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/file_identity.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/python/application_outputs.hpp"
#include "simulator/scenario/python/python_application.hpp"
#include "simulator/scenario/python/python_reads.hpp"
#include "simulator/scenario/python/shell_variables.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

void each_text_in(Value& value, const std::function<void(std::string&)>& visit) {
  if (value.is_scalar()) visit(value.text);
  for (Value& item : value.items) each_text_in(item, visit);
  for (Value::Entry& entry : value.entries) each_text_in(entry.value, visit);
}

bool lies_below(const fs::path& file, const fs::path& folder) {
  return std::ranges::mismatch(folder, file).in1 == folder.end();
}

/// Requires absolute paths, and at least one.
fs::path common_folder(const std::set<fs::path>& files) {
  fs::path folder = files.begin()->parent_path();
  while (folder.has_relative_path() && !lies_below(*files.rbegin(), folder)) folder = folder.parent_path();
  return folder;
}

/// If `file` lies below the folder, replaces the folder by the one that `counterpart` has at the same height.
bool move_folder(std::string& folder, fs::path file, fs::path counterpart) {
  if (!lies_below(file, folder)) return false;
  for (; file != folder && file.has_relative_path(); file = file.parent_path()) counterpart = counterpart.parent_path();
  folder = counterpart.string();
  return true;
}

std::set<fs::path> platform_bundle(const Platform& platform) {
  const InputRecord record;
  try {
    record_platform_files(platform);
  } catch (const InputError&) {  // the platform's own file is then reported as not copied
    return {};
  }
  std::set<fs::path> files;
  for (const InputFile& file : record.files()) files.insert(file.path);
  return files;
}

/// The files that the loader has read because the scenario names them one by one.
std::set<fs::path> files_named_in(Value& resolved, const Scenario& scenario) {
  std::set<fs::path> files;
  each_text_in(resolved, [&](const std::string& text) {
    if (text.starts_with('/') && scenario.files_read.contains(text)) files.insert(text);
  });
  return files;
}

void move_folders_to_copies(Value& document, const std::vector<InputCopy>& copies) {
  each_application_folder(document, [&](std::string& folder) {
    for (const InputCopy& each : copies)
      if (move_folder(folder, each.original, each.copy)) return;
  });
}

/// A file that cannot be read gets an identity that no file has.
std::string identity_if_readable(const fs::path& file) try {
  return identity_of_file(file);
} catch (const InputError&) {
  return {};
}

/// The stored file has a swarm's faults among the declared ones. `expect.causes` tells its run that they need not act.
void mark_sampled_faults(Value& resolved, const std::vector<std::string>& drawn) {
  if (drawn.empty()) return;

  const Value* stated = resolved.find("expect");
  Value expect = stated && stated->is_map() ? *stated : Value::map();
  Value causes = Value::list();
  for (const std::string& fault : drawn) causes.items.push_back(Value::scalar("A swarm has sampled " + fault, true));
  expect.set("causes", std::move(causes));
  resolved.set("expect", std::move(expect));
}

}  // namespace

StoredScenario::StoredScenario(const Scenario& scenario, Value resolved, const fs::path& folder, bool copies_data) {
  // A folder that is run again in its place keeps its inputs, of which it may have the only copy.
  std::error_code ignored;
  const fs::path own_copies = fs::weakly_canonical(fs::absolute(folder, ignored), ignored) / kInputCopies;

  PythonBundle python = python_bundle(scenario);
  Bundle &seen = python.files, &withheld = python.hidden;
  const Bundle named = files_named_in(resolved, scenario);
  std::erase_if(withheld, [&](const fs::path& file) { return named.contains(file); });
  note_withheld(withheld, "hidden files can hold credentials");

  std::erase_if(seen, [&](const fs::path& file) {
    return python_reads().is_unused_module(file) && !lies_below(file, own_copies);
  });
  Bundle data;
  for (const fs::path& file : seen)
    if (!copies_data && !python_reads().has_imported(file) && !named.contains(file) && !withheld.contains(file) &&
        !lies_below(file, own_copies))
      data.insert(file);
  note_withheld(data, "data files can hold credentials, so only `--copy-data` copies them");
  withheld.merge(data);

  each_application_folder(resolved, [&](const std::string& each) { seen.insert(fs::path(each) / "."); });
  add(seen, withheld);
  const Bundle left_as_originals = withheld.empty() ? Bundle() : seen;
  if (withheld.empty()) move_folders_to_copies(resolved, copies_);

  const Bundle platform = platform_bundle(scenario.platform);
  add(platform);
  seen.insert(platform.begin(), platform.end());

  // Each other input is a bundle of its own. Every path of a copied file then refers to the copy.
  each_text_in(resolved, [&](std::string& text) {
    if (!text.starts_with('/') || !named.contains(text) || left_as_originals.contains(text)) return;
    const fs::path file(text);
    if (seen.insert(file).second) add({file});
    const auto copied = std::ranges::find(copies_, file, &InputCopy::original);
    if (copied != copies_.end()) text = copied->copy.string();
  });

  for (std::size_t i = 0; i < scenario.fault_wholes.size(); i++)
    if (const std::string& whole = scenario.fault_wholes[i]; !whole.empty())
      resolved.find("faults")->items.at(i).set(std::string(kPartOfKey), Value::scalar(whole, true));
  mark_sampled_faults(resolved, scenario.drawn);
  text_ = write_yaml(resolved);
}

/// Libraries read system files too, so only the data within the project belongs to the bundle.
StoredScenario::PythonBundle StoredScenario::python_bundle(const Scenario& scenario) {
  if (!scenario.python_inputs) return {};
  std::error_code ignored;
  Bundle files, data, folders, hidden;
  for (const fs::path& file : scenario.python_inputs()) {
    Bundle& bundle = scenario.files_read.contains(fs::weakly_canonical(file, ignored)) ? files : data;
    bundle.insert(file);
  }

  std::set<fs::path> project{fs::current_path(ignored), fs::weakly_canonical(scenario.file, ignored).parent_path()};
  for (const fs::path& file : files) project.insert(file.parent_path());

  for (const fs::path& file : data) {
    const auto holds = [&](const fs::path& folder) { return folder.has_relative_path() && lies_below(file, folder); };
    const auto folder = std::find_if(project.rbegin(), project.rend(), holds);
    if (folder == project.rend() || *folder == file) continue;
    if (fs::is_directory(file, ignored)) {
      folders.insert(file);
      continue;
    }

    files.insert(file);
    if (file.native().find("/.", folder->native().size()) != std::string::npos) hidden.insert(file);
  }

  for (const fs::path& folder : folders)
    if (const auto next = files.lower_bound(folder); next == files.end() || !lies_below(*next, folder))
      note_missing(folder, "Python code uses this folder, but has read no file in it");
  return {files, hidden};
}

void StoredScenario::add(const Bundle& bundle, const Bundle& withheld) {
  if (bundle.empty()) return;

  const std::string_view others = bundle.size() > 1 ? "; the files that belong with it are left out too" : "";
  std::map<fs::path, std::shared_ptr<const std::string>> read;
  std::uint64_t bytes = 0;
  for (const fs::path& file : bundle) {
    if (file.filename() == ".") continue;  // a folder that the layout must include
    if (withheld.contains(file)) continue;
    std::error_code gone;
    if (const std::uint64_t size = fs::file_size(file, gone); !gone) bytes += size;
    if (bytes > kCopiedBundleBytesMax)
      return note_missing(file, fmt::format("the limit is {} MiB{}", kCopiedBundleBytesMax >> 20, others));
    try {
      read[file] = read_input(file).text;
    } catch (const InputError& error) {
      return note_missing(file, fmt::format("{}{}", error.problem(), others));
    }
  }

  // A bundle whose names are taken goes into a numbered subfolder.
  const fs::path from = common_folder(bundle);
  fs::path into = kInputCopies;
  const auto is_taken = [&](const fs::path& file) {
    const fs::path top = into / *file.lexically_relative(from).begin();
    const auto next = contents_.lower_bound(top);
    return contents_.contains(into) || (next != contents_.end() && lies_below(next->first, top));
  };
  for (int number = 2; std::ranges::any_of(bundle, is_taken); number++)
    into = fs::path(kInputCopies) / std::to_string(number);

  for (const auto& [file, content] : read) {
    copies_.push_back({into / file.lexically_relative(from), file, scenario_hash(*content)});
    contents_[copies_.back().copy] = content;
  }
  for (const fs::path& file : withheld) {
    copies_.push_back({into / file.lexically_relative(from), file, identity_if_readable(file), false});
    contents_[copies_.back().copy] = nullptr;  // no other bundle may take its place
  }
}

void StoredScenario::note_withheld(const Bundle& files, std::string_view reason) {
  if (files.empty()) return;
  std::vector<std::string> names;
  names.reserve(files.size());
  for (const fs::path& file : files) names.push_back(file.filename());
  notes_.push_back({"input_not_copied",
                    fmt::format("the result folder has no copy of {}: {}", first_file_names(names), reason),
                    {{"file", concealed_values().replaced_in(files.begin()->native())}}});
}

void StoredScenario::note_missing(const fs::path& file, const std::string& reason) {
  const std::string name = concealed_values().replaced_in(file.native());
  notes_.push_back(
      {"input_not_copied", fmt::format("the result folder has no copy of `{}`: {}", name, reason), {{"file", name}}});
}

void StoredScenario::write_copies(const fs::path& folder) const {
  for (const InputCopy& each : copies_) {
    if (!each.is_copied) continue;
    Output out(prepare_input_copy(folder, each));
    out.write(*contents_.at(each.copy));
    out.close();
  }
}

std::string with_original_inputs(const std::string& text, const std::vector<InputCopy>& copies) {
  Diagnostics reported_later;
  std::optional<Value> document = parse_yaml(text, reported_later);
  if (!document) return text;

  each_text_in(*document, [&](std::string& path) {
    for (const InputCopy& each : copies)
      if (path == each.copy.native()) path = each.original.string();
  });
  each_application_folder(*document, [&](std::string& folder) {
    for (const InputCopy& each : copies)
      if (move_folder(folder, each.copy, each.original)) return;
  });
  return write_yaml(*document);
}

std::string with_copied_inputs(const std::string& text, const std::vector<InputCopy>& copies) {
  Diagnostics reported_later;
  std::optional<Value> document = parse_yaml(text, reported_later);
  if (!document) return text;

  each_text_in(*document, [&](std::string& path) {
    for (const InputCopy& each : copies)
      if (each.is_copied && path == each.original.native()) path = each.copy.string();
  });
  move_folders_to_copies(*document, copies);
  return write_yaml(*document);
}

std::vector<std::string> gather_inputs(const fs::path& folder, const std::vector<InputCopy>& copies,
                                       const fs::path& target) {
  fs::create_directories(target);
  fs::copy_file(folder / "scenario.yaml", target / "scenario.yaml");

  std::vector<std::string> lacking;
  for (const InputCopy& each : copies) {
    const fs::path file = prepare_input_copy(target, each);
    const bool is_unchanged = each.is_copied || identity_if_readable(each.original) == each.hash;
    std::error_code failed;
    if (is_unchanged) fs::copy_file(each.is_copied ? folder / each.copy : each.original, file, failed);
    if (!each.is_copied && (!is_unchanged || failed)) lacking.push_back(each.original);
  }
  return lacking;
}

}  // namespace conclave
