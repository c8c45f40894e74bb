#include "simulator/scenario/python/python_files.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/checker.hpp"
#include "core/text/join_text.hpp"
#include "core/user_error.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/files/named_file.hpp"
#include "simulator/scenario/python/python_application.hpp"
#include "simulator/scenario/python/python_checks.hpp"

namespace conclave {

namespace {

PythonLoader python_loader = nullptr;

ImportedPython load_python(const std::vector<std::filesystem::path>& files, bool outside_access) {
  if (python_loader) return python_loader(files, outside_access);
  return files.empty() ? ImportedPython() : throw UserError("this program was built without support for Python");
}

/// Returns the path of the file, or an empty path after an error.
std::filesystem::path find_python_file(const std::filesystem::path& folder, const Value& name,
                                       Diagnostics& diagnostics) {
  if (name.is_scalar() && name.text.ends_with(".py")) return find_named_file(folder, name.text, name.at, diagnostics);
  params_detail::wrong_type(name, "a file whose name ends in `.py`", diagnostics);
  return {};
}

/// A scenario that lists some of its files' checkers has made a choice, but may not know of one that was added later.
void note_unlisted_checkers(Draft& draft) {
  std::vector<std::string> own = CheckerCatalog::names();
  std::erase_if(own, [](const std::string& name) { return find_component(CheckerKind::kName, name)->source.empty(); });
  for (const CheckerCatalog::Chosen& check : draft.scenario.checks) std::erase(own, check.name);
  if (own.empty()) return;

  draft.diagnostics.note("unlisted_checkers",
                         fmt::format("a checker of the Python files does not run, because `checks` does not list `{}`",
                                     join_text(own, "` or `")),
                         {{"checks", own}});
}

bool is_application_group(const GroupSection& group) {
  return group.protocol.name == kPythonApplication;
}

void add_unless_listed(std::string_view check, Draft& draft) {
  std::vector<CheckerCatalog::Chosen>& checks = draft.scenario.checks;
  if (std::ranges::count(checks, check, &CheckerCatalog::Chosen::name) == 0)
    checks.push_back(CheckerCatalog::configure(check, Value::map(), draft.diagnostics));
}

}  // namespace

bool set_python_loader(PythonLoader loader) {
  python_loader = loader;
  return true;
}

void import_python_files(const std::vector<std::string>& files) {
  Diagnostics diagnostics;
  std::vector<std::filesystem::path> paths;
  paths.reserve(files.size());
  for (const std::string& file : files) paths.push_back(find_python_file({}, Value::scalar(file), diagnostics));
  if (!diagnostics.empty()) throw UserError("--python: " + diagnostics.all().front().message);
  load_python(paths, false);
}

bool read_python(Draft& draft) {
  const Value* written = draft.document.find("python");
  const std::size_t errors_before = draft.diagnostics.count();
  std::vector<std::filesystem::path>& paths = draft.scenario.python;
  if (written && !written->is_list())
    params_detail::wrong_type(*written, "a list of files, such as `[my_protocol.py]`", draft.diagnostics);
  for (const Value& name : written ? written->items : std::vector<Value>())
    paths.push_back(find_python_file(draft.files.folder(name.at), name, draft.diagnostics));

  const Value* access = paths.empty() ? nullptr : draft.document.find("python_outside_access");
  const bool outside_access = access && ParamType<bool>::read(*access, draft.diagnostics).value_or(false);
  if (draft.diagnostics.count() > errors_before) return false;

  try {
    if (has_application(draft.document)) paths.push_back(application_module());
    ImportedPython imported = load_python(paths, outside_access);
    draft.scenario.python_hash = std::move(imported.hash);
    draft.scenario.python_inputs = std::move(imported.inputs);
    draft.scenario.phrases = std::move(imported.phrases);
    return true;
  } catch (const UserError& error) {
    const std::string_view text = error.what();
    const std::size_t first_line = std::min(text.find('\n'), text.size());
    draft.diagnostics.error(place_of(draft.document, "python"), std::string(text.substr(0, first_line)),
                            std::string(text.substr(std::min(first_line + 1, text.size()))));
    return false;
  }
}

void add_exception_check(Draft& draft) {
  if (draft.scenario.python.empty()) return;
  note_unlisted_checkers(draft);
  add_unless_listed(kExceptionCheck, draft);
  if (std::ranges::any_of(draft.scenario.groups, is_application_group))
    add_unless_listed(kApplicationStateCheck, draft);
}

}  // namespace conclave
