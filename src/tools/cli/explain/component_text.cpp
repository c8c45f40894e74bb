#include "tools/cli/explain/component_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/faults/fault_options.hpp"
#include "core/promises.hpp"
#include "core/setting_scope.hpp"
#include "core/text/assumption_text.hpp"
#include "core/text/join_text.hpp"
#include "tools/cli/explain/option_defaults.hpp"
#include "tools/cli/terminal.hpp"

namespace conclave {

namespace {

// These texts are in the order of their enumerations.
constexpr std::string_view kQuorumTexts[] = {
    "", "n / 2 + 1 votes; tolerates f < n / 2 crashes", "(n + f) / 2 + 1 votes; tolerates f < n / 3 Byzantine replicas",
    "n - f votes; tolerates f < n / 3 Byzantine replicas", "2n / 3 + 1 votes; tolerates f < n / 3 Byzantine replicas"};
constexpr std::string_view kLinkTexts[] = {"", "reliable links", "timely links"};
constexpr std::string_view kRoleTexts[] = {"",
                                           "deduplication",
                                           "reliability, which must be outside every order",
                                           "order, which must be inside reliability",
                                           "total order within the group, which must be inside reliability",
                                           "dissemination, at most once in a stack"};
constexpr std::string_view kPropertyTexts[] = {"", "safety", "safety", "liveness"};

nlohmann::ordered_json options_value(const ParamTable& table) {
  nlohmann::ordered_json options = nlohmann::ordered_json::array();
  for (const ParamTable::Param& param : table.params()) {
    nlohmann::ordered_json option{{"name", param.name},
                                  {"type", param.type},
                                  {"required", param.required},
                                  {"default", shown_default(param).value},
                                  {"limits", param.limits},
                                  {"meaning", param.meaning},
                                  {"only_if", condition_text(param)}};
    if (shown_default(param).is_derived) option["derived"] = true;
    if (param.may_differ) option["may_differ"] = true;
    if (!param.same_as.empty()) option["same_as"] = param.same_as;
    if (param.section) option["options"] = options_value(*param.section);
    options.push_back(std::move(option));
  }
  return options;
}

}  // namespace

std::vector<std::pair<std::string_view, std::string>> trait_texts(const ComponentInfo& component) {
  const Traits& traits = component.traits;
  std::vector<std::pair<std::string_view, std::string>> texts;
  const auto add = [&texts](std::string_view label, std::string_view text) {
    if (!text.empty()) texts.emplace_back(label, text);
  };

  add("property", kPropertyTexts[static_cast<std::size_t>(traits.checker.property)]);
  add("applies only if", condition_text(traits.applies_if));
  const FaultOptions& fault = fault_options_of(component.kind, component.name);
  add("switched off if", condition_text(fault.off_if));
  if (!fault.intervals.empty())
    add("time between failures", fmt::format("`{}`", join_text(fault.interval_names(), "`, `")));
  add("role", kRoleTexts[static_cast<std::size_t>(traits.stack.role)]);
  add("reads", reads_text(traits.reads));
  const ConditionalWork& other = traits.serves_if;
  add("serves", other.kind.empty()
                    ? std::string(traits.serves)
                    : fmt::format("{}, or {} if {}", traits.serves, other.kind, condition_text(other.condition)));
  if (component.kind == ProtocolKind::kName || component.kind == LayerKind::kName)
    add("promises", promises_text(promises_of(component.name)));

  add("quorum", kQuorumTexts[static_cast<std::size_t>(traits.replica.quorum)]);
  if (traits.replica.counts_stake) add("stake", "quorums and leaders follow the group's `stake`");
  if (traits.replica.changes_members) add("reconfiguration", "follows the group's `members` and `changes`");
  add("ignores lag", traits.replica.why_no_lag);
  if (traits.replica.rotates_leader) add("leaders", "change in turn, also without a fault");
  if (traits.replica.every_replica_proposes) add("proposers", "all replicas, each with the requests that it receives");
  if (!traits.replica.leader_timeout.empty()) add("leader timeout", fmt::format("`{}`", traits.replica.leader_timeout));

  std::vector<std::string> assumed;
  const auto assume = [&assumed](std::string_view what, std::string_view condition) {
    assumed.push_back(fmt::format("{}{}{}", what, condition.empty() ? "" : " if ", condition_text(condition)));
  };
  if (traits.links != LinkAssumption::lossy)
    assume(kLinkTexts[static_cast<std::size_t>(traits.links)], traits.links_if);
  for (const Assumption& assumption : traits.assumptions)
    assume(assumed_text(assumption.condition), assumption.applies_if);
  add("assumes", join_text(assumed, "; "));
  if (traits.idle_when_silent == false) add("idle when silent", "no, so its runs do not end early");
  return texts;
}

nlohmann::ordered_json component_value(const ComponentInfo& component) {
  nlohmann::ordered_json traits = nlohmann::ordered_json::object();
  for (const auto& [label, text] : trait_texts(component)) {
    std::string key(label);
    std::ranges::replace(key, ' ', '_');
    traits[key] = text;
  }
  return {{"kind", component.kind},      {"name", component.name},
          {"family", component.family},  {"summary", component.summary},
          {"about", component.about},    {"example", component.example},
          {"traits", std::move(traits)}, {"options", options_value(*component.params)}};
}

std::string paragraph(std::string_view text) {
  constexpr std::size_t kColumnsMax = 100;
  const std::size_t columns = console_columns(kColumnsMax);
  std::string out = " ";
  std::size_t column = 1;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, text.find(' '));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
    if (column + 1 + word.size() > columns) {
      out += "\n ";
      column = 1;
    }
    (out += ' ') += word;
    column += 1 + word.size();
  }
  return out;
}

}  // namespace conclave
