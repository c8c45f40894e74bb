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
#include <filesystem>
#include <ios>
#include <map>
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
  std::mutex mutex;  ///< It protects `reads`, because a library can have threads.
  PythonReads reads;
};

/// The state is never destroyed, because a library can open a file while the process exits.
State& state() {
  static auto* const only = new State;
  return *only;
}

/// Takes a path as openat() does, and calls `note` with the absolute one. The library must not see a new `errno`.
template <class Note>
void note_path(int folder, const char* name, const Note& note) {
  if (!name || *name == '\0') return;
  const int earlier_error = errno;

  std::filesystem::path file = name;
  std::error_code failed;
  if (file.is_relative() && folder != AT_FDCWD)
    file = std::filesystem::read_symlink(fmt::format("/proc/self/fd/{}", folder), failed) / file;
  if (!failed) file = std::filesystem::absolute(file, failed).lexically_normal();

  if (!failed) {
    const std::lock_guard lock(state().mutex);
    note(state().reads, file.has_filename() ? file : file.parent_path());
  }
  errno = earlier_error;
}

void note_open(int folder, const char* name, int flags) {
  note_path(folder, name, [flags](PythonReads& reads, const std::filesystem::path& file) {
    if (std::error_code failed; (flags & (O_DIRECTORY | O_PATH)) != 0 || std::filesystem::is_directory(file, failed)) {
      reads.note_question({QuestionKind::type, file});
      return;
    }
    if ((flags & (O_WRONLY | O_TRUNC | O_EXCL)) == 0) reads.note_question({QuestionKind::content, file});
    if ((flags & (O_WRONLY | O_RDWR | O_CREAT)) != 0) reads.note_write(file);
  });
}

void note_query(QuestionKind kind, int folder, const char* name) {
  note_path(folder, name, [kind](PythonReads& reads, const std::filesystem::path& file) {
    const bool lists = kind == QuestionKind::listing;
    reads.note_question({lists ? QuestionKind::type : kind, file});
    if (lists) reads.note_question({kind, file / "*"});
  });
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

/// It replaces mkdir(), and the functions that remove an entry, which ignore the mode.
template <int Number>
int observed_change(const char* name, mode_t mode) {
  note_path(AT_FDCWD, name, [](PythonReads& reads, const std::filesystem::path& file) { reads.note_write(file); });
  return original<Number, int(const char*, mode_t)>()(name, mode);
}

template <int Number>
int observed_mkstemp(char* name) {
  const int descriptor = original<Number, int(char*)>()(name);
  if (descriptor >= 0) note_open(AT_FDCWD, name, O_WRONLY);
  return descriptor;
}

/// The functions that test or list a path take at most 5 integers or pointers, which all travel in registers.
using Word = std::uintptr_t;
enum class PathIn : std::uint8_t {
  first,          ///< as in stat()
  second,         ///< as in __xstat(), which has a version first
  folder_first,   ///< as in fstatat(): a descriptor, and then a path that is relative to it
  folder_second,  ///< as in __fxstatat()
  descriptor,     ///< as in fdopendir()
  first_object,   ///< a std::filesystem::path
  second_object,  ///< a std::filesystem::path after `this`
};

template <int Number, QuestionKind Kind, PathIn Place>
Word observed_query(Word first, Word second, Word third, Word fourth, Word fifth) {
  const auto text = [](Word word) { return reinterpret_cast<const char*>(word); };
  const auto object = [](Word word) { return reinterpret_cast<const std::filesystem::path*>(word)->c_str(); };
  switch (Place) {
    case PathIn::first: note_query(Kind, AT_FDCWD, text(first)); break;
    case PathIn::second: note_query(Kind, AT_FDCWD, text(second)); break;
    case PathIn::folder_first: note_query(Kind, static_cast<int>(first), text(second)); break;
    case PathIn::folder_second: note_query(Kind, static_cast<int>(second), text(third)); break;
    case PathIn::descriptor: note_query(Kind, static_cast<int>(first), "."); break;
    case PathIn::first_object: note_query(Kind, AT_FDCWD, object(first)); break;
    case PathIn::second_object: note_query(Kind, AT_FDCWD, object(second)); break;
  }
  return original<Number, Word(Word, Word, Word, Word, Word)>()(first, second, third, fourth, fifth);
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

/// Replaces the functions with the numbers from `Number` on.
template <int Number, QuestionKind Kind, PathIn Place, class... Others>
void replace_queries(const char* symbol, Others... others) {
  replace<Number>(symbol, &observed_query<Number, Kind, Place>);
  if constexpr (sizeof...(others) > 0) replace_queries<Number + 1, Kind, Place>(others...);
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

  replace<14>("mkdir", &observed_change<14>);
  replace<15>("rmdir", &observed_change<15>);
  replace<16>("unlink", &observed_change<16>);
  replace<17>("remove", &observed_change<17>);

  // Libraries that were built for a C library before 2.33 call the functions with an `x`.
  replace_queries<20, QuestionKind::status, PathIn::first>("stat", "stat64", "lstat", "lstat64");
  replace_queries<30, QuestionKind::status, PathIn::second>("__xstat", "__xstat64", "__lxstat", "__lxstat64");
  replace_queries<40, QuestionKind::status, PathIn::folder_first>("fstatat", "fstatat64", "statx");
  replace_queries<50, QuestionKind::status, PathIn::folder_second>("__fxstatat", "__fxstatat64");
  replace_queries<60, QuestionKind::permissions, PathIn::first>("access", "eaccess", "euidaccess");
  replace_queries<70, QuestionKind::permissions, PathIn::folder_first>("faccessat");
  replace_queries<80, QuestionKind::type, PathIn::first>("readlink", "realpath");
  replace_queries<90, QuestionKind::listing, PathIn::first>("opendir", "scandir", "scandir64");
  replace_queries<100, QuestionKind::listing, PathIn::descriptor>("fdopendir");

  // These are std::filesystem::status(), into which exists() is inlined, and the constructor of directory_iterator.
  replace_queries<110, QuestionKind::permissions, PathIn::first_object>(
      "_ZNSt10filesystem6statusERKNS_7__cxx114pathE", "_ZNSt10filesystem6statusERKNS_7__cxx114pathERSt10error_code");
  replace_queries<120, QuestionKind::listing, PathIn::second_object>(
      "_ZNSt10filesystem7__cxx1118directory_iteratorC1ERKNS0_4pathENS_17directory_optionsEPSt10error_code",
      "_ZNSt10filesystem7__cxx1118directory_iteratorC2ERKNS0_4pathENS_17directory_optionsEPSt10error_code");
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

PythonReads reads_of_libraries() {
  const std::lock_guard lock(library_calls::state().mutex);
  return library_calls::state().reads;
}

}  // namespace conclave::python
