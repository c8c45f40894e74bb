#include "python/declarations/declared_kind.hpp"

#include <algorithm>

#include "core/field_access.hpp"

namespace conclave::python {

namespace {

DeclaredType read_type(const Object& described) {
  DeclaredType type{static_cast<Form>(described["form"].as<std::uint8_t>())};
  for (const Object& part : elements_of(described["parts"].get())) type.parts.push_back(read_type(part));
  type.names = described["names"].as<std::vector<std::string>>();
  return type;
}

DeclaredKind::Number read_number(const Object& described) {
  return {described["field"].as<std::optional<std::size_t>>(),
          described["constant"].as<std::optional<std::uint64_t>>()};
}

std::shared_ptr<Record> copy_declared(const Record* like) {
  return std::make_shared<DeclaredRecord>(static_cast<const DeclaredRecord&>(*like));
}

Meaning declared_meaning(const Record& record) {
  const auto& declared = static_cast<const DeclaredRecord&>(record);
  const auto number = [&](const DeclaredKind::Number& source) -> std::optional<std::uint64_t> {
    if (!source.field) return source.constant;
    const auto& content = declared.values[*source.field].content;
    const auto* with_sign = std::get_if<std::int64_t>(&content);
    return with_sign ? static_cast<std::uint64_t>(*with_sign) : std::get<std::uint64_t>(content);
  };
  const DeclaredKind& kind = declared.kind();
  return {kind.role, kind.phase, number(kind.view), number(kind.slot)};
}

const Record* declared_body(const Record& record) {
  const auto& declared = static_cast<const DeclaredRecord&>(record);
  const std::optional<std::size_t> field = declared.kind().body_field;
  return field ? std::get<RecordPtr>(declared.values[*field].content).get() : nullptr;
}

/// An editor does not see the labels.
void show_labelled(Record& record, codec::FieldVisitor& visitor) {
  const std::vector<std::string>& labels = static_cast<const DeclaredRecord&>(record).kind().labels;
  const bool edits = dynamic_cast<const codec::Editing*>(&visitor) != nullptr;
  FieldCallback content([&](std::string_view name, FieldReference field) {
    if (!edits || std::ranges::find(labels, name) == labels.end()) visitor.visit(name, field.address, *field.type);
  });
  codec::show<DeclaredRecord>(record, content);
}

}  // namespace

DeclaredKind::DeclaredKind(const Object& declaration)
    : RecordType{},
      own_name(declaration["name"].as<std::string>()),
      field_names(declaration["field_names"].as<std::vector<std::string>>()),
      signed_on_send(declaration["signed"].as<bool>()),
      phase(declaration["phase"].as<std::string>()),
      view(read_number(declaration["view"])),
      slot(read_number(declaration["slot"])),
      phrase(declaration["phrase"].as<std::string>()) {
  for (const Object& type : elements_of(declaration["field_types"].get())) field_types.push_back(read_type(type));
  const auto role_name = declaration["role"].as<std::string>();
  for (const auto& [choice, choice_name] : Choices<MessageRole>::kNames)
    if (choice_name == role_name) role = choice;

  const auto body_name = declaration["python_class"]["_body_field"].as<std::string>();
  const auto made = std::make_shared<DeclaredRecord>(*this);
  for (std::size_t i = 0; i < field_types.size(); i++) {
    made->values.push_back(DeclaredValue::blank(field_types[i]));
    if (field_types[i].form == Form::signature) signature_field = i;
    if (field_types[i].form == Form::record && field_names[i] == body_name) body_field = i;
  }
  blank = made;

  name = own_name;
  tag = user_record_tag(own_name);
  decision = declaration["decision"].as<bool>();
  converted = declaration["converted"].as<bool>();
  datagram = declaration["datagram"].as<bool>();
  write = &codec::write<DeclaredRecord>;
  labels = declaration["labels"].as<std::vector<std::string>>();
  show = labels.empty() ? &codec::show<DeclaredRecord> : &show_labelled;
  make = {&copy_declared, blank.get()};
  meaning = &declared_meaning;
  if (body_field) enclosed = &declared_body;
}

const DeclaredKind* DeclaredKind::of(const RecordType& type) {
  return type.make.function == &copy_declared ? static_cast<const DeclaredKind*>(&type) : nullptr;
}

}  // namespace conclave::python
