#include "tools/explorer/deviation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>
#include <string>

#include "core/record_names.hpp"
#include "core/units.hpp"
#include "simulator/scenario/scenario.hpp"
#include "tools/explorer/adversary.hpp"
#include "tools/explorer/shrinking/named_faults.hpp"

namespace conclave {

namespace {

/// Lists the agents by their single names, which is the form that the options of behaviours need.
Value names(AgentSet agents, const Roster& roster) {
  Value list = Value::list();
  for (std::uint32_t i = 0; i < roster.size(); i++)
    if (agents & only(agent(i))) list.items.push_back(Value::scalar(roster.name(agent(i)), true));
  return list;
}

Value built_in_behaviour(std::string_view name) {
  return Value::scalar(std::string(BehaviourCatalog::built_in_name(name)));
}

/// Sets the entry's keys `kinds` and `when`, which select messages.
void name_messages(const Deviation& deviation, Value& entry) {
  if (deviation.kind) entry.set("kinds", Value::list({Value::scalar(selecting_name(*deviation.kind))}));

  Value when = Value::map();
  const std::uint64_t first = deviation.view.number, further = deviation.further_views;
  if (!deviation.view.any())
    when.set("view",
             Value::scalar(further == 0                        ? fmt::format("{}", first)
                           : further == Deviation::kAllFurther ? fmt::format("{}..", first)
                                                               : fmt::format("{}..{}", first, first + further)));
  for (const auto& [key, asked] : {std::pair("slot", deviation.slot), std::pair("nth", deviation.nth)})
    if (!asked.any()) when.set(key, Value::scalar(std::to_string(asked.number)));
  if (!when.entries.empty()) entry.set("when", std::move(when));
}

Value link_fault(const Deviation& deviation, const Roster& roster) {
  Value entry = Value::map();
  const auto [rule, options] = link_rule_of(deviation);
  entry.set("link", Value::scalar(std::string(rule)));
  for (const Value::Entry& option : options.entries) entry.set(option.key, option.value);
  if (deviation.percent < 100) entry.set("probability", Value::scalar(fmt::format("{}%", deviation.percent)));

  if (deviation.act == Deviation::Act::part) {
    const AgentSet rest = far_side(deviation, roster);
    entry.set("between", Value::list({selection_of(deviation.others, roster), selection_of(rest, roster)}));
  } else {
    if (deviation.agent != kNobody) entry.set("senders", selection_of(only(deviation.agent), roster));
    if (deviation.others != everybody(roster)) entry.set("receivers", selection_of(deviation.others, roster));
  }

  name_messages(deviation, entry);
  if (deviation.at != kStartOfRun) entry.set("from", Value::scalar(text(deviation.at - kStartOfRun)));
  if (deviation.until != kNever) entry.set("until", Value::scalar(text(deviation.until - kStartOfRun)));
  return entry;
}

Value timed_fault(const Deviation& deviation, const Scenario& scenario) {
  const Roster& roster = scenario.roster;
  Value entry = Value::map();
  entry.set("behaviour", built_in_behaviour(deviation.traits().written_as));
  entry.set("agents", selection_of(deviation.of_disk() ? deviation.others : only(deviation.agent), roster));

  if (deviation.act == Deviation::Act::kill_at_write) {
    entry.set("after_write", Value::scalar(std::to_string(deviation.nth.number)));
    entry.set("lasts", Value::scalar(text(deviation.by)));
    return entry;
  }

  entry.set(deviation.act == Deviation::Act::pause ? "from" : "at", Value::scalar(text(deviation.at - kStartOfRun)));
  if (deviation.act == Deviation::Act::crash) return entry;
  entry.set("until", Value::scalar(text(deviation.at + deviation.by - kStartOfRun)));

  if (deviation.act == Deviation::Act::restart) entry.set("state", Value::scalar("kept"));
  if (deviation.act == Deviation::Act::amnesia)
    entry.set("state", Value::scalar((agents_with_disks(scenario) & only(deviation.agent)) != 0 ? "disk" : "lost"));
  if (deviation.act == Deviation::Act::power_failure)
    entry.set("keeps", Value::scalar(deviation.nth.any() ? "all" : std::to_string(deviation.nth.number)));
  return entry;
}

Value connection_reset(const Deviation& deviation, const Roster& roster) {
  Value entry = Value::map();
  entry.set("link", Value::scalar(std::string(link_rule_of(deviation).first)));
  entry.set("agents", selection_of(only(deviation.agent), roster));
  entry.set("at", Value::scalar(text(deviation.at - kStartOfRun)));
  return entry;
}

Value stream_fault(const Deviation& deviation, const Roster& roster) {
  Value entry = Value::map();
  entry.set("behaviour", built_in_behaviour(deviation.traits().written_as));
  entry.set("agents", selection_of(deviation.others, roster));
  return entry;
}

Value collusion(const Deviation& deviation, const Roster& roster) {
  Value entry = Value::map();
  entry.set("behaviour", built_in_behaviour(deviation.traits().written_as));
  entry.set("agents", selection_of(only(deviation.agent), roster));
  entry.set("first_part", Value::scalar(std::to_string(deviation.nth.number)));
  return entry;
}

void add_clock_errors(const Deviation& skew, const Scenario& scenario, Value& faults) {
  std::vector<SampledClock> clocks = sampled_clocks(scenario, scenario.seed);
  for (auto& [id, error, bound] : clocks) {
    const bool fast = (skew.others & only(id)) != 0;
    error = {fast ? bound.drift_ppm : -bound.drift_ppm, fast == skew.nth.any() ? bound.offset : -bound.offset};
  }
  for (Value& pin : pin_clocks(clocks, scenario.roster)) faults.items.push_back(std::move(pin));
}

Value part(const Deviation& deviation, const Roster& roster) {
  Value entry = Value::map();
  if ((deviation.others | only(deviation.agent)) != everybody(roster))
    entry.set("agents", names(deviation.others, roster));
  name_messages(deviation, entry);
  if (deviation.act == Deviation::Act::alter) {
    entry.set("field", Value::scalar(std::string(deviation.field.text())));
    entry.set("says", Value::scalar(std::string(deviation.says)));
  }
  return entry;
}

/// Adds a deviation to the entry of `second_self` that holds all those of its agent.
void add_to_twin(const Deviation& deviation, const Roster& roster, bool layered, Value& twin) {
  if (!twin.is_map()) {
    twin = Value::map();
    twin.set("behaviour", built_in_behaviour("second_self"));
    twin.set("agents", selection_of(only(deviation.agent), roster));
    if (layered) twin.set("wraps", Value::scalar("protocol"));
  }

  const std::string_view key = deviation.traits().written_as;
  if (deviation.act == Deviation::Act::split) {
    twin.set("first_side", names(deviation.opposite, roster));
    twin.set(std::string(key), names(deviation.others, roster));
    return;
  }

  if (!twin.find(key)) twin.set(std::string(key), Value::list());
  twin.find(key)->items.push_back(part(deviation, roster));
}

}  // namespace

AgentSet set_of(AgentRange agents) {
  AgentSet all = 0;
  for (const AgentId id : agents) all |= only(id);
  return all;
}

AgentSet everybody(const Roster& roster) {
  return roster.size() == kExploredAgentsMax ? ~AgentSet{0} : (AgentSet{1} << roster.size()) - 1;
}

Value selection_of(AgentSet agents, const Roster& roster) {
  std::vector<Value> parts;
  for (const Group& group : roster.groups()) {
    for (std::uint32_t first = 0; first < group.agents.count; first++) {
      const auto in = [&](std::uint32_t rank) {
        return rank < group.agents.count && (agents & only(group.agents[rank])) != 0;
      };
      if (!in(first)) continue;

      std::uint32_t last = first;
      while (in(last + 1)) last++;
      const bool all = first == 0 && last + 1 == group.agents.count;
      parts.push_back(Value::scalar(all             ? group.name
                                    : first == last ? fmt::format("{}[{}]", group.name, first)
                                                    : fmt::format("{}[{}..{}]", group.name, first, last)));
      first = last;
    }
  }
  return parts.size() == 1 ? parts.front() : Value::list(std::move(parts));
}

AgentSet far_side(const Deviation& partition, const Roster& roster) {
  if (partition.opposite != 0) return partition.opposite;
  if (partition.agent == kNobody) return everybody(roster) & ~partition.others;
  if ((partition.others & only(partition.agent)) == 0) return only(partition.agent);
  return set_of(roster.group_of(partition.agent).agents) & ~partition.others;
}

std::optional<SearchedFault> fault_of(const Deviation& deviation) {
  const std::optional<SearchedFault> listed = deviation.traits().fault;
  if (!deviation.of_link() || listed == SearchedFault::duplicates) return listed;

  if (deviation.by > Duration::zero()) return SearchedFault::delays;
  if (listed == SearchedFault::partitions) return listed;
  const bool complete = !deviation.kind && deviation.slot.any() && deviation.nth.any() && deviation.percent == 100;
  return complete ? SearchedFault::one_way_partitions : SearchedFault::losses;
}

AgentSet byzantine_agents(const Schedule& schedule) {
  AgentSet byzantine = 0;
  for (const Deviation& deviation : schedule)
    if (deviation.byzantine()) byzantine |= only(deviation.agent);
  return byzantine;
}

std::optional<std::uint64_t> seed_of(const Schedule& schedule) {
  const auto found = std::ranges::find(schedule, Deviation::Act::reseed, &Deviation::act);
  return found == schedule.end() ? std::nullopt : std::optional(found->nth.number);
}

std::size_t count_faults(const Schedule& schedule) {
  return schedule.size() - (seed_of(schedule) ? 1 : 0);
}

std::pair<std::string_view, Value> link_rule_of(const Deviation& deviation) {
  Value options = Value::map();
  const std::string_view rule = LinkCatalog::built_in_name(deviation.traits().written_as);
  if (deviation.of_connections()) return {rule, options};
  if (deviation.by == Duration::zero())
    return {LinkCatalog::built_in_name(deviation.percent < 100 ? "loss" : "partition"), options};

  const auto with = [&](const char* key) {
    options.set(key, Value::scalar(text(deviation.by)));
    return std::pair(rule, options);
  };
  if (deviation.act == Deviation::Act::reorder) return with("spread");
  if (deviation.act != Deviation::Act::duplicate) return with("by");
  options.set("copies", Value::scalar("2"));
  return with("within");
}

Value as_faults(const Schedule& schedule, const Scenario& scenario, bool layered) {
  const Roster& roster = scenario.roster;
  Value faults = Value::list();
  std::map<AgentId, Value> twins;
  for (const Deviation& deviation : schedule) {
    switch (deviation.traits().scope) {
      case ActScope::link: faults.items.push_back(link_fault(deviation, roster)); break;
      case ActScope::connection: faults.items.push_back(connection_reset(deviation, roster)); break;
      case ActScope::stream: faults.items.push_back(stream_fault(deviation, roster)); break;
      case ActScope::stop:
      case ActScope::disk: faults.items.push_back(timed_fault(deviation, scenario)); break;
      case ActScope::clock: add_clock_errors(deviation, scenario, faults); break;
      case ActScope::seed: break;
      case ActScope::byzantine:
        if (deviation.act == Deviation::Act::collude) {
          faults.items.push_back(collusion(deviation, roster));
        } else {
          add_to_twin(deviation, roster, layered, twins[deviation.agent]);
        }
    }
  }

  for (auto& [id, entry] : twins) faults.items.push_back(std::move(entry));
  return faults;
}

}  // namespace conclave
