// The working folder of an external program.
//
// A process that is killed, as the workers of a search can be, cannot remove its folders. So they lie in one root
// folder, which the process keeps locked. Whoever makes the next root folder removes those that nobody has locked.
#pragma once

#include <filesystem>
#include <memory>

namespace conclave {

class ProgramRootFolder;

/// A temporary folder that is removed with its contents when this object is destroyed.
class ProgramFolder {
 public:
  /// Throws MachineFault.
  ProgramFolder();
  ~ProgramFolder();
  ProgramFolder(const ProgramFolder&) = delete;
  ProgramFolder& operator=(const ProgramFolder&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::shared_ptr<const ProgramRootFolder> root_;
  std::filesystem::path path_;
};

}  // namespace conclave
