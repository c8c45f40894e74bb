#include "simulator/run/results/verdicts/requirement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/component.hpp"
#include "core/params.hpp"
#include "core/text/join_text.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"

namespace conclave {

namespace {

/// False if the option is absent, or at a default that switches it off.
bool shapes_requirement(const ComponentInfo& checker, const Value::Entry& option) {
  const Value& value = option.value;
  if (!value.is_scalar()) return !value.items.empty() || !value.entries.empty();
  if (value.text != "0" && value.text != "0ns" && value.text != "false") return !value.text.empty();
  return std::ranges::none_of(checker.params->params(), [&](const ParamTable::Param& param) {
    return param.name == option.key && param.default_value == value.text;
  });
}

}  // namespace

std::string requirement_text(const Value& resolved, std::size_t position) {
  const Value* checks = resolved.is_map() ? resolved.find("checks") : nullptr;
  if (checks && position >= checks->items.size()) {
    position -= checks->items.size();
    checks = resolved.find(kPromisedChecksKey);
  }
  if (!checks || position >= checks->items.size()) return {};

  const Value& check = checks->items[position];
  const bool has_options = check.is_map() && !check.entries.empty();
  const ComponentInfo* checker = find_component(CheckerKind::kName, has_options ? check.entries[0].key : check.text);
  if (!checker || checker->summary.empty()) return {};

  std::vector<std::string> options;
  if (has_options)
    for (const Value::Entry& option : check.entries[0].value.entries) {
      const Value& value = option.value;
      if (!shapes_requirement(*checker, option)) continue;
      options.push_back(fmt::format("`{}: {}`", option.key, value.is_scalar() ? value.text : flow_text(value)));
    }
  if (options.empty()) return std::string(checker->summary);
  return fmt::format("{} ({})", checker->summary, join_text(options, ", "));
}

}  // namespace conclave
