#include "simulator/scenario/schema/error_examples.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/schema/example_inputs.hpp"
#include "simulator/scenario/schema/fault_examples.hpp"
#include "simulator/scenario/schema/key_homes.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

/// True if the user does not know a name or a form. An example does not help with a value that is merely wrong.
bool needs_example(const Diagnostic& error) {
  const std::string& message = error.message;
  return message.starts_with("unknown ") || message.starts_with("missing key ") ||
         message.ends_with(" does not name agents") || message.ends_with(" a map of options");
}

bool holds_location(const Value& value, Location at) {
  const auto in_item = [at](const Value& item) { return holds_location(item, at); };
  const auto in_entry = [at](const Value::Entry& entry) { return entry.at == at || holds_location(entry.value, at); };
  return value.at == at || std::ranges::any_of(value.items, in_item) || std::ranges::any_of(value.entries, in_entry);
}

/// Returns the entry of the map in which an error lies, or null if it is about the map itself.
const Value::Entry* entry_with_location(const Value& map, Location at) {
  for (const Value::Entry& entry : map.entries)
    if (entry.at == at || holds_location(entry.value, at)) return &entry;
  return nullptr;
}

/// The parts of the text that stand in backticks.
std::string backticked_parts(const std::string& text) {
  std::string parts;
  bool is_inside = false;
  for (const char each : text) {
    if (each == '`') is_inside = !is_inside;
    if (is_inside) parts += each;
  }
  return parts;
}

class ExampleChoice {
 public:
  /// Borrows its arguments.
  ExampleChoice(const Value& document, const ParamTable& top_level, const TrialLoad& load)
      : document_(document), top_level_(top_level), load_(load), homes_(key_homes(document, top_level)) {
    std::ranges::reverse(homes_);
  }

  /// Returns an empty text for an error outside the document, such as one in a table that it names.
  std::string example_for(const Diagnostic& error) {
    std::set<std::string> named = names_in_text(backticked_parts(error.message) + backticked_parts(error.hint));
    bool is_innermost = true;

    // The sections around the error are tried from the inside out, because not every one has an example.
    for (const KeyHome& home : homes_) {
      const Value& map = value_at_path(document_, home.written);
      if (!home.missing.empty() || !holds_location(map, error.at)) continue;

      const Value::Entry* entry = entry_with_location(map, error.at);
      if (std::exchange(is_innermost, false) && entry)
        named.merge(names_in_text(entry->key + ' ' + flow_text(entry->value)));

      // The general example of faults has more forms of `agents` than that of a single fault.
      const bool is_fault = home.written.size() == 2 && document_.entries[home.written[0]].key == "faults";
      const bool is_selection = entry && entry->key == "agents";
      std::string example = is_fault && !is_selection ? fault_example(map) : "";

      const bool has_context = !is_fault && !home.written.empty();
      if (example.empty()) example = most_alike(*home.table, named, names_in_text(has_context ? flow_text(map) : ""));
      if (!example.empty()) return example;
    }
    return {};
  }

 private:
  std::string fault_example(const Value& fault) {
    const auto [known, is_new] = fault_examples_.try_emplace(&fault);
    if (is_new) known->second = example_of_fault(fault, document_, load_);
    return known->second;
  }

  /// Of the examples with a map of this table, returns the first that has the most names of the error, and then the
  /// most names of the map around it.
  std::string most_alike(const ParamTable& table, const std::set<std::string>& named,
                         const std::set<std::string>& context) const {
    const auto has_table = [&](const KeyHome& home) { return home.table == &table && home.missing.empty(); };
    const bool is_sweep = &top_level_ != &ScenarioSection::params();

    std::string best;
    std::pair<std::ptrdiff_t, std::ptrdiff_t> most{-1, -1};
    for (const ExampleInput& example : example_inputs()) {
      if (example.is_sweep() != is_sweep || std::ranges::none_of(key_homes(example.document, top_level_), has_table))
        continue;

      const std::set<std::string> own = names_in_text(example.text);
      const auto is_own = [&](const std::string& name) { return own.contains(name); };
      const std::pair shared(std::ranges::count_if(named, is_own), std::ranges::count_if(context, is_own));
      if (shared <= most) continue;
      most = shared;
      best = example.text;
    }
    return best;
  }

  const Value& document_;
  const ParamTable& top_level_;
  const TrialLoad& load_;
  std::vector<KeyHome> homes_;                          ///< The inner ones come before the outer ones.
  std::map<const Value*, std::string> fault_examples_;  ///< Each takes trial loads, so it is made only once.
};

std::string hint_with_example(std::string hint, const std::string& example, bool is_new) {
  if (!hint.empty() && !hint.ends_with('\n')) hint += '\n';
  if (!is_new) return hint + "an earlier error shows an input that works";

  hint += "an input that works:";
  std::istringstream lines(example);
  for (std::string line; std::getline(lines, line);) hint += "\n  " + line;
  return hint;
}

}  // namespace

Diagnostics with_example_inputs(const Diagnostics& found, const Value& document, const ParamTable& top_level,
                                const TrialLoad& load) {
  if (std::ranges::none_of(found.all(), needs_example)) return found;

  // Errors are printed in the order of the file, and the first one shows an example that several have.
  std::multimap<Location, const Diagnostic*> in_order;
  for (const Diagnostic& error : found.all())
    if (needs_example(error)) in_order.emplace(error.at, &error);

  ExampleChoice choice(document, top_level, load);
  std::set<std::string> shown;
  std::map<const Diagnostic*, std::string> hints;
  for (const auto& [at, error] : in_order)
    if (const std::string example = choice.example_for(*error); !example.empty())
      hints[error] = hint_with_example(error->hint, example, shown.insert(example).second);

  return with_hints(found, [&](const Diagnostic& error) {
    const auto longer = hints.find(&error);
    return longer == hints.end() ? error.hint : longer->second;
  });
}

}  // namespace conclave
