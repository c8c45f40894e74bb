#include "simulator/scenario/files/file_identity.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>

#include "core/hash.hpp"
#include "simulator/scenario/files/input_files.hpp"

namespace conclave {

namespace fs = std::filesystem;

std::string identity_of_file(const fs::path& file) {
  struct stat status {};
  if (::stat(file.c_str(), &status) != 0 && (errno == ENOENT || errno == ENOTDIR))
    return file.stem() == "*" ? identity_of_names(file, visible_names_in(file.parent_path()))
                              : std::string(kAbsentFile);

  if (static_cast<std::uint64_t>(status.st_size) <= kHashedBytesMax) return hash_input(file).hash;
  return fmt::format("{} bytes, written at {}.{:09}", status.st_size, status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
}

std::set<std::string> visible_names_in(const fs::path& folder) {
  std::set<std::string> names;
  std::error_code failed;
  for (fs::directory_iterator entry(folder.empty() ? "." : folder, failed), end; !failed && entry != end;
       entry.increment(failed))
    if (const std::string name = entry->path().filename(); !name.starts_with('.')) names.insert(name);
  return names;
}

fs::path pattern_of(const fs::path& file) {
  return file.parent_path() / ("*" + file.extension().string());
}

std::string identity_of_names(const fs::path& pattern, const std::set<std::string>& names) {
  std::string matching;
  for (const std::string& name : names)
    if (fs::path(name).extension() == pattern.extension()) matching += name + '/';
  return hash128(matching).text();
}

}  // namespace conclave
