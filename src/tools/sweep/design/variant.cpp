#include "tools/sweep/design/variant.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "core/text/utf8.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "tools/sweep/design/design.hpp"

namespace conclave {

namespace {

/// The position of `$name` as a whole word.
std::size_t find_variable(const std::string& setting, std::string_view name, std::size_t from) {
  const std::string word = fmt::format("${}", name);
  for (std::size_t at = setting.find(word, from); at != std::string::npos; at = setting.find(word, at + 1))
    if (const char next = setting[at + word.size()]; !is_letter(next) && !is_digit(next) && next != '_') return at;
  return std::string::npos;
}

}  // namespace

bool Variant::applies_to(const Point& point) const {
  const std::string* own = point.find(parameter);
  return own && *own == value;
}

bool Variant::uses(std::string_view name) const {
  return std::ranges::any_of(
      settings, [&](const std::string& setting) { return find_variable(setting, name, 0) != std::string::npos; });
}

std::vector<std::string> Variant::settings_at(const Point& point) const {
  std::vector<std::string> all = settings;
  for (std::string& setting : all)
    for (const auto& [name, text] : point.parameters)
      for (std::size_t at = find_variable(setting, name, 0); at != std::string::npos;
           at = find_variable(setting, name, at + text.size()))
        setting.replace(at, name.size() + 1, text);
  return all;
}

std::vector<Variant> read_named_values(const Value::Entry& parameter, Diagnostics& diagnostics) {
  std::vector<Variant> variants;
  if (parameter.key == kSeedPath || parameter.key == kScenarioPath)
    diagnostics.error(parameter.at, fmt::format("`{}` cannot have named values", parameter.key), "choose another name");
  if (parameter.value.entries.empty())
    params_detail::wrong_type(parameter.value, "at least one name, as `NAME: FILE` or `NAME: { path: value }`",
                              diagnostics);

  for (const auto& [name, at, written] : parameter.value.entries) {
    Variant& variant = variants.emplace_back(Variant{parameter.key, name, written.is_scalar() ? written.text : ""});
    if (written.is_list()) params_detail::wrong_type(written, "a scenario file, or `{ path: value }`", diagnostics);
    for (const Value::Entry& entry : written.entries) {
      if (entry.key == kSeedPath) {
        diagnostics.error(entry.at, "a seed here would unpair the runs", "use the sweep's key `seed`");
      } else if (entry.key == kScenarioPath) {
        variant.scenario = ParamType<std::string>::read(entry.value, diagnostics).value_or("");
      } else {
        variant.settings.push_back(fmt::format("{}={}", entry.key, flow_text(entry.value)));
        variant.places.push_back(entry.at);
      }
    }
  }
  return variants;
}

std::string variants_text(const std::vector<Variant>& variants) {
  auto list = nlohmann::ordered_json::array();
  for (const Variant& each : variants)
    list.push_back(
        {{"parameter", each.parameter}, {"value", each.value}, {"scenario", each.scenario}, {"set", each.settings}});
  return variants.empty() ? "" : json_line(list);
}

std::vector<Variant> variants_of(const std::string& text) {
  std::vector<Variant> variants;
  if (text.empty()) return variants;
  for (const auto& each : parse_json<nlohmann::ordered_json>(text))
    variants.push_back({each.at("parameter"), each.at("value"), each.at("scenario"), each.at("set")});
  return variants;
}

std::string shown_value(const std::string& value) {
  Diagnostics ignored;
  const std::optional<Value> written = value.starts_with('"') ? parse_yaml(value, ignored) : std::nullopt;
  return written ? written->text : value;
}

}  // namespace conclave
