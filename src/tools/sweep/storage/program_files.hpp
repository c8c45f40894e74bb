// The user's files that the external programs of one run read: scripts, imported modules, data.
//
// A file above 2 GiB counts by its size and the time of its last write.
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
