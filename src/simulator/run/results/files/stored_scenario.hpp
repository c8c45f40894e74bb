// The scenario as a run folder holds it: resolved, and with copies of its small inputs under relative paths.
//
// Files that find each other by relative paths are a bundle: imported modules with their data, or a platform with its
// profiles. A bundle keeps its layout, and is copied whole or not at all. The exception is the data of Python code,
// which can hold secrets. It is only listed, and the scenario then names the originals of that bundle.
//
// The limit of 8 MiB applies to each table, to a platform with its profiles, and to all Python files with their data. A
// note names what is left out, including folders in which nothing was read. Files that compiled libraries read are not
// seen. The code does not find the copies of `--copy-data` through PYTHONPATH or a resolved link.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "simulator/scenario/scenario.hpp"
#include "simulator/trace/results/input_copy.hpp"

namespace conclave {

inline constexpr std::uint64_t kCopiedBundleBytesMax = std::uint64_t{8} << 20;

class StoredScenario {
 public:
  /// Reads the inputs with read_input(), so inside an InputRecord the copies have the content that the run used.
  /// `folder` is the run folder.
  StoredScenario(const Scenario& scenario, Value resolved, const std::filesystem::path& folder, bool copies_data);

  /// The text of scenario.yaml, without the last line end.
  const std::string& text() const { return text_; }
  const std::vector<InputCopy>& copies() const { return copies_; }
  /// The notes about inputs that the folder lacks.
  const std::vector<Advisory>& notes() const { return notes_; }
  /// Throws OutputError.
  void write_copies(const std::filesystem::path& folder) const;

 private:
  using Bundle = std::set<std::filesystem::path>;

  struct PythonBundle {
    Bundle files;
    Bundle hidden;  ///< those that are never copied
  };

  PythonBundle python_bundle(const Scenario& scenario);
  /// The files in `withheld` are listed without a copy.
  void add(const Bundle& bundle, const Bundle& withheld = {});
  void note_withheld(const Bundle& files, std::string_view reason);
  void note_missing(const std::filesystem::path& file, const std::string& reason);

  std::string text_;
  std::vector<InputCopy> copies_;
  std::map<std::filesystem::path, std::shared_ptr<const std::string>> contents_;  ///< The key is InputCopy::copy.
  std::vector<Advisory> notes_;
};

/// The text of a scenario.yaml with the original files in place of the copies.
std::string with_original_inputs(const std::string& text, const std::vector<InputCopy>& copies);
/// The text of a scenario.yaml with the copies in place of the original files.
std::string with_copied_inputs(const std::string& text, const std::vector<InputCopy>& copies);

/// Creates `target` as a folder with the scenario and all inputs of a run folder. Data that has no copy is taken from
/// its original. Returns the originals that have changed or are missing, which `target` lacks.
std::vector<std::string> gather_inputs(const std::filesystem::path& folder, const std::vector<InputCopy>& copies,
                                       const std::filesystem::path& target);

}  // namespace conclave
