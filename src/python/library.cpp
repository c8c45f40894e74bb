#include "python/library.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <optional>
#include <set>

#include "core/hash.hpp"
#include "core/main_figures.hpp"
#include "core/reporting.hpp"
#include "core/user_error.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"
#include "python/cpython/process_settings.hpp"
#include "python/declarations/records.hpp"
#include "python/guards/code_checks.hpp"
#include "python/guards/failures.hpp"
#include "python/hosting/application_states.hpp"
#include "simulator/process/reexecuted.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "simulator/scenario/python/python_confinement.hpp"
#include "simulator/scenario/python/python_files.hpp"
#include "simulator/scenario/python/python_reads.hpp"
#include "simulator/scenario/python/python_start.hpp"

namespace conclave::python {

namespace {

namespace fs = std::filesystem;

Library* active_library = nullptr;
/// Where read_source() records the modules of the library that is being imported.
std::vector<InputFile>* imported_sources = nullptr;

std::vector<Binding>& bindings() {
  static std::vector<Binding> all;
  return all;
}

const Binding& binding_of(const Component& component) {
  return *std::find_if(bindings().begin(), bindings().end(),
                       [&](const Binding& binding) { return binding.kind == component.kind; });
}

Object hook_of(const Object& entry, const char* name) {
  Object hook = entry[name];
  return hook.is_none() ? Object() : hook;
}

std::string hash_of_package(const fs::path& folder) {
  std::set<fs::path> modules;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder))
    if (entry.path().extension() == ".py") modules.insert(entry.path());

  std::string hashes;
  for (const fs::path& module : modules) hashes += hash_of_file(module);
  return hashes;
}

/// Starts Python with the package that was shipped with this binary, whichever one is installed. Returns its hash.
std::string start_runtime() {
  const fs::path package = shipped_path("src/python/conclave");
  if (package.empty())
    throw UserError("the Python package is missing: expected share/conclave/src/python/conclave beside the program");

  start_interpreter();
  create_native_module();
  api.PyList_Insert(api.PySys_GetObject("path"), 0, to_python(package.parent_path().string()).get());

  struct sigaction before {};
  ::sigaction(SIGINT, nullptr, &before);
  const bool collects = api.PyGC_Disable() != 0;  // nearly all that the package's imports create stays
  try {
    runtime("start")();
    if (python_reads().wants_compiled_reads()) runtime("observe_libraries")();
    if (is_reexecuted) runtime("shift_addresses")();
  } catch (const Raised&) {
    throw UserError(fmt::format("cannot import {}: {}", package.string(),
                                Object::own(api.PyObject_Str(take_exception().get())).as<std::string>()));
  }
  if (collects) api.PyGC_Enable();
  ::sigaction(SIGINT, &before, nullptr);  // importing `signal` has replaced it
  return hash_of_package(package);
}

/// Starts Python, at most once in a process and its ancestors.
class RuntimeStart {
 public:
  /// See start_python_early.
  void start_early() {
    if (is_attempted_) return;
    const ProcessSettings before;
    attempt();
    deferred_.emplace();
    before.apply();
  }

  /// Returns the hash of the package. Throws UserError.
  const std::string& require() {
    if (!is_attempted_) attempt();
    if (!error_.empty()) throw UserError(error_);

    if (deferred_) deferred_->apply();
    deferred_.reset();
    return package_hash_;
  }

 private:
  void attempt() try {
    is_attempted_ = true;
    package_hash_ = start_runtime();
  } catch (const UserError& error) {
    error_ = error.what();
  }

  bool is_attempted_ = false;
  std::string package_hash_, error_;
  std::optional<ProcessSettings> deferred_;  ///< The settings that Python needs, from an early start to its first use.
};

RuntimeStart& runtime_start() {
  static RuntimeStart only;
  return only;
}

bool offer_early_start() {
  start_python_early = [] { runtime_start().start_early(); };
  return true;
}

/// Runs module-level code of the user, and returns whether it has drawn random numbers.
template <class Work>
bool while_importing(std::uint64_t seed, const Work& work) {
  Random random(Stream(seed, "python import"));
  Context context{.random = &random};
  const ContextScope scope(context);
  try {
    work();
  } catch (const Raised&) {
    throw UserError(take_exception_text());
  } catch (const WrongType& error) {
    throw UserError(error.what());
  }
  return random.drawn() > 0;
}

/// The open descriptors through which this process can read a file, a folder or a pipe, each with its inode.
std::set<std::pair<int, ino_t>> readable_descriptors() {
  std::vector<int> listed;
  std::error_code unlisted;
  for (const fs::directory_entry& entry : fs::directory_iterator("/proc/self/fd", unlisted))
    listed.push_back(std::stoi(entry.path().filename()));

  std::set<std::pair<int, ino_t>> readable;
  for (const int descriptor : listed) {
    struct stat status {};
    if (::fstat(descriptor, &status) == 0 && !S_ISCHR(status.st_mode) &&
        (::fcntl(descriptor, F_GETFL) & O_ACCMODE) != O_WRONLY)
      readable.emplace(descriptor, status.st_ino);
  }
  return readable;
}

/// Adds the place of a declaration to the errors that it causes.
template <class Work>
void at_declaration(const Object& declaration, const Work& work) {
  try {
    work();
  } catch (const std::runtime_error& error) {
    throw UserError(fmt::format("{}: {}", declaration["place"].as<std::string>(), error.what()));
  }
}

Bytes read_source(const std::string& path, const std::string& name) {
  if (!imported_sources)
    throw UserError(fmt::format("{} is first imported during the run: import it at the top of a file", name));
  return {*imported_sources->emplace_back(read_input(path, InputKind::data, name)).text};
}

ImportedPython load_files(const std::vector<fs::path>& files, bool outside_access) {
  if (files.empty()) {
    Library::deactivate();
    return {};
  }

  const Library& library = Library::load(files, outside_access);
  ImportedPython imported{library.hash(), [&library] { return library.inputs(); }, {}};
  for (const DeclaredKind& kind : library.kinds())
    if (!kind.phrase.empty()) imported.phrases[std::string(kind.name)] = kind.phrase;
  return imported;
}

const bool registered =
    set_python_loader(&load_files) && offer_early_start() && add_native<2>("read_source", [](Arguments given) {
      return read_source(as<std::string>(given[0]), as<std::string>(given[1]));
    });

}  // namespace

bool add_binding(const Binding& binding) {
  bindings().push_back(binding);
  return true;
}

Entry::Entry(const Object& source)
    : described(source),
      create(source["create"]),
      close(hook_of(source, "close")),
      start(hook_of(source, "start")),
      restart(hook_of(source, "restart")),
      message(hook_of(source, "message")),
      timer(hook_of(source, "timer")),
      request(hook_of(source, "request")),
      work(hook_of(source, "work")),
      send(hook_of(source, "send")) {
  const std::vector<Object> pairs = elements_of(runtime("named_values")(source["handlers"]).get());
  for (std::size_t i = 0; i + 1 < pairs.size(); i += 2) {
    const auto name = pairs[i].as<std::string>();
    const RecordType* kind = find_record_type(name);
    handlers.emplace_back(kind ? kind->tag : user_record_tag(name), pairs[i + 1]);
  }
}

const Object& Entry::handler(const RecordType& type) const {
  for (const auto& [tag, function] : handlers)
    if (tag == type.tag) return function;
  return message;
}

Component::Component(Library& owner, const Object& declared)
    : library(owner),
      declaration(declared),
      kind(declared["kind"].as<std::string>()),
      name(declared["name"].as<std::string>()),
      family(declared["family"].as<std::string>()),
      summary(declared["summary"].as<std::string>()),
      about(declared["about"].as<std::string>()),
      source(declared["place"].as<std::string>()),
      flags(declared["flags"].as<std::vector<std::string>>()),
      uses_host(has_flag("uses_host")),
      is_application(has_flag("application")),
      options(elements_of(declared["options"].get()), kind == BehaviourKind::kName, has_flag("calls_models"),
              has_flag("relays_calls"), has_flag("submits")),
      traits(declared["traits"], options) {}

ComponentInfo Component::info() const {
  Traits declared = traits.traits();
  declared.own_files = is_application;
  return {.name = name,
          .family = family,
          .summary = summary,
          .uses_host = uses_host,
          .about = about,
          .crash_faults_only = has_flag("crash_faults_only"),
          .persists = has_flag("persists"),
          .source = source,
          .traits = declared};
}

bool Component::has_flag(std::string_view flag) const {
  return std::find(flags.begin(), flags.end(), flag) != flags.end();
}

Library& Library::load(const std::vector<fs::path>& files, bool outside_access) {
  const std::string& package_hash = runtime_start().require();
  if (!python_confinement.empty()) runtime("confine_to")(python_confinement.string());

  static auto* const libraries = new std::deque<Library>();  // never destroyed, like the interpreter
  for (Library& known : *libraries) {
    if (known.files_ == files && known.outside_access_ == outside_access && known.is_current()) {
      known.activate();
      return known;
    }
  }

  deactivate();
  Library& library = libraries->emplace_back(files, outside_access);

  const auto open_before = readable_descriptors();
  // The seed is not known yet: the rest of the scenario can be read only with what the files declare.
  library.used_ = while_importing(0, [&] { library.import(); });
  if (!std::ranges::includes(open_before, readable_descriptors())) library.files_opened_by_ = ::getpid();

  library.activate();

  std::string hashes = package_hash;
  while_importing(0, [&] { hashes += library.described_["versions"]().as<std::string>(); });
  for (const InputFile& source : library.sources_) hashes += source.name + source.hash;
  library.hash_ = hash128(hashes).text();
  return library;
}

std::vector<fs::path> Library::inputs() const {
  const auto paths = described_["inputs"]().as<std::vector<Bytes>>();
  std::vector<fs::path> all;
  all.reserve(paths.size());
  for (const auto& [path] : paths) all.emplace_back(path);
  return all;
}

bool Library::is_current() const {
  try {
    return !hash_.empty() && std::all_of(sources_.begin(), sources_.end(), [](const InputFile& source) {
      return read_input(source.path, InputKind::data, source.name).hash == source.hash;
    });
  } catch (const InputError&) {
    return false;
  }
}

void Library::import() {
  std::vector<std::string> paths(files_.begin(), files_.end());
  described_ = runtime("Library")(paths, outside_access_);
  imported_sources = &sources_;
  const std::shared_ptr<void> reset(nullptr, [](void*) { imported_sources = nullptr; });
  described_["execute"]();

  for (const Object& kind : elements_of(described_["kinds"].get())) {
    const DeclaredKind& made = kinds_.emplace_back(kind);
    if (!made.phrase.empty()) add_phrases({{made.name, made.phrase}});
  }

  for (const Object& component : elements_of(described_["components"].get()))
    at_declaration(component, [&] { components_.emplace_back(*this, component); });
}

void Library::bind() {
  const std::vector<Object> kinds = elements_of(described_["kinds"].get());
  for (std::size_t i = 0; i < kinds_.size(); i++) bind_class(kinds_[i], kinds[i]["python_class"]);
  const std::vector<Object> entries = elements_of(described_["entries"].get());
  for (std::size_t i = 0; i < components_.size(); i++) components_[i].entry = std::make_shared<Entry>(entries[i]);
}

namespace {

void declare_outcome_figures(const Component& outcome) {
  std::vector<OutcomeFigure> figures;
  for (const Object& each : elements_of(outcome.entry->described["figures"].get())) {
    const auto texts = each.as<std::vector<std::string>>();
    figures.push_back({texts.at(0), texts.at(1) == "lower" ? BetterIf::lower : BetterIf::higher});
  }
  declare_main_figures(outcome.name, std::move(figures));
}

}  // namespace

void Library::declare_kinds() {
  const std::vector<Object> kinds = elements_of(described_["kinds"].get());
  for (std::size_t i = 0; i < kinds_.size(); i++) at_declaration(kinds[i], [&] { declare_record_type(kinds_[i]); });
}

void Library::declare() {
  declare_exception_check(*this);
  for (Component& component : components_)
    at_declaration(component.declaration, [&] { binding_of(component).declare(component); });

  for (const Component& component : components_)
    if (component.kind == ProtocolKind::kName || component.kind == LayerKind::kName)
      declare_promises(component.name, component.traits.promises());
  for (const Component& component : components_)
    if (component.kind == BehaviourKind::kName)
      declare_fault_options(component.kind, component.name, component.traits.fault_options());
  for (const Component& component : components_)
    if (component.kind == OutcomeKind::kName) declare_outcome_figures(component);

  declare_code_checks();
  if (std::ranges::any_of(components_, [](const Component& each) { return each.is_application; }))
    declare_application_observers();
}

void Library::activate() {
  if (active_library == this) return;
  deactivate();

  active_library = this;
  try {
    while_importing(0, [&] {
      described_["activate"]();
      declare_kinds();
      bind();
      declare();
    });
  } catch (const UserError&) {
    deactivate();
    throw;
  }
}

void Library::deactivate() {
  const Library* library = std::exchange(active_library, nullptr);
  if (!library) return;
  for (const DeclaredKind& kind : library->kinds_) withdraw_record_type(kind);
  for (const Component& component : library->components_) binding_of(component).withdraw(component.name);
  CheckerCatalog::withdraw(kExceptionCheck);
  withdraw_code_checks();
  withdraw_application_observers();
}

void Library::begin_execution(std::uint64_t seed) {
  activate();
  seed_ = seed;
  while_importing(seed, [&] {
    const bool is_outdated = described_["begin_execution"](seed).as<bool>();
    if (std::exchange(used_, true) || is_outdated || (files_opened_by_ && *files_opened_by_ != ::getpid())) {
      described_["execute"]();
      bind();
    }
    runtime("begin_execution")();
  });
}

}  // namespace conclave::python
