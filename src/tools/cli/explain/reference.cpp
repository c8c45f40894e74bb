#include "tools/cli/explain/reference.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/component.hpp"
#include "core/diagnostics.hpp"
#include "core/setting_scope.hpp"
#include "core/user_error.hpp"
#include "simulator/scenario/schema/sections.hpp"
#include "tools/cli/explain/component_text.hpp"
#include "tools/cli/explain/families.hpp"
#include "tools/cli/explain/option_defaults.hpp"
#include "tools/cli/explain/results_reference.hpp"

namespace conclave {

namespace {

constexpr std::string_view kScenarioPart = "scenario";
constexpr std::string_view kResultsPart = "results";

std::string markdown_cell(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '|') out += '\\';
    out += c;
  }
  return out;
}

std::string markdown_sentence(std::string_view text) {
  std::string out(text);
  if (!out.empty() && out[0] >= 'a' && out[0] <= 'z') out[0] = static_cast<char>(out[0] - 'a' + 'A');
  return out + ".\n\n";
}

std::string markdown_table(const ParamTable& table) {
  if (table.params().empty()) return "No options.\n\n";

  std::string out = "| key | type | default | limits | meaning |\n|---|---|---|---|---|\n";
  for (const ParamTable::Param& param : table.params()) {
    const auto [value, is_derived] = shown_default(param);
    std::string by_default = value.empty() || value.starts_with('{') ? "" : fmt::format("`{}`", markdown_cell(value));
    if (is_derived) by_default.insert(0, by_default.empty() ? "derived" : "derived; otherwise ");
    std::string mode = param.condition.empty() ? "" : ". Only if " + condition_text(param);
    if (param.may_differ) mode += ". May differ by agent";
    out += fmt::format("| `{}` | {} | {} | {} | {} |\n", param.name, markdown_cell(param.type),
                       param.required ? "required" : by_default, markdown_cell(param.limits),
                       markdown_cell(param.meaning + mode));
  }
  return out + "\n";
}

/// Writes one part. A section that several options share under one name is described once, at its first use.
class ReferenceWriter {
 public:
  void add_heading(std::string_view heading) { text_ += fmt::format("## {}\n\n", heading); }

  void add_section(std::string_view heading, std::string_view meaning, const ParamTable& table) {
    text_ += fmt::format("### {}\n\n{}{}", heading, markdown_sentence(meaning), markdown_table(table));
  }

  void add_component(const ComponentInfo& component) {
    text_ += fmt::format("### {}\n\n{}", component.name, markdown_sentence(component.summary));
    if (!component.about.empty()) text_ += fmt::format("{}\n\n", component.about);

    const auto traits = trait_texts(component);
    for (const auto& [label, text] : traits) text_ += fmt::format("- {}: {}\n", label, text);
    if (!traits.empty()) text_ += "\n";

    if (!component.example.empty()) text_ += fmt::format("```yaml\n{}\n```\n\n", component.example);
    text_ += markdown_table(*component.params);
    add_nested_sections(fmt::format("{}.", component.name), *component.params);
  }

  /// Adds the sections below a table. Each heading is `prefix` followed by the path of its key.
  void add_nested_sections(const std::string& prefix, const ParamTable& table) {
    for (const ParamTable::Param& param : table.params()) {
      if (param.section == nullptr) continue;
      const std::pair<std::string, const ParamTable*> section(param.name, param.section);
      if (std::find(described_.begin(), described_.end(), section) != described_.end()) continue;
      described_.push_back(section);

      add_section(prefix + param.name, param.meaning, *param.section);
      add_nested_sections(prefix + param.name + ".", *param.section);
    }
  }

  const std::string& text() const { return text_; }

 private:
  std::string text_;
  std::vector<std::pair<std::string, const ParamTable*>> described_;
};

std::string scenario_reference() {
  ReferenceWriter writer;
  writer.add_heading("Keys");
  writer.add_section("scenario", "the top level of a scenario file", ScenarioSection::params());
  writer.add_nested_sections("", ScenarioSection::params());
  writer.add_section("link_faults", "an entry of `faults` with the key `link`", LinkFaultSection::params());
  writer.add_nested_sections("", LinkFaultSection::params());
  return writer.text();
}

std::string family_reference(std::string_view family) {
  // The kinds in the order of their sections, with their headings. Any other kind follows under its own name.
  std::vector<std::pair<std::string_view, std::string_view>> kinds{{"protocol", "Protocols"},
                                                                   {"layer", "Layers"},
                                                                   {"mechanism", "Mechanisms"},
                                                                   {"scoring", "Scoring rules"},
                                                                   {"criterion", "Criteria"},
                                                                   {"strategy", "Bidding strategies"},
                                                                   {"context", "Validity predicates"},
                                                                   {"scheduler", "Schedulers"},
                                                                   {"behaviour", "Behaviours"},
                                                                   {"link", "Link rules"},
                                                                   {"checker", "Checkers"},
                                                                   {"outcome", "Outcomes"}};

  std::map<std::string_view, std::vector<ComponentInfo>> by_kind;
  for (const ComponentInfo& component : all_components()) {
    if (component.family != family) continue;
    by_kind[component.kind].push_back(component);
    if (std::none_of(kinds.begin(), kinds.end(), [&](const auto& kind) { return kind.first == component.kind; }))
      kinds.emplace_back(component.kind, component.kind);
  }

  ReferenceWriter writer;
  for (const auto& [kind, heading] : kinds) {
    if (!by_kind.contains(kind)) continue;
    writer.add_heading(heading);
    for (const ComponentInfo& component : by_kind.at(kind)) writer.add_component(component);
  }
  return writer.text();
}

}  // namespace

std::vector<std::string> reference_parts() {
  const std::vector<std::string> families = family_names();
  std::vector<std::string> parts{std::string(kScenarioPart)};
  parts.insert(parts.end(), families.begin(), families.end());
  parts.emplace_back(kResultsPart);
  return parts;
}

std::string reference_part(const std::string& part) {
  const std::vector<std::string> parts = reference_parts();
  if (std::find(parts.begin(), parts.end(), part) == parts.end())
    throw UserError(fmt::format("--reference: unknown part `{}`: {}", part, suggestion(part, parts)));
  if (part == kResultsPart) return results_reference();
  return part == kScenarioPart ? scenario_reference() : family_reference(part);
}

std::string whole_reference() {
  std::string out =
      "# Scenario reference\n\nDurations, sizes, rates and probabilities carry units: `250ms`, `1MiB`, `1Gbps`, `2Gf`, "
      "`2%`.\n\n";
  out += scenario_reference();
  for (const std::string& family : family_names())
    out += fmt::format("# Components of the family `{}`\n\n{}", family, family_reference(family));
  return out;
}

}  // namespace conclave
