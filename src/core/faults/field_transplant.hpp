// Replaces one field of a record of any kind by the same field of another record. FieldEditor sees the content of
// fields, whereas these functions see a field as a whole, so they can also leave out a list.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/field_access.hpp"
#include "core/record.hpp"

namespace conclave {

/// Returns the names of a record's fields in order, without its signature.
inline std::vector<std::string_view> field_names(const RecordType& type) {
  struct Names final : codec::FieldVisitor {
    void visit(std::string_view name, void*, const codec::FieldType& field) override {
      if (!field.signature) names.push_back(name);
    }
    std::vector<std::string_view> names;
  } look;
  type.show(*type.make(nullptr), look);
  return std::move(look.names);
}

/// Calls `visit(FieldReference)` for each record that the field holds: directly, or in its lists and structures.
template <class Visit>
void each_held_record(FieldReference field, Visit& visit) {
  const codec::FieldShape& shape = field.type->shape;
  if (shape.get_record && shape.get_record(field.address)) visit(field);
  FieldCallback inside([&visit](std::string_view, FieldReference part) { each_held_record(part, visit); });
  if (shape.show) shape.show(field.address, inside);
}

/// A copy that has this field from `donor`, which is of the same kind; nullptr if there is no such field.
inline RecordPtr transplanted(const Record& record, const Record& donor, std::string_view name) {
  // The donor's bytes are decoded into a third record, except for the wanted field, which is decoded into the copy.
  const std::shared_ptr<Record> copy = record.type->make(&record), rest = record.type->make(nullptr);
  struct Take final : codec::FieldVisitor {
    Take(std::string_view bytes, std::string_view wanted_name) : decoder(bytes), wanted(wanted_name) {}
    void visit(std::string_view field_name, void* field, const codec::FieldType& type) override {
      type.decode(decoder, field_name == wanted ? in_copy : field);
    }
    codec::Decoder decoder;
    const std::string_view wanted;
    void* in_copy = nullptr;
  };

  Encoding encoding;
  donor.type->encode(donor, encoding);
  Take take(encoding.bytes, name);
  take.in_copy = find_field(*copy, name).address;
  if (!take.in_copy) return nullptr;
  record.type->show(*rest, take);
  return take.decoder.ok() ? copy : nullptr;
}

/// Returns a copy in which this field is decoded from these bytes. Returns nullptr if there is no such field, or if the
/// bytes are no value of its type.
inline RecordPtr with_field(const Record& record, std::string_view name, std::string_view bytes) {
  const std::shared_ptr<Record> copy = record.type->make(&record);
  struct Put final : codec::FieldVisitor {
    Put(std::string_view content, std::string_view wanted_name) : bytes(content), wanted(wanted_name) {}
    void visit(std::string_view field_name, void* field, const codec::FieldType& type) override {
      if (field_name != wanted) return;
      codec::Decoder decoder(bytes);
      type.decode(decoder, field);
      done = decoder.ok();
    }
    const std::string_view bytes, wanted;
    bool done = false;
  } put(bytes, name);

  record.type->show(*copy, put);
  return put.done ? copy : nullptr;
}

}  // namespace conclave
