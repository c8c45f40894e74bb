#include "simulator/scenario/groups/per_agent.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "core/text/join_text.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/groups/configured_options.hpp"
#include "simulator/scenario/groups/selection.hpp"
#include "simulator/scenario/groups/stack_components.hpp"

namespace conclave {

namespace {

const ParamTable::Param* option_named(const ParamTable& table, std::string_view name) {
  const auto found = std::ranges::find(table.params(), name, &ParamTable::Param::name);
  return found == table.params().end() ? nullptr : &*found;
}

/// An option that can be without a value loses that of the group if an entry gives it none.
bool unsets_option(const Value& value, const ParamTable::Param& option) {
  return value.kind == Value::Kind::null && !option.required && option.default_value.empty();
}

/// Sections are merged key by key. Any other option, such as a list, is replaced as a whole.
void merge_stated_options(const Value& stated, const ParamTable& table, Value& options) {
  if (!options.is_map()) options = Value::map();
  options.at = stated.at;

  for (const Value::Entry& entry : stated.entries) {
    const ParamTable::Param* option = option_named(table, entry.key);
    Value* earlier = options.find(entry.key);
    if (option && option->section && entry.value.is_map() && earlier && earlier->is_map()) {
      merge_stated_options(entry.value, *option->section, *earlier);
      continue;
    }

    std::erase_if(options.entries, [&](const Value::Entry& other) {
      const ParamTable::Param* known = option_named(table, other.key);
      return other.key == entry.key || (known && known->same_as == entry.key) ||
             (option && option->same_as == other.key);
    });
    if (!option || !unsets_option(entry.value, *option)) options.entries.push_back(entry);
  }
}

/// Gives each stated value the form that it has in the resolved options, so that equal scenarios are equal texts.
void normalise_stated(const Value& resolved, const ParamTable& table, Value& stated) {
  for (Value::Entry& entry : stated.entries) {
    const Value* value = resolved.find(entry.key);
    const ParamTable::Param* option = option_named(table, entry.key);
    if (!value || !option) continue;

    if (option->section && value->is_map() && entry.value.is_map()) {
      normalise_stated(*value, *option->section, entry.value);
    } else if (value->is_scalar() && entry.value.is_scalar()) {
      entry.value.text = value->text;
      entry.value.quoted = value->quoted;
    }
  }
}

std::string differing_options_hint(const ComponentInfo& component) {
  std::vector<std::string_view> names;
  for (const ParamTable::Param& option : component.params->params())
    if (may_differ(component, option) && option.same_as.empty()) names.emplace_back(option.name);

  if (names.empty()) return fmt::format("no option of `{}` may differ within a group", component.name);
  return fmt::format("options of `{}` that may differ: {}", component.name, join_text(names, ", "));
}

template <class Chosen>
Value written_options_of(const Chosen& chosen) {
  return chosen.written ? *chosen.written : Value::map();
}

/// Checks the entries of one group, and resolves them in place.
class EntryReader {
 public:
  /// Requires a valid stack.
  EntryReader(const GroupSection& group, Draft& draft)
      : group_(group), members_(draft.scenario.roster.groups().back().agents), draft_(draft) {}

  /// Returns the agents of the entry.
  std::vector<AgentRange> read(Value& entry, std::size_t position) {
    if (!entry.is_map()) {
      const std::string example = fmt::format("an entry such as `{{ agents: \"{}[0]\", {}: {{ OPTION: VALUE }} }}`",
                                              group_.name, group_.protocol.name);
      params_detail::wrong_type(entry, example, draft_.diagnostics);
      return {};
    }

    const std::string path = fmt::format("agents.{}.{}[{}]", group_.name, kPerAgentKey, position);
    for (Value::Entry& key : entry.entries)
      if (key.key != "agents") read_key(key, path);

    const auto has_options = [](const Value::Entry& key) { return !key.value.entries.empty(); };
    if (std::ranges::none_of(entry.entries, has_options))
      draft_.diagnostics.note(kNoEffect, fmt::format("`{}` has no effect: it states no option of the stack", path),
                              {{"option", path}});
    return read_selection(entry);
  }

 private:
  std::vector<AgentRange> read_selection(const Value& entry) {
    Diagnostics& diagnostics = draft_.diagnostics;
    const std::string forms =
        fmt::format("expected such as `{0}[0]`, `{0}[0..2]`, or a list of these, in quotes", group_.name);
    const Value* written = entry.find("agents");
    if (!written) {
      diagnostics.error(entry.at, "missing key `agents`: the agents that have these options", forms);
      return {};
    }
    if (!ParamType<Selection>::read(*written, diagnostics)) return {};

    const std::size_t errors_before = diagnostics.count();
    for (const Value& name : written->is_list() ? written->items : std::vector{*written}) {
      const std::size_t bracket = std::min(name.text.find('['), name.text.size());
      if (name.text.substr(0, bracket) != group_.name) {
        diagnostics.error(name.at, fmt::format("{} is not in the group `{}`", name.describe(), group_.name), forms);
      } else if (name.text.find_first_not_of("[]0123456789.", bracket) != std::string::npos) {
        diagnostics.error(name.at, name.describe() + " names no fixed agents, but options are fixed before the run",
                          forms);
      }
    }
    if (diagnostics.count() > errors_before) return {};
    return select_agents(*written, draft_.scenario.roster, diagnostics);
  }

  void read_key(Value::Entry& key, const std::string& path) {
    const auto layer = std::ranges::find(group_.layers, key.key, &LayerCatalog::Chosen::name);
    if (layer != group_.layers.end()) {
      read_component(*layer, key.value);
    } else if (key.key == group_.protocol.name) {
      read_component(group_.protocol, key.value);
    } else if (key.key == kExecutionKey) {
      read_execution(key.value, fmt::format("{}.{}", path, kExecutionKey));
    } else {
      report_unknown(key);
    }
  }

  template <class Chosen>
  void read_component(const Chosen& common, Value& stated) {
    Diagnostics& diagnostics = draft_.diagnostics;
    if (!stated.is_map()) {
      params_detail::wrong_type(stated, "a map of options", diagnostics);
      return;
    }

    const ComponentInfo& component = info_of_chosen(common);
    const ParamTable& table = *component.params;
    const std::size_t errors_before = diagnostics.count();
    for (const Value::Entry& entry : stated.entries)
      if (const ParamTable::Param* option = option_named(table, entry.key); option && !may_differ(component, *option))
        diagnostics.error(entry.at, fmt::format("`{}` must be the same for all agents of `{}`", entry.key, group_.name),
                          differing_options_hint(component));
    if (diagnostics.count() > errors_before) return;

    stated = draft_.tables.in_place(stated, table, {group_.name, members_.count}, diagnostics);
    Value options = written_options_of(common);
    merge_stated_options(stated, table, options);
    const Chosen alone = StackCatalog<Chosen>::configure(common.name, options, diagnostics);
    normalise_stated(alone.options, table, stated);
  }

  void read_execution(Value& stated, const std::string& path) {
    using Type = ParamType<std::shared_ptr<const ExecutionSection>>;
    Value given = stated.is_map() ? Value::map() : stated;
    if (stated.is_map()) merge_stated_options(stated, ExecutionSection::params(), given);
    const auto section = Type::read(given, draft_.diagnostics);
    if (!section) return;

    check_execution(group_, given, path, draft_.diagnostics);
    normalise_stated(Type::write(*section), ExecutionSection::params(), stated);
  }

  void report_unknown(const Value::Entry& key) {
    Diagnostics& diagnostics = draft_.diagnostics;
    std::vector<std::string> known = PerAgentEntry::params().names();
    known.insert(known.end(), group_.stack.begin(), group_.stack.end());

    for (const StackComponent& component : stack_components(group_)) {
      if (!option_named(*component.info->params, key.key)) continue;
      diagnostics.error(key.at, fmt::format("`{}` is an option of `{}`", key.key, component.info->name),
                        fmt::format("write `{}: {{ {}: VALUE }}`", component.info->name, key.key));
      return;
    }

    if (ProtocolCatalog::has(key.key) || LayerCatalog::has(key.key)) {
      diagnostics.error(key.at, fmt::format("`{}` is not in the stack of this group", key.key),
                        "options are given only for what the stack names");
    } else if (option_named(GroupSection::params(), key.key)) {
      diagnostics.error(key.at, fmt::format("`{}` is a key of the whole group `{}`", key.key, group_.name),
                        "an entry has the keys " + join_text(known, ", "));
    } else {
      diagnostics.error(key.at, unknown_key(key.key), suggestion(key.key, known));
    }
  }

  const GroupSection& group_;
  const AgentRange members_;
  Draft& draft_;
};

/// Divides the agents that have entries into sets, which have no options yet. `targets` has the agents of each entry.
std::vector<OptionSet> sets_of_entries(AgentRange members, const std::vector<std::vector<AgentRange>>& targets) {
  std::vector<std::vector<std::size_t>> entries_by_rank(members.count);
  for (std::size_t entry = 0; entry < targets.size(); entry++)
    for (const AgentRange range : targets[entry])
      for (const AgentId id : range) entries_by_rank[members.rank(id)].push_back(entry);

  std::vector<OptionSet> sets;
  std::map<std::vector<std::size_t>, std::size_t> positions;
  for (const AgentId id : members) {
    const std::vector<std::size_t>& entries = entries_by_rank[members.rank(id)];
    if (entries.empty()) continue;
    const auto [known, is_new] = positions.try_emplace(entries, sets.size());
    if (is_new) sets.push_back({.entries = entries});

    std::vector<AgentRange>& ranges = sets[known->second].agents;
    if (ranges.empty() || ranges.back()[ranges.back().count] != id) ranges.push_back({id, 0});
    ranges.back().count++;
  }
  return sets;
}

/// Gives a set its options, and has each component that its entries name check them once the roster is complete.
void configure_set(const PerAgentSection& section, const GroupSection& group, std::size_t position, OptionSet& set,
                   Draft& draft) {
  const auto is_named = [&](std::string_view key) {
    return std::ranges::any_of(set.entries, [&](std::size_t i) { return section.entries.items[i].find(key); });
  };
  const auto check = [&draft, position, group_position = draft.scenario.groups.size()](const auto& judge) {
    if (!draft.diagnostics.empty()) return;
    const GroupSection& loaded = draft.scenario.groups[group_position];
    const OptionSet& checked = loaded.per_agent->sets[position];
    const ConfiguredOptions configured(draft);

    Diagnostics found;
    judge(Deployment{.roster = draft.scenario.roster,
                     .group = draft.scenario.roster.groups()[group_position],
                     .self = checked.agents.front().first,
                     .estimate = configured},
          found);
    report_for_set(found, loaded, checked, draft);
  };
  const auto configured_for_set = [&]<class Chosen>(const Chosen& common) -> Chosen {
    if (!is_named(common.name)) return common;
    const Value options = section.merged(written_options_of(common), set, common.name, *info_of_chosen(common).params);
    return configure<StackCatalog<Chosen>>(draft, common.name, &options, options.at, check);
  };

  for (const LayerCatalog::Chosen& layer : group.layers) set.layers.push_back(configured_for_set(layer));
  set.protocol = configured_for_set(group.protocol);

  using Execution = ParamType<std::shared_ptr<const ExecutionSection>>;
  set.execution = Execution::write(group.execution);
  if (is_named(kExecutionKey) && !contains(group.stack, kExecutionKey))
    set.execution = section.merged(set.execution, set, kExecutionKey, ExecutionSection::params());
}

/// Returns the position of the set's last entry that states an option, given as `COMPONENT.OPTION`.
std::optional<std::size_t> entry_stating(const Value& entries, const OptionSet& set, std::string_view option) {
  const std::size_t dot = option.find('.');
  if (dot == std::string_view::npos) return std::nullopt;
  const std::string_view name = option.substr(dot + 1, option.find('.', dot + 1) - dot - 1);

  for (auto position = set.entries.rbegin(); position != set.entries.rend(); ++position)
    if (const Value* options = entries.items[*position].find(option.substr(0, dot)); options && options->find(name))
      return *position;
  return std::nullopt;
}

Advisory naming_its_entry(Advisory advisory, const std::string& group, const Value& entries, const OptionSet& set) {
  const std::string prefix = fmt::format("agents.{}.", group), path(text_named(advisory.values, "option"));
  const std::string option = path.starts_with(prefix) ? path.substr(prefix.size()) : std::string();
  const std::optional<std::size_t> entry = entry_stating(entries, set, option);
  const std::size_t in_text = advisory.text.find(path);
  if (!entry || in_text == std::string::npos) {
    advisory.text = fmt::format("with `{}{}[{}]`, {}", prefix, kPerAgentKey, set.entries.back(), advisory.text);
    return advisory;
  }

  const std::string own_path = fmt::format("{}{}[{}].{}", prefix, kPerAgentKey, *entry, option);
  advisory.text.replace(in_text, path.size(), own_path);
  std::ranges::find(advisory.values, "option", &NamedValue::name)->content = own_path;
  return advisory;
}

}  // namespace

const ParamTable& PerAgentEntry::params() {
  static const auto table =
      Params<PerAgentEntry>()
          .require("agents", &PerAgentEntry::agents,
                   "the agents of this group that have the entry's options, which stand under the names of their "
                   "components")
          .add(kExecutionKey, &PerAgentEntry::execution, "keys that replace those of the group's `execution`");
  return table;
}

Value PerAgentSection::merged(Value options, const OptionSet& set, std::string_view component,
                              const ParamTable& table) const {
  for (const std::size_t position : set.entries)
    if (const Value* stated = entries.items[position].find(component)) merge_stated_options(*stated, table, options);
  return options;
}

Advisories PerAgentSection::own_advisories(const Advisories& found, const Advisories& of_group,
                                           const std::string& group, const OptionSet& set) const {
  Advisories own;
  for (const auto level : {&Advisories::warnings, &Advisories::notes})
    for (const Advisory& advisory : found.*level)
      if (std::ranges::count(of_group.*level, advisory.text, &Advisory::text) == 0)
        (own.*level).push_back(naming_its_entry(advisory, group, entries, set));
  return own;
}

std::optional<std::shared_ptr<const PerAgentSection>> ParamType<std::shared_ptr<const PerAgentSection>>::read(
    const Value& value, Diagnostics& diagnostics) {
  if (!value.is_list()) {
    params_detail::wrong_type(value, "a list of entries, each with `agents` and their options", diagnostics);
    return std::nullopt;
  }
  if (value.items.empty()) return std::shared_ptr<const PerAgentSection>();
  return std::make_shared<const PerAgentSection>(PerAgentSection{value, {}});
}

void read_per_agent(GroupSection& group, Draft& draft) {
  const auto is_malformed = [&](const std::string& name) {
    return draft.malformed_components.contains({group.name, name});
  };
  if (!group.per_agent || group.protocol.name.empty() || std::ranges::any_of(group.stack, is_malformed)) return;

  const std::size_t errors_before = draft.diagnostics.count();
  PerAgentSection section{group.per_agent->entries, {}};
  EntryReader reader(group, draft);
  std::vector<std::vector<AgentRange>> selected;
  selected.reserve(section.entries.items.size());
  for (Value& entry : section.entries.items) selected.push_back(reader.read(entry, selected.size()));
  if (draft.diagnostics.count() > errors_before) return;

  section.sets = sets_of_entries(draft.scenario.roster.groups().back().agents, selected);
  for (std::size_t i = 0; i < section.sets.size(); i++) configure_set(section, group, i, section.sets[i], draft);
  group.per_agent = std::make_shared<const PerAgentSection>(std::move(section));
}

void report_for_set(const Diagnostics& found, const GroupSection& group, const OptionSet& set, Draft& draft) {
  for (const Diagnostic& error : found.all())
    draft.diagnostics.error(error.at, fmt::format("with `{}[{}]`, {}", kPerAgentKey, set.entries.back(), error.message),
                            error.hint);

  Advisories known = draft.scenario.advisories;
  known.add(draft.diagnostics.advisories());
  const Advisories own = group.per_agent->own_advisories(found.advisories(), known, group.name, set);
  for (const Advisory& warning : own.warnings) draft.diagnostics.warn(warning.kind, warning.text, warning.values);
  for (const Advisory& note : own.notes) draft.diagnostics.note(note.kind, note.text, note.values);
}

bool may_differ(const ComponentInfo& component, const ParamTable::Param& option) {
  return option.may_differ ||
         (!is_shipped(component) && std::ranges::none_of(component.params->params(), &ParamTable::Param::may_differ));
}

}  // namespace conclave
