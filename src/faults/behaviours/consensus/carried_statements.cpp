#include "faults/behaviours/consensus/carried_statements.hpp"

#include <algorithm>
#include <memory>
#include <string_view>

#include "core/faults/message_parts.hpp"
#include "core/field_access.hpp"

namespace conclave {

namespace {

/// Lists the records in a record's fields. An editor sees them in the kinds of every language.
struct HeldRecords final : FieldEditor {
  bool enters(const Record& inside) override {
    records.push_back(&inside);
    return false;
  }
  std::vector<const Record*> records;
};

void add_carried_statements(const Record& carrier, AgentId self, std::vector<const Record*>& statements) {
  if (carrier.meaning().role != MessageRole::none || signer_of(carrier) != kNobody) return;

  HeldRecords held;
  static_cast<void>(carrier.type->edit(carrier, held));
  for (const Record* record : held.records) {
    if (record->meaning().role == MessageRole::none) {
      add_carried_statements(*record, self, statements);
      continue;
    }

    const AgentId signer = signer_of(*record);
    if (signer == self || (signer == kNobody && record == carrier.enclosed())) statements.push_back(record);
  }
}

/// Does nothing to a field that is no list of records. The field's record must not be shared.
void erase_from_list(FieldReference field, std::span<const Record* const> unwanted) {
  const codec::FieldShape& shape = field.type->shape;
  if (shape.kind != codec::FieldKind::list) return;

  std::vector<RecordPtr> records;
  FieldCallback take([&](std::string_view, FieldReference element) {
    if (const auto get_record = element.type->shape.get_record) records.push_back(get_record(element.address));
  });
  shape.show(field.address, take);

  const auto is_unwanted = [&](const RecordPtr& record) { return std::ranges::count(unwanted, record.get()) > 0; };
  if (std::erase_if(records, is_unwanted) == 0) return;

  shape.clear(field.address);
  for (const RecordPtr& record : records) {
    FieldCallback put([&](std::string_view, FieldReference to) { to.type->shape.set_record(to.address, record); });
    shape.append(field.address, put);
  }
}

RecordPtr with_shorter_lists(const Record& message, std::span<const Record* const> unwanted) {
  const Record* body = body_field(message).type ? message.enclosed() : nullptr;
  const bool has_carrier_inside = body && body->meaning().role == MessageRole::none && signer_of(*body) == kNobody;
  const RecordPtr shortened =
      has_carrier_inside ? with_enclosed(message, with_shorter_lists(*body, unwanted)) : nullptr;

  const std::shared_ptr<Record> copy = message.type->make(shortened ? shortened.get() : &message);
  FieldCallback erase([&](std::string_view, FieldReference field) { erase_from_list(field, unwanted); });
  copy->type->show(*copy, erase);
  return copy;
}

}  // namespace

AgentId signer_of(const Record& record) {
  AgentId signer = kNobody;
  FieldCallback read([&](std::string_view, FieldReference field) {
    if (field.type->signature) signer = static_cast<const Signature*>(field.address)->signer;
  });
  record.type->show(const_cast<Record&>(record), read);
  return signer;
}

std::vector<const Record*> carried_statements(const Record& message, AgentId self) {
  std::vector<const Record*> statements;
  add_carried_statements(message, self, statements);
  return statements;
}

RecordPtr without_statements(const Record& message, AgentId self, std::span<const Record* const> statements) {
  RecordPtr rest = with_shorter_lists(message, statements);
  const std::vector<const Record*> kept = carried_statements(*rest, self);
  return std::ranges::find_first_of(kept, statements) == kept.end() ? rest : nullptr;
}

}  // namespace conclave
