// The text of a workflow file, for error messages with line numbers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace conclave {

/// A byte offset into the file. It is absent for JSON, whose parser does not report the positions of values.
using SourceOffset = std::optional<std::size_t>;

class WorkflowSource {
 public:
  /// Borrows `text`.
  explicit WorkflowSource(std::string_view text) : text_(text) {}

  std::string_view text() const { return text_; }

  /// `line 12: ` for the offset. Without one, the line is that of the first occurrence of `word`, and the result is
  /// empty if there is none. Takes linear time, so it must only be called for a message.
  std::string line(SourceOffset at, std::string_view word = {}) const;

  /// Throws WorkflowError with the line in front of the message.
  [[noreturn]] void fail(SourceOffset at, std::string_view word, std::string_view message) const;

  /// A finite number that is not negative. `property` and `owner` describe it in the message. Throws WorkflowError.
  double number(std::string_view written, SourceOffset at, std::string_view property, std::string_view owner) const;
  /// Reads a size in bytes in the same way, and drops fractions.
  std::uint64_t bytes(std::string_view written, SourceOffset at, std::string_view owner) const;
  /// Reads a number of cores in the same way. It is at least 1, and fractions are rounded up.
  std::uint32_t cores(std::string_view written, SourceOffset at, std::string_view owner) const;
  /// Reads a priority in the same way, but it may be negative.
  double priority(std::string_view written, SourceOffset at, std::string_view owner) const;

 private:
  std::string_view text_;
};

}  // namespace conclave
