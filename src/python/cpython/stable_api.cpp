#include "python/cpython/stable_api.hpp"

#include <dlfcn.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <sstream>
#include <string>

#include "core/user_error.hpp"

namespace conclave::python {

namespace {

/// Raise this number when the tests in tests/cli/python pass on a later version.
constexpr int kNewestTestedMinor = 15;

/// Prints the interpreter's path, its version, whether it is supported, and possible paths of its library. The
/// library's name is built from LDVERSION, because conda's INSTSONAME is a static archive.
constexpr const char* kDescribeInterpreter = R"sh("${CONCLAVE_PYTHON:-python3}" -I -S -c '
import sys, sysconfig
get = sysconfig.get_config_var
print(sys.executable)
print("%d.%d" % sys.version_info[:2])
print(sys.version_info >= (3, 10) and sys.implementation.name == "cpython" and not get("Py_GIL_DISABLED"))
for folder in sys.base_prefix + "/lib", get("LIBDIR"), "%s/%s" % (get("LIBDIR"), get("MULTIARCH")):
    print("%s/libpython%s.so.1.0" % (folder, get("LDVERSION")))
' 2>/dev/null </dev/null)sh";

std::string output_of(const char* command) {
  std::string output;
  if (std::FILE* pipe = ::popen(command, "r")) {
    for (int c = std::fgetc(pipe); c != EOF; c = std::fgetc(pipe)) output += static_cast<char>(c);
    ::pclose(pipe);
  }
  return output;
}

/// `paths` has a candidate on each line.
void* open_shared_library(std::istream& paths, const std::string& program, const std::string& version) {
  std::string problem;
  for (std::string path; std::getline(paths, path);) {
    // Extension modules such as NumPy expect the interpreter's symbols to be global.
    if (void* library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_GLOBAL)) return library;
    if (problem.empty() && ::access(path.c_str(), F_OK) == 0) problem = ::dlerror();
  }

  if (!problem.empty()) throw UserError(fmt::format("cannot load the shared library of {}: {}", program, problem));
  throw UserError(
      fmt::format("{0} has no shared library libpython{1}.so.1.0\n"
                  "install it (Debian: the package libpython{1}; conda-forge: libpython; pyenv or a build from source: "
                  "--enable-shared), or set CONCLAVE_PYTHON to another interpreter",
                  program, version));
}

void* symbol(void* library, const char* name) {
  if (void* address = ::dlsym(library, name)) return address;
  throw UserError(fmt::format("this version of Python is not supported: its library lacks `{}`", name));
}

void resolve(void* library) {
#define CONCLAVE_RESOLVE(name, ...) api.name = reinterpret_cast<decltype(api.name)>(symbol(library, #name));
  CONCLAVE_PYTHON_FUNCTIONS(CONCLAVE_RESOLVE)
#undef CONCLAVE_RESOLVE
#define CONCLAVE_RESOLVE(name) api.name = static_cast<Py>(symbol(library, #name));
  CONCLAVE_PYTHON_OBJECTS(CONCLAVE_RESOLVE)
#undef CONCLAVE_RESOLVE
  api.none = static_cast<Py>(symbol(library, "_Py_NoneStruct"));
  api.type_error = *static_cast<Py*>(symbol(library, "PyExc_TypeError"));
  api.value_error = *static_cast<Py*>(symbol(library, "PyExc_ValueError"));
}

/// `version` has the form `3.11`.
bool is_tested(const std::string& version) {
  return version.starts_with("3.") && std::stoi(version.substr(2)) <= kNewestTestedMinor;
}

}  // namespace

void start_interpreter() {
  std::istringstream description(output_of(kDescribeInterpreter));
  std::string program, version, supported;
  if (!std::getline(description, program) || !std::getline(description, version) ||
      !std::getline(description, supported))
    throw UserError("cannot start Python: put `python3` on the PATH, or set CONCLAVE_PYTHON to an interpreter");
  if (supported != "True")
    throw UserError(
        fmt::format("{} (version {}) is not supported: set CONCLAVE_PYTHON to CPython 3.10 or later, in a "
                    "build that is not free-threaded",
                    program, version));

  api.layouts_are_known = is_tested(version);
  api.minor_version = std::stoi(version.substr(version.find('.') + 1));
  if (!api.layouts_are_known)
    fmt::print(stderr,
               "note: this release of Conclave was tested up to Python 3.{}, and {} is version {}. It runs without "
               "its shortcuts, and so more slowly. If it fails, set CONCLAVE_PYTHON to an older interpreter.\n",
               kNewestTestedMinor, program, version);

  resolve(open_shared_library(description, program, version));

  // LeakSanitizer does not scan Python's arenas, so it would report everything that only Python refers to.
  if (void* disable = ::dlsym(RTLD_DEFAULT, "__lsan_disable")) reinterpret_cast<void (*)()>(disable)();

  ::setenv("PYTHONHASHSEED", "0", 1);
  ::unsetenv("PYTHONOPTIMIZE");  // it would remove the assertions of installed protocols
  ::setenv("PYTHONUTF8", "1", 1);
  // Threads of numerical libraries do not survive fork(), and their number changes the rounding of sums.
  for (const char* name : {"OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS"}) ::setenv(name, "1", 1);

  api.Py_SetProgramName(api.Py_DecodeLocale(program.c_str(), nullptr));  // by this path it finds a virtual environment
  api.Py_InitializeEx(0);
}

}  // namespace conclave::python
