#include "simulator/scenario/python/python_application.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/user_error.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/files/named_file.hpp"
#include "simulator/scenario/files/shipped.hpp"

namespace conclave {

namespace {

ApplicationReader application_reader = nullptr;

bool runs_application(const Value& group) {
  const Value* stack = group.is_map() ? group.find("stack") : nullptr;
  return stack && std::ranges::any_of(stack->items, [](const Value& name) { return name.text == kPythonApplication; });
}

/// Returns the options of the group's application, or null unless the group has a map of them.
template <class Group>
Group* application_options(Group& group) {
  Group* options = runs_application(group) ? group.find(kPythonApplication) : nullptr;
  return options && options->is_map() ? options : nullptr;
}

void make_folder_absolute(Value* folder, Draft& draft) {
  if (!folder || !folder->is_scalar()) return;
  std::error_code failed;
  const std::filesystem::path path = std::filesystem::canonical(draft.files.folder(folder->at) / folder->text, failed);
  if (failed || !std::filesystem::is_directory(path, failed))
    return draft.diagnostics.error(folder->at, fmt::format("there is no folder `{}`", folder->text),
                                   "expected the path of a folder, relative to the file that names it");
  *folder = Value::scalar(path.string(), true, folder->at);
}

}  // namespace

std::filesystem::path application_module() {
  std::filesystem::path file = shipped_path("src/python/conclave/_applications/_protocol.py");
  if (!file.empty()) return file;
  throw UserError("the Python package is missing: expected share/conclave/src/python/conclave beside the program");
}

bool has_application(const Value& document) {
  const Value* groups = document.find("agents");
  return groups && std::ranges::any_of(groups->items, runs_application);
}

bool set_application_reader(ApplicationReader reader) {
  application_reader = reader;
  return true;
}

Value with_application(Value entry, Draft& draft) {
  if (runs_application(entry) && !entry.find("disk")) {
    Value disk = Value::map(entry.at);
    disk.set("sync", Value::scalar("0s"));
    entry.set("disk", std::move(disk));
  }

  Value* options = application_options(entry);
  if (!options || !options->find("run")) return entry;
  if (!options->find("source")) options->set("source", Value::scalar(".", true, options->find("run")->at));
  const std::size_t errors_before = draft.diagnostics.count();
  Value &run = *options->find("run"), &source = *options->find("source");
  make_folder_absolute(&source, draft);
  make_folder_absolute(options->find("folder"), draft);
  if (draft.diagnostics.count() > errors_before || !source.is_scalar() || !run.text.ends_with(".py")) return entry;

  // Python finds a script's modules beside it.
  const std::filesystem::path script = find_named_file(source.text, run.text, run.at, draft.diagnostics);
  if (script.empty()) return entry;
  run.text = script.filename().string();
  source.text = script.parent_path().string();
  return entry;
}

void complete_application(const Value& written, Draft& draft, Value& resolved) {
  const Value* options = application_options(resolved);
  if (!options) return;
  try {
    draft.scenario.python_hash += application_reader(*options);
  } catch (const UserError& error) {
    draft.diagnostics.error(place_of(written, kPythonApplication), error.what());
  }

  if (!written.find("disk")) std::erase_if(resolved.entries, [](const Value::Entry& key) { return key.key == "disk"; });
}

void move_application(Value& entry, const Value& resolved, const std::filesystem::path& folder) {
  Value* options = application_options(entry);
  if (!options) return;
  for (const char* key : {"run", "arguments", "environment"})  // no text of these is relative to the file
    if (options->find(key)) options->set(key, *resolved.find(key));

  for (const char* key : {"source", "folder"}) {
    const Value* absolute = resolved.find(key);
    if (!absolute || !absolute->is_scalar()) continue;
    const std::string path = std::filesystem::path(absolute->text).lexically_proximate(folder);
    if (path != "." || options->find(key)) options->set(key, Value::scalar(path, true));
  }
}

void each_application_folder(Value& document, const std::function<void(std::string&)>& visit) {
  Value* groups = document.is_map() ? document.find("agents") : nullptr;
  if (!groups) return;
  for (Value& group : groups->items) {
    Value* options = application_options(group);
    for (const char* key : {"source", "folder"})
      if (Value* folder = options ? options->find(key) : nullptr; folder && folder->is_scalar()) visit(folder->text);
  }
}

}  // namespace conclave
