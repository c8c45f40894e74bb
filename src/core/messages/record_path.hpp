// Reads a field of any record by its path, such as `what.job`. A path leads through structures, optional values, maps
// and records. The members of a JSON document count as fields of the record that holds it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/field_access.hpp"
#include "core/value.hpp"

namespace conclave {

/// Returns the content of a field as a tree. An absent value is null, and a flag is `true` or `false`.
Value field_content(FieldReference field);

/// A text that is equal for equal contents.
std::string content_text(const Value& content);

/// The reader for a type of field whose shape does not show its content.
struct FieldOpener {
  const codec::FieldType* type;
  Value (*content)(const void* field);
  bool is_document = false;  ///< the members of the content count as fields of the record
};
/// Call it before main(). Returns true.
bool add_field_opener(const FieldOpener& opener);

/// The names of the record's fields, and of the members of its documents.
std::vector<std::string> readable_fields(const Record& record);

class RecordPath {
 public:
  /// A name of the path that a kind cannot have, and the names that it has in that place.
  struct Absence {
    std::string name;
    std::vector<std::string> known;
  };

  explicit RecordPath(std::string_view text);

  const std::string& text() const { return text_; }
  /// Returns nothing if the record has no such field, and a null value if the field or one on its path is empty.
  std::optional<Value> read(const Record& record) const;
  /// Follows the path as far as the kind declares its types. It does not look into envelopes or documents.
  std::optional<Absence> absence_in(const RecordType& kind) const;
  /// True if no message of this record's kind can have the field. A document can have any member.
  bool is_foreign_to(const Record& record) const;

 private:
  std::string text_;
  std::vector<std::string> names_;  ///< the list is never empty
};

/// True if a message of this kind can have fields that the kind does not declare, in a document or an enclosed message.
bool has_undeclared_fields(const RecordType& kind);

}  // namespace conclave
