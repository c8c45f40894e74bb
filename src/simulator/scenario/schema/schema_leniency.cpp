#include "simulator/scenario/schema/schema_leniency.hpp"

#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "simulator/scenario/python/python_application.hpp"

namespace conclave {

namespace {

using Schema = nlohmann::ordered_json;

/// Lets each decimal number in a pattern have an exponent.
std::string with_exponents(std::string pattern) {
  const std::string fraction = "(\\.[0-9]+)?";
  for (std::size_t at = pattern.find(fraction); at != std::string::npos; at = pattern.find(fraction, at + 1))
    pattern.insert(at + fraction.size(), "([eE][-+]?[0-9]+)?");
  return pattern;
}

Schema requiring(const char* key) {
  return {{"required", Schema::array({key})}};
}

/// Removes the demands for keys from a map and from the maps within it, and returns them as a schema. `include` merges
/// maps key by key, but takes a list as a whole.
Schema take_required_keys(Schema& map) {
  Schema taken = Schema::object();
  for (const char* keyword : {"required", "minProperties", "allOf"}) {
    if (!map.contains(keyword)) continue;
    taken[keyword] = std::move(map[keyword]);
    map.erase(keyword);
  }

  if (map.contains("anyOf")) {
    const Schema complete = map["anyOf"];
    for (Schema& alternative : map["anyOf"]) take_required_keys(alternative);
    if (complete != map["anyOf"]) taken["anyOf"] = complete;
  }

  if (!map.contains("properties")) return taken;
  for (const auto& property : map["properties"].items())
    if (Schema inner = take_required_keys(property.value()); !inner.empty())
      taken["properties"][property.key()] = std::move(inner);
  return taken;
}

Schema keys_of(const Schema& map) {
  Schema keys = Schema::array();
  for (const auto& property : map.at("properties").items()) keys.push_back(property.key());
  return keys;
}

/// Lets `schema` accept any name, while editors still offer the known ones. Returns the former schema.
Schema open_names(Schema& schema) {
  Schema known = schema;
  schema = {{"anyOf", {known, {{"type", "string"}}}}};
  return known;
}

/// Lets the lists accept unknown components, and returns a schema that rejects them.
Schema take_known_names(Schema& properties) {
  Schema known = Schema::object();
  Schema& group = properties["agents"]["items"];
  known["agents"]["items"] = {
      {"propertyNames", {{"enum", keys_of(group)}}},
      {"properties", {{"stack", {{"items", open_names(group["properties"]["stack"]["items"])}}}}}};
  group["additionalProperties"] = {{"type", Schema::array({"object", "null"})}};

  Schema& check = properties["checks"]["items"]["anyOf"];
  const Schema checkers = open_names(check[0]);
  known["checks"]["items"] = {
      {"if", {{"type", "string"}}}, {"then", checkers}, {"else", {{"propertyNames", checkers}}}};
  check[1].erase("additionalProperties");

  Schema& faults = properties["faults"]["items"]["oneOf"];
  for (const char* key : {"behaviour", "link"}) {
    Schema names = Schema::array();
    for (const Schema& fault : faults)
      if (const Schema::json_pointer name(std::string("/properties/") + key + "/const"); fault.contains(name))
        names.push_back(fault.at(name));

    Schema other = requiring(key);
    other["type"] = "object";
    other["properties"][key]["not"]["enum"] = names;
    faults.push_back(std::move(other));
    known["faults"]["items"]["properties"][key]["enum"] = std::move(names);
  }
  return {{"properties", std::move(known)}};
}

}  // namespace

void allow_loader_spellings(Schema& schema) {
  for (const char* keyword : {"properties", "anyOf", "oneOf"})
    if (schema.contains(keyword))
      for (Schema& inner : schema[keyword]) allow_loader_spellings(inner);
  if (schema.contains("items")) allow_loader_spellings(schema["items"]);

  if (!schema.contains("type")) return;
  Schema& type = schema["type"];
  if (type == "string" && schema.contains("pattern")) {
    auto& pattern = schema["pattern"].get_ref<std::string&>();
    if (const std::size_t space = pattern.find(" ?("); space != std::string::npos) pattern[space + 1] = '*';
    pattern = with_exponents(pattern);
  } else if (type == "string") {
    type = Schema::array({"string", "number", "boolean"});
  } else if (type == "number") {
    type = Schema::array({"number", "string"});
    schema["pattern"] = with_exponents("^-?[0-9]+(\\.[0-9]+)?$");
  } else if (type == "object" && !schema.contains("required") && !schema.contains("minProperties")) {
    type = Schema::array({"object", "null"});
  }
}

void allow_includes_and_python(Schema& scenario_schema) {
  Schema complete = take_required_keys(scenario_schema);
  Schema& properties = scenario_schema["properties"];
  complete["properties"]["agents"] = {{"minItems", 1}, {"items", take_required_keys(properties["agents"]["items"])}};
  properties["agents"].erase("minItems");
  properties["agents"]["items"].update(requiring("group"));

  Schema application = requiring("agents");
  application["properties"]["agents"]["contains"] = requiring(std::string(kPythonApplication).c_str());
  const Schema either = {{"anyOf", {requiring("include"), requiring("python"), application}}};
  const Schema built_in = take_known_names(properties);

  scenario_schema["allOf"] = {{{"if", requiring("include")}, {"else", complete}}, {{"if", either}, {"else", built_in}}};
}

}  // namespace conclave
