#include "core/params.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "core/options/implied_options.hpp"
#include "core/text/join_text.hpp"

namespace conclave {

namespace {

std::string integer_schema(const Value& least, const Value& most) {
  const std::string maximum = most.is_scalar() ? fmt::format(",\"maximum\":{}", most.text) : std::string();
  return fmt::format(R"({{"type":"integer","minimum":{}{}}})", least.is_scalar() ? least.text : "0", maximum);
}

/// The spellings of YAML 1.2.
bool is_true_text(std::string_view text) {
  return text == "true" || text == "True" || text == "TRUE";
}
bool is_false_text(std::string_view text) {
  return text == "false" || text == "False" || text == "FALSE";
}

void reject_quotes(const Value& value, std::string_view expected, Diagnostics& diagnostics) {
  diagnostics.error(value.at, fmt::format("found {} in quotes, expected {}", value.describe(), expected),
                    "a quoted value is text; remove the quotes");
}

std::string describe_limits(const std::string& least, const std::string& most) {
  if (least.empty() && most.empty()) return {};
  if (most.empty()) return least + " or more";
  if (least.empty()) return "at most " + most;
  return fmt::format("{} to {}", least, most);
}

}  // namespace

ParamTable::ParamTable() = default;
ParamTable::ParamTable(const ParamTable&) = default;
ParamTable::~ParamTable() = default;

void ParamTable::Param::read(const Value& value, void* options, Diagnostics& diagnostics) const {
  void* const member = static_cast<char*>(options) + offset;
  if (!kind->read(value, member, diagnostics)) return;
  const auto limited = [](const Value& limit) { return limit.kind != Value::Kind::null; };
  if ((limited(least) && kind->compare(member, least) < 0) || (limited(most) && kind->compare(member, most) > 0))
    diagnostics.error(value.at, value.describe() + " is out of range", "expected " + limits);
}

Value ParamTable::Param::write(const void* options) const {
  return kind->write(static_cast<const char*>(options) + offset);
}

void ParamTable::put(std::string_view name, std::string_view meaning, const ParamKind& kind, const void* defaults,
                     const void* member) {
  put(name, meaning, kind, defaults, member, false, {}, {});
}

void ParamTable::put(std::string_view name, std::string_view meaning, const ParamKind& kind, const void* defaults,
                     const void* member, bool required, Value least, Value most) {
  Param param;
  param.name = name;
  param.meaning = meaning;
  param.type = kind.name();
  param.schema = kind.counts ? integer_schema(least, most) : kind.schema();
  param.limits = describe_limits(params_detail::inline_text(least), params_detail::inline_text(most));
  param.required = required && !kind.derive;
  param.section = kind.section();
  param.kind = &kind;
  param.offset = static_cast<std::size_t>(static_cast<const char*>(member) - static_cast<const char*>(defaults));
  param.least = std::move(least);
  param.most = std::move(most);
  if (!required) param.default_value = params_detail::inline_text(param.write(defaults));
  if (required && kind.derive) param.default_value = kImpliedSection;
  params_.push_back(std::move(param));
}

void ParamTable::set_condition(std::string_view condition, bool (*applies)(const SettingScope&)) {
  params_.back().condition = condition;
  params_.back().applies = applies;
}

namespace {

/// An override has no line, and may replace a value that the file gives under the option's other name.
void report_repeated_option(const ParamTable::Param& param, const Value& map, Diagnostics& diagnostics) {
  const Value *own = map.find(param.name), *other = map.find(param.same_as);
  if (!own || !other) return;

  const std::string text = fmt::format("`{}` and `{}` set the same option", param.name, param.same_as);
  const bool differ = params_detail::inline_text(*own) != params_detail::inline_text(*other);
  if (differ && (own->at.line == 0) == (other->at.line == 0)) {
    diagnostics.error(std::max(own->at, other->at), text + " to different values", "remove one of them");
  } else {
    diagnostics.note("repeated_option", text + ", and the later one applies",
                     {{"option", param.name}, {"same_as", param.same_as}});
  }
}

}  // namespace

void ParamTable::read(const Value& map, void* options, Diagnostics& diagnostics) const {
  if (!map.is_map() && map.kind != Value::Kind::null)
    return diagnostics.error(map.at, fmt::format("found {}, expected a map of options", map.describe()),
                             params_.empty() ? "" : "its keys are: " + join_text(names(), ", "));
  const std::size_t errors_before = diagnostics.count();
  for (const Value::Entry& entry : map.entries) {
    bool known = false;
    for (const Param& param : params_) {
      if (param.name != entry.key) continue;
      known = true;
      param.read(entry.value, options, diagnostics);
    }
    if (!known) diagnostics.error(entry.at, unknown_key(entry.key), suggestion(entry.key, names()));
  }
  for (const Param& param : params_) {
    if (!param.same_as.empty()) report_repeated_option(param, map, diagnostics);
    if (param.required && !map.find(param.name)) {
      diagnostics.error(map.at, fmt::format("missing key `{}` ({}): {}", param.name, param.type, param.meaning));
    }
    if (param.kind->derive && param.default_value == kImpliedSection && !map.find(param.name))
      param.read(Value::map(map.at), options, diagnostics);
    for (const ImpliedOption& option : implied_options()) {
      if (option.name != param.name || &option.table() != this || map.find(param.name)) continue;
      Value implied = diagnostics.count() == errors_before ? option.value_of(options) : Value();
      implied.at = map.at;
      if (implied.kind != Value::Kind::null) param.read(implied, options, diagnostics);
    }
  }
}

Value ParamTable::write(const void* options) const {
  Value map = Value::map();
  map.entries.reserve(params_.size());
  for (const Param& param : params_) {
    if (!param.same_as.empty()) continue;
    Value value = param.write(options);
    if (value.kind != Value::Kind::null) map.set(param.name, std::move(value));
  }
  map.entries.shrink_to_fit();  // a table has one such map for each of its rows
  return map;
}

bool ParamTable::embeds() const {
  return std::any_of(params_.begin(), params_.end(), [](const Param& param) { return param.kind->derive != nullptr; });
}

void ParamTable::derive_embedded(void* options, Derivation& derivation) const {
  for (const Param& param : params_)
    if (param.kind->derive) param.kind->derive(static_cast<char*>(options) + param.offset, param.name, derivation);
}

std::vector<std::string> ParamTable::names() const {
  std::vector<std::string> all;
  for (const Param& param : params_) all.push_back(param.name);
  return all;
}

std::string ParamTable::schema() const {
  std::string properties, required;
  for (const Param& param : params_) {
    if (!properties.empty()) properties += ',';
    std::string described = param.schema;
    // Every schema is an object, so its description goes in before the closing brace.
    described.pop_back();
    std::string meaning = param.meaning;
    if (!param.default_value.empty()) meaning += fmt::format(" (default {})", param.default_value);
    properties += fmt::format("\"{}\":{},\"description\":\"", param.name, described);
    for (const char c : meaning) {
      if (c == '"' || c == '\\') properties += '\\';
      properties += c;
    }
    properties += "\"}";
    if (param.required) required += fmt::format("{}\"{}\"", required.empty() ? "" : ",", param.name);
  }
  std::string out = R"({"type":"object","additionalProperties":false,"properties":{)" + properties + "}";
  if (!required.empty()) out += ",\"required\":[" + required + "]";
  return out + "}";
}

std::optional<bool> ParamType<bool>::read(const Value& value, Diagnostics& diagnostics) {
  if (is_true_text(value.text) || is_false_text(value.text)) {
    if (!value.quoted) return is_true_text(value.text);
    return reject_quotes(value, "`true` or `false`", diagnostics), std::nullopt;
  }
  params_detail::wrong_type(value, "`true` or `false`", diagnostics);
  return std::nullopt;
}

std::optional<std::string> ParamType<std::string>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.is_scalar()) return value.text;
  params_detail::wrong_type(value, "a text", diagnostics);
  return std::nullopt;
}

namespace params_detail {

void wrong_type(const Value& value, std::string_view expected, Diagnostics& diagnostics) {
  diagnostics.error(value.at, fmt::format("found {}, expected {}", value.describe(), expected));
}

std::optional<std::uint64_t> read_unsigned(const Value& value, std::uint64_t most, Diagnostics& diagnostics) {
  if (value.quoted && !value.text.empty() && value.text.find_first_not_of("0123456789") == std::string::npos)
    return reject_quotes(value, "an integer", diagnostics), std::nullopt;
  if (!value.is_scalar() || value.quoted) return wrong_type(value, "an integer", diagnostics), std::nullopt;
  const std::string& text = value.text;
  if (text.size() > 1 && text[0] == '0') {
    // YAML 1.1 would read 010 as 8 and YAML 1.2 as 10: nobody should have to know.
    return wrong_type(value, "an integer without leading zeros", diagnostics), std::nullopt;
  }
  if (text.starts_with('-')) return wrong_type(value, "an integer of 0 or more", diagnostics), std::nullopt;
  std::uint64_t number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failed == std::errc::result_out_of_range ||
      (failed == std::errc() && end == text.data() + text.size() && number > most)) {
    diagnostics.error(value.at, fmt::format("{} is too large", value.describe()),
                      fmt::format("expected at most {}", most));
    return std::nullopt;
  }
  if (failed != std::errc() || end != text.data() + text.size())
    return wrong_type(value, "an integer", diagnostics), std::nullopt;
  return number;
}

std::string choice_schema(const std::vector<std::string>& names) {
  std::string out;
  for (const std::string& name : names) out += fmt::format("{}\"{}\"", out.empty() ? "" : ",", name);
  return "{\"enum\":[" + out + "]}";
}

std::string inline_text(const Value& value) {
  switch (value.kind) {
    case Value::Kind::null: return {};
    case Value::Kind::scalar: return value.text;
    case Value::Kind::list: {
      std::string out;
      for (const Value& item : value.items) out += (out.empty() ? "" : ", ") + inline_text(item);
      return "[" + out + "]";
    }
    case Value::Kind::map: break;
  }
  std::string out;
  for (const Value::Entry& entry : value.entries)
    out += fmt::format("{}{}: {}", out.empty() ? "" : ", ", entry.key, inline_text(entry.value));
  return "{" + out + "}";
}

}  // namespace params_detail

template struct ParamKindOf<bool>;
template struct ParamKindOf<std::uint8_t>;
template struct ParamKindOf<std::uint16_t>;
template struct ParamKindOf<std::uint32_t>;
template struct ParamKindOf<std::uint64_t>;
template struct ParamKindOf<std::string>;
template struct ParamKindOf<Duration>;
template struct ParamKindOf<ByteCount>;
template struct ParamKindOf<Bandwidth>;
template struct ParamKindOf<ComputeSpeed>;
template struct ParamKindOf<Probability>;
template struct ParamKindOf<Factor>;
template struct ParamKindOf<std::optional<std::uint32_t>>;
template struct ParamKindOf<std::optional<std::uint64_t>>;
template struct ParamKindOf<std::optional<std::string>>;
template struct ParamKindOf<std::optional<Duration>>;
template struct ParamKindOf<std::optional<Bandwidth>>;
template struct ParamKindOf<std::vector<std::string>>;

}  // namespace conclave
