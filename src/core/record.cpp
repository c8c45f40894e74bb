#include "core/record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>

#include "core/component_names.hpp"
#include "core/record_names.hpp"
#include "core/released_records.hpp"
#include "core/user_error.hpp"

namespace conclave {

namespace {

/// Filled before main by RecordOf's initialisers and while scenarios are loaded; read-only during a run.
std::map<std::uint32_t, const RecordType*>& registry() {
  static std::map<std::uint32_t, const RecordType*> types;
  return types;
}

const RecordType* registered_type(std::uint32_t tag, std::string_view name) {
  const auto entry = registry().find(tag);
  return entry == registry().end() || entry->second->name != name ? nullptr : entry->second;
}

bool is_shadowed(const RecordType& type) {
  return registered_type(~type.tag, type.name) && find_built_in_record_type(type.name) == &type;
}

thread_local int decode_depth = 0;

}  // namespace

bool register_record_type(const RecordType& type) {
  const auto [entry, inserted] = registry().try_emplace(type.tag, &type);
  if (!inserted && entry->second != &type) {
    fmt::print(stderr, "internal error: two kinds of record share the wire tag of \"{}\" and \"{}\"\n", type.name,
               entry->second->name);
    std::abort();
  }
  return true;
}

void declare_record_type(const RecordType& type) {
  const RecordType* known = registry().try_emplace(type.tag, &type).first->second;
  if (known == &type) return;
  if (known->name == type.name)
    throw UserError(fmt::format("there already is a kind of message or event named `{}`", type.name));
  throw UserError(fmt::format("the kinds `{}` and `{}` have the same wire tag: rename one", type.name, known->name));
}

void withdraw_record_type(const RecordType& type) {
  const auto entry = registry().find(type.tag);
  if (entry != registry().end() && entry->second == &type) registry().erase(entry);
}

std::vector<std::string> record_type_names() {
  std::vector<std::string> names;
  for (const auto& [tag, type] : registry()) names.push_back(selecting_name(*type));
  std::sort(names.begin(), names.end());
  return names;
}

std::uint32_t user_record_tag(std::string_view name) {
  return conclave_released_records::contains(name) ? reserved_record_tag(name) : record_tag(name);
}

const RecordType* find_built_in_record_type(std::string_view name) {
  return registered_type(conclave_released_records::contains(name) ? record_tag(name) : reserved_record_tag(name),
                         name);
}

const RecordType* find_record_type(std::string_view name) {
  if (const RecordType* own = registered_type(user_record_tag(name), name)) return own;
  if (name.starts_with(kBuiltInPrefix)) name.remove_prefix(kBuiltInPrefix.size());
  return find_built_in_record_type(name);
}

std::string selecting_name(const RecordType& type) {
  return std::string(is_shadowed(type) ? kBuiltInPrefix : "").append(type.name);
}

std::vector<const RecordType*> shadowed_record_types() {
  std::vector<const RecordType*> types;
  for (const auto& [tag, type] : registry())
    if (is_shadowed(*type)) types.push_back(type);

  std::ranges::sort(types, {}, &RecordType::name);
  return types;
}

Encoding Record::encode() const {
  Encoding out;
  out.bytes.append(reinterpret_cast<const char*>(&type->tag), sizeof type->tag);
  type->encode(*this, out);
  return out;
}

RecordPtr decode_record(std::string_view bytes) {
  std::uint32_t tag = 0;
  if (bytes.size() < sizeof tag || decode_depth >= kRecordDepthMax) return nullptr;
  std::memcpy(&tag, bytes.data(), sizeof tag);
  const auto entry = registry().find(tag);
  if (entry == registry().end()) return nullptr;
  struct Deeper {
    Deeper() { decode_depth++; }
    ~Deeper() { decode_depth--; }
  } deeper;
  return entry->second->decode(bytes.substr(sizeof tag));
}

std::string Record::json() const {
  std::string out = fmt::format("{{\"name\":\"{}\"", type->name);
  type->write_json(*this, out);
  return out += '}';
}

std::string Record::text() const {
  std::string out(type->name);
  type->write_text(*this, out);
  return out;
}

}  // namespace conclave
