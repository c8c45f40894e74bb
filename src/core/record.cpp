#include "core/record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <map>

#include "core/component_names.hpp"
#include "core/record_names.hpp"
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
  return type.tag == record_tag(type.name) && registered_type(user_record_tag(type.name), type.name);
}

/// The names of the C++ types of kinds, by their tags. It includes the kinds of which the program makes no record.
std::map<std::uint32_t, std::string_view>& claimed_tags() {
  static std::map<std::uint32_t, std::string_view> names;
  return names;
}

std::string tag_conflict(std::string_view name, std::string_view known) {
  if (known == name) return fmt::format("there already is a kind of message or event named `{}`", name);
  return fmt::format("the kinds `{}` and `{}` have the same wire tag: rename one", name, known);
}

thread_local int decode_depth = 0;

}  // namespace

bool codec::claim_tag(std::uint32_t tag, std::string_view name) {
  const auto [entry, is_new] = claimed_tags().try_emplace(tag, name);
  if (is_new) return true;

  const bool is_namesake_in_conclave = entry->second == name && tag == record_tag(name);
  fmt::print(stderr, "error: {}{}\n", tag_conflict(name, entry->second),
             is_namesake_in_conclave ? ": rename yours, or define it outside the namespace `conclave`" : "");

  constexpr int kExitOfBadInput = 2;
  std::_Exit(kExitOfBadInput);  // Nothing catches an exception before main.
}

bool register_record_type(const RecordType& type) {
  registry().emplace(type.tag, &type);
  return true;
}

void declare_record_type(const RecordType& type) {
  if (const auto claim = claimed_tags().find(type.tag); claim != claimed_tags().end())
    throw UserError(tag_conflict(type.name, claim->second));

  const RecordType* known = registry().try_emplace(type.tag, &type).first->second;
  if (known != &type) throw UserError(tag_conflict(type.name, known->name));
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

const RecordType* find_built_in_record_type(std::string_view name) {
  return registered_type(record_tag(name), name);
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
