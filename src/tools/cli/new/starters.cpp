#include "tools/cli/new/starters.hpp"

#include <algorithm>
#include <filesystem>
#include <tuple>

#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "simulator/scenario/schema/key_homes.hpp"
#include "simulator/scenario/schema/sections.hpp"
#include "tools/cli/explain/families.hpp"
#include "tools/sweep/design/design.hpp"

namespace conclave {

std::vector<std::string> starter_names() {
  std::vector<std::string> names = family_names();
  for (const std::string& protocol : ProtocolCatalog::names())
    if (std::ranges::count(names, protocol) == 0) names.push_back(protocol);
  std::erase_if(names, [](const std::string& name) { return starter_text(name).empty(); });
  return names;
}

std::string starter_with_component(const std::string& component) {
  std::vector<std::string> names = starter_names();
  if (std::ranges::count(names, component) > 0) return starter_text(component);

  // The scenarios of other families may use the component too.
  if (const ComponentInfo* protocol = find_component(ProtocolKind::kName, component))
    std::stable_partition(names.begin(), names.end(),
                          [&](const std::string& name) { return name == protocol->family; });

  for (const std::string& name : names) {
    std::string text = starter_text(name);
    Diagnostics ignored;
    if (stacked_names(parse_yaml(text, ignored).value_or(Value())).contains(component)) return text;
  }
  return {};
}

std::string example_input(const ParamTable& table, std::string_view section, std::string_view key) {
  std::vector<std::tuple<bool, std::size_t, std::string>> ranked;
  for (const ExampleInput& example : example_inputs()) {
    const std::string& input = example.text;
    const Value& document = example.document;
    const auto shows = [&](const KeyHome& home) {
      return home.table == &table && home.missing.empty() &&
             (key.empty() || value_at_path(document, home.written).find(key));
    };
    if (std::ranges::any_of(key_homes(document, example.is_sweep() ? sweep_params() : ScenarioSection::params()),
                            shows))
      ranked.emplace_back(input.find(std::string(section) + ':') == input.npos, input.size(), input);
  }

  return ranked.empty() ? "" : std::get<std::string>(*std::ranges::min_element(ranked));
}

std::vector<std::string> shipped_platforms() {
  std::vector<std::string> names;
  std::error_code failed;
  for (const auto& entry : std::filesystem::directory_iterator(shipped_path("platforms"), failed))
    if (entry.path().extension() == ".xml") names.push_back("platforms/" + entry.path().filename().string());
  std::ranges::sort(names);
  return names;
}

}  // namespace conclave
