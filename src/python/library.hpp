// The kinds and components that the Python files of one scenario declare. One library at a time is active: its names
// are in the catalogs. Libraries live as long as the process, because loaded scenarios point into them.
#pragma once

#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "python/declarations/declared_kind.hpp"
#include "python/declarations/declared_traits.hpp"
#include "python/declarations/options.hpp"
#include "simulator/scenario/files/input_files.hpp"

namespace conclave::python {

class Library;

/// The functions by which the simulator calls the instances of a class: a `conclave._entry.Entry`. Each takes the
/// instance first, and is null if the class does not need the call.
struct Entry {
  explicit Entry(const Object& source);
  /// The handler for a kind of message or event, or else `message`.
  const Object& handler(const RecordType& type) const;

  Object described;  ///< The Python object, which also has the functions that are specific to a family.
  Object create, close, start, restart, message, timer, request, work, send;
  std::vector<std::pair<std::uint32_t, Object>> handlers;  ///< Each handler with the wire tag of its kind.
};

struct Component {
  /// `declared` is a `conclave._declarations._registry.Component`. Throws UserError.
  Component(Library& owner, const Object& declared);
  /// The result borrows this component's strings.
  ComponentInfo info() const;
  /// Whether a Boolean argument of the decorator, such as `truthful`, is set.
  bool has_flag(std::string_view flag) const;

  Library& library;
  Object declaration;
  std::string kind, name, family, summary, about, source;
  std::vector<std::string> flags;
  bool uses_host;
  bool is_application;
  OptionTable options;
  DeclaredTraits traits;
  std::shared_ptr<const Entry> entry;  ///< replaced whenever the modules are executed again
};

/// How the components of one kind enter and leave their catalog.
struct Binding {
  std::string_view kind;
  void (*declare)(Component&);
  void (*withdraw)(std::string_view name);
};
bool add_binding(const Binding& binding);

class Library {
 public:
  /// Imports the files, or reuses the library that has done so if no source has changed. It becomes the active one.
  /// Throws UserError.
  static Library& load(const std::vector<std::filesystem::path>& files, bool outside_access);
  /// Withdraws the names of the active library, if there is one.
  static void deactivate();

  void activate();
  /// Call it before each execution. Executes the modules again if an earlier execution may have changed their state,
  /// if they draw random numbers, which must follow the seed, or if they change files or share them with a parent.
  void begin_execution(std::uint64_t seed);
  /// The seed of the current execution, or 0 before the first.
  std::uint64_t seed() const { return seed_; }
  /// Notes that code of the user has run outside an execution.
  void mark_used() { used_ = true; }
  /// The `conclave._interpreter._library.Library`.
  const Object& described() const { return described_; }
  /// The hash of the user's modules, the package `conclave`, and the versions of Python and of imported packages.
  const std::string& hash() const { return hash_; }
  const std::deque<DeclaredKind>& kinds() const { return kinds_; }
  /// See Scenario::python_inputs.
  std::vector<std::filesystem::path> inputs() const;

  /// Use load().
  Library(std::vector<std::filesystem::path> files, bool outside_access)
      : files_(std::move(files)), outside_access_(outside_access) {}

 private:
  void import();
  void bind();
  void declare_kinds();
  void declare();
  /// Reads the sources again, which also records them as inputs of the scenario that is being loaded.
  bool is_current() const;

  std::vector<std::filesystem::path> files_;
  bool outside_access_;  ///< Whether the modules may access the outside world while they are imported.
  std::vector<InputFile> sources_;
  std::string hash_;  ///< empty unless the import has succeeded
  Object described_;
  std::deque<DeclaredKind> kinds_;
  std::deque<Component> components_;
  std::uint64_t seed_ = 0;
  bool used_ = false;  ///< the modules must be executed again before the next execution
  /// The process whose import has left a file open for reading. Its children would share their position in that file.
  std::optional<int> files_opened_by_;
};

}  // namespace conclave::python
