#include "cli/new/starters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <tuple>

#include "cli/explain/families.hpp"
#include "scenario/document/yaml.hpp"
#include "scenario/files/input_files.hpp"
#include "scenario/files/shipped.hpp"
#include "scenario/schema/key_homes.hpp"
#include "scenario/schema/sections.hpp"
#include "sweep/design/design.hpp"

namespace conclave {

namespace {

/// The documents of sections.yaml, without its opening comment.
std::vector<std::string> section_examples() {
  constexpr std::string_view kSeparator = "---\n";
  const std::string all = starter_text("sections");
  std::vector<std::string> texts;
  for (std::size_t from = all.find(kSeparator); from != all.npos;) {
    const std::size_t begin = from + kSeparator.size();
    from = all.find(kSeparator, begin);
    texts.push_back(all.substr(begin, from - begin));
  }
  return texts;
}

}  // namespace

std::vector<std::string> starter_families() {
  std::vector<std::string> families = family_names();
  std::erase_if(families, [](const std::string& family) { return starter_text(family).empty(); });
  return families;
}

std::string starter_text(std::string_view name) {
  const std::filesystem::path file = shipped_path(fmt::format("docs/templates/starters/{}.yaml", name));
  return file.empty() ? "" : *read_input(file, InputKind::yaml).text;
}

std::string example_input(const ParamTable& table, std::string_view section, std::string_view key) {
  std::vector<std::tuple<bool, std::size_t, std::string>> ranked;
  for (const std::string& input : section_examples()) {
    Diagnostics ignored;
    const Value document = parse_yaml(input, ignored).value_or(Value());
    const auto shows = [&](const KeyHome& home) {
      return home.table == &table && home.missing.empty() &&
             (key.empty() || value_at_path(document, home.written).find(key));
    };
    if (std::ranges::any_of(key_homes(document, document.find("scenario") ? sweep_params() : ScenarioSection::params()),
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
