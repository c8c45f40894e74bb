#include "simulator/scenario/schema/corrections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "core/component.hpp"
#include "core/units.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/faults/fault_period.hpp"
#include "simulator/scenario/schema/component_hint.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

/// A key, and the words that other tools have for it. A synonym counts only in that key's map.
constexpr std::pair<std::string_view, std::string_view> kKeySynonyms[] = {
    {"agents", "agent groups nodes node target targets group who"},
    {"batch", "batch_size"},
    {"between", "groups sides partitions"},
    {"by", "delay latency"},
    {"checks", "check checkers properties invariants assert"},
    {"count", "n size number replicas nodes agents fraction share percent"},
    {"duration", "for lasts length time"},
    {"election_timeout", "view_timeout"},
    {"every", "interval period"},
    {"expect", "assert expected"},
    {"faults", "failures"},
    {"first_leader", "leader primary"},
    {"from", "start begin time"},
    {"group", "name role"},
    {"heartbeat", "heartbeat_interval"},
    {"host_speed", "speed speeds cpu"},
    {"hosts", "nodes count size"},
    {"lasts", "duration for length"},
    {"latency", "delay lag"},
    {"mechanism", "payment pricing auction"},
    {"parameters", "params vary"},
    {"payload", "size bytes message_size request_size payload_size"},
    {"platform", "topology"},
    {"probability", "p rate chance fraction share percent"},
    {"probe_interval", "interval"},
    {"repetitions", "seeds runs repeat repeats replications trials"},
    {"requests", "count messages jobs auctions operations"},
    {"span", "fanout fan_out branching"},
    {"stack", "protocol protocols layers type"},
    {"stop_at", "duration end until time time_limit"},
    {"tasks", "count"},
    {"title", "name description"},
    {"until", "to end stop heal heal_at recover recover_at restart restart_at"},
    {"work", "flops"},
    {"workload", "load work"}};

/// These keys describe the section in which they stand, so in another section they mean something else.
constexpr std::string_view kSectionBoundKeys =
    "attempts buffer cap count deadline duration for lasts length n name number retry size speed spread start time "
    "timeout until window";

bool has_whole_word(std::string_view words, std::string_view word, char separator) {
  return (separator + std::string(words) + separator).find(separator + std::string(word) + separator) !=
         std::string::npos;
}

bool is_synonym(std::string_view written, std::string_view declared) {
  return std::ranges::any_of(kKeySynonyms, [&](const auto& known) {
    return known.first == declared && has_whole_word(known.second, written, ' ');
  });
}

/// Returns the value for a synonym of the entry's key. A key that names a share gives a plain number its scale.
Value value_for_synonym(const Value::Entry& entry) {
  Factor number;
  if (!has_whole_word("fraction share percent", entry.key, ' ') || parse(entry.value.text, number)) return entry.value;
  if (entry.key == "percent") return Value::scalar(entry.value.text + "%");
  return Value::scalar(fmt::format("{:g}%", 100 * number.value()));
}

std::string meaning_in(const ParamTable& table, std::string_view key) {
  const auto param = std::ranges::find(table.params(), key, &ParamTable::Param::name);
  if (param != table.params().end()) return key_meaning(*param);
  // The loader accepts these for faults that do not declare them.
  if (key == "from" || key == "until")
    return fmt::format("`{}`: time at which the fault {}", key, key == "from" ? "begins" : "ends");
  return {};
}

std::string component_meaning(const ComponentInfo& component) {
  return fmt::format("`{}`: {}", component.name, component.summary);
}

Value map_with_entry(std::string_view key, Value value) {
  Value map = Value::map();
  map.set(std::string(key), std::move(value));
  return map;
}

const ComponentInfo* written_protocol(const Value& group) {
  const Value* stack = group.find("stack");
  return stack && !stack->items.empty() ? find_component(ProtocolKind::kName, stack->items.back().text) : nullptr;
}

class KeyCorrector {
 public:
  KeyCorrector(const Value& document, const ValuePath& mistake, const std::vector<KeyHome>& homes)
      : document_(document),
        homes_(homes),
        here_(mistake.begin(), mistake.end() - 1),
        entry_(value_at_path(document, here_).entries[mistake.back()]) {}

  std::vector<Correction> all() {
    if (homes_.front().table == &ScenarioSection::params())
      for (const ComponentInfo& component : all_components()) propose_component(component);
    for (const KeyHome& home : homes_) propose_keys(home);
    std::ranges::stable_sort(found_, {}, &Correction::rank);
    return std::move(found_);
  }

 private:
  // Each section that must be added raises a rank by 1, and so does each further option that a fault's value may be.
  static constexpr std::size_t kRenamed = 0, kLinkFault = 10, kMovedNear = 30, kBehaviour = 50, kMovedFar = 70,
                               kCheck = 90;

  bool is_here(const KeyHome& home) const { return home.written == here_ && home.missing.empty(); }
  bool is_inside(std::string_view list) const { return here_.size() > 1 && document_.entries[here_[0]].key == list; }

  /// The group, fault or check in which a map lies; empty outside the top-level lists.
  ValuePath item_around(const ValuePath& path) const {
    return path.size() > 1 && document_.entries[path[0]].value.is_list() ? ValuePath{path[0], path[1]} : ValuePath();
  }

  /// True unless the mistake is in a fault and the path leaves that fault.
  bool stays_in_fault(const ValuePath& path) const {
    const ValuePath fault = fault_around(document_, here_);
    return std::ranges::mismatch(fault, path).in1 == fault.end();
  }

  void propose_item(const std::string& list, const Value& item, std::size_t rank, const std::string& meaning) {
    const auto written = std::ranges::find(document_.entries, list, &Value::Entry::key);
    if (written == document_.entries.end())
      found_.push_back({{}, "", map_with_entry(list, Value::list({item})), rank, meaning});
    else if (written->value.is_list())
      found_.push_back({{static_cast<std::size_t>(written - document_.entries.begin())}, list, item, rank, meaning});
  }

  void propose_component(const ComponentInfo& component) {
    if (component.kind == LinkKind::kName || component.kind == BehaviourKind::kName) propose_fault(component);

    const bool has_options = entry_.value.is_map();
    if (component.kind == CheckerKind::kName && component.name == entry_.key && !is_inside("checks") &&
        stays_in_fault({}) && (has_options || entry_.value.text == "true"))
      propose_item("checks", has_options ? map_with_entry(entry_.key, entry_.value) : Value::scalar(entry_.key), kCheck,
                   component_meaning(component));
  }

  /// Proposes the fault that the entry names, with the written value as its options or as one of them.
  void propose_fault(const ComponentInfo& fault) {
    const Value& map = value_at_path(document_, here_);
    const bool is_unnamed_fault =
        is_inside("faults") && here_.size() == 2 && !map.find(LinkKind::kName) && !map.find(BehaviourKind::kName);
    const Value named = map_with_entry(fault.kind, Value::scalar(std::string(fault.name)));
    if (is_unnamed_fault && entry_.value.text == fault.name)
      found_.push_back({here_, "", named, kRenamed, component_meaning(fault)});

    // Within a group or another fault, the entry is about fewer agents than a new fault would be.
    const bool is_named = entry_.key == fault.name || entry_.key == fmt::format("packet_{}", fault.name);
    if (!is_named || !(is_unnamed_fault || item_around(here_).empty())) return;

    std::size_t rank = fault.kind == LinkKind::kName ? kLinkFault : kBehaviour;
    for (const Value& options : fault_options_for(fault)) {
      Value item = named;
      for (const Value::Entry& option : options.entries) item.set(option.key, option.value);

      std::string meaning = entry_.value.is_map() ? "" : meaning_in(*fault.params, options.entries.front().key);
      if (meaning.empty()) meaning = component_meaning(fault);
      const auto is_written = [&](const Value::Entry& option) { return map.find(option.key) != nullptr; };
      if (!is_unnamed_fault)
        propose_item("faults", item, rank++, meaning);
      else if (std::ranges::none_of(options.entries, is_written))
        found_.push_back({here_, "", item, rank++, meaning});
    }
  }

  /// Returns the maps of options that the entry's value can stand for.
  std::vector<Value> fault_options_for(const ComponentInfo& fault) const {
    if (entry_.value.is_map()) return {entry_.value};

    std::vector<Value> maps;
    for (const ParamTable::Param& param : fault.params->params())
      if (param.required) maps.push_back(map_with_entry(param.name, entry_.value));
    if (maps.empty())
      for (const char* key : {"probability", "between", "agents", "at"})
        maps.push_back(map_with_entry(key, entry_.value));
    return maps;
  }

  /// Whether the entry would still describe the same thing in that home.
  bool keeps_meaning(const KeyHome& home) const {
    if (is_here(home)) return true;
    const auto shared = static_cast<std::size_t>(std::ranges::mismatch(here_, home.written).in1 - here_.begin());
    // The platform's `speed` applies to all groups. The options of that name are only assumptions.
    if (entry_.key == "speed") return item_around(here_).empty() && item_around(home.written).empty();
    // A disk's `bandwidth` is not that of a link, and a `cost` among the scales is not that of anything.
    const std::string section = home.missing.empty() ? home.name.substr(home.name.rfind('.') + 1) : home.missing.back();
    if (section == "scales" || (section == "disk" && entry_.key == "bandwidth")) return false;
    if (has_whole_word(kSectionBoundKeys, entry_.key, ' '))
      return shared == here_.size() && item_around(home.written) == item_around(here_);
    // A section within a component's options, such as a task, says nothing about the group or the platform.
    constexpr std::size_t kComponentDepth = 3;
    if (!is_inside("agents") || here_.size() <= kComponentDepth) return true;
    // An item of a list says nothing about the other items either.
    const bool is_item = value_at_path(document_, ValuePath(here_.begin(), here_.end() - 1)).is_list();
    return shared >= (is_item ? here_.size() : kComponentDepth);
  }

  void propose_keys(const KeyHome& home) {
    const bool is_latency = entry_.key == "latency" || is_synonym(entry_.key, "latency");
    if (is_latency && !is_here(home)) return propose_link_latency(home);
    if (!keeps_meaning(home) || !stays_in_fault(home.written)) return;

    const Value& map = value_at_path(document_, home.written);
    const bool is_near = item_around(home.written) == item_around(here_);
    // An option of one check says nothing about another one, or about a group.
    if (!is_near && !item_around(home.written).empty() && is_inside("checks")) return;

    std::vector<std::string> keys = home.table->names();
    if (is_here(home)) keys = with_period_aliases(keys);
    // A crash does not declare `until`, but the loader makes a restart of it.
    if (is_here(home) && map.find(BehaviourKind::kName) &&
        std::ranges::count(keys, "at") > std::ranges::count(keys, "until"))
      keys.emplace_back("until");
    if (const Value* stack = home.table == &GroupSection::params() ? map.find("stack") : nullptr)
      for (const Value& name : stack->items) keys.push_back(name.text);

    const std::string least = entry_.key + "_least", most = entry_.key + "_most";
    if (is_here(home) && std::ranges::count(keys, least) > 0 && !map.find(least) && !map.find(most)) {
      found_.push_back({here_, "", map_with_entry(least, entry_.value), kRenamed, meaning_in(*home.table, least)});
      found_.back().content.set(most, entry_.value);
    }

    for (const std::string& key : keys) {
      const bool is_free = !home.missing.empty() || !map.find(key);
      // An option of a group or a fault that is written in both places was meant as two different things.
      if (key == entry_.key && !is_here(home) && (is_free || item_around(here_).empty()))
        propose_key(home, key, entry_.value, is_near ? kMovedNear : kMovedFar);
      else if (is_here(home) && is_free && is_synonym(entry_.key, key))
        propose_key(home, key, value_for_synonym(entry_), kRenamed);
    }
  }

  /// A latency outside the platform's section is one between agents. Only a star has the same one for all pairs.
  void propose_link_latency(const KeyHome& home) {
    Duration between{};
    if (home.table != &StarPlatform::params() || !item_around(here_).empty() || parse(entry_.value.text, between))
      return;

    propose_key(home, "latency", Value::scalar(text(between / 2)), kMovedNear);
    found_.back().meaning += fmt::format(", so each link gets half of {}", text(between));
  }

  void propose_key(const KeyHome& home, const std::string& key, const Value& value, std::size_t rank) {
    const ComponentInfo* protocol = written_protocol(value_at_path(document_, home.written));
    const std::string& outermost = home.missing.empty() ? key : home.missing.front();
    if (outermost == "workload" && protocol && protocol->built_in && protocol->traits.reads.find(outermost) == key.npos)
      return;

    const auto param = std::ranges::find(home.table->params(), key, &ParamTable::Param::name);
    const bool needs_list = param != home.table->params().end() && param->type.starts_with("list") && !value.is_list();
    // A list names things, so an amount such as `size: 7` is no list of `hosts`.
    if (needs_list && (!is_here(home) || is_digit(value.text[0]))) return;

    Value content = map_with_entry(key, needs_list ? Value::list({value}) : value);
    for (std::size_t i = home.missing.size(); i-- > 0;) content = map_with_entry(home.missing[i], content);
    found_.push_back(
        {home.written, home.name, std::move(content), rank + home.missing.size(), meaning_in(*home.table, key)});
  }

  const Value& document_;
  const std::vector<KeyHome>& homes_;
  const ValuePath here_;
  const Value::Entry& entry_;
  std::vector<Correction> found_;
};

/// The entry with `word` replaced by a name.
Value entry_with_name(const Value::Entry& entry, const Value& word, std::string_view name) {
  Value value = entry.value;
  Value& named = value.is_list() ? value.items[static_cast<std::size_t>(&word - entry.value.items.data())] : value;
  named.text = name;
  return map_with_entry(entry.key, value);
}

/// Returns the corrections for a stack that names a part of a protocol's name or one of its choices, or that lacks its
/// protocol.
std::vector<Correction> stack_corrections(const ValuePath& group, const Value::Entry& stack, const Value& word) {
  std::vector<Correction> found;
  if (&word != &stack.value.items.back() || ProtocolCatalog::has(word.text)) return found;
  if (is_family_name(word.text) && !LayerCatalog::has(word.text)) return found;

  for (const ComponentInfo& protocol : all_components()) {
    if (protocol.kind != ProtocolKind::kName) continue;
    const Value replaced = entry_with_name(stack, word, protocol.name);
    const std::string meaning = component_meaning(protocol);
    if (has_whole_word(protocol.name, word.text, '_')) found.push_back({group, "", replaced, 0, meaning});
    for (const ComponentInfo& named : all_components()) {
      if (named.name != word.text || named.family != protocol.family) continue;
      if (named.kind == LayerKind::kName) {
        Value longer = stack.value;
        longer.items.push_back(Value::scalar(std::string(protocol.name)));
        found.push_back({group, "", map_with_entry(stack.key, longer), 0, meaning});
      } else if (std::ranges::count(protocol.params->names(), named.kind) > 0) {
        found.push_back({group, "", replaced, 0, component_meaning(named)});
        found.back().content.set(std::string(protocol.name), map_with_entry(named.kind, word));
      }
    }
  }
  return found;
}

/// The selector that `leader`, `primary` or `replica-2` stands for in a group; empty if there is none.
std::string selector_meant_by(const std::string& word, const std::string& group) {
  const std::size_t from = word.find_first_not_of("[-_. ", word.starts_with(group) ? group.size() : 0);
  if (from == word.npos || from > group.size() + 1) return {};
  const std::string selector = word.substr(from, word.find(']', from) - from);
  if (has_whole_word("leader primary root", selector, ' ')) return "leader";
  return from > 0 && selector.find_first_not_of("0123456789") == selector.npos ? selector : "";
}

}  // namespace

std::string key_meaning(const ParamTable::Param& key) {
  return fmt::format("`{}`: {}", key.name, key.meaning.substr(0, key.meaning.find(". ")));
}

std::vector<std::string> written_group_names(const Value& document) {
  std::vector<std::string> names, clients;
  const Value* groups = document.find("agents");
  if (!groups) return names;
  for (const Value& group : groups->items) {
    const ComponentInfo* protocol = written_protocol(group);
    const bool is_client = group.find("workload") || (protocol && protocol->traits.client);
    std::vector<std::string>& list = is_client ? clients : names;
    if (const Value* name = group.find("group")) list.push_back(name->text);
  }
  names.insert(names.end(), clients.begin(), clients.end());
  return names;
}

ValuePath fault_around(const Value& document, const ValuePath& path) {
  const std::string_view section = path.empty() ? std::string_view() : document.entries[path.front()].key;
  const std::size_t depth = section == "faults" ? 2 : section == "swarm" ? 3 : 0;
  if (path.size() < depth) return {};
  return {path.begin(), path.begin() + static_cast<std::ptrdiff_t>(depth)};
}

std::vector<Correction> key_corrections(const Value& document, const ValuePath& mistake,
                                        const std::vector<KeyHome>& homes) {
  return KeyCorrector(document, mistake, homes).all();
}

std::vector<Correction> value_corrections(const Value& document, const ValuePath& mistake, const Value& word,
                                          const std::vector<KeyHome>& homes) {
  const ValuePath here(mistake.begin(), mistake.end() - 1);
  const Value::Entry& entry = value_at_path(document, here).entries[mistake.back()];
  if (entry.key == "stack" && entry.value.is_list()) return stack_corrections(here, entry, word);
  if (entry.key == "stack") return {{here, "", map_with_entry(entry.key, Value::list({word}))}};
  if (entry.key == "platform") return {{here, "", map_with_entry(entry.key, map_with_entry("file", word))}};

  if (const std::size_t of = word.text.find(" of "); of != word.text.npos) {
    Value share = entry_with_name(entry, word, word.text.substr(of + std::string_view(" of ").size()));
    share.set("count", Value::scalar(word.text.substr(0, of)));
    return {{here, "", share}};
  }

  // The word may be a choice of another key of its map.
  std::vector<Correction> found;
  for (const KeyHome& home : homes) {
    if (home.written != here || !home.missing.empty() || !entry.value.is_scalar()) continue;
    for (const ParamTable::Param& other : home.table->params())
      if (other.schema.starts_with(R"({"enum")") && other.schema.find('"' + word.text + '"') != std::string::npos &&
          !value_at_path(document, here).find(other.name))
        found.push_back({here, "", map_with_entry(other.name, word), 0, key_meaning(other)});
  }

  const bool is_amount =
      entry.key == "agents" && entry.value.is_scalar() && !word.text.empty() && is_digit(word.text[0]);
  for (const std::string& group : written_group_names(document)) {
    if (is_amount) {
      found.push_back(
          {here, "", entry_with_name(entry, word, group), found.size(), meaning_in(FaultSection::params(), "count")});
      found.back().content.set("count", word);
    }

    const std::string selector = selector_meant_by(word.text, group), name = fmt::format("{}[{}]", group, selector);
    if (!selector.empty() && name != word.text)
      found.push_back({here, "", entry_with_name(entry, word, name), found.size()});
  }
  return found;
}

}  // namespace conclave
