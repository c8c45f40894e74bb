// The files that the Python code of a run has written. Their folders are removed when the run has been judged, so the
// contents wait here until the result folder is written.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/advisory.hpp"

namespace conclave {

/// The limits for all applications of a run together.
inline constexpr std::uint64_t kKeptOutputBytesMax = std::uint64_t{16} << 20;
inline constexpr std::size_t kKeptOutputFilesMax = 1000;

/// Files are collected only while an object of this class exists, so a run without a result folder reads none.
class ApplicationOutputs {
 public:
  struct Written {
    std::string name;  ///< the relative path under which it is kept
    std::filesystem::path path;
    bool holds_data = false;  ///< it stems from one of the user's files
  };

  /// Unless `copies_data`, it withholds the files that hold the user's data, and those with a value from the shell in
  /// their name or content.
  explicit ApplicationOutputs(bool copies_data);
  ~ApplicationOutputs();
  ApplicationOutputs(const ApplicationOutputs&) = delete;
  ApplicationOutputs& operator=(const ApplicationOutputs&) = delete;

  /// The innermost object, or null.
  static ApplicationOutputs* current();

  /// Replaces all earlier files.
  void collect(const std::vector<Written>& files);
  /// Reads as many further files as the limits allow, the smallest first.
  void add(const std::vector<Written>& files);
  /// The contents by name.
  const std::map<std::string, std::string>& kept() const { return kept_; }
  /// Says which files are in `subfolder` of the result folder, and which are not. Nothing if no file was written.
  std::optional<Advisory> note(std::string_view subfolder) const;

 private:
  ApplicationOutputs* const outer_;
  const bool copies_data_;
  std::map<std::string, std::string> kept_;
  std::vector<std::string> left_out_;
  std::vector<std::string> withheld_;
};

/// Returns a text such as "`a`, `b`, `c` and 4 more". It has `$NAME` in place of a value from the shell.
std::string first_file_names(std::vector<std::string> names);

}  // namespace conclave
