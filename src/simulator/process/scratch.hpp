// A folder for what is not to stay.
#pragma once

#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "simulator/trace/output.hpp"

namespace conclave {

/// Gone when it is destroyed.
class Scratch {
 public:
  /// Throws OutputError.
  Scratch() : path_((std::filesystem::temp_directory_path() / "conclave-XXXXXX").native()) {
    if (!::mkdtemp(path_.data())) throw OutputError(path_, "cannot create a folder for the results", errno);
  }
  ~Scratch() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  std::filesystem::path path() const { return path_; }

 private:
  std::string path_;
};

}  // namespace conclave
