#include "words/auction/published_name.hpp"

#include <nlohmann/json.hpp>
#include <utility>

#include "core/derivation.hpp"
#include "core/text/json.hpp"

namespace conclave {

namespace {

/// Scalars keep their text. No unquoted scalar of YAML starts with this mark, so it distinguishes the quoted ones.
constexpr char kQuotedMark = '\'';

nlohmann::ordered_json options_to_json(const Value& value) {
  if (value.is_scalar()) return value.quoted ? kQuotedMark + value.text : value.text;
  if (value.is_list()) {
    auto list = nlohmann::ordered_json::array();
    for (const Value& item : value.items) list.push_back(options_to_json(item));
    return list;
  }

  if (!value.is_map()) return nullptr;
  auto map = nlohmann::ordered_json::object();
  for (const Value::Entry& entry : value.entries) map[entry.key] = options_to_json(entry.value);
  return map;
}

Value options_from_json(const nlohmann::ordered_json& json) {
  if (json.is_string()) {
    const auto& text = json.get_ref<const std::string&>();
    return text.starts_with(kQuotedMark) ? Value::scalar(text.substr(1), true) : Value::scalar(text);
  }
  if (json.is_array()) {
    Value list = Value::list();
    for (const auto& item : json) list.items.push_back(options_from_json(item));
    return list;
  }

  if (!json.is_object()) return {};
  Value map = Value::map();
  for (const auto& entry : json.items()) map.set(entry.key(), options_from_json(entry.value()));
  return map;
}

}  // namespace

std::string published_name(std::string_view name, const Value& options) {
  return options.entries.empty() ? std::string(name) : std::string(name) + json_line(options_to_json(options));
}

std::optional<Value> published_options(std::string_view published) {
  const std::string_view text = published.substr(plain_name(published).size());
  if (text.empty()) return Value::map();
  const auto json = parse_json<nlohmann::ordered_json>(text, BadJson::discarded);
  return json.is_object() ? std::optional(options_from_json(json)) : std::nullopt;
}

Value changed_options(const ParamTable& params, const Value& resolved, const Value& defaults) {
  Value changed = Value::map();
  for (const ParamTable::Param& param : params.params()) {
    const Value* value = resolved.find(param.name);
    const Value* usual = defaults.find(param.name);
    if (value && (param.required || !usual || !same_value(*value, *usual))) changed.set(param.name, *value);
  }
  return changed;
}

std::optional<WrittenChoice> read_choice(const Value& value, std::string_view kind, Diagnostics& diagnostics) {
  if (value.is_scalar()) return WrittenChoice{value.text, value.at, Value::map(value.at)};
  if (value.is_map() && value.entries.size() == 1) {
    const Value::Entry& entry = value.entries.front();
    return WrittenChoice{entry.key, entry.at, entry.value};
  }
  params_detail::wrong_type(value, "the name of a " + std::string(kind) + ", or `{ NAME: { OPTIONS } }`", diagnostics);
  return std::nullopt;
}

Value write_choice(const std::string& name, const Value& options) {
  if (options.entries.empty()) return Value::scalar(name);
  Value choice = Value::map();
  choice.set(name, options);
  return choice;
}

}  // namespace conclave
