#include "core/messages/record_path.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>

#include "core/optional_part.hpp"

namespace conclave {

namespace {

using PathNames = std::span<const std::string>;
using NamedFields = std::vector<std::pair<std::string_view, FieldReference>>;

std::vector<FieldOpener>& field_openers() {
  static std::vector<FieldOpener> all;
  return all;
}

const FieldOpener* opener_of(FieldReference field) {
  const auto found = std::ranges::find(field_openers(), field.type, &FieldOpener::type);
  return found == field_openers().end() ? nullptr : &*found;
}

bool is_document(FieldReference field) {
  const FieldOpener* opener = opener_of(field);
  return opener && opener->is_document;
}

NamedFields fields_of_record(const Record& record) {
  NamedFields fields;
  FieldCallback collect([&](std::string_view name, FieldReference field) { fields.emplace_back(name, field); });
  record.type->show(const_cast<Record&>(record), collect);  // The visitor changes nothing.
  return fields;
}

/// The members of a structure, the elements of a list or an optional, or the keys and values of a map in turn.
NamedFields parts_of_field(FieldReference whole) {
  NamedFields parts;
  FieldCallback collect([&](std::string_view name, FieldReference part) { parts.emplace_back(name, part); });
  whole.type->shape.show(whole.address, collect);
  return parts;
}

template <class T>
const T& stored_as(FieldReference field) {
  return *static_cast<const T*>(field.address);
}

template <class Byte, class Short, class Word, class Long>
Value integer_content(FieldReference field) {
  switch (field.type->shape.size) {
    case 1: return Value::scalar(std::to_string(stored_as<Byte>(field)));
    case 2: return Value::scalar(std::to_string(stored_as<Short>(field)));
    case 4: return Value::scalar(std::to_string(stored_as<Word>(field)));
    default: return Value::scalar(std::to_string(stored_as<Long>(field)));
  }
}

Value content_of_members(const NamedFields& members) {
  Value map = Value::map();
  for (const auto& [name, member] : members) map.entries.push_back({std::string(name), {}, field_content(member)});
  return map;
}

Value content_of_container(FieldReference field) {
  const codec::FieldKind kind = field.type->shape.kind;
  const NamedFields parts = parts_of_field(field);
  if (kind == codec::FieldKind::structure) return content_of_members(parts);
  if (kind == codec::FieldKind::optional) return parts.empty() ? Value() : field_content(parts.front().second);

  if (kind == codec::FieldKind::list) {
    Value list = Value::list();
    for (const auto& [name, element] : parts) list.items.push_back(field_content(element));
    return list;
  }

  Value map = Value::map();
  for (std::size_t i = 0; i + 1 < parts.size(); i += 2)
    map.entries.push_back({content_text(field_content(parts[i].second)), {}, field_content(parts[i + 1].second)});
  return map;
}

Value printed_content(FieldReference field) {
  std::string text;
  codec::Printer printer(text, /*plain=*/true, /*first=*/true);
  field.type->print(printer, field.address);
  return Value::scalar(std::move(text));
}

std::optional<Value> read_content(const Value& content, PathNames path) {
  if (path.empty() || content.kind == Value::Kind::null) return content;
  const Value* member = content.is_map() ? content.find(path.front()) : nullptr;
  return member ? read_content(*member, path.subspan(1)) : std::nullopt;
}

std::optional<Value> read_member(const NamedFields& members, PathNames path);

/// Converts as little as it can, because a field beside the path may hold a whole batch of requests.
std::optional<Value> read_field(FieldReference field, PathNames path) {
  const codec::FieldShape& shape = field.type->shape;
  if (path.empty() || opener_of(field)) return read_content(field_content(field), path);
  if (shape.kind == codec::FieldKind::structure) return read_member(parts_of_field(field), path);

  if (shape.kind == codec::FieldKind::optional) {
    const NamedFields present = parts_of_field(field);
    return present.empty() ? Value() : read_field(present.front().second, path);
  }
  if (shape.kind == codec::FieldKind::record) {
    const RecordPtr record = shape.get_record(field.address);
    return record ? read_member(fields_of_record(*record), path) : Value();
  }
  return read_content(field_content(field), path);
}

std::optional<Value> read_member(const NamedFields& members, PathNames path) {
  for (const auto& [name, member] : members) {
    if (is_document(member)) {
      const Value document = field_content(member);
      if (document.is_map() && document.find(path.front())) return read_content(document, path);
    } else if (name == path.front()) {
      return read_field(member, path.subspan(1));
    }
  }
  return std::nullopt;
}

/// Lists the fields of a blank record or structure, including the parts that are absent while they are empty.
class DeclaredFields final : public EveryPartVisitor {
 public:
  void before_part() override {}
  void visit(std::string_view name, void* field, const codec::FieldType& type) override {
    fields_.emplace_back(name, FieldReference{field, &type});
  }
  const NamedFields& fields() const { return fields_; }

 private:
  NamedFields fields_;
};

std::optional<RecordPath::Absence> absence_among(const NamedFields& members, PathNames path);

/// Changes the field, which must belong to a blank record.
std::optional<RecordPath::Absence> absence_below(FieldReference field, PathNames path) {
  if (path.empty() || opener_of(field)) return std::nullopt;

  DeclaredFields declared;
  switch (field.type->shape.kind) {
    case codec::FieldKind::structure:
      field.type->shape.show(field.address, declared);
      return absence_among(declared.fields(), path);
    case codec::FieldKind::optional:
      field.type->shape.append(field.address, declared);
      return absence_below(declared.fields().front().second, path);
    case codec::FieldKind::record:
    case codec::FieldKind::map: return std::nullopt;
    default: return RecordPath::Absence{path.front(), {}};
  }
}

std::optional<RecordPath::Absence> absence_among(const NamedFields& members, PathNames path) {
  RecordPath::Absence absence{path.front(), {}};
  for (const auto& [name, member] : members) {
    if (name == path.front()) return absence_below(member, path.subspan(1));
    absence.known.emplace_back(name);
  }
  return absence;
}

}  // namespace

Value field_content(FieldReference field) {
  using Kind = codec::FieldKind;
  if (const FieldOpener* opener = opener_of(field)) return opener->content(field.address);

  switch (field.type->shape.kind) {
    case Kind::flag: return Value::scalar(stored_as<bool>(field) ? "true" : "false");
    case Kind::unsigned_integer:
      return integer_content<std::uint8_t, std::uint16_t, std::uint32_t, std::uint64_t>(field);
    case Kind::signed_integer: return integer_content<std::int8_t, std::int16_t, std::int32_t, std::int64_t>(field);
    case Kind::agent: return stored_as<AgentId>(field) == kNobody ? Value() : printed_content(field);
    case Kind::text: return Value::scalar(stored_as<std::string>(field));
    // A printer shows only the first bytes of these two.
    case Kind::bytes: return Value::scalar(stored_as<Bytes>(field).content);
    case Kind::digest:
      return Value::scalar({stored_as<Digest>(field).bytes.begin(), stored_as<Digest>(field).bytes.end()});
    case Kind::record: {
      const RecordPtr record = field.type->shape.get_record(field.address);
      return record ? content_of_members(fields_of_record(*record)) : Value();
    }
    case Kind::optional:
    case Kind::list:
    case Kind::map:
    case Kind::structure: return content_of_container(field);
    default: return printed_content(field);
  }
}

std::string content_text(const Value& content) {
  if (content.is_scalar()) return content.text;
  if (content.kind == Value::Kind::null) return "null";

  // The lengths keep ["a", "b"] apart from ["a, b"].
  std::string text = "(";
  const auto append = [&text](const std::string& part) { text += fmt::format("{}:{} ", part.size(), part); };
  for (const Value& item : content.items) append(content_text(item));
  for (const Value::Entry& entry : content.entries) {
    append(entry.key);
    append(content_text(entry.value));
  }
  return text + ")";
}

bool add_field_opener(const FieldOpener& opener) {
  field_openers().push_back(opener);
  return true;
}

std::vector<std::string> readable_fields(const Record& record) {
  std::vector<std::string> names;
  for (const auto& [name, field] : fields_of_record(record)) {
    if (!is_document(field)) {
      names.emplace_back(name);
      continue;
    }
    const Value document = field_content(field);
    for (const Value::Entry& member : document.entries) names.push_back(member.key);
  }
  return names;
}

RecordPath::RecordPath(std::string_view text) : text_(text) {
  for (std::size_t dot = text.find('.'); dot != std::string_view::npos; dot = text.find('.')) {
    names_.emplace_back(text.substr(0, dot));
    text.remove_prefix(dot + 1);
  }
  names_.emplace_back(text);
}

std::optional<Value> RecordPath::read(const Record& record) const {
  return read_member(fields_of_record(record), names_);
}

std::optional<RecordPath::Absence> RecordPath::absence_in(const RecordType& kind) const {
  const std::shared_ptr<Record> blank = kind.make(nullptr);
  DeclaredFields declared;
  kind.show(*blank, declared);
  return absence_among(declared.fields(), names_);
}

bool RecordPath::is_foreign_to(const Record& record) const {
  const auto holds_document = [](const auto& named) { return is_document(named.second); };
  return absence_in(*record.type) && std::ranges::none_of(fields_of_record(record), holds_document);
}

bool has_undeclared_fields(const RecordType& kind) {
  const std::shared_ptr<Record> blank = kind.make(nullptr);
  return kind.enclosed || kind.forwarded ||
         std::ranges::any_of(fields_of_record(*blank), [](const auto& named) { return is_document(named.second); });
}

}  // namespace conclave
