#include "python/hosting/library_files.hpp"

#include <dlfcn.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <link.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <ios>
#include <mutex>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace conclave::python {

namespace {
namespace library_calls {

// NOLINTBEGIN(performance-no-int-to-ptr): the dynamic loader gives addresses as numbers.

struct Replacement {
  void* original = nullptr;
  void* observer = nullptr;
};

struct State {
  std::map<std::string_view, Replacement> replacements;  ///< The key is the name of the symbol.
  std::set<std::pair<std::uintptr_t, std::string>> known_libraries;
  std::mutex mutex;  ///< It protects `uses`, because a library can have threads.
  std::map<std::filesystem::path, LibraryUse> uses;
};

/// The state is never destroyed, because a library can open a file while the process exits.
State& state() {
  static auto* const only = new State;
  return *only;
}

/// Takes the arguments of openat().
void note_open(int folder, const char* name, int flags) {
  if (!name || *name == '\0' || (flags & (O_DIRECTORY | O_PATH)) != 0) return;
  const int earlier_error = errno;

  std::filesystem::path file = name;
  std::error_code failed;
  if (file.is_relative() && folder != AT_FDCWD)
    file = std::filesystem::read_symlink(fmt::format("/proc/self/fd/{}", folder), failed) / file;
  file = std::filesystem::absolute(file, failed).lexically_normal();

  if (!failed) {
    const LibraryUse first{.stamp = file_stamp(file)};
    const std::lock_guard lock(state().mutex);
    LibraryUse& use = state().uses.try_emplace(file, first).first->second;
    use.reads = use.reads || (flags & (O_WRONLY | O_TRUNC | O_EXCL)) == 0;
    use.writes = use.writes || (flags & (O_WRONLY | O_RDWR | O_CREAT)) != 0;
  }
  errno = earlier_error;
}

/// Each replaced symbol has its own number, and so its own observer.
template <int Number>
void* original_function = nullptr;

template <int Number, class Signature>
Signature* original() {
  return reinterpret_cast<Signature*>(original_function<Number>);
}

template <int Number>
int observed_open(const char* name, int flags, mode_t mode) {
  note_open(AT_FDCWD, name, flags);
  return original<Number, int(const char*, int, ...)>()(name, flags, mode);
}

template <int Number>
int observed_openat(int folder, const char* name, int flags, mode_t mode) {
  note_open(folder, name, flags);
  return original<Number, int(int, const char*, int, ...)>()(folder, name, flags, mode);
}

template <int Number>
void* observed_fopen(const char* name, const char* mode) {
  const int access = std::strchr(mode, '+') ? O_RDWR : (*mode == 'r' ? O_RDONLY : O_WRONLY);
  note_open(AT_FDCWD, name, *mode == 'w' ? access | O_TRUNC : access);
  return original<Number, void*(const char*, const char*)>()(name, mode);
}

/// The C++ library is one of the simulator's, so its streams are observed where they are called.
template <int Number, class Name>
void* observed_stream(void* stream, Name name, std::ios::openmode mode) {
  const int writing = (mode & std::ios::in) != 0 ? O_RDWR : O_WRONLY;
  const int flags = (mode & (std::ios::out | std::ios::app)) != 0 ? writing : O_RDONLY;
  note_open(AT_FDCWD, std::string(name).c_str(), flags);
  return original<Number, void*(void*, Name, std::ios::openmode)>()(stream, name, mode);
}

template <int Number>
int observed_rename(const char* from, const char* to) {
  for (const char* name : {from, to}) note_open(AT_FDCWD, name, O_WRONLY);
  return original<Number, int(const char*, const char*)>()(from, to);
}

template <int Number>
int observed_mkstemp(char* name) {
  const int descriptor = original<Number, int(char*)>()(name);
  if (descriptor >= 0) {
    const std::lock_guard lock(state().mutex);
    std::error_code failed;
    state().uses[std::filesystem::absolute(name, failed).lexically_normal()].writes = true;
  }
  return descriptor;
}

/// `ctypes` and CFFI look a function up after they have loaded its library, which can be the C library itself.
void* observed_dlsym(void* library, const char* name) {
  observe_new_libraries();
  void* const found = ::dlsym(library, name);
  const auto replacement = state().replacements.find(name);
  const bool is_replaced = replacement != state().replacements.end() && replacement->second.original == found;
  return is_replaced ? replacement->second.observer : found;
}

template <int Number, class Function>
void replace(const char* symbol, Function* observer) {
  original_function<Number> = ::dlsym(RTLD_DEFAULT, symbol);
  if (original_function<Number>)
    state().replacements[symbol] = {original_function<Number>, reinterpret_cast<void*>(observer)};
}

void find_replacements() {
  replace<0>("open", &observed_open<0>);
  replace<1>("open64", &observed_open<1>);
  replace<2>("__open_2", &observed_open<2>);
  replace<3>("__open64_2", &observed_open<3>);
  replace<4>("openat", &observed_openat<4>);
  replace<5>("openat64", &observed_openat<5>);
  replace<6>("fopen", &observed_fopen<6>);
  replace<7>("fopen64", &observed_fopen<7>);
  replace<8>("rename", &observed_rename<8>);
  replace<9>("mkstemp", &observed_mkstemp<9>);
  replace<10>("mkstemp64", &observed_mkstemp<10>);

  // These are std::filebuf::open() and the constructors of std::ifstream, into which the other forms are inlined.
  replace<11>("_ZNSt13basic_filebufIcSt11char_traitsIcEE4openEPKcSt13_Ios_Openmode", &observed_stream<11, const char*>);
  replace<12>("_ZNSt14basic_ifstreamIcSt11char_traitsIcEEC1EPKcSt13_Ios_Openmode", &observed_stream<12, const char*>);
  replace<13>("_ZNSt14basic_ifstreamIcSt11char_traitsIcEEC1ERKNSt7__cxx1112basic_stringIcS1_SaIcEEESt13_Ios_Openmode",
              &observed_stream<13, const std::string&>);
  ::dlerror();  // A missing symbol must not look like an error of the next caller.
}

/// The table through which one loaded library calls the functions of others.
class ImportTable {
 public:
  explicit ImportTable(const dl_phdr_info& library)
      : base_(library.dlpi_addr), segments_(library.dlpi_phdr, library.dlpi_phnum) {
    for (const ElfW(Phdr) & segment : segments_) {
      if (segment.p_type != PT_DYNAMIC) continue;
      for (const auto* each = reinterpret_cast<const ElfW(Dyn)*>(base_ + segment.p_vaddr); each->d_tag != DT_NULL;
           each++)
        dynamic_[each->d_tag] = each->d_un.d_val;
    }
  }

  /// `observer_of` takes the name of an imported function, and returns its replacement or null.
  template <class Lookup>
  void redirect(const Lookup& observer_of) const {
    const auto* symbols = table<ElfW(Sym)>(DT_SYMTAB);
    const char* names = table<char>(DT_STRTAB);
    if (!symbols || !names) return;

    for (const auto& relocations : {relocations_at(DT_JMPREL, DT_PLTRELSZ), relocations_at(DT_RELA, DT_RELASZ)}) {
      for (const ElfW(Rela) & relocation : relocations) {
        const auto number = ELF64_R_SYM(relocation.r_info);
        if (number == 0 || symbols[number].st_shndx != SHN_UNDEF || relocation.r_addend != 0) continue;
        if (void* observer = observer_of(names + symbols[number].st_name)) write(base_ + relocation.r_offset, observer);
      }
    }
  }

 private:
  /// The loader has made the address absolute, unless the dynamic section is read-only.
  template <class Element>
  const Element* table(std::int64_t tag) const {
    const auto found = dynamic_.find(tag);
    if (found == dynamic_.end()) return nullptr;
    return reinterpret_cast<const Element*>(found->second < base_ ? base_ + found->second : found->second);
  }

  std::span<const ElfW(Rela)> relocations_at(std::int64_t tag, std::int64_t size_tag) const {
    const auto* first = table<ElfW(Rela)>(tag);
    if (!first || !dynamic_.contains(size_tag)) return {};
    return {first, dynamic_.at(size_tag) / sizeof *first};
  }

  /// The loader protects the whole pages of the segment PT_GNU_RELRO after it has filled them.
  void write(std::uintptr_t address, void* function) const {
    const auto page_bytes = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
    const auto page_of = [&](std::uintptr_t each) { return each - each % page_bytes; };

    bool is_data = false, is_protected = false;
    for (const ElfW(Phdr) & segment : segments_) {
      const std::uintptr_t start = base_ + segment.p_vaddr, end = start + segment.p_memsz;
      if (segment.p_type == PT_LOAD && (segment.p_flags & PF_W) != 0 && start <= address && address < end)
        is_data = true;
      if (segment.p_type == PT_GNU_RELRO && page_of(start) <= address && address < page_of(end)) is_protected = true;
    }

    void* const page = reinterpret_cast<void*>(page_of(address));
    if (!is_data || (is_protected && ::mprotect(page, page_bytes, PROT_READ | PROT_WRITE) != 0)) return;
    *reinterpret_cast<void**>(address) = function;
    if (is_protected) ::mprotect(page, page_bytes, PROT_READ);
  }

  std::uintptr_t base_;
  std::span<const ElfW(Phdr)> segments_;
  std::map<std::int64_t, std::uintptr_t> dynamic_;
};

/// Returns false if the library was already known.
bool add_known(const dl_phdr_info& library) {
  return state().known_libraries.emplace(library.dlpi_addr, library.dlpi_name).second;
}

int exempt(dl_phdr_info* library, std::size_t, void*) {
  add_known(*library);
  return 0;
}

int observe(dl_phdr_info* library, std::size_t, void*) {
  if (!add_known(*library)) return 0;

  // The C library loads these modules to look up users and hosts, and their caches change at any time.
  const std::string name = std::filesystem::path(library->dlpi_name).filename();
  if (name.starts_with("libnss_")) return 0;

  // For other callers, the result of dlsym() can depend on the library that calls it.
  const bool calls_by_name = name.starts_with("_ctypes.") || name.starts_with("_cffi_backend.");
  ImportTable(*library).redirect([&](std::string_view symbol) -> void* {
    if (calls_by_name && symbol == "dlsym") return reinterpret_cast<void*>(&observed_dlsym);
    const auto found = state().replacements.find(symbol);
    return found == state().replacements.end() ? nullptr : found->second.observer;
  });
  return 0;
}

// NOLINTEND(performance-no-int-to-ptr)

}  // namespace library_calls
}  // namespace

void exempt_loaded_libraries() {
  library_calls::find_replacements();
  ::dl_iterate_phdr(library_calls::exempt, nullptr);
}

void observe_new_libraries() {
  static_assert(sizeof(void*) == sizeof(Elf64_Addr), "only 64-bit systems have this form of relocations");
  ::dl_iterate_phdr(library_calls::observe, nullptr);
}

std::map<std::filesystem::path, LibraryUse> files_of_libraries() {
  const std::lock_guard lock(library_calls::state().mutex);
  return library_calls::state().uses;
}

}  // namespace conclave::python
