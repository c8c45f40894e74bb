// Fields of compiled types to and from Python, by their FieldShape.

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "core/diagnostics.hpp"
#include "core/optional_part.hpp"
#include "python/declarations/records.hpp"

namespace conclave::python {

namespace {

using codec::FieldKind;

/// Calls use(value) with the field as its C++ type, unless it is an integer or has parts.
template <class Use>
bool with_simple_field(FieldReference field, const Use& use) {
  switch (field.type->shape.kind) {
    case FieldKind::flag: use(*static_cast<bool*>(field.address)); break;
    case FieldKind::real: use(*static_cast<double*>(field.address)); break;
    case FieldKind::agent: use(*static_cast<AgentId*>(field.address)); break;
    case FieldKind::duration: use(*static_cast<Duration*>(field.address)); break;
    case FieldKind::time: use(*static_cast<Time*>(field.address)); break;
    case FieldKind::text: use(*static_cast<std::string*>(field.address)); break;
    case FieldKind::bytes: use(*static_cast<Bytes*>(field.address)); break;
    case FieldKind::digest: use(*static_cast<Digest*>(field.address)); break;
    case FieldKind::signature: use(*static_cast<Signature*>(field.address)); break;
    case FieldKind::filler: use(*static_cast<Filler*>(field.address)); break;
    default: return false;
  }
  return true;
}

/// The high bits of a 64-bit word that an integer field does not have. Like the codec, this assumes little-endian.
unsigned missing_bits(FieldReference field) {
  return static_cast<unsigned>(64 - 8 * field.type->shape.size);
}

Object integer_to_python(FieldReference field) {
  std::uint64_t bits = 0;
  std::memcpy(&bits, field.address, field.type->shape.size);
  if (field.type->shape.kind == FieldKind::unsigned_integer) return to_python(bits);
  return to_python(static_cast<std::int64_t>(bits << missing_bits(field)) >> missing_bits(field));
}

void integer_from_python(Py object, FieldReference field) {
  const std::int64_t most = std::numeric_limits<std::int64_t>::max() >> missing_bits(field);
  const std::uint64_t bits = field.type->shape.kind == FieldKind::unsigned_integer
                                 ? unsigned_from_python(object, ~std::uint64_t{0} >> missing_bits(field))
                                 : static_cast<std::uint64_t>(signed_from_python(object, -most - 1, most));
  std::memcpy(field.address, &bits, field.type->shape.size);
}

/// Room for this many members avoids most reallocations.
constexpr std::size_t kUsualMembers = 8;

/// Returns a flat list in which names and values alternate.
std::vector<Object> named_values_of(Py object) {
  if (object->type != api.PyDict_Type) return elements_of(runtime("named_values")(object).get());

  std::vector<Object> entries;
  entries.reserve(2 * kUsualMembers);
  Py name = nullptr, value = nullptr;
  for (PySize position = 0; api.PyDict_Next(object, &position, &name, &value);)
    entries.insert(entries.end(), {Object::borrow(name), Object::borrow(value)});
  return entries;
}

/// Looks for an optional part of this name that is absent, and creates it if it is told to.
class AbsentPartFinder final : public EveryPartVisitor {
 public:
  AbsentPartFinder(std::string_view name, bool creates) : name_(name), creates_(creates) {}

  void before_part() override {}
  bool creates_part(std::string_view name) override {
    is_found_ = is_found_ || name == name_;
    return creates_ && name == name_;
  }
  void visit(std::string_view, void*, const codec::FieldType&) override {}
  bool is_found() const { return is_found_; }

 private:
  std::string_view name_;
  bool creates_;
  bool is_found_ = false;
};

/// Sets named members. `show` shows all members to a visitor.
template <class Show>
void members_from_python(Py object, const Show& show) {
  std::vector<std::string> names;
  std::vector<FieldReference> members;
  names.reserve(kUsualMembers);
  members.reserve(kUsualMembers);
  FieldCallback collect([&](std::string_view name, FieldReference member) {
    names.emplace_back(name);
    members.push_back(member);
  });
  show(collect);

  const std::vector<Object> given = named_values_of(object);
  for (std::size_t i = 0; i + 1 < given.size(); i += 2) {
    const auto name = given[i].as<std::string>();
    auto known = std::find(names.begin(), names.end(), name);
    if (known == names.end()) {
      // An optional part is no member while it is absent, and None leaves it so.
      const bool has_value = given[i + 1].get() != api.none;
      AbsentPartFinder part(name, has_value);
      show(part);
      if (!part.is_found()) throw WrongType(fmt::format("no field `{}`; {}", name, suggestion(name, names)));
      if (!has_value) continue;

      names.clear();
      members.clear();
      show(collect);
      known = std::find(names.begin(), names.end(), name);
    }

    const auto position = static_cast<std::size_t>(known - names.begin());
    try {
      field_from_python(given[i + 1].get(), members[position]);
    } catch (const WrongType& error) {
      throw WrongType(fmt::format("field `{}`: {}", name, error.what()));
    }
  }
}

void container_from_python(Py object, FieldReference field) {
  const codec::FieldShape& shape = field.type->shape;
  std::vector<Object> items;
  if (shape.kind == FieldKind::list) items = elements_of(object);
  if (shape.kind == FieldKind::map) items = elements_of(runtime("sorted_entries")(Object::borrow(object)).get());
  if (shape.kind == FieldKind::optional && object != api.none) items.push_back(Object::borrow(object));

  shape.clear(field.address);
  std::size_t next = 0;
  FieldCallback fill([&](std::string_view, FieldReference item) { field_from_python(items[next++].get(), item); });
  while (next < items.size()) shape.append(field.address, fill);
}

}  // namespace

Object field_to_python(FieldReference field, SignedIntegers integers) {
  Object simple;
  if (with_simple_field(field, [&](const auto& value) { simple = to_python(value); })) return simple;

  const codec::FieldShape& shape = field.type->shape;
  if (integers == SignedIntegers::millionths && field.type == &codec::FieldOf<std::int64_t>::type())
    return to_python(static_cast<double>(*static_cast<const std::int64_t*>(field.address)) / 1e6);
  if (shape.kind == FieldKind::signed_integer || shape.kind == FieldKind::unsigned_integer)
    return integer_to_python(field);
  if (shape.kind == FieldKind::record) return to_python(shape.get_record(field.address));

  if (!shape.show) throw WrongType("this type of field cannot be read from Python");
  std::string names;
  std::vector<Object> items;
  FieldCallback collect([&](std::string_view name, FieldReference item) {
    if (!name.empty()) (names += name) += ' ';
    items.push_back(field_to_python(item, integers));
  });
  shape.show(field.address, collect);

  if (shape.kind == FieldKind::optional) return items.empty() ? none() : items.front();
  if (shape.kind == FieldKind::list) return to_python(items);
  return shape.kind == FieldKind::map ? runtime("read_only_map")(items) : runtime("structure")(names, items);
}

void field_from_python(Py object, FieldReference field) {
  if (with_simple_field(field, [&](auto& value) { from_python(object, value); })) return;

  const codec::FieldShape& shape = field.type->shape;
  switch (shape.kind) {
    case FieldKind::signed_integer:
    case FieldKind::unsigned_integer: return integer_from_python(object, field);
    case FieldKind::record:
      if (!shape.set_record(field.address, as<RecordPtr>(object))) wrong_type(object, "another kind of message");
      return;
    case FieldKind::structure:
      return members_from_python(object, [&](codec::FieldVisitor& visitor) { shape.show(field.address, visitor); });
    case FieldKind::custom: throw WrongType("this type of field cannot be written from Python");
    default: return container_from_python(object, field);
  }
}

bool lacks_optional_part(const Record& record, std::string_view name) {
  AbsentPartFinder part(name, false);
  record.type->show(const_cast<Record&>(record), part);  // the finder changes nothing
  return part.is_found();
}

void fields_from_python(Py values, Record& record) {
  try {
    members_from_python(values, [&](codec::FieldVisitor& visitor) { record.type->show(record, visitor); });
  } catch (const WrongType& error) {
    throw WrongType(fmt::format("`{}`: {}", record.type->name, error.what()));
  }
}

}  // namespace conclave::python
