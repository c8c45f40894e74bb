// The files of a copy that `conclave new variant` makes. A copy depends only on the public headers: it gets its own
// renamed version of every other header that it includes, and of the sources that implement these.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cli/new/variant_names.hpp"

namespace conclave {

using TextsByPath = std::map<std::filesystem::path, std::string>;

/// The folder of the public headers, below the folder `src`. Their sources have the same paths below `src` itself.
inline constexpr std::string_view kPublicHeaders = "include/conclave";

class VariantFiles {
 public:
  /// Begins with the files of `original`, which is a folder or a file below `root`. Requires canonical paths that
  /// exist.
  VariantFiles(std::filesystem::path root, const std::filesystem::path& original);

  /// Adds the headers that the files need and that are private or in a folder named `detail`, with their sources.
  void add_support();

  std::vector<std::string> sources() const;
  /// The text of each file, by its path in the variant's folder. The files include each other by relative paths, so a
  /// project needs no include directory for them. Requires add_support(), and the names of all sources().
  TextsByPath renamed(const VariantNames& names) const;

 private:
  struct File {
    std::filesystem::path place;  ///< The path in the variant's folder.
    std::string text;
  };

  void add_originals(const std::filesystem::path& tree, const std::filesystem::path& original);
  void add_support_of(const std::string& source);
  std::string with_local_includes(const File& file) const;

  const std::filesystem::path root_;
  std::map<std::filesystem::path, File> files_;  ///< The key is the path by which a file is included.
};

}  // namespace conclave
