#include "simulator/scenario/schema/fault_examples.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "core/component.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/schema/example_inputs.hpp"

namespace conclave {

namespace {

/// It is a copy, because loading a scenario can change the catalogs.
struct FaultExample {
  std::string family;
  std::string entry;
};

std::set<std::string> parts_of_names(std::string text) {
  std::ranges::replace(text, '_', ' ');
  return names_in_text(text);
}

/// Returns the fault of this name or of a near one, preferably of the same kind. It is null if there is none.
const ComponentInfo* fault_named_like(const std::string& name, bool is_link) {
  const std::string_view kind = is_link ? LinkKind::kName : BehaviourKind::kName;
  if (const ComponentInfo* own = find_component(kind, name)) return own;
  if (const ComponentInfo* other = find_component(is_link ? BehaviourKind::kName : LinkKind::kName, name)) return other;
  return find_component(kind, nearest(name, is_link ? LinkCatalog::names() : BehaviourCatalog::names()));
}

/// Returns the faults of these families whose names share the most whole words with the text, as `disk_slow` does with
/// `disk: slow`.
std::vector<FaultExample> faults_with_words_of(const std::string& text, const std::set<std::string>& families) {
  constexpr std::size_t kShownFaultsMax = 4;
  const std::set<std::string> written = parts_of_names(text);

  std::vector<FaultExample> best;
  std::ptrdiff_t most = 1;
  for (const ComponentInfo& fault : all_components()) {
    const bool is_fault = fault.kind == BehaviourKind::kName || fault.kind == LinkKind::kName;
    if (!is_fault || fault.example.empty() || !families.contains(std::string(fault.family))) continue;

    const std::ptrdiff_t shared = std::ranges::count_if(
        parts_of_names(std::string(fault.name)), [&](const std::string& part) { return written.contains(part); });
    if (shared > most) best.clear();
    most = std::max(most, shared);
    if (shared == most && best.size() < kShownFaultsMax)
      best.push_back({std::string(fault.family), std::string(fault.example)});
  }
  return best;
}

std::vector<FaultExample> faults_meant_by(const Value& entry, const Value& document) {
  const Value* link = entry.find(LinkKind::kName);
  const Value* name = link ? link : entry.find(BehaviourKind::kName);
  if (!name) return faults_with_words_of(flow_text(entry), families_in_use(document));

  const ComponentInfo* fault = fault_named_like(name->text, link != nullptr);
  if (!fault) return faults_with_words_of(name->text, families_in_use(document));
  if (fault->example.empty()) return {};
  return {{std::string(fault->family), std::string(fault->example)}};
}

/// Adds the faults to the first example that has only groups, is of their family, and loads with them.
std::string scenario_with_faults(const std::vector<FaultExample>& faults, const TrialLoad& load) {
  std::string section = "faults:\n";
  for (const FaultExample& fault : faults) section += fmt::format("  {}\n", fault.entry);

  for (const ExampleInput& base : example_inputs()) {
    const auto is_basic = [](const Value::Entry& key) { return key.key == "agents"; };
    if (!std::ranges::all_of(base.document.entries, is_basic)) continue;
    if (!families_in_use(base.document).contains(faults.front().family)) continue;

    Diagnostics errors;
    if (const std::optional<Value> document = parse_yaml(base.text + section, errors)) load(*document, errors);
    if (errors.empty()) return base.text + section;
  }
  return {};
}

}  // namespace

std::set<std::string> families_in_use(const Value& document) {
  std::set<std::string> families{"any"};
  const Value* groups = document.find("agents");
  if (!groups) return families;

  for (const Value& group : groups->items) {
    const Value* stack = group.find("stack");
    if (!stack) continue;
    for (const Value& name : stack->items)
      for (const std::string_view kind : {ProtocolKind::kName, LayerKind::kName})
        if (const ComponentInfo* component = find_component(kind, name.text)) families.emplace(component->family);
  }
  return families;
}

std::string example_of_fault(const Value& entry, const Value& document, const TrialLoad& load) {
  const std::vector<FaultExample> faults = faults_meant_by(entry, document);
  if (faults.empty()) return {};

  // Several faults may conflict with each other.
  std::string scenario = scenario_with_faults(faults, load);
  if (scenario.empty() && faults.size() > 1) scenario = scenario_with_faults({faults.front()}, load);
  return scenario;
}

}  // namespace conclave
