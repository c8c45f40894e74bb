// `agents`: groups, the stacks that their agents run, and the options of each element of a stack.

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "core/group_rules.hpp"
#include "core/groups/host_price.hpp"
#include "core/host/clock_options.hpp"
#include "core/options/scenario_defaults.hpp"
#include "core/setting_scope.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/files/job_file.hpp"
#include "simulator/scenario/groups/access_link.hpp"
#include "simulator/scenario/groups/changes_section.hpp"
#include "simulator/scenario/groups/clock_drift.hpp"
#include "simulator/scenario/groups/configured_options.hpp"
#include "simulator/scenario/groups/disk_settings.hpp"
#include "simulator/scenario/groups/execution_settings.hpp"
#include "simulator/scenario/groups/host_speed.hpp"
#include "simulator/scenario/groups/per_agent.hpp"
#include "simulator/scenario/groups/program_group.hpp"
#include "simulator/scenario/groups/stack_components.hpp"
#include "simulator/scenario/groups/stack_rules.hpp"
#include "simulator/scenario/groups/stake_section.hpp"
#include "simulator/scenario/python/python_application.hpp"
#include "simulator/scenario/schema/component_hint.hpp"
#include "simulator/scenario/workload/section.hpp"

namespace conclave {

namespace {

bool is_component(std::string_view name) {
  return std::any_of(all_components().begin(), all_components().end(),
                     [&](const ComponentInfo& component) { return component.name == name; });
}

/// A user's protocol or layer can have the name of a key of groups. A map under that key then holds its options, unless
/// the key takes a map itself. `execution`, `per_agent` and `host_speed` yield too, because components could have these
/// names before the keys took maps.
bool holds_component_options(const Value& entry, const Value::Entry& key) {
  const Value* stack = entry.find("stack");
  if (!stack || !key.value.is_map() || std::ranges::count(stack->items, key.key, &Value::text) == 0) return false;
  if (key.key == kExecutionKey || key.key == kPerAgentKey || key.key == "host_speed") return true;
  return !std::ranges::find(GroupSection::params().params(), key.key, &ParamTable::Param::name)->section;
}

/// Reads the declared keys and judges the others: each must be the name of something in the stack.
GroupSection read_keys(const Value& entry, Diagnostics& diagnostics) {
  const std::vector<std::string> declared = GroupSection::params().names();
  Value keys = Value::map(entry.at);
  for (const Value::Entry& key : entry.entries)
    if (contains(declared, key.key) && !holds_component_options(entry, key)) keys.entries.push_back(key);
  GroupSection group;
  GroupSection::params().read(keys, &group, diagnostics);

  std::vector<std::string> known = declared;
  std::ranges::copy_if(group.stack, std::back_inserter(known),
                       [](const std::string& name) { return ProtocolCatalog::has(name) || LayerCatalog::has(name); });
  known.insert(known.end(), kProgramKeys.begin(), kProgramKeys.end());
  for (const Value::Entry& key : entry.entries) {
    if (contains(known, key.key) || contains(group.stack, key.key)) continue;
    if (is_component(key.key)) {
      if (group.stack.empty()) continue;  // that is the error
      diagnostics.error(key.at, fmt::format("`{}` is not in the stack of this group", key.key),
                        "options are given only for what the stack names");
    } else {
      diagnostics.error(key.at, unknown_key(key.key), suggestion(key.key, known));
    }
  }
  return group;
}

std::string missing_protocol_hint(const std::string& layer) {
  const std::string hint = "a stack is layers, outermost first, and then one protocol";
  const std::string_view family = find_component(LayerKind::kName, layer)->family;
  for (const ComponentInfo& protocol : all_components())
    if (protocol.kind == ProtocolKind::kName && protocol.built_in && protocol.family == family)
      return fmt::format("{}, such as `{}`", hint, protocol.name);
  return hint;
}

/// Says where a scenario names a component that is neither a protocol nor a layer.
std::string place_of_component(const ComponentInfo& component) {
  if (component.kind == BehaviourKind::kName) return "behaviours are named in `faults`";
  for (const ComponentInfo& owner : all_components())
    if (owner.kind == ProtocolKind::kName && contains(owner.params->names(), component.kind))
      return fmt::format("write `{0}: {{ {1}: {2} }}` in a group with `stack: [{0}]`", owner.name, component.kind,
                         component.name);
  return fmt::format("`conclave explain {}` shows where it belongs", component.name);
}

/// Returns a line for a scenario whose Python files may define the name without registering it, or else nothing.
std::string unregistered_hint(const std::string& name, const Draft& draft) {
  const auto is_own = [](const ComponentInfo& each) {
    return !each.built_in && (ProtocolCatalog::has(each.name) || LayerCatalog::has(each.name));
  };
  if (!draft.document.find("python") || std::ranges::any_of(all_components(), is_own)) return {};
  return fmt::format("the files of `python` register no protocol; write `@conclave.protocol(\"{}\")` above its class\n",
                     name);
}

/// Reports why the name cannot stand at its place in a stack.
void report_misfit(const std::string& name, Location at, bool last, Draft& draft) {
  Diagnostics& diagnostics = draft.diagnostics;
  if (last && LayerCatalog::has(name))
    return diagnostics.error(at, fmt::format("the stack ends with the layer `{}`", name), missing_protocol_hint(name));
  if (!last && ProtocolCatalog::has(name))
    return diagnostics.error(at, fmt::format("the protocol `{}` is not the last of the stack", name),
                             "a stack is layers, outermost first, and then one protocol");

  const std::string unregistered = last ? unregistered_hint(name, draft) : "";
  if (is_family_name(name))
    return diagnostics.error(at, fmt::format("`{}` is a family, not a protocol or layer", name),
                             fmt::format("{}`conclave new scenario {}` writes a scenario with the groups that it needs",
                                         unregistered, name));

  // The list also has the components of other scenarios of this process, which their catalogs have withdrawn.
  for (const ComponentInfo& other : all_components())
    if (other.name == name && other.kind != OutcomeKind::kName &&
        (other.built_in || (other.kind == BehaviourKind::kName && BehaviourCatalog::has(name))))
      return diagnostics.error(at, fmt::format("`{}` is a {}", name, other.kind),
                               unregistered + place_of_component(other));

  const std::string kind(last ? ProtocolKind::kName : LayerKind::kName);
  diagnostics.error(at, fmt::format("unknown {} `{}`", kind, name),
                    unregistered + component_hint(kind, name, last ? ProtocolCatalog::names() : LayerCatalog::names()));
}

/// Drops the errors of a check that has read a malformed component's options, because they may only follow from it.
template <class Judge>
void check_component(const Judge& judge, const Group& own, Draft& draft) {
  const ConfiguredOptions configured(draft);
  Diagnostics before = draft.malformed_components.empty() ? Diagnostics() : draft.diagnostics;
  judge(Deployment{.roster = draft.scenario.roster, .group = own, .self = own.agents.first, .estimate = configured},
        draft.diagnostics);
  if (configured.has_shown_malformed()) draft.diagnostics = std::move(before);
}

/// Configures the elements of the stack; each is later shown its place as the group's first agent sees it.
void read_stack(const Value& entry, GroupSection& group, Draft& draft) {
  const Value* written = entry.find("stack");
  if (!written || !written->is_list()) return;
  if (written->items.empty()) return draft.diagnostics.error(written->at, "the stack is empty", "expected a protocol");
  const auto check = [&draft, position = draft.scenario.roster.groups().size()](const auto& judge) {
    check_component(judge, draft.scenario.roster.groups()[position], draft);
  };
  std::vector<std::string> seen;
  for (const Value& element : written->items) {
    if (!element.is_scalar()) continue;  // already reported
    const std::string& name = element.text;
    const bool last = &element == &written->items.back();
    const ComponentInfo* component = find_component(last ? ProtocolKind::kName : LayerKind::kName, name);
    const std::size_t errors_before = draft.diagnostics.count();
    const Value* given = entry.find(name);
    Value options;
    if (given && component) {
      options = draft.tables.in_place(*given, *component->params, {group.name, group.count}, draft.diagnostics);
      given = &options;
    }
    if (contains(seen, name)) {
      draft.diagnostics.error(element.at, fmt::format("`{}` is in the stack twice", name));
    } else if (last && ProtocolCatalog::has(name)) {
      group.protocol = configure<ProtocolCatalog>(draft, name, given, element.at, check);
    } else if (!last && LayerCatalog::has(name)) {
      group.layers.push_back(configure<LayerCatalog>(draft, name, given, element.at, check));
    } else {
      report_misfit(name, element.at, last, draft);
    }
    if (draft.diagnostics.count() > errors_before) draft.malformed_components.emplace(group.name, name);
    seen.push_back(name);
  }
  check_stack_order(entry, *written, draft.diagnostics);
}

/// Adds the group to the roster if it can take part; reports why not.
bool enrol(const Value& entry, const GroupSection& group, Draft& draft) {
  Roster& roster = draft.scenario.roster;
  const bool counted = group.count > 0 && group.count <= kAgentsMax;  // reported if not
  const Value* name = entry.find("group");
  if (!name || !name->is_scalar() || !check_name(group.name, "group", name->at, draft.diagnostics)) return false;
  if (roster.find(group.name)) {
    draft.diagnostics.error(name->at, fmt::format("there are two groups `{}`", group.name));
    return false;
  }
  const bool fits = counted && group.count <= kAgentsMax - roster.size();
  if (counted && !fits)
    draft.diagnostics.error(place_of(entry, "count"),
                            fmt::format("{} agents with those of the groups before are too many",
                                        std::uint64_t{roster.size()} + group.count),
                            fmt::format("expected at most {} in all", kAgentsMax));
  // A group of a wrong size takes part with nobody, so that faults may name it without further errors.
  roster.add(group.name, fits ? group.count : 0, group.protocol.name);

  if (const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol.name)) {
    const ConditionalWork& work = protocol->traits.serves_if;
    if (!work.kind.empty() && SettingScope(group.protocol.options, protocol->params).holds(work.condition))
      roster.set_serves(roster.groups().size() - 1, work.kind);
  }
  return fits;
}

Value resolved(const GroupSection& group, const Value& written, const Draft& draft) {
  Value map = GroupSection::params().write(&group);
  if (const Value* price = written.find(kHostPriceKey); price && price->is_scalar()) map.set(kHostPriceKey, *price);
  if (group.workload) map.set("workload", resolved_workload(*group.workload));
  for (const LayerCatalog::Chosen& layer : group.layers) set_options(map, layer);
  if (!group.protocol.options.entries.empty())
    map.set(group.protocol.name, with_job_file(group.protocol.options, written, draft));
  return map;
}

void add_scenario_defaults(Value& entry, const Draft& draft) {
  const Value* stack = entry.find("stack");
  if (!stack || stack->items.empty()) return;
  const Value name = stack->items.back();
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, name.text);
  for (const auto& [option, value, applies] : scenario_defaults()) {
    if (!protocol || !contains(protocol->params->names(), option)) continue;
    const Value* given = entry.find(name.text);
    const Value none = Value::map(name.at);
    const Value& options = given && given->kind != Value::Kind::null ? *given : none;
    if (!options.is_map() || options.find(option)) continue;
    if (!applies(*protocol, options, *draft.document.find("agents"))) continue;

    if (&options == &none) entry.set(name.text, none);
    Value& own = *entry.find(name.text);
    own.set(std::string(option), Value::scalar(std::string(value), false, own.at));
  }
}

bool read_group(const Value& written, Draft& draft, Value& all_resolved) {
  if (!written.is_map()) {
    params_detail::wrong_type(written, "a group, such as `{ group: replica, count: 4, stack: [pbft] }`",
                              draft.diagnostics);
    return false;
  }
  const std::size_t errors_before = draft.diagnostics.count();
  const Value full = in_full(with_count_of_graph(written, draft), draft.files.folder(written.at), draft.diagnostics);
  Value entry = with_electors(with_tasks_of_file(with_application(full, draft), draft), draft.document);
  add_scenario_defaults(entry, draft);
  GroupSection group = read_keys(entry, draft.diagnostics);
  complete_workload(entry, group, draft);
  read_stack(entry, group, draft);
  check_disk(group, entry, draft.diagnostics);
  if (group.execution)
    check_execution(group, *entry.find(kExecutionKey), fmt::format("agents.{}.{}", group.name, kExecutionKey),
                    draft.diagnostics);
  check_access_link(group, entry, draft);
  check_host_speed(group, entry, draft);
  if (group.clock) check_may_have_clock(group.protocol.name, place_of(entry, "clock"), draft.diagnostics);
  for (const std::string& host : group.hosts)
    if (host.empty()) draft.diagnostics.error(place_of(entry, "hosts"), "the name of a host is empty");
  if (!enrol(entry, group, draft)) return false;
  complete_host_speed(group, draft.section.seed);
  complete_stake(group, draft);
  complete_plan(entry, group, draft);
  read_per_agent(group, draft);
  all_resolved.items.push_back(resolved(group, written, draft));
  if (draft.diagnostics.count() == errors_before) complete_application(written, draft, all_resolved.items.back());
  draft.scenario.groups.push_back(std::move(group));
  return true;
}

/// The options of a group's protocol as the scenario writes them, or null.
const Value* written_protocol_options(const Value& entries, const GroupSection& group) {
  const auto entry = std::find_if(entries.items.begin(), entries.items.end(), [&](const Value& each) {
    const Value* name = each.is_map() ? each.find("group") : nullptr;
    return name && name->text == group.name;
  });
  const Value* written = entry == entries.items.end() ? nullptr : entry->find(group.protocol.name);
  return written && written->is_map() ? written : nullptr;
}

/// The place of an option in the scenario, or that of all groups.
Location written_at(const Value& entries, const GroupSection& group, std::string_view key) {
  const Value* written = written_protocol_options(entries, group);
  return written ? place_of(*written, key) : entries.at;
}

/// See ConfiguredGroup::percent_columns.
std::set<std::string> percent_columns_of(const Value& entries, const GroupSection& group, const Scenario& scenario) {
  std::set<std::string> names;
  const Value* written = scenario.columns_read.empty() ? nullptr : written_protocol_options(entries, group);
  if (!written) return names;

  for (const Value::Entry& option : written->entries) {
    const Value* file = option.value.is_map() ? option.value.find("file") : &option.value;
    for (const ColumnReading& column : scenario.columns_read)
      if (file && column.unit == "%" && column.file == file->text) names.insert(column.read_as);
  }
  return names;
}

/// A user's component can make requests of its own, so it needs a workload only if no group has one.
void reject_missing_workloads(const Value& entries, Draft& draft) {
  const std::vector<GroupSection>& groups = draft.scenario.groups;
  const bool has_any =
      std::ranges::any_of(groups, [](const GroupSection& group) { return group.workload.has_value(); });
  const auto is_built_in = [](const StackComponent& component) { return component.info->built_in; };

  for (std::size_t i = 0; i < groups.size(); i++) {
    const GroupSection& group = groups[i];
    const Traits& traits = traits_of(ProtocolKind::kName, group.protocol.name);
    const bool is_client = (traits.client || traits.submits_jobs) && traits.reads.find("workload") != traits.reads.npos;
    if (!is_client || group.workload || group.count == 0) continue;

    if (!has_any || std::ranges::all_of(stack_components(group), is_built_in))
      draft.diagnostics.error(entries.items.at(i).at,
                              fmt::format("`{}` issues no requests, because it has no `workload`", group.name),
                              "add one, such as `workload: { requests: 10 }`, or remove the group");
  }
}

/// Applies the rules again for each set of the group at this position, as if all its agents had the set's options.
void apply_rules_to_sets(const std::vector<ConfiguredGroup>& groups, std::size_t position, Draft& draft) {
  const GroupSection& group = draft.scenario.groups[position];
  const ConfiguredGroup& common = groups[position];
  for (const OptionSet& set : group.per_agent->sets) {
    const auto place = [&](std::string_view key) {
      const Value* stated = set.protocol.written ? set.protocol.written->find(key) : nullptr;
      return stated ? stated->at : common.place_of(key);
    };
    const ConfiguredGroup own{common.name, common.protocol, set.protocol.options, common.requests,
                              place,       common.disk,     common.clock_drift,   common.percent_columns};
    std::vector<ConfiguredGroup> with_set;
    with_set.reserve(groups.size());
    for (const ConfiguredGroup& each : groups) with_set.push_back(&each == &common ? own : each);

    Diagnostics found;
    Advisories bare_texts;
    apply_group_rules(with_set, found, bare_texts);
    for (const Advisory& warning : bare_texts.warnings) found.warn(warning.text);
    report_for_set(found, group, set, draft);
  }
}

}  // namespace

void check_groups(Draft& draft) {
  const Value* entries = draft.document.find("agents");
  if (!entries || !entries->is_list() || entries->items.empty()) return;
  std::vector<ConfiguredGroup> groups;
  for (const GroupSection& group : draft.scenario.groups)
    groups.push_back({group.name, group.protocol.name, group.protocol.options,
                      group.workload ? std::optional<std::uint64_t>(group.workload->requests) : std::nullopt,
                      [&](std::string_view key) { return written_at(*entries, group, key); }, group.disk != nullptr,
                      draft.diagnostics.empty() ? largest_clock_drift(group, draft.scenario) : 0,
                      percent_columns_of(*entries, group, draft.scenario)});
  apply_group_rules(groups, draft.diagnostics, draft.scenario.advisories);

  for (std::size_t i = 0; i < groups.size(); i++)
    if (draft.scenario.groups[i].per_agent && draft.diagnostics.empty()) apply_rules_to_sets(groups, i, draft);
}

void read_agents(Draft& draft) {
  const Value* written = draft.document.find("agents");
  if (!written || !written->is_list()) return;
  if (written->items.empty()) return draft.diagnostics.error(written->at, "there are no agents");
  Value all_resolved = Value::list();
  bool complete = true;
  for (const Value& entry : written->items) complete = read_group(entry, draft, all_resolved) && complete;
  draft.roster_complete = complete;
  if (draft.diagnostics.empty()) check_receiver_stacks(draft.scenario.groups, draft.diagnostics);
  if (draft.diagnostics.empty()) note_replaced_platform_keys(draft);
  if (draft.diagnostics.empty()) reject_missing_workloads(*written, draft);
  draft.section.agents.written = std::move(all_resolved);
}

}  // namespace conclave
