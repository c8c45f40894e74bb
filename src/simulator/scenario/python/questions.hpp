// The questions that Python code can ask about the machine. A stored run keeps each with its answer, and stands for a
// new run as long as every question has the same answer.
#pragma once

#include <compare>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// `Question` in conclave/_interpreter/_reads.py has the same order.
enum class QuestionKind : std::uint8_t {
  content,      ///< the bytes of a file
  type,         ///< whether a path exists, what it is, and where a link leads
  size,         ///< the permissions, and the size of a regular file
  status,       ///< the permissions, and the size and the modification time of a regular file
  listing,      ///< the entries of a folder that match the last part of the subject; `**` selects the folders
  package,      ///< the status of each file in a folder of installed modules
  variable,     ///< a variable of the shell
  environment,  ///< all variables of the shell, except those that differ between two equal commands
  permissions,  ///< the type, and the bits of the mode
  time,         ///< as `status`, but also the modification time of a folder
};

struct Question {
  QuestionKind kind = QuestionKind::content;
  std::string subject;  ///< It is a path, or the name of a variable.

  bool is_about_shell() const { return kind == QuestionKind::variable || kind == QuestionKind::environment; }
  auto operator<=>(const Question&) const = default;
};

/// The present answer, which begins with the name of the kind. It holds only a hash of a variable's value.
std::string answer_to(const Question& question);
/// An answer that answer_to() never gives, for a subject that has changed since the question was asked.
std::string outdated_answer(QuestionKind kind);
/// The kind of question to which this is an answer. Returns nothing for any other text, such as a hash.
std::optional<QuestionKind> kind_of_answer(std::string_view answer);

/// The sorted names that the subject of a listing selects, including outputs. That of a folder ends with a slash.
std::vector<std::string> listed_names(const std::filesystem::path& pattern);
/// The answer to a listing that has found these names. It leaves out the outputs of Conclave.
std::string listing_answer(const std::filesystem::path& pattern, const std::vector<std::string>& names);
/// Whether a file with this path could be among the listed_names().
bool could_list(const std::filesystem::path& pattern, const std::filesystem::path& file);

}  // namespace conclave
