#include "simulator/trace/results/own_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <limits>
#include <vector>

#include "core/hash.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Stored indexes depend on this size.
constexpr std::uint64_t kOwnFileBlockBytes = 1 << 16;
constexpr std::uint64_t kWholeOwnFile = std::numeric_limits<std::uint64_t>::max();

/// Hashes at most the first `bytes` of a file, in constant memory.
std::uint64_t hash_of_first_bytes(const fs::path& file, std::uint64_t bytes) {
  std::ifstream stream(file, std::ios::binary);
  std::vector<char> block(kOwnFileBlockBytes);
  std::uint64_t hash = 0;
  while (stream.read(block.data(), static_cast<std::streamsize>(std::min(bytes, kOwnFileBlockBytes))).gcount() > 0) {
    const auto size = static_cast<std::size_t>(stream.gcount());
    hash = hash64({block.data(), size}, hash);
    bytes -= size;
  }
  return hash;
}

std::string seal_line(const fs::path& file, std::string_view origin, std::uint64_t content_hash) {
  const std::string text =
      fmt::format("Conclave may replace this file unless you edit it ({:016x}).", hash64(origin, content_hash));
  return file.extension() == ".html" ? fmt::format("<!-- {} -->\n", text) : fmt::format("# {}\n", text);
}

/// A link is not followed, because no command writes one.
fs::file_status status_of_name(const fs::path& file) {
  std::error_code reported_by_output;
  return fs::symlink_status(file, reported_by_output);
}

}  // namespace

std::string origin_of(const fs::path& scenario) {
  std::error_code failed;
  const fs::path relative = fs::proximate(scenario, failed);
  return (failed ? scenario : relative).string();
}

void seal_file(const fs::path& file, std::string_view origin) {
  const std::string seal = seal_line(file, origin, hash_of_first_bytes(file, kWholeOwnFile));
  std::ofstream stream(file, std::ios::binary | std::ios::app);
  if (!(stream << seal).flush()) throw OutputError(file, "cannot write the file", errno);
}

bool is_free_or_sealed(const fs::path& file, std::string_view origin) {
  const fs::file_status status = status_of_name(file);
  if (!fs::is_regular_file(status)) return !fs::exists(status);

  std::string last(seal_line(file, origin, 0).size(), '\0');
  const auto seal_bytes = static_cast<std::streamsize>(last.size());
  std::ifstream stream(file, std::ios::binary);
  const std::streamoff content_bytes = stream.seekg(-seal_bytes, std::ios::end).tellg();
  return stream.read(last.data(), seal_bytes) &&
         last == seal_line(file, origin, hash_of_first_bytes(file, static_cast<std::uint64_t>(content_bytes)));
}

std::string index_line(const fs::path& file) {
  return fmt::format("{:016x} {}", hash_of_first_bytes(file, kWholeOwnFile), file.filename().native());
}

bool is_free_or_listed(const fs::path& file, const fs::path& index) {
  const fs::file_status status = status_of_name(file);
  if (!fs::is_regular_file(status)) return !fs::exists(status);
  if (!fs::is_regular_file(status_of_name(index))) return false;

  const std::string wanted = index_line(file);
  std::ifstream listed(index);
  for (std::string line; std::getline(listed, line);)
    if (line == wanted) return true;
  return false;
}

fs::path first_available_name(const fs::path& usual, const std::function<bool(const fs::path&)>& is_available) {
  fs::path name = usual;
  for (unsigned number = 2; !is_available(name); number++)
    name.replace_filename(fmt::format("{}_{}{}", usual.stem().native(), number, usual.extension().native()));
  return name;
}

void note_other_name(const fs::path& usual, const fs::path& chosen) {
  if (chosen == usual) return;
  fmt::print(stderr, "conclave: note: writing {}, because {} would replace an edited file or another result\n",
             chosen.native(), usual.native());
}

}  // namespace conclave
