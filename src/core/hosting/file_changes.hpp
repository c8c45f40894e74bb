// The changes that an application makes to its own files. They do not pass through its disk layer, but a stop can fall
// after each of them (`after_write`).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "core/record.hpp"

namespace conclave {

/// A commit, a truncation, a write that reaches a file, a rename, or the creation or removal of an entry. It is an
/// event only at an agent that has a fault with `after_write`, or while an AllFileChanges exists.
struct FileChanged : RecordOf<FileChanged> {
  static constexpr std::string_view kName = "file_changed";
  std::uint64_t write = 0;  ///< changes are numbered from 1, over all incarnations of the agent
  std::string operation;    ///< the operation is commit, truncate, write, create, rename or remove
  std::string file;         ///< the file's name without its folder
  std::string line;         ///< the line of the application's source, such as `shop.py:14`
  static void fields(auto& self, auto& field) {
    field("write", self.write);
    field("operation", self.operation);
    field("file", self.file);
    field("line", self.line);
  }
};

/// The change that would have come next in the step that a stop has ended.
struct FileChangePrevented : RecordOf<FileChangePrevented> {
  static constexpr std::string_view kName = "file_change_prevented";
  std::string operation;
  std::string file;
  std::string line;
  static void fields(auto& self, auto& field) {
    field("operation", self.operation);
    field("file", self.file);
    field("line", self.line);
  }
};

/// While it exists, every application reports its changes. A search learns from them where a stop can fall.
class AllFileChanges {
 public:
  AllFileChanges() : outer_(std::exchange(wanted_, true)) {}
  ~AllFileChanges() { wanted_ = outer_; }
  AllFileChanges(const AllFileChanges&) = delete;
  AllFileChanges& operator=(const AllFileChanges&) = delete;

  static bool wanted() { return wanted_; }

 private:
  inline static bool wanted_ = false;
  const bool outer_;
};

}  // namespace conclave
