#include "simulator/scenario/schema/fault_examples.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/schema/example_inputs.hpp"

namespace conclave {

namespace {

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

/// Returns the examples of the faults of these families whose names share the most whole words with the text, as
/// `disk_slow` does with `disk: slow`.
std::vector<std::string> faults_with_words_of(const std::string& text, const std::set<std::string>& families) {
  constexpr std::size_t kShownFaultsMax = 4;
  const std::set<std::string> written = parts_of_names(text);

  std::vector<std::string> best;
  std::ptrdiff_t most = 1;
  for (const ComponentInfo& fault : all_components()) {
    const bool is_fault = fault.kind == BehaviourKind::kName || fault.kind == LinkKind::kName;
    if (!is_fault || fault.example.empty() || !families.contains(std::string(fault.family))) continue;

    const std::ptrdiff_t shared = std::ranges::count_if(
        parts_of_names(std::string(fault.name)), [&](const std::string& part) { return written.contains(part); });
    if (shared > most) best.clear();
    most = std::max(most, shared);
    if (shared == most && best.size() < kShownFaultsMax) best.emplace_back(fault.example);
  }
  return best;
}

/// The examples are copies, because loading a scenario can change the catalogs.
std::vector<std::string> faults_meant_by(const Value& entry, const Value& document) {
  const Value* link = entry.find(LinkKind::kName);
  const Value* name = link ? link : entry.find(BehaviourKind::kName);
  if (!name) return faults_with_words_of(flow_text(entry), families_in_use(document));

  const ComponentInfo* fault = fault_named_like(name->text, link != nullptr);
  if (!fault) return faults_with_words_of(name->text, families_in_use(document));
  if (fault->example.empty()) return {};
  return {std::string(fault->example)};
}

std::string group_of_selection(const std::string& selection) {
  return selection.substr(0, selection.find('['));
}

/// The group that the entry names if the document has it, or else the document's first group.
std::string own_group(const Value& entry, const Value& document) {
  const Value *agents = entry.find("agents"), *groups = document.find("agents");
  if (!groups) return {};

  std::string first;
  for (const Value& group : groups->items) {
    const Value* name = group.find("group");
    if (name && agents && name->text == group_of_selection(agents->text)) return name->text;
    if (name && first.empty()) first = name->text;
  }
  return first;
}

/// Replaces the group of each selection with an index, as in `replica[3]`.
void select_from(Value& value, const std::string& group) {
  if (const std::size_t index = value.text.find('['); index != std::string::npos) value.text.replace(0, index, group);
  for (Value& item : value.items) select_from(item, group);
  for (Value::Entry& entry : value.entries) select_from(entry.value, group);
}

std::size_t errors_with_faults(Value document, const Value& faults, const TrialLoad& load) {
  document.set("faults", faults);
  Diagnostics errors;
  load(document, errors);
  return errors.count();
}

/// An example may name an agent or a message that the user's scenario lacks. Returns the form with the fewest errors,
/// and without messages unless it needs them.
Value adapted_fault(Value fault, const std::string& group, const Value& document, const TrialLoad& load) {
  if (group.empty()) return fault;

  select_from(fault, group);
  const Value* agents = fault.find("agents");
  if (agents && agents->is_scalar() && agents->text.find('[') == std::string::npos)
    fault.set("agents", Value::scalar(group));

  std::size_t errors = errors_with_faults(document, Value::list({fault}), load);
  const auto take_if_at_most = [&](std::size_t most, Value edited) {
    const std::size_t remaining = errors_with_faults(document, Value::list({edited}), load);
    if (remaining > most) return;
    errors = remaining;
    fault = std::move(edited);
  };

  if (Value edited = fault; errors > 0 && fault.find("agents")) {
    edited.set("agents", Value::scalar(group + "[0]"));
    take_if_at_most(errors - 1, std::move(edited));
  }

  // The messages of another protocol are no error, but the fault would never act.
  const auto names_messages = [](const Value::Entry& option) { return option.key == "kinds" || option.key == "when"; };
  if (Value edited = fault; std::erase_if(edited.entries, names_messages) > 0)
    take_if_at_most(errors, std::move(edited));
  return fault;
}

}  // namespace

std::string example_of_fault(const Value& entry, const Value& document, const TrialLoad& load) {
  const std::string group = own_group(entry, document);

  std::string lines;
  for (const std::string& example : faults_meant_by(entry, document)) {
    Diagnostics ignored;
    const Value faults = parse_yaml(example, ignored).value_or(Value());
    for (const Value& fault : faults.items)
      lines += fmt::format("- {}\n", flow_text(adapted_fault(fault, group, document, load)));
  }
  return lines;
}

}  // namespace conclave
