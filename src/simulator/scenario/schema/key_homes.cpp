#include "simulator/scenario/schema/key_homes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/component.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

class HomeCollector {
 public:
  explicit HomeCollector(const Value& document) : document_(document) {}

  std::vector<KeyHome> take() { return std::move(homes_); }

  void add(KeyHome home, const ParamTable& table) {
    const Value& map = value_at_path(document_, home.written);
    if (!map.is_map() || home.missing.size() > kMissingMax) return;

    const bool is_link = &table == &FaultSection::params() && map.find(LinkKind::kName);
    home.table = is_link ? &LinkFaultSection::params() : &table;
    homes_.push_back(home);

    if (&table == &FaultSection::params()) add_fault(home, map, is_link ? LinkKind::kName : BehaviourKind::kName);
    if (&table == &GroupSection::params()) add_stack(home, map);
    for (const ParamTable::Param& param : home.table->params()) {
      const bool is_written = home.missing.empty() && map.find(param.name);
      if (param.name == kExploreKey && !is_written) continue;  // a misplaced `requests` or `seed` asks for no search
      if (param.section && (is_written || !param.type.starts_with("list"))) add_below(home, param.name, *param.section);
    }
    if (&table == &ScenarioSection::params() && map.find("checks")) add_checks(below(home, "checks"));
  }

 private:
  static constexpr std::size_t kMissingMax = 2;
  static constexpr std::size_t kItemsMax = 200;  // a generated list can have thousands

  KeyHome below(KeyHome home, const std::string& key) const {
    const std::vector<Value::Entry>& entries = value_at_path(document_, home.written).entries;
    const auto entry = std::ranges::find(entries, key, &Value::Entry::key);
    if (entry == entries.end() || !home.missing.empty()) {
      home.missing.push_back(key);
    } else {
      home.written.push_back(static_cast<std::size_t>(entry - entries.begin()));
      home.name += (home.name.empty() ? "" : ".") + key;
    }
    return home;
  }

  std::vector<KeyHome> items_of(const KeyHome& list) const {
    const std::vector<Value>& items = value_at_path(document_, list.written).items;
    std::vector<KeyHome> homes(std::min(items.size(), kItemsMax), list);
    for (std::size_t i = 0; i < homes.size(); i++) {
      const Value* group = items[i].find("group");
      homes[i].written.push_back(i);
      homes[i].name += group ? "." + group->text : fmt::format("[{}]", i);
    }
    return homes;
  }

  void add_below(const KeyHome& home, const std::string& key, const ParamTable& table) {
    const KeyHome inner = below(home, key);
    add(inner, table);
    for (const KeyHome& item : items_of(inner)) add(item, table);
  }

  void add_fault(const KeyHome& home, const Value& fault, std::string_view kind) {
    const Value* name = fault.find(kind);
    if (const ComponentInfo* component = name ? find_component(kind, name->text) : nullptr)
      add(home, *component->params);
  }

  void add_stack(const KeyHome& home, const Value& group) {
    const Value* stack = group.find("stack");
    if (!stack) return;
    for (const Value& name : stack->items)
      for (const std::string_view kind : {ProtocolKind::kName, LayerKind::kName})
        if (const ComponentInfo* component = find_component(kind, name.text))
          add_below(home, name.text, *component->params);
  }

  void add_checks(const KeyHome& checks) {
    for (const KeyHome& check : items_of(checks))
      for (const Value::Entry& entry : value_at_path(document_, check.written).entries)
        if (const ComponentInfo* checker = find_component(CheckerKind::kName, entry.key))
          add_below(check, entry.key, *checker->params);
  }

  const Value& document_;
  std::vector<KeyHome> homes_;
};

}  // namespace

std::vector<KeyHome> key_homes(const Value& document, const ParamTable& top_level) {
  HomeCollector collector(document);
  collector.add({}, top_level);
  return collector.take();
}

}  // namespace conclave
