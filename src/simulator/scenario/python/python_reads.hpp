// What Python code has asked about the machine, and which real files it has changed. Sweeps decide by it whether a
// stored run is still valid, and a result folder decides which modules it copies.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/python/questions.hpp"

namespace conclave {

/// All paths are absolute. Each function is called before the operation that it notes.
class PythonReads {
 public:
  /// Only the first time counts. The subject need not exist.
  void note_question(const Question& question);
  /// The code may create, change or remove the file.
  void note_write(const std::filesystem::path& file);
  /// Adds the questions and the writes of compiled libraries, as far as `counts` accepts them. It takes a write as a
  /// question about the content.
  void adopt(const PythonReads& libraries, const std::function<bool(const Question&)>& counts);

  /// The code imports this module.
  void note_import(const std::filesystem::path& module) { imported_.insert(module); }
  /// The loader has read this module only because a text names it.
  void note_named_module(const std::filesystem::path& module) { named_.insert(module); }
  bool has_imported(const std::filesystem::path& file) const { return imported_.contains(file); }
  /// Whether it is a named module that the code has neither imported nor read.
  bool is_unused_module(const std::filesystem::path& file) const;

  /// Finding out what compiled code has read takes time, so that is done only on request.
  void ask_for_compiled_reads() { wants_compiled_reads_ = true; }
  bool wants_compiled_reads() const { return wants_compiled_reads_; }

  /// The files of note_write() that have changed since.
  std::set<std::filesystem::path> outputs() const;
  /// The answers that the code has got, except those about its outputs.
  std::map<Question, std::string> answers() const;

 private:
  /// The facts that are cheap to get when a question is asked. A run outside a sweep never needs the answer.
  struct Asked {
    std::string answer{};              ///< It is empty if it takes long to find.
    FileStamp stamp{};                 ///< The stamp shows whether a later answer is that of the code.
    std::vector<std::string> names{};  ///< The result of a listing.
  };
  struct Written {
    FileStamp file;
    FileStamp log;  ///< SQLite commits to a write-ahead log, and changes the database later.
  };

  std::map<Question, Asked> asked_;
  std::map<std::filesystem::path, Written> written_;
  std::set<std::filesystem::path> imported_, named_;
  bool wants_compiled_reads_ = false;
};

/// Whether a change of one of these files changes the answer. Its paths have the same base as the subject.
bool is_about_outputs(const Question& question, const std::set<std::filesystem::path>& outputs);

/// The reads of this process and its ancestors. A forked run inherits the modules that its parent has imported, and
/// with them the data that they have read.
PythonReads& python_reads();

}  // namespace conclave
