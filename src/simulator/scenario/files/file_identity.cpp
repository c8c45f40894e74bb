#include "simulator/scenario/files/file_identity.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>

#include "simulator/scenario/files/input_files.hpp"

namespace conclave {

namespace fs = std::filesystem;

std::string identity_of_file(const fs::path& file) {
  struct stat status {};
  if (::stat(file.c_str(), &status) != 0 && (errno == ENOENT || errno == ENOTDIR)) return std::string(kAbsentFile);

  if (static_cast<std::uint64_t>(status.st_size) <= kHashedBytesMax) return hash_input(file).hash;
  return fmt::format("{} bytes, written at {}.{:09}", status.st_size, status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
}

}  // namespace conclave
