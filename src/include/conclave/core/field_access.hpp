// The fields of any record by name, for code that does not know the record's kind:
//
//   if (const std::uint64_t* view = field_as<std::uint64_t>(record, "view")) ...
//
// FieldType::shape describes a field of any type, including lists, maps and structures.
#pragma once

#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// Borrows from a record. Both members are null if there is no such field.
struct FieldReference {
  void* address = nullptr;
  const codec::FieldType* type = nullptr;
};

/// Calls `visit(name, FieldReference)` for each field or element that it is shown.
template <class Visit>
class FieldCallback final : public codec::FieldVisitor {
 public:
  explicit FieldCallback(Visit visit) : visit_(std::move(visit)) {}
  void visit(std::string_view name, void* field, const codec::FieldType& type) override {
    visit_(name, FieldReference{field, &type});
  }

 private:
  Visit visit_;
};

inline FieldReference find_field(Record& record, std::string_view name) {
  FieldReference found;
  FieldCallback find([&](std::string_view field_name, FieldReference field) {
    if (field_name == name) found = field;
  });
  record.type->show(record, find);
  return found;
}

/// The field, or nullptr if the record has no field of that name and type. Write only to a record that is not shared.
template <class T>
T* field_as(Record& record, std::string_view name) {
  const FieldReference field = find_field(record, name);
  return field.type == &codec::FieldOf<T>::type() ? static_cast<T*>(field.address) : nullptr;
}
template <class T>
const T* field_as(const Record& record, std::string_view name) {
  return field_as<T>(const_cast<Record&>(record), name);
}

}  // namespace conclave
