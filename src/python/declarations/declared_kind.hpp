// Kinds of messages and events that are declared in Python. They are ordinary record types, so faults, signatures,
// traces and the explorer treat them like compiled ones.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "python/cpython/object.hpp"
#include "python/declarations/declared_value.hpp"

namespace conclave::python {

struct DeclaredKind : RecordType {
  /// `declaration` is a `conclave._declarations._registry.Kind`.
  explicit DeclaredKind(const Object& declaration);
  DeclaredKind(const DeclaredKind&) = delete;
  DeclaredKind& operator=(const DeclaredKind&) = delete;

  /// The declared kind of a record type, or nullptr if it is compiled in.
  static const DeclaredKind* of(const RecordType& type);

  /// The view or the slot of a message: a field, a constant, or neither.
  struct Number {
    std::optional<std::size_t> field;
    std::optional<std::uint64_t> constant;
  };

  std::string own_name;
  std::vector<std::string> field_names;
  std::vector<DeclaredType> field_types;
  std::vector<std::string> labels;  ///< the fields by which faults select a message, and which they do not alter
  std::optional<std::size_t> signature_field;
  std::optional<std::size_t> body_field;  ///< set only for an envelope
  bool signed_on_send = false;
  bool converted = false;  ///< it has fields that `conclave/_declarations/_conversions.py` converts
  MessageRole role = MessageRole::none;
  std::string phase;
  Number view, slot;
  std::string phrase;  ///< for reports; may be empty
  std::shared_ptr<Record> blank;
  Object python_class;  ///< replaced whenever the modules are executed again
};

struct DeclaredRecord : Record {
  explicit DeclaredRecord(const DeclaredKind& declared) : Record(declared) {}
  /// A copy may be altered, so it has no Python object yet.
  DeclaredRecord(const DeclaredRecord& other) : Record(other), values(other.values) {}
  DeclaredRecord& operator=(const DeclaredRecord&) = delete;

  const DeclaredKind& kind() const { return static_cast<const DeclaredKind&>(*type); }
  static void fields(auto& self, auto& field) {
    for (std::size_t i = 0; i < self.values.size(); i++)
      std::visit([&](auto& value) { field(self.kind().field_names[i], value); }, self.values[i].content);
  }

  std::vector<DeclaredValue> values;
  mutable Object object;  ///< the immutable Python object that all receivers share, once it is made
};

}  // namespace conclave::python
