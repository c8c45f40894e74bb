// conclave new protocol NAME: creates a folder with a working protocol, its scenarios and tests, as a starting point.
// Each folder of docs/templates/, together with common/, is such a project for a protocol called unison, which this
// command renames. docs/templates/python/ has the same folders for projects in Python.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>

#include "core/component.hpp"
#include "core/text/join_text.hpp"
#include "core/user_error.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "simulator/trace/output.hpp"
#include "tools/cli/build_commit.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/new/new_input.hpp"
#include "tools/cli/new/new_variant.hpp"
#include "tools/cli/new/variant_names.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kTemplateName = "unison";
constexpr std::string_view kForAllFamilies = "common";
constexpr std::string_view kPythonTemplates = "python";
constexpr std::string_view kStarters = "starters";
constexpr std::string_view kSearchTemplates = "searches";
constexpr std::string_view kFindInstalled = "find_package(Conclave REQUIRED)\n";
constexpr std::string_view kWorkflowSource = "${{ vars.CONCLAVE_REPOSITORY }}";
constexpr std::string_view kWorkflowFile = ".github/workflows/test.yml";
constexpr std::string_view kWorkflowPin = "CONCLAVE_VERSION: ";
constexpr std::size_t kCommitDigits = 40;
/// Python's `sys.stdlib_module_names`, from 3.10 on, each between spaces. Creating a project needs no interpreter.
constexpr std::string_view kStandardPythonModules =
    " abc aifc annotationlib antigravity argparse array ast asynchat asyncio asyncore atexit audioop base64 bdb "
    "binascii binhex bisect builtins bz2 calendar cgi cgitb chunk cmath cmd code codecs codeop collections colorsys "
    "compileall compression concurrent configparser contextlib contextvars copy copyreg crypt csv ctypes curses "
    "dataclasses datetime dbm decimal difflib dis distutils doctest email encodings ensurepip enum errno "
    "faulthandler fcntl filecmp fileinput fnmatch fractions ftplib functools gc genericpath getopt getpass gettext "
    "glob graphlib grp gzip hashlib heapq hmac html http idlelib imaplib imghdr imp importlib inspect io ipaddress "
    "itertools json keyword lib2to3 linecache locale logging lzma mailbox mailcap marshal math mimetypes mmap "
    "modulefinder msilib msvcrt multiprocessing netrc nis nntplib nt ntpath nturl2path numbers opcode operator "
    "optparse os ossaudiodev pathlib pdb pickle pickletools pipes pkgutil platform plistlib poplib posix posixpath "
    "pprint profile pstats pty pwd py_compile pyclbr pydoc pydoc_data pyexpat queue quopri random re readline "
    "reprlib resource rlcompleter runpy sched secrets select selectors shelve shlex shutil signal site smtpd "
    "smtplib sndhdr socket socketserver spwd sqlite3 sre_compile sre_constants sre_parse ssl stat statistics string "
    "stringprep struct subprocess sunau symtable sys sysconfig syslog tabnanny tarfile telnetlib tempfile termios "
    "textwrap this threading time timeit tkinter token tokenize tomllib trace traceback tracemalloc tty turtle "
    "turtledemo types typing unicodedata unittest urllib uu uuid venv warnings wave weakref webbrowser winreg "
    "winsound wsgiref xdrlib xml xmlrpc zipapp zipfile zipimport zlib zoneinfo ";

struct NewCommand {
  std::string name;
  std::string family = "consensus";
  std::string from;
  bool python = false;
};

void replace_all(std::string& text, std::string_view old, std::string_view with) {
  for (std::size_t at = text.find(old); at != std::string::npos; at = text.find(old, at + with.size()))
    text.replace(at, old.size(), with);
}

void check_protocol_name(const std::string& name) {
  const auto fits = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_'; };
  if (name.empty() || name[0] < 'a' || name[0] > 'z' || !std::all_of(name.begin(), name.end(), fits))
    throw UserError(fmt::format(
        "`{}` is no name for a protocol\n      = a small letter, then small letters, digits and `_`", name));
  if (find_component("protocol", name) || find_component("layer", name) || find_component("mechanism", name))
    throw UserError(fmt::format("`{0}` is taken, see `{1} explain {0}`", name, program_name()));
}

/// The protocol's file is imported as a module with this name.
void check_module_name(const std::string& name) {
  const bool standard = kStandardPythonModules.find(' ' + name + ' ') != std::string_view::npos;
  if (standard || name == "conclave" || name == "pytest")
    throw UserError(
        fmt::format("`{0}` is the name of {1}, so {0}.py could not be imported\n"
                    "      = choose another name, such as `my_{0}`",
                    name, standard ? "a standard Python module" : "a package that the project uses"));
}

/// The URL is written into CMake, YAML and a shell's variable, so it must need no quoting.
void check_source(const std::string& url) {
  const auto fits = [](char c) {
    return c > ' ' && c < '\x7f' && std::string_view("\"'`$\\;#<>|&(){}").find(c) == std::string_view::npos;
  };
  if (url.starts_with('-') || !std::all_of(url.begin(), url.end(), fits))
    throw UserError(fmt::format("--from: `{}` is no URL that git can clone", url));
}

std::vector<std::string> known_families(const fs::path& templates) {
  std::vector<std::string> families;
  if (fs::is_directory(templates))
    for (const auto& entry : fs::directory_iterator(templates))
      if (entry.path().filename() != kForAllFamilies && entry.path().filename() != kPythonTemplates &&
          entry.path().filename() != kStarters && entry.path().filename() != kSearchTemplates)
        families.push_back(entry.path().filename());
  std::sort(families.begin(), families.end());
  return families;
}

/// The folders that make a project of that family.
std::vector<fs::path> templates_of(const std::string& family, bool python) {
  const fs::path templates = or_shipped(fs::path("docs/templates") / (python ? kPythonTemplates : ""));
  const std::vector<std::string> families = known_families(templates);
  if (std::find(families.begin(), families.end(), family) != families.end())
    return {templates / kForAllFamilies, templates / family};
  throw UserError(
      families.empty()
          ? fmt::format("the templates are missing: expected share/conclave/docs/templates beside the program")
          : fmt::format("--family: there is no template for `{}`\n      = expected one of: {}", family,
                        join_text(families, ", ")));
}

std::string text_of_template(const fs::path& file) {
  std::ifstream stream(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(stream), {}};
}

/// Returns the commit that the templates' workflow names. It is not written in `src/`, so that the pinned commit can
/// have the same sources as the release.
std::string pinned_commit(const fs::path& common_templates) {
  const fs::path file = common_templates / kWorkflowFile;
  const std::string workflow = text_of_template(file);

  const std::size_t at = workflow.find(kWorkflowPin);
  if (at == std::string::npos)
    throw UserError(fmt::format("{}: found no commit, expected a line `{}COMMIT`", file.string(), kWorkflowPin));
  return workflow.substr(at + kWorkflowPin.size(), kCommitDigits);
}

/// A new project gets the commit of this build in place of the pinned one.
std::string adapted(std::string text, const NewCommand& command, std::string_view pinned) {
  const std::string_view commit = build_commit().empty() ? pinned : build_commit();
  replace_all(text, pinned, commit);

  if (!command.from.empty()) {
    replace_all(text, kWorkflowSource, command.from);
    replace_all(text, kFindInstalled,
                fmt::format("# An installed Conclave, or else it is fetched and built, with the Debian packages that "
                            "its `make packages` installs.\n"
                            "# The commit is pinned, because fingerprints can differ between versions.\n"
                            "include(FetchContent)\n"
                            "FetchContent_Declare(Conclave GIT_REPOSITORY \"{}\" GIT_TAG {} FIND_PACKAGE_ARGS)\n"
                            "FetchContent_MakeAvailable(Conclave)\n",
                            command.from, commit));
  }

  replace_all(text, kTemplateName, command.name);
  replace_all(text, as_type_name(kTemplateName), as_type_name(command.name));
  return text;
}

void copy_adapted(const fs::path& source, const fs::path& target, const NewCommand& command, std::string_view pinned) {
  for (const auto& entry : fs::recursive_directory_iterator(source)) {
    if (!entry.is_regular_file() || entry.path().extension() == ".pyc") continue;
    std::string name = fs::relative(entry.path(), source).string();
    replace_all(name, kTemplateName, command.name);

    fs::create_directories((target / name).parent_path());
    Output file(target / name);
    file.write(adapted(text_of_template(entry.path()), command, pinned));
    file.close();
  }
}

void print_python_steps(const std::string& name) {
  fmt::print(
      "{0}/ holds a working protocol with scenarios and tests\n\n"
      "  cd {0}\n"
      "  {1} run scenarios/{0}.yaml\n"
      "  {1} test\n\n"
      "{0}.py is the file to edit. Its docstring describes the protocol and its limits.\n",
      name, program_name());
}

int create(const NewCommand& command) {
  check_protocol_name(command.name);
  if (command.python) check_module_name(command.name);
  check_source(command.from);
  const std::vector<fs::path> sources = templates_of(command.family, command.python);
  const fs::path target = command.name;
  if (fs::exists(target)) throw UserError(fmt::format("{} exists already", target.string()));

  const std::string pinned = pinned_commit(sources.front());
  for (const fs::path& source : sources) copy_adapted(source, target, command, pinned);
  if (build_commit().empty())
    fmt::print(stderr,
               "note: this build does not know its commit, so the project pins the earlier commit {}: replace it with "
               "the commit that you use\n",
               pinned);

  if (command.python) {
    print_python_steps(command.name);
    return kExitOk;
  }
  fmt::print(
      "{0}/ holds a working protocol with scenarios and tests\n\n"
      "  cd {0}\n"
      "  cmake -B build && cmake --build build\n"
      "  build/{0}_conclave run scenarios/{0}.yaml\n"
      "  ctest --test-dir build --output-on-failure\n\n"
      "{0}.cpp is the file to edit. Its opening comment describes the protocol and its limits.\n",
      command.name);
  return kExitOk;
}

void add_new_variant(const Command& parent) {
  struct VariantCommand {
    std::string name, original;
  };
  auto command = std::make_shared<VariantCommand>();
  const Command variant = parent.add("variant", "copy a shipped protocol, layer or mechanism into your C++ project");
  variant.option("NAME", command->name, "name of the copy, which is written to variants/NAME").required();
  variant.option("--of", command->original, "its folder or .cpp file in the sources of this version of Conclave")
      .required();
  variant.examples("conclave new variant my_tendermint --of ../conclave/src/protocols/consensus/tendermint");
  variant.runs([command] {
    check_protocol_name(command->name);
    create_variant(command->name, command->original);
    return kExitOk;
  });
}

}  // namespace

void add_new(const Command& app) {
  const Command start = app.add("new", "create a scenario, a sweep, or a project for your own protocol");
  start.asks_for_command();
  add_new_inputs(start);

  auto command = std::make_shared<NewCommand>();
  const Command protocol = start.add("protocol", "create the folder NAME with a working protocol, scenarios and tests");
  protocol.option("NAME", command->name, "name of the protocol, such as my_protocol").required();
  protocol
      .option("--family", command->family,
              "the template: consensus or hierarchy (protocols), delivery (a layer), auction (a mechanism); "
              "default: consensus")
      .such_as([] { return known_families(or_shipped("docs/templates")); });
  protocol.flag("--python", command->python, "write it in Python, which needs no compiler (default: C++)");
  protocol.option("--from", command->from, "the git URL from which CMake and CI fetch Conclave if it is not installed");

  const std::string examples = R"(conclave new protocol my_paxos
conclave new protocol my_paxos --python
conclave new protocol my_layer --family delivery)";
  start.examples("conclave new scenario consensus\nconclave new sweep consensus.yaml\n" + examples);
  protocol.examples(examples);
  protocol.runs([command] { return create(*command); });
  add_new_variant(start);
}

}  // namespace conclave
