// Connects `conclave/_applications` to the loader.

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/hash.hpp"
#include "core/user_error.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"
#include "simulator/process/guard/confinement.hpp"
#include "simulator/scenario/files/folder_entries.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/python/python_application.hpp"

namespace conclave::python {

namespace {

/// Commands that make many runs fork, so none of their runs has this process id.
const pid_t first_process = ::getpid();

std::vector<std::string> texts_of_option(const Value& options, std::string_view key) {
  std::vector<std::string> texts;
  if (const Value* list = options.find(key))
    for (const Value& item : list->items) texts.push_back(item.text);
  return texts;
}

std::string read_application(const Value& options) {
  const Value* folder = options.find("folder");
  Random random(Stream(0, "python import"));
  Context context{.random = &random};
  const ContextScope scope(context);

  try {
    const Object read = Object::own(api.PyImport_ImportModule("conclave._applications._protocol"))["read_sources"];
    const Object identity = read(options.find("run")->text, options.find("source")->text,
                                 texts_of_option(options, "arguments"), texts_of_option(options, "environment"),
                                 folder && folder->is_scalar() ? std::optional(folder->text) : std::nullopt,
                                 texts_of_option(options, "fresh"), options.find("outside_changes")->text == "refuse");
    return hash128(identity.as<std::string>()).text();
  } catch (const Raised&) {
    throw UserError(Object::own(api.PyObject_Str(take_exception().get())).as<std::string>());
  }
}

/// Removes the folder. A name that ends with `*` stands for all that begin like it.
void remove_matching_folders(const std::filesystem::path& pattern) {
  std::error_code ignored;
  std::string_view prefix = pattern.native();
  if (!prefix.ends_with('*')) {
    std::filesystem::remove_all(pattern, ignored);
    return;
  }

  prefix.remove_suffix(1);
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(pattern.parent_path(), failed), end; !failed && entry != end;
       entry.increment(failed))
    if (entry->path().native().starts_with(prefix)) std::filesystem::remove_all(entry->path(), ignored);
}

/// The interpreter is never finalised, so Python cannot do this itself.
void remove_at_exit(std::string folder) {
  static std::vector<std::string> removed;
  removed.push_back(std::move(folder));
  if (removed.size() > 1) return;

  const auto remove_folders = [] {
    if (::getpid() != first_process) return;
    run_unconfined([] {
      for (const std::string& each : removed) remove_matching_folders(each);
    });
  };
  std::atexit(remove_folders);
  std::at_quick_exit(remove_folders);
}

int role_number(const Bytes& path) {
  const auto& [name] = path;
  return static_cast<int>(role_in_folder(name));
}

const bool registered =
    set_application_reader(&read_application) &&
    add_native<1>("read_input", [](Arguments given) { return Bytes{*read_input(as<std::string>(given[0])).text}; }) &&
    add_native<1>("role_in_folder", [](Arguments given) { return role_number(as<Bytes>(given[0])); }) &&
    add_native<1>("remove_at_exit", [](Arguments given) { remove_at_exit(as<std::string>(given[0])); }) &&
    add_native<0>("is_first_process", [](Arguments) { return ::getpid() == first_process; });

}  // namespace

}  // namespace conclave::python
