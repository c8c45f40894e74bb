#include "simulator/scenario/schema/remedies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/faults/fault_options.hpp"
#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/schema/corrections.hpp"
#include "simulator/scenario/schema/sections.hpp"
#include "simulator/scenario/schema/task_time_hint.hpp"

namespace conclave {

namespace {

std::string stacked_hints(const std::string& first, const std::string& second) {
  return first + (first.empty() || second.empty() ? "" : "\n") + second;
}

/// Returns each number that two texts around a comma can mean. Before three digits, it may separate thousands.
std::string readings_of_comma(const std::string& whole, const std::string& rest) {
  const std::size_t digits = std::min(rest.find_first_not_of("0123456789"), rest.size());
  if (digits != 3 || whole == "0") return fmt::format("`{}.{}`", whole, rest);

  const std::string decimals = rest.substr(0, rest.find_last_not_of('0', digits - 1) + 1);
  return fmt::format("`{0}{1}` if it separates thousands, or `{0}{2}{3}{4}` if it is a decimal mark", whole, rest,
                     decimals.empty() ? "" : ".", decimals, rest.substr(digits));
}

/// Whether a key that is near to a name can be a misspelling of it. A further word, as in `job_duration`, says
/// something else, and a prefix, as in `no_pre_vote` or `unordered`, may say the opposite.
bool is_misspelling(std::string key, std::string name) {
  constexpr std::size_t kSurplusLettersMax = 3;
  if (key.size() > name.size() + kSurplusLettersMax) return false;

  std::erase(key, '_');
  std::erase(name, '_');
  if (key.size() < name.size()) key.swap(name);
  return key.size() <= name.size() + 1 || !key.ends_with(name);
}

/// Returns the remedy for a key that a typing mistake has made. Within braces, any text between two commas is a key
/// without a value.
std::string slip_remedy(const Value::Entry& entry, const Value::Entry* previous) {
  const std::string& key = entry.key;
  if (entry.value.kind != Value::Kind::null || key.empty()) return {};
  if (previous && !previous->value.text.empty() && is_digit(previous->value.text.back()) && is_digit(key[0])) {
    return fmt::format("a comma ends the value of `{}`; write {}", previous->key,
                       readings_of_comma(previous->value.text, key));
  }

  const std::size_t mark = key.find_first_of(":= "), value = key.find_first_not_of(":= ", mark);
  if (value != key.npos)
    return fmt::format("a colon and a space follow a key; write `{}: {}`", key.substr(0, mark), key.substr(value));
  return {};
}

/// Returns the remedy for a key with which a user tries to repeat a fault.
std::string repetition_remedy(const Value::Entry& entry, const Value& fault) {
  if (entry.key != "every" && entry.key != "period" && entry.key != "interval" && entry.key != "repeat") return {};
  std::string remedy = "a fault does not repeat; write one entry for each time";
  const std::string start_key = fault.find("at") ? "at" : "from";
  const Value* written_start = fault.find(start_key);
  if (Duration start{}, period{};
      written_start && !parse(written_start->text, start) && !parse(entry.value.text, period))
    remedy += fmt::format(", the next one with `{}: {}`", start_key, text(std::min(start + period, kLongestDuration)));

  std::vector<std::string> recurring;
  for (const ComponentInfo& component : all_components())
    if (!fault_options_of(component.kind, component.name).intervals.empty())
      recurring.push_back(fmt::format("`{}: {}`", component.kind, component.name));
  return stacked_hints(remedy, "for failures at random times, use " + join_text(recurring, " or "));
}

/// Returns a remedy that names the similar components with this option: those of the same kind and family.
std::string other_components_remedy(const std::string& key, const ComponentInfo& written) {
  constexpr std::size_t kOwnersMax = 4;  // A key that many components have says little about any of them.
  std::vector<std::string> owners;
  for (const ComponentInfo& other : all_components())
    if (other.kind == written.kind && other.family == written.family &&
        std::ranges::count(other.params->names(), key) > 0)
      owners.push_back(fmt::format("`{}`", other.name));

  if (owners.empty() || owners.size() > kOwnersMax) return {};
  return fmt::format("`{}` is an option of {}, not of `{}`", key, join_text(owners, " and "), written.name);
}

/// Returns the remedy for a key of another component or kind of fault. `name` is the key that holds the map.
std::string foreign_option_remedy(const std::string& key, const Value& map, std::string_view name) {
  const Value* behaviour = map.find(BehaviourKind::kName);
  if (behaviour && key == "between")
    return "a period is written with `from` and `until`\n"
           "`between` selects links, so it needs `link:` with one of the rules that `conclave list links` has";

  const Value* link = map.find(LinkKind::kName);
  const ComponentInfo* written = find_component(LayerKind::kName, name);
  if (!written) written = find_component(ProtocolKind::kName, name);
  if (behaviour) written = find_component(BehaviourKind::kName, behaviour->text);
  if (link) written = find_component(LinkKind::kName, link->text);
  return written ? other_components_remedy(key, *written) : "";
}

/// Returns the remedy for a key that has other names in its own map, although its value suits none of them.
std::string synonym_remedy(const std::vector<Correction>& corrections, const Value::Entry& entry,
                           const ValuePath& map) {
  std::string remedy;
  for (const Correction& synonym : corrections) {
    if (synonym.rank > 0 || synonym.target != map) break;
    const Value::Entry& meant = synonym.content.entries.front();
    const bool is_converted = meant.value.is_scalar() && meant.value.text != entry.value.text;
    const std::string question = is_converted ? fmt::format("did you mean `{}: {}`?", meant.key, meant.value.text)
                                              : fmt::format("did you mean `{}`? It needs another value than {}",
                                                            meant.key, entry.value.describe());
    remedy = stacked_hints(remedy, stacked_hints(question, synonym.meaning));
  }
  return remedy;
}

/// The near key `seed` would load, but give one run instead of many.
std::string seeds_remedy(const Value& seeds) {
  const bool is_count = !seeds.text.empty() && std::ranges::all_of(seeds.text, is_digit);
  return fmt::format("a scenario has one `seed`; for several, give `--seeds {}` to `conclave run` or `conclave test`",
                     is_count ? seeds.text : "N");
}

bool lists_error(const std::vector<Diagnostic>& errors, const Diagnostic& error) {
  return std::ranges::any_of(
      errors, [&](const Diagnostic& other) { return other.at == error.at && other.message == error.message; });
}

void relocate_value(Value& value, Location at) {
  value.at = at;
  for (Value& item : value.items) relocate_value(item, at);
  for (Value::Entry& entry : value.entries) {
    entry.at = at;
    relocate_value(entry.value, at);
  }
}

/// Finds the entry that an error is about, and tries corrections of it.
class RemedySearch {
 public:
  /// Borrows its arguments.
  RemedySearch(const Diagnostics& found, const Value& document, const ParamTable& top_level, const TrialLoad& load)
      : found_(found), document_(document), load_(load), homes_(key_homes(document, top_level)) {}

  /// Returns the whole hint for an error, or an empty text if there is no remedy.
  std::string hint_for(const Diagnostic& error) {
    ValuePath path;
    return search(error, document_, path);
  }

  /// Whether the error is about a map with an unknown key, and disappears with the correction of that key.
  bool is_consequence(const Diagnostic& error) const { return lists_error(consequences_, error); }

 private:
  static constexpr std::size_t kTrialsMax = 60;  // for all errors together, because each trial loads the document
  static constexpr std::size_t kShownMax = 3, kContentColumnsMax = 160;

  std::string search(const Diagnostic& error, const Value& value, ValuePath& path) {
    std::string hint;
    for (std::size_t i = 0; i < value.items.size() + value.entries.size() && hint.empty(); i++) {
      path.push_back(i);
      hint = search(error, value.is_list() ? value.items[i] : value.entries[i].value, path);
      if (hint.empty() && value.is_map()) hint = entry_hint(error, value, path);
      path.pop_back();
    }
    return hint;
  }

  std::string entry_hint(const Diagnostic& error, const Value& map, const ValuePath& path) {
    const Value::Entry& entry = map.entries[path.back()];
    if (entry.at == error.at && error.message == unknown_key(entry.key)) {
      if (entry.key == "seeds" && path.size() == 1 && homes_.front().table == &ScenarioSection::params())
        return seeds_remedy(entry.value);
      const std::string slip = slip_remedy(entry, path.back() > 0 ? &map.entries[path.back() - 1] : nullptr);
      if (!slip.empty()) return stacked_hints(slip, error.hint);
      const std::vector<Correction> corrections = key_corrections(document_, path, homes_);
      const ValuePath here(path.begin(), path.end() - 1);
      const std::string own_keys = own_keys_hint(error, entry.key, here);
      if (std::string correction = accepted(error, path, corrections, own_keys); !correction.empty()) return correction;

      const bool is_key_of_fault = !here.empty() && fault_around(document_, here) == here;
      std::string remedy = is_key_of_fault ? repetition_remedy(entry, map) : "";
      if (remedy.empty()) remedy = foreign_option_remedy(entry.key, map, key_holding(here));
      if (remedy.empty()) remedy = synonym_remedy(corrections, entry, here);
      if (remedy.empty()) remedy = neighbour_remedy(corrections, entry, here);
      if (remedy.empty() && !is_key_of_fault && here.size() <= 2 && own_keys == error.hint)
        remedy = fault_remedy(entry.key);
      return stacked_hints(remedy, own_keys);
    }

    // The loader does not know the keys of a fault without a name, so it rejects the whole entry.
    if (map.at == error.at && path.size() == 3 && document_.entries[path[0]].key == "faults" &&
        !map.find(LinkKind::kName) && !map.find(BehaviourKind::kName))
      return accepted(error, path, key_corrections(document_, path, homes_), error.hint);

    std::string hint;
    const auto correct = [&](const Value& word) {
      if (hint.empty() && word.is_scalar() && word.at == error.at)
        hint = accepted(error, path, value_corrections(document_, path, word, homes_), error.hint);
    };
    correct(entry.value);
    std::ranges::for_each(entry.value.items, correct);

    // Other errors at a key count too, such as for a component's name, which is a key only of a group that has it in
    // its stack.
    if (!hint.empty() || entry.at != error.at || error.at.line == 0 || map.at == error.at) return hint;
    hint = accepted(error, path, key_corrections(document_, path, homes_), error.hint);
    return hint.empty() && map.find("stack") ? stacked_hints(fault_remedy(entry.key), error.hint) : hint;
  }

  /// Returns the loader's hint for an unknown key, with the meaning of the near key that it names. A key that is no
  /// misspelling gets the list of keys.
  std::string own_keys_hint(const Diagnostic& error, const std::string& key, const ValuePath& here) const {
    for (const KeyHome& home : homes_) {
      if (home.written != here || !home.missing.empty()) continue;
      for (const ParamTable::Param& near : home.table->params()) {
        if (error.hint != fmt::format("did you mean `{}`?", near.name)) continue;
        if (is_misspelling(key, near.name)) return stacked_hints(error.hint, key_meaning(near));
        return "expected one of: " + join_text(home.table->names(), ", ");
      }
    }
    return error.hint;
  }

  /// Returns the remedy for a key of another section of the same group, although its value does not suit that.
  std::string neighbour_remedy(const std::vector<Correction>& corrections, const Value::Entry& entry,
                               const ValuePath& here) const {
    for (const Correction& moved : corrections)
      if (here.size() > 1 && moved.target.size() > 1 && moved.target[0] == here[0] && moved.target[1] == here[1] &&
          moved.target != here && document_.entries[here[0]].key == "agents")
        return stacked_hints(fmt::format("did you mean {}? It needs another value than {}",
                                         correction_text(moved, here), entry.value.describe()),
                             moved.meaning);
    return {};
  }

  /// Returns the remedy for the name of a fault that stands as a key of a scenario.
  std::string fault_remedy(const std::string& key) const {
    const std::string_view kind = LinkCatalog::has(key) ? LinkKind::kName : BehaviourKind::kName;
    if (!find_component(kind, key) || homes_.front().table != &ScenarioSection::params()) return {};
    return fmt::format(
        "for the fault of this name, write an entry of `faults` with `{0}: {1}`; see `conclave explain {1}`", kind,
        key);
  }

  /// Returns an empty text for the document and for an item of a list.
  std::string key_holding(const ValuePath& path) const {
    if (path.empty()) return {};
    const Value& parent = value_at_path(document_, ValuePath(path.begin(), path.end() - 1));
    return parent.is_map() ? parent.entries[path.back()].key : "";
  }

  /// The best-ranked corrections that work, as a hint. `own_keys` is the hint about the keys of the mistake's map.
  std::string accepted(const Diagnostic& error, const ValuePath& mistake, const std::vector<Correction>& corrections,
                       const std::string& own_keys) {
    const ValuePath here(mistake.begin(), mistake.end() - 1);
    const std::string& key = value_at_path(document_, here).entries[mistake.back()].key;
    std::vector<std::string> lines;
    std::string meanings;
    const Correction* best = nullptr;
    for (const Correction& correction : corrections) {
      if ((best && correction.rank > best->rank) || lines.size() == kShownMax) break;
      if (!works(error, here, key, correction)) continue;
      best = &correction;
      lines.push_back(correction_text(correction, here));
      if (meanings.find(correction.meaning) == meanings.npos) meanings = stacked_hints(meanings, correction.meaning);
    }

    if (!best) return {};
    const std::string remedy =
        stacked_hints(fmt::format("replace `{}` with {}", key, join_text(lines, "\nor with ")), meanings);
    // The valid keys of this map still help if the key was not meant for another one.
    return best->target == here ? remedy : stacked_hints(remedy, own_keys);
  }

  std::string correction_text(const Correction& correction, const ValuePath& here) const {
    const bool is_item = value_at_path(document_, correction.target).is_list();
    std::string content = flow_text(correction.content);
    if (!is_item) content = content.substr(1, content.size() - 2);
    if (const std::size_t cut = content.find(' ', kContentColumnsMax); cut != content.npos)
      content.replace(cut, content.npos, " …");

    const std::string where = correction.target == here   ? ""
                              : correction.target.empty() ? " at the top level"
                                                          : fmt::format(" in `{}`", correction.target_name);
    const bool overwrites = correction.target != here &&
                            value_at_path(document_, correction.target).find(correction.content.entries.front().key);
    return fmt::format("{}`{}`{}{}", is_item ? "the entry " : "", content, where,
                       overwrites ? ", instead of the value there" : "");
  }

  /// Loads the document with a correction, and returns whether that removes the error. The new content takes the
  /// error's position, so any error about it appears there, at its map, or without a position. Errors that the mistake
  /// has hidden may appear elsewhere.
  bool works(const Diagnostic& error, const ValuePath& here, const std::string& key, const Correction& correction) {
    if (trials_++ >= kTrialsMax) return false;

    Value edited = document_, content = correction.content;
    relocate_value(content, error.at);
    Value& target = value_at_path(edited, correction.target);
    const std::vector<Location> touched{error.at, correction.target.empty() ? error.at : target.at, {}};
    if (target.is_list()) {
      target.items.push_back(content);
    } else {
      const bool is_above = correction.target.size() < here.size() &&
                            std::equal(correction.target.begin(), correction.target.end(), here.begin());
      if (is_above && content.find(target.entries[here[correction.target.size()]].key)) return false;
      for (const Value::Entry& entry : content.entries) target.set(entry.key, entry.value);
    }
    if (correction.target != here || !content.find(key))
      std::erase_if(value_at_path(edited, here).entries, [&](const Value::Entry& entry) { return entry.key == key; });

    Diagnostics errors;
    load_(edited, errors);
    const auto is_new = [&](const Diagnostic& now) {
      return std::ranges::count(touched, now.at) > 0 && !lists_error(found_.all(), now);
    };
    if (lists_error(errors.all(), error) || std::ranges::any_of(errors.all(), is_new)) return false;

    if (error.message != unknown_key(key) || correction.target != here) return true;
    for (const Diagnostic& other : found_.all())
      if (other.at == value_at_path(document_, here).at && other.message != error.message &&
          !lists_error(errors.all(), other))
        consequences_.push_back(other);
    return true;
  }

  const Diagnostics& found_;
  const Value& document_;
  const TrialLoad& load_;
  const std::vector<KeyHome> homes_;
  std::size_t trials_ = 0;
  std::vector<Diagnostic> consequences_;
};

std::string list_remedy(const Diagnostic& error, const Value& document, const ParamTable& top_level) {
  for (const ParamTable::Param& param : top_level.params()) {
    const Value* value = document.find(param.name);
    if (value && value->at == error.at && !value->is_list() && param.schema.starts_with(R"({"type":"array")"))
      return "begin each entry with `- ` on a line of its own, or write the entries between `[` and `]`";
  }
  return {};
}

std::string typing_remedy(std::string_view line) {
  if (line.substr(0, line.size() - 1).find('\r') != line.npos)
    return "the lines end with CR alone; save the file with LF or CRLF";

  line = line.substr(0, line.find('#'));
  const auto has = [&](std::string_view part) { return line.find(part) != line.npos; };
  if (has("“") || has("”") || has("„") || has("‘")) return "typographic quotes do not quote; write \" instead";
  if (has("\u00a0") || has("\u202f")) return "there is a no-break space; replace it with an ordinary one";

  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  if (line.starts_with("–") || line.starts_with("—") || (line.size() > 1 && line[0] == '-' && is_letter(line[1])))
    return "an entry of a list begins with a plain `-` and a space";
  const std::size_t colon = line.find_first_not_of("abcdefghijklmnopqrstuvwxyz_");
  if (colon > 0 && colon != line.npos && line[colon] == ':' && colon + 1 < line.size() && line[colon + 1] > ' ')
    return fmt::format("write a space after `{}`", line.substr(0, colon + 1));
  return {};
}

}  // namespace

Diagnostics with_hints(const Diagnostics& found, const std::function<std::string(const Diagnostic&)>& hint_of) {
  Diagnostics out;
  for (const Diagnostic& error : found.all()) out.error(error.at, error.message, hint_of(error));

  // The errors beyond the limit have no text. `out` is full by now, so it only counts these placeholders.
  for (std::size_t more = found.all().size(); more < found.count(); more++) out.error({}, std::to_string(more));
  return out;
}

Diagnostics with_key_remedies(const Diagnostics& found, const Value& document, const ParamTable& top_level,
                              const TrialLoad& load) {
  RemedySearch search(found, document, top_level, load);
  Diagnostics hinted = with_hints(found, [&](const Diagnostic& error) {
    const std::string hint = search.hint_for(error);
    return hint.empty() ? stacked_hints(list_remedy(error, document, top_level), error.hint) : hint;
  });
  if (hinted.count() > hinted.all().size()) return hinted;  // an error may be absent from a trial only for lack of room

  Diagnostics causes;
  for (const Diagnostic& error : hinted.all())
    if (!search.is_consequence(error)) causes.error(error.at, error.message, error.hint);
  return causes.empty() ? hinted : causes;
}

Diagnostics with_task_time_remedies(const Diagnostics& found, const Value& document, const Scenario& scenario) {
  const std::vector<KeyHome> homes = key_homes(document, ScenarioSection::params());
  return with_hints(found, [&](const Diagnostic& error) {
    for (const KeyHome& home : homes)
      if (std::string hint = task_time_hint(error, document, home, scenario.platform); !hint.empty()) return hint;
    return error.hint;
  });
}

Diagnostics with_typing_remedies(const Diagnostics& found, std::string_view source) {
  return with_hints(found, [&](const Diagnostic& error) {
    std::string_view rest = source, line, above;
    for (std::uint32_t number = 0; number < error.at.line && !rest.empty(); number++) {
      above = std::exchange(line, rest.substr(0, rest.find('\n')));
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    }

    if (const std::size_t anchor = line.find(": &"); error.at.column == 1 && anchor != line.npos)
      if (const std::string key(line.substr(0, anchor)); error.message == unknown_key(key))
        return stacked_hints(fmt::format("a key that only holds an anchor must begin with `x-`, as in `x-{}`", key),
                             error.hint);

    // A line that is no `key: value` continues in the next one, which gets the error.
    const std::string remedy = typing_remedy(line);
    return stacked_hints(remedy.empty() && above.find(": ") == above.npos ? typing_remedy(above) : remedy, error.hint);
  });
}

}  // namespace conclave
