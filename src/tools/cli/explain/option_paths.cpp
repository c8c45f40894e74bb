#include "tools/cli/explain/option_paths.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "core/component.hpp"

namespace conclave {

namespace {

/// Collects the options whose paths end in all the wanted keys.
class OptionSuffixSearch {
 public:
  explicit OptionSuffixSearch(std::span<const std::string> wanted) : wanted_(wanted) {}

  void visit(const std::string& owner, std::string_view name, const ParamTable& table) {
    if (std::ranges::count(tables_, &table) > 0) return;  // a section can contain itself
    tables_.push_back(&table);
    path_.emplace_back(name);

    for (const ParamTable::Param& param : table.params()) {
      // Many components share an option, and one description of it suffices.
      const auto is_alike = [&](const OptionAtPath& other) {
        return other.param->meaning == param.meaning && other.param->default_value == param.default_value;
      };
      const auto parents = wanted_.first(wanted_.size() - 1);
      if (param.name == wanted_.back() && path_.size() >= parents.size() &&
          std::ranges::equal(parents, std::span(path_).last(parents.size())) && std::ranges::none_of(found_, is_alike))
        found_.push_back({fmt::format("{} `{}`", path_.size() > 1 ? "key of" : owner, name), &param});
      if (param.section) visit(owner, param.name, *param.section);
    }

    path_.pop_back();
    tables_.pop_back();
  }

  const std::vector<OptionAtPath>& found() const { return found_; }

 private:
  std::span<const std::string> wanted_;
  std::vector<std::string> path_;
  std::vector<const ParamTable*> tables_;
  std::vector<OptionAtPath> found_;
};

/// Whether a component of this kind has its options directly in an entry of this list of the scenario.
bool is_entry_of_list(std::string_view kind, std::string_view list) {
  if (list == "faults") return kind == BehaviourKind::kName || kind == LinkKind::kName;
  return list.ends_with("checks") ? kind == CheckerKind::kName
                                  : kind == ProtocolKind::kName || kind == LayerKind::kName;
}

}  // namespace

std::vector<std::string> keys_of_option_path(std::string_view path) {
  std::vector<std::string> keys;
  std::istringstream parts{std::string(path)};
  for (std::string part; std::getline(parts, part, '.');) keys.push_back(part.substr(0, part.find('[')));
  if (path.starts_with("agents.") && keys.size() > 1) keys.erase(keys.begin() + 1);
  return keys;
}

std::vector<OptionAtPath> options_at(std::span<const std::string> keys, std::span<const SectionInfo> sections) {
  const auto search = [&](std::span<const std::string> wanted, std::string_view list) {
    OptionSuffixSearch options(wanted);
    for (const SectionInfo& section : sections)
      if (list.empty() || (list == "faults" && section.params == &LinkFaultSection::params()))
        options.visit("key of", section.name, *section.params);
    for (const ComponentInfo& component : all_components())
      if (list.empty() || is_entry_of_list(component.kind, list))
        options.visit(fmt::format("option of the {}", component.kind), component.name, *component.params);
    return options.found();
  };

  if (keys.empty()) return {};
  std::vector<OptionAtPath> found = search(keys, "");
  const std::string& list = keys.front();
  if (list != "agents" && list != "faults" && !list.ends_with("checks")) return found;

  // A layer can embed a protocol, so the path of a component can begin at any later key.
  for (std::size_t first = 1; found.empty() && first < keys.size(); first++) {
    const bool is_component = std::ranges::count(all_components(), keys[first], &ComponentInfo::name) > 0;
    if (is_component ? first + 1 < keys.size() : first == 1 && list != "agents")
      found = search(keys.subspan(first), list);
  }
  return found;
}

}  // namespace conclave
