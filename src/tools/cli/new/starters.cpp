#include "tools/cli/new/starters.hpp"

#include <algorithm>
#include <filesystem>
#include <tuple>

#include "simulator/scenario/files/shipped.hpp"
#include "simulator/scenario/schema/key_homes.hpp"
#include "simulator/scenario/schema/sections.hpp"
#include "tools/cli/explain/families.hpp"
#include "tools/sweep/design/design.hpp"

namespace conclave {

std::vector<std::string> starter_families() {
  std::vector<std::string> families = family_names();
  std::erase_if(families, [](const std::string& family) { return starter_text(family).empty(); });
  return families;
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
