// Reads the members of a JSON object on one line without decoding them, for readers that need a few members of millions
// of lines.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace conclave {

/// Walks through the members of an object that is known to be well-formed JSON, as a trace's writer makes it. Any other
/// value has no members.
class LineFields {
 public:
  explicit LineFields(std::string_view line);

  /// Advances to the next member. Returns false after the last, and where the text is damaged.
  bool next();
  std::string_view key() const { return key_; }
  /// The value as it is written: a text with its quotes, an object with its braces.
  std::string_view value() const { return value_; }
  /// The value as a whole number; nothing if it is none.
  std::optional<std::uint64_t> number() const;
  /// The characters between the quotes of a string, with their escapes; empty if the value is no string.
  std::string_view text() const;

  /// The value of that member of the object; empty if it has none.
  static std::string_view find(std::string_view object, std::string_view key);
  /// The characters between the quotes of that member; empty if it is no string.
  static std::string_view find_text(std::string_view object, std::string_view key);

 private:
  std::size_t end_of_value(std::size_t at) const;

  std::string_view line_;
  std::size_t at_ = 0;
  std::string_view key_;
  std::string_view value_;
};

}  // namespace conclave
