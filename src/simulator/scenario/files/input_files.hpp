// The reader of input files: scenarios, includes, tables, workflows, platforms and sweeps. It enforces a size limit and
// records the content hash of each file. A sweep's identity is computed from that record.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/input_limits.hpp"
#include "core/user_error.hpp"

namespace conclave {

/// A file that cannot be read. what() is `PATH: PROBLEM`.
class InputError : public UserError {
 public:
  InputError(const std::filesystem::path& file, const std::string& problem)
      : UserError(file.string() + ": " + problem), problem_at_(file.string().size() + 2) {}
  /// The message without the path.
  const char* problem() const { return what() + problem_at_; }

 private:
  std::size_t problem_at_;
};

enum class InputKind {
  yaml,      ///< a scenario, an include or a sweep; a byte-order mark is removed
  data,      ///< parsed by Conclave from the text in memory
  external,  ///< read from disk by SimGrid or by a program, so it must not change while runs use it
};

/// Device, inode, size, modification time and change time. It differs after any write, even one that is undone.
using FileStamp = std::array<std::int64_t, 7>;
/// Returns the file's stamp, which is all zeros if the file does not exist.
FileStamp file_stamp(const std::filesystem::path& file);

struct InputFile {
  std::filesystem::path path;  ///< the canonical path
  std::string name;            ///< the name as the referring input spells it
  InputKind kind = InputKind::data;
  std::string hash;                         ///< the hash of the content
  FileStamp stamp{};                        ///< the stamp from before the content was read
  std::shared_ptr<const std::string> text;  ///< the content; null after hash_input()
};

/// Reads a regular file. Throws InputError, without reading, if it is larger than the limit for its kind.
/// `name` defaults to the path as given.
InputFile read_input(const std::filesystem::path& file, InputKind kind = InputKind::data, const std::string& name = {});

/// Hashes an external file of any size in constant memory. Throws InputError.
InputFile hash_input(const std::filesystem::path& file, const std::string& name = {});

/// The hash that hash_input() gives, without recording the file. Throws InputError.
std::string hash_of_file(const std::filesystem::path& file);

/// Records the files that this thread reads during its lifetime. While any record exists, a file is read from disk only
/// once: later reads return the same content, also in forked children. Records can be nested.
class InputRecord {
 public:
  InputRecord();
  ~InputRecord();
  InputRecord(const InputRecord&) = delete;
  InputRecord& operator=(const InputRecord&) = delete;

  /// Returns the files in the order of their first use.
  const std::vector<InputFile>& files() const { return files_; }
  /// Returns the file with this canonical path, or null if it was not read.
  const InputFile* find(const std::filesystem::path& path) const;
  /// An external file that was written to or removed after it was read, or null.
  const InputFile* changed_file() const;

 private:
  friend struct InputReader;

  InputRecord* outer_;
  std::vector<InputFile> files_;
  std::map<std::filesystem::path, std::size_t> index_;
};

}  // namespace conclave
