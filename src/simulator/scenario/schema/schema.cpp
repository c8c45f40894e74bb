#include "simulator/scenario/schema/schema.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "simulator/scenario/faults/fault_period.hpp"
#include "simulator/scenario/groups/per_agent.hpp"
#include "simulator/scenario/schema/schema_leniency.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

constexpr std::string_view kAgentsPattern =
    R"(^[A-Za-z][A-Za-z0-9_-]*(\[([0-9]+(\.\.[0-9]+)?|leader|next_leader|proposer|rest|)"
    R"( *(largest|smallest|random)? *stake *[<>]=?[0-9 ./%]+)\])?$)";

constexpr std::string_view kLinkEndPattern =
    R"(^([A-Za-z][A-Za-z0-9_-]*(\[([0-9]+(\.\.[0-9]+)?|leader|next_leader|proposer|rest|)"
    R"( *(largest|smallest|random)? *stake *[<>]=?[0-9 ./%]+)\])?|host:.+)$)";

void describe_defaults(Json& schema, const ParamTable& table, DefaultText default_text) {
  if (!default_text || !schema.contains("properties")) return;
  for (const ParamTable::Param& param : table.params()) {
    const auto option = schema["properties"].find(param.name);
    if (option == schema["properties"].end()) continue;
    if (const std::string words = default_text(param); !words.empty() || param.section)
      (*option)["description"] = param.meaning + (words.empty() ? "" : " (" + words + ")");
    if (param.section) describe_defaults(*option, *param.section, default_text);
  }
}

/// The options of a component, as a schema.
Json options_of(const ComponentInfo& component, DefaultText default_text) {
  Json schema = parse_json<Json>(component.params->schema());
  describe_defaults(schema, *component.params, default_text);
  schema["description"] = component.summary;
  return schema;
}

std::vector<ComponentInfo> components_of(std::string_view kind) {
  std::vector<ComponentInfo> found;
  for (const ComponentInfo& component : all_components())
    if (component.kind == kind) found.push_back(component);
  return found;
}

constexpr const char* kAnyMap = R"({"type":"object"})";

/// Adds the options of a component that may differ to the schema of an entry of `per_agent`.
void add_differing_options(const ComponentInfo& component, Json& entry) {
  const Json all = parse_json<Json>(component.params->schema());
  Json options = Json::object();
  for (const ParamTable::Param& param : component.params->params()) {
    if (!may_differ(component, param)) continue;
    Json& option = options[param.name];
    option = all.at("properties").at(param.name);
    if (param.default_value.empty()) option = Json{{"anyOf", Json::array({option, Json{{"type", "null"}}})}};
  }

  if (options.empty()) return;
  entry["properties"][std::string(component.name)] = {
      {"type", "object"}, {"additionalProperties", false}, {"properties", std::move(options)}};
}

Json group_schema(DefaultText default_text) {
  Json entry = parse_json<Json>(GroupSection::params().schema());
  Json names = Json::array();
  Json of_agents = parse_json<Json>(PerAgentEntry::params().schema());
  of_agents["additionalProperties"] = parse_json<Json>(kAnyMap);  // It allows the components of Python files.
  for (const std::string_view kind : {LayerKind::kName, ProtocolKind::kName}) {
    for (const ComponentInfo& component : components_of(kind)) {
      names.push_back(component.name);
      entry["properties"][std::string(component.name)] = options_of(component, default_text);
      add_differing_options(component, of_agents);
    }
  }
  entry["properties"][kPerAgentKey]["items"] = std::move(of_agents);
  if (!names.empty()) entry["properties"]["stack"]["items"] = Json{{"enum", names}};
  entry["properties"]["stack"]["minItems"] = 1;
  const Json words = {{"type", "array"}, {"items", {{"type", "string"}}}};
  entry["properties"]["program"] = {{"anyOf", {{{"type", "string"}}, words}},
                                    {"description", "external program to run, with its arguments"}};
  entry["properties"]["speaks"] = {{"type", "string"}, {"description", "the protocol that the program speaks"}};
  entry["properties"]["environment"] = words;
  Json& required = entry["required"];
  required.erase(std::remove(required.begin(), required.end(), "stack"), required.end());
  entry["allOf"].push_back(
      Json{{"anyOf", {{{"required", {"stack"}}}, {{"required", {"program"}}}, {{"required", {"speaks"}}}}}});
  return entry;
}

/// Adds the keys of a period that the loader translates. A required key is then one of two.
void add_period_aliases(Json& entry) {
  std::vector<std::string> declared;
  for (const auto& property : entry["properties"].items()) declared.push_back(property.key());
  for (const std::string& alias : period_aliases(declared)) {
    const std::string key(period_key(alias));
    entry["properties"][alias] = parse_json<Json>(ParamType<Duration>::schema());
    entry["properties"][alias]["description"] =
        alias == "lasts" ? "instead of `until`: how long it lasts" : "another name for `" + key + "`";
    Json& required = entry["required"];
    const auto found = std::find(required.begin(), required.end(), key);
    if (found == required.end()) continue;
    required.erase(found);
    entry["allOf"].push_back(Json{{"anyOf", {{{"required", {key}}}, {{"required", {alias}}}}}});
  }
  if (entry.contains("required") && entry["required"].empty()) entry.erase("required");
}

Json fault_schema(DefaultText default_text) {
  Json kinds = Json::array();
  const auto add = [&](const ComponentInfo& component, const std::string& key, const ParamTable& declared) {
    Json entry = parse_json<Json>(declared.schema());
    entry["description"] = component.summary;
    entry["properties"][key] = Json{{"const", component.name}, {"description", component.summary}};
    const Json options = options_of(component, default_text);
    entry["properties"].update(options["properties"]);
    if (options.contains("required"))
      entry["required"].insert(entry["required"].end(), options["required"].begin(), options["required"].end());
    if (const ComponentInfo* restart = restart_instead_of(component)) {
      const Json further = options_of(*restart, default_text);
      for (const auto& option : further["properties"].items())
        entry["properties"].emplace(option.key(), Json(option.value()));
    }
    add_period_aliases(entry);
    kinds.push_back(std::move(entry));
  };
  for (const ComponentInfo& behaviour : components_of(BehaviourKind::kName))
    add(behaviour, "behaviour", FaultSection::params());
  for (const ComponentInfo& rule : components_of(LinkKind::kName)) add(rule, "link", LinkFaultSection::params());
  return kinds.empty() ? parse_json<Json>(FaultSection::params().schema()) : Json{{"oneOf", kinds}};
}

Json check_schema(DefaultText default_text) {
  Json names = Json::array();
  Json with_options = {{"type", "object"}, {"additionalProperties", false}, {"minProperties", 1}, {"maxProperties", 1}};
  with_options["properties"] = Json::object();
  for (const ComponentInfo& checker : components_of(CheckerKind::kName)) {
    names.push_back(checker.name);
    with_options["properties"][std::string(checker.name)] = options_of(checker, default_text);
  }
  const Json name = names.empty() ? Json{{"type", "string"}} : Json{{"enum", names}};
  return Json{{"anyOf", {name, with_options}}};
}

}  // namespace

std::string ParamType<Selection>::schema() {
  const Json one = {{"type", "string"}, {"pattern", kAgentsPattern}};
  return json_line(Json{{"anyOf", {one, {{"type", "array"}, {"items", one}, {"minItems", 1}}}}});
}

std::string ParamType<LinkEnd>::schema() {
  const Json one = {{"type", "string"}, {"pattern", kLinkEndPattern}};
  return json_line(Json{{"anyOf", {one, {{"type", "array"}, {"items", one}, {"minItems", 1}}}}});
}

// What an entry of these lists may be is put together from every component that the program has. Only who asks for the
// whole schema waits for it: scenario_schema() puts it in.
std::string GroupEntry::schema() {
  return kAnyMap;
}
std::string FaultEntry::schema() {
  return kAnyMap;
}
std::string CheckEntry::schema() {
  return kAnyMap;
}

std::string scenario_schema(DefaultText default_text) {
  Json schema = {{"$schema", "http://json-schema.org/draft-07/schema#"}, {"title", "A Conclave scenario"}};
  schema.update(parse_json<Json>(ScenarioSection::params().schema()));
  describe_defaults(schema, ScenarioSection::params(), default_text);
  Json& properties = schema["properties"];
  properties["agents"]["items"] = group_schema(default_text);
  properties["faults"]["items"] = fault_schema(default_text);
  properties["checks"]["items"] = check_schema(default_text);
  properties["platform"]["minProperties"] = 1;
  properties["platform"]["maxProperties"] = 1;
  properties["agents"]["minItems"] = 1;
  add_period_aliases(properties["outages"]["items"]);
  properties["outages"]["items"]["oneOf"] = {{{"required", {"host"}}}, {{"required", {"link"}}}};
  allow_loader_spellings(schema);
  allow_includes_and_python(schema);
  schema["patternProperties"]["^x-"] = {{"description", "ignored, so that it can hold anchors"}};
  return json_page(schema);
}

}  // namespace conclave
