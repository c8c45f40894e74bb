#include "python/declarations/declared_value.hpp"

#include <set>

namespace conclave::python {

namespace {

thread_local int items_depth = 0;

/// Reads what precedes the items, and returns their number.
std::size_t decode_count(DeclaredItems& value, codec::Decoder& decoder) {
  if (value.type->form == Form::tuple) return value.type->parts.size();

  if (value.type->form == Form::optional) {
    bool present = false;
    decoder.get(present);
    return present ? 1 : 0;
  }

  if (value.type->form == Form::any) {
    decoder.get(value.tag);
    if (value.tag > any_types().size()) decoder.fail();
    return value.tag > 0 ? 1 : 0;
  }

  std::uint32_t length = 0;
  decoder.get(length);
  if (length > kSequenceLengthMax) decoder.fail();
  return std::size_t{length} * (value.type->form == Form::map ? 2 : 1);
}

std::set<std::string> encoded_elements(const std::vector<DeclaredValue>& items) {
  std::set<std::string> all;
  for (const DeclaredValue& item : items) {
    Encoding encoding;
    codec::Encoder(encoding, false).put(item);
    all.insert(std::move(encoding.bytes));
  }
  return all;
}

}  // namespace

const std::vector<DeclaredType>& any_types() {
  static const std::vector<DeclaredType> types{{Form::flag},
                                               {Form::integer},
                                               {Form::real},
                                               {Form::text},
                                               {Form::bytes},
                                               {Form::record},
                                               {Form::list, {{Form::any}}},
                                               {Form::map, {{Form::text}, {Form::any}}}};
  return types;
}

DeclaredItems::DeclaredItems(const DeclaredType& declared) : type(&declared) {
  if (declared.form == Form::tuple)
    for (const DeclaredType& member : declared.parts) items.push_back(DeclaredValue::blank(member));
}

const DeclaredType& DeclaredItems::type_at(std::size_t position) const {
  return type->form == Form::any ? any_types()[tag - 1u] : type->parts[position % type->parts.size()];
}

void DeclaredItems::encode(codec::Encoder& encoder) const {
  switch (type->form) {
    case Form::tuple: break;
    case Form::optional: encoder({}, !items.empty()); break;
    case Form::any: encoder({}, tag); break;
    default: encoder({}, static_cast<std::uint32_t>(items.size() / type->parts.size()));
  }
  for (const DeclaredValue& item : items) encoder({}, item);
}

void DeclaredItems::decode(codec::Decoder& decoder) {
  items.clear();
  const std::size_t count = decode_count(*this, decoder);

  if (++items_depth > kValueDepthMax) decoder.fail();
  for (std::size_t i = 0; i < count && decoder.ok(); i++)
    items.emplace_back(DeclaredValue::blank(type_at(i))).decode(decoder);
  items_depth--;
}

void DeclaredItems::print(codec::Printer& printer) const {
  if (type->form == Form::optional || type->form == Form::any) {
    if (items.empty()) {
      printer.put(std::optional<bool>());
    } else {
      printer.put(items.front());
    }
    return;
  }
  if (type->form != Form::map) return printer.put(items);

  std::vector<std::pair<const DeclaredValue&, const DeclaredValue&>> entries;
  for (std::size_t i = 0; i + 1 < items.size(); i += 2) entries.emplace_back(items[i], items[i + 1]);
  printer.put_entries(entries, type->parts.front().form == Form::text);
}

void DeclaredItems::edit(codec::Editing& editing, std::string_view name) {
  const std::size_t stride = type->form == Form::map ? 2 : 1;  // the keys of a map are not edited
  std::vector<DeclaredValue> elements = type->form == Form::set ? items : std::vector<DeclaredValue>();
  for (std::size_t i = stride - 1; i < items.size(); i += stride) items[i].edit(editing, name);

  // A set whose elements have only changed places is the same set, so it must keep its bytes.
  if (!elements.empty() && encoded_elements(elements) == encoded_elements(items)) items = std::move(elements);
}

DeclaredValue DeclaredValue::blank(const DeclaredType& type) {
  switch (type.form) {
    case Form::flag: return {false};
    case Form::integer: return {std::int64_t{0}};
    case Form::unsigned_integer: return {std::uint64_t{0}};
    case Form::real: return {0.0};
    case Form::text: return {std::string()};
    case Form::bytes: return {Bytes()};
    case Form::digest: return {Digest()};
    case Form::agent: return {kNobody};
    case Form::signature: return {Signature()};
    case Form::payload: return {Filler()};
    case Form::duration: return {Duration()};
    case Form::record: return {RecordPtr()};
    default: return {DeclaredItems(type)};
  }
}

void DeclaredValue::encode(codec::Encoder& encoder) const {
  std::visit([&](const auto& value) { encoder({}, value); }, content);
}
void DeclaredValue::decode(codec::Decoder& decoder) {
  std::visit([&](auto& value) { decoder.get(value); }, content);
}
void DeclaredValue::print(codec::Printer& printer) const {
  std::visit([&](const auto& value) { printer.put(value); }, content);
}
void DeclaredValue::edit(codec::Editing& editing, std::string_view name) {
  std::visit([&](auto& value) { editing.show(name, value); }, content);
}

}  // namespace conclave::python
