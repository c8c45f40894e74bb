// The user's files that the programs and the Python code of one run read: scripts, imported modules, data.
//
// A file above 2 GiB counts by its size and the time of its last write. For Python code, a file that it failed to open
// counts too, and so does a new file beside those that it found by listing a folder.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <vector>

#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Observes the programs of this process during its lifetime. It leaves out files that a program writes, and files of
/// the system and of installed tools: those below /usr, /etc and the like, or below a hidden folder. Programs that
/// cannot be traced (`clock: machine`) are assumed to read the files that their arguments name.
class ProgramFiles {
 public:
  explicit ProgramFiles(const Scenario& scenario);
  ~ProgramFiles();
  ProgramFiles(const ProgramFiles&) = delete;
  ProgramFiles& operator=(const ProgramFiles&) = delete;

  /// The identity_of_file() by canonical path. A file that changed after it was opened gets one that no file has.
  std::map<std::filesystem::path, std::string> hashes() const;
  /// The same for Python code, whose paths keep their links, so that a link to another file is a change too.
  std::map<std::filesystem::path, std::string> python_hashes() const;

 private:
  void note(const std::filesystem::path& opened, bool for_writing);
  bool belongs_to_user(const std::filesystem::path& file) const;

  std::filesystem::path folder_;  ///< the scenario's folder, canonical
  std::map<std::filesystem::path, FileStamp> read_;
  std::map<std::filesystem::path, FileStamp> arguments_;
  std::set<std::filesystem::path> written_;
  bool traced_ = false;
};

}  // namespace conclave
