// The files that Python code has read, for the sweeps whose runs depend on them.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "simulator/scenario/files/input_files.hpp"

namespace conclave {

/// All paths are absolute. Each function is called before the operation that it notes.
class PythonReads {
 public:
  /// The file need not exist.
  void note_read(const std::filesystem::path& file);
  /// The file is opened in a way that allows writing. If it was not read before, it is an output and no input.
  void note_write(const std::filesystem::path& file);
  void note_listing(const std::filesystem::path& folder);

  /// Finding out what compiled code has read takes time at the end of a run, so that is done only on request.
  void ask_for_compiled_reads() { wants_compiled_reads_ = true; }
  bool wants_compiled_reads() const { return wants_compiled_reads_; }

  /// The identity_of_file() of each selected file that was read, and that the code itself has not changed. One that
  /// somebody else has changed since gets an identity that no file has. A file in a listed folder brings its
  /// pattern_of(), because the code would also read a new file of that kind.
  std::map<std::filesystem::path, std::string> identities(
      const std::function<bool(const std::filesystem::path&)>& is_selected) const;

 private:
  std::map<std::filesystem::path, FileStamp> read_;  ///< the stamp at the first read
  std::set<std::filesystem::path> written_;
  std::map<std::filesystem::path, std::set<std::string>> listed_;  ///< the names at the first listing
  bool wants_compiled_reads_ = false;
};

/// The reads of this process and its ancestors. A forked run inherits the modules that its parent has imported, and
/// with them the data that they have read.
PythonReads& python_reads();

}  // namespace conclave
