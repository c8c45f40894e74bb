// The members of a JSON object on one line, as they are written: for who reads millions of lines and wants a few
// members.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace conclave {

/// Walks through the members of an object that is known to be well-formed JSON, as a trace's writer makes it. What is
/// no object has no members.
class LineFields {
 public:
  explicit LineFields(std::string_view line);

  /// The next member; false after the last, and where the text is damaged.
  bool next();
  std::string_view key() const { return key_; }
  /// The value as it is written: a text with its quotes, an object with its braces.
  std::string_view value() const { return value_; }
  /// The value as a whole number; nothing if it is none.
  std::optional<std::uint64_t> number() const;
  /// What stands between the quotes of a text, escapes and all; empty if it is none.
  std::string_view text() const;

  /// The value of that member of the object; empty if it has none.
  static std::string_view find(std::string_view object, std::string_view key);
  /// What stands between its quotes; empty if it is no text.
  static std::string_view find_text(std::string_view object, std::string_view key);

 private:
  std::size_t end_of_value(std::size_t at) const;

  std::string_view line_;
  std::size_t at_ = 0;
  std::string_view key_;
  std::string_view value_;
};

}  // namespace conclave
