#include "core/group_rules.hpp"

#include <map>

namespace conclave {

namespace {

std::multimap<std::string_view, GroupRule>& group_rules() {
  static std::multimap<std::string_view, GroupRule> rules;
  return rules;
}

}  // namespace

bool add_group_rule(std::string_view name, GroupRule rule) {
  group_rules().emplace(name, rule);
  return true;
}

void apply_group_rules(std::span<const ConfiguredGroup> groups, Diagnostics& diagnostics,
                       std::vector<std::string>& warnings) {
  for (const auto& [name, rule] : group_rules()) rule(groups, diagnostics, warnings);
}

void apply_group_rules(std::span<const ConfiguredGroup> groups, Diagnostics& diagnostics, Advisories& advisories) {
  std::vector<std::string> texts;
  apply_group_rules(groups, diagnostics, texts);
  for (std::string& text : texts) advisories.warnings.emplace_back(std::move(text));
}

}  // namespace conclave
