#include "simulator/scenario/schema/error_examples.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/schema/corrections.hpp"
#include "simulator/scenario/schema/example_inputs.hpp"
#include "simulator/scenario/schema/fault_examples.hpp"
#include "simulator/scenario/schema/key_homes.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

/// True if the user does not know a name or a form. An example does not help with a value that is merely wrong, and
/// would distract from a hint that says what to write.
bool needs_example(const Diagnostic& error) {
  for (const char* replacement : {"replace `", "did you mean `", "write `", "` is an option of `"})
    if (error.hint.find(replacement) != std::string::npos) return false;

  const std::string& message = error.message;
  if (message.starts_with("unknown choice ") || message.starts_with("unknown protocol ")) return false;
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

std::string entry_line(const Value::Entry& entry) {
  return entry.key + ": " + flow_text(entry.value) + '\n';
}

/// A key of an example with its value.
struct Excerpt {
  const ExampleInput* example;
  const Value::Entry* entry;
  std::string text = entry_line(*entry);
};

void rename_group(Value& value, const std::string& group, const std::string& name) {
  if (value.text == group || value.text.starts_with(group + '[')) value.text.replace(0, group.size(), name);
  for (Value& item : value.items) rename_group(item, group, name);
  for (Value::Entry& entry : value.entries) rename_group(entry.value, group, name);
}

/// The document and its groups have keys about many subjects, so an example shows only one of these.
bool has_many_subjects(const ParamTable& table, const ParamTable& top_level) {
  return &table == &top_level || &table == &GroupSection::params();
}

/// Returns the innermost entry that holds the value at this path.
const Value::Entry& entry_around(const Value& document, ValuePath path) {
  while (true) {
    const std::size_t position = path.back();
    path.pop_back();
    if (const Value& parent = value_at_path(document, path); parent.is_map()) return parent.entries[position];
  }
}

/// Returns the maps of this table in all examples, or their single entries.
std::vector<Excerpt> excerpts_of(const ParamTable& table, const ParamTable& top_level) {
  const bool is_sweep = &top_level != &ScenarioSection::params();

  std::vector<Excerpt> excerpts;
  for (const ExampleInput& example : example_inputs()) {
    if (example.is_sweep() != is_sweep) continue;
    for (const KeyHome& home : key_homes(example.document, top_level)) {
      if (home.table != &table || !home.missing.empty()) continue;
      if (!has_many_subjects(table, top_level)) {
        excerpts.push_back({&example, &entry_around(example.document, home.written)});
        continue;
      }
      for (const Value::Entry& entry : value_at_path(example.document, home.written).entries)
        excerpts.push_back({&example, &entry});
    }
  }
  return excerpts;
}

std::ptrdiff_t shared_names(const std::set<std::string>& names, const std::set<std::string>& others) {
  return std::ranges::count_if(names, [&](const std::string& name) { return others.contains(name); });
}

class ExampleChoice {
 public:
  /// Borrows its arguments.
  ExampleChoice(const Value& document, const ParamTable& top_level, const TrialLoad& load)
      : document_(document),
        top_level_(top_level),
        load_(load),
        families_(families_in_use(document)),
        stacked_(stacked_names(document)),
        homes_(key_homes(document, top_level)) {
    std::ranges::reverse(homes_);
  }

  /// Returns an empty text for an error outside the document, such as one in a table that it names.
  std::string example_for(const Diagnostic& error) {
    std::set<std::string> named = names_in_text(backticked_parts(error.message) + backticked_parts(error.hint));
    bool is_innermost = true, is_about_value = false;

    // The sections around the error are tried from the inside out, because not every one has an example.
    for (const KeyHome& home : homes_) {
      const Value& map = value_at_path(document_, home.written);
      if (!home.missing.empty() || !holds_location(map, error.at)) continue;

      const Value::Entry* entry = entry_with_location(map, error.at);
      if (std::exchange(is_innermost, false) && entry) {
        named.merge(names_in_text(entry->key + ' ' + flow_text(entry->value)));
        is_about_value = entry->at != error.at && entry->value.is_scalar();
      }

      const bool is_fault = home.written.size() == 2 && document_.entries[home.written[0]].key == "faults";
      if (is_fault) return fault_example(map);

      // Any example of a section shows its keys, but only one with the key concerned helps with a value.
      const bool must_share_name = is_about_value || has_many_subjects(*home.table, top_level_);
      const std::set<std::string> context = names_in_text(home.written.empty() ? "" : flow_text(map));
      std::string example = most_alike(*home.table, named, context, must_share_name);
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

  /// Whether an excerpt has a protocol or a check of a family that the user's scenario does not have, if that has any.
  bool is_foreign(const Excerpt& excerpt, const std::set<std::string>& names) const {
    const std::string_view kind = excerpt.entry->key == "checks" ? CheckerKind::kName : ProtocolKind::kName;
    return families_.size() > 1 && std::ranges::any_of(names, [&](const std::string& name) {
             const ComponentInfo* component = find_component(kind, name);
             return component && !families_.contains(std::string(component->family));
           });
  }

  /// A section outside `agents` refers to the groups of its example. This returns it with a group of the user's.
  std::string text_with_own_group(const Excerpt& excerpt) const {
    const Value& example = excerpt.example->document;
    const std::vector<std::string> own = written_group_names(document_);
    if (own.empty() || example.find(excerpt.entry->key) != &excerpt.entry->value || excerpt.entry->key == "agents")
      return excerpt.text;

    Value::Entry entry = *excerpt.entry;
    for (const std::string& group : written_group_names(example))
      if (std::ranges::count(own, group) == 0) rename_group(entry.value, group, own.front());
    return entry_line(entry);
  }

  /// Returns the first excerpt that has the most names of the error. Among equal ones, it prefers an example of the
  /// user's family and protocol, and then one that has the most names of the error and of the map around it.
  std::string most_alike(const ParamTable& table, const std::set<std::string>& named,
                         const std::set<std::string>& context, bool must_share_name) const {
    std::string best;
    std::array<std::ptrdiff_t, 5> most{-1};
    for (const Excerpt& excerpt : excerpts_of(table, top_level_)) {
      const std::set<std::string> own = names_in_text(excerpt.text), all = names_in_text(excerpt.example->text);
      const std::array likeness{shared_names(named, own),
                                shared_names(families_, families_in_use(excerpt.example->document)),
                                shared_names(stacked_, own), shared_names(named, all), shared_names(context, all)};
      if (likeness <= most || (must_share_name && likeness.front() == 0) || is_foreign(excerpt, own)) continue;
      most = likeness;
      best = text_with_own_group(excerpt);
    }
    return best;
  }

  const Value& document_;
  const ParamTable& top_level_;
  const TrialLoad& load_;
  const std::set<std::string> families_;
  const std::set<std::string> stacked_;
  std::vector<KeyHome> homes_;                          ///< The inner ones come before the outer ones.
  std::map<const Value*, std::string> fault_examples_;  ///< Each takes trial loads, so it is made only once.
};

std::string hint_with_example(std::string hint, const std::string& example) {
  if (!hint.empty() && !hint.ends_with('\n')) hint += '\n';

  hint += "for example:";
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
    if (const std::string example = choice.example_for(*error); !example.empty() && shown.insert(example).second)
      hints[error] = hint_with_example(error->hint, example);

  return with_hints(found, [&](const Diagnostic& error) {
    const auto longer = hints.find(&error);
    return longer == hints.end() ? error.hint : longer->second;
  });
}

}  // namespace conclave
