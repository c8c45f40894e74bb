// `faults`: which agents misbehave, and how.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "core/faults/fault_traits.hpp"
#include "core/leader_order.hpp"
#include "core/text/join_text.hpp"
#include "host/stop.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/faults/fault_count.hpp"
#include "simulator/scenario/faults/fault_period.hpp"
#include "simulator/scenario/faults/leaders.hpp"
#include "simulator/scenario/faults/link_faults.hpp"
#include "simulator/scenario/faults/other_faults.hpp"
#include "simulator/scenario/faults/switched_off.hpp"
#include "simulator/scenario/groups/disk_settings.hpp"
#include "simulator/scenario/groups/selection.hpp"
#include "simulator/scenario/groups/stake_selection.hpp"
#include "simulator/scenario/schema/component_hint.hpp"
#include "simulator/scenario/schema/example_inputs.hpp"

namespace conclave {

namespace {

/// What an earlier entry has said of which agents.
struct Claim {
  std::string behaviour;  ///< empty if it conflicts with no other
  TimeWindow window;
  std::optional<Moment> when;
  std::vector<AgentRange> agents;
  Location at;
  std::size_t position;  ///< The position of its entry in `faults`, as they are written.

  /// An entry that comes from the command line has no line.
  std::string place() const {
    if (at.line == 0) return fmt::format("`faults[{}]`", position);
    return fmt::format("line {}", at.line % OtherFiles::kLinesMax);
  }
};
using Claims = std::vector<Claim>;

/// The first agent in both, if there is one. Ranges are ascending.
std::optional<AgentId> in_both(const std::vector<AgentRange>& some, const std::vector<AgentRange>& others) {
  for (const AgentRange a : some) {
    for (const AgentRange b : others) {
      const std::uint32_t first = std::max(index(a.first), index(b.first));
      if (a.contains(agent(first)) && b.contains(agent(first))) return agent(first);
    }
  }
  return std::nullopt;
}

/// The moment that a behaviour is tied to, if it knows such a thing.
std::optional<Moment> moment_of(const BehaviourCatalog::Chosen& behaviour) {
  const Value* when = behaviour.options.find("when");
  Diagnostics none;  // it has been judged
  return when && when->is_map() ? ParamType<Moment>::read(*when, none) : std::nullopt;
}

std::string span(const TimeWindow& window) {
  const std::string from = text(window.from.time_since_epoch());
  return window.until == kNever ? "from " + from
                                : fmt::format("from {} until {}", from, text(window.until - kStartOfRun));
}

/// An agent can have several behaviours, but no two of a kind at one time. Stops combine with each other
/// (host/process.hpp).
bool claim(Claim&& wanted, Claims& claims, Draft& draft) {
  for (const Claim& earlier : claims) {
    if (earlier.behaviour != wanted.behaviour || is_stop(wanted.behaviour)) continue;
    const std::optional<AgentId> both = in_both(wanted.agents, earlier.agents);
    if (!both || !earlier.window.overlaps(wanted.window)) continue;
    if (earlier.when && wanted.when && !earlier.when->overlaps(*wanted.when)) continue;

    const std::string name = draft.scenario.roster.name(*both);
    draft.diagnostics.error(wanted.at,
                            fmt::format("{} is `{}` already {}", name, wanted.behaviour, span(earlier.window)),
                            earlier.place() + " says so");
    return false;
  }
  claims.push_back(std::move(wanted));
  return true;
}

/// A window must begin before it is over, and before the run is.
bool check_window(const TimeWindow& window, const Value& entry, Draft& draft) {
  if (window.from == kNever) return false;  // it says not when, which it reports itself
  const Duration stop_at = draft.section.stop_at;
  const auto place = [&](std::string_view key, std::string_view other) {
    return place_of(entry, entry.find(key) ? key : other);
  };
  if (window.until <= window.from) {
    draft.diagnostics.error(place("until", "from"),
                            fmt::format("over at {}, before it begins at {}", text(window.until - kStartOfRun),
                                        text(window.from - kStartOfRun)));
    return false;
  }
  if (stop_at > Duration::zero() && window.from - kStartOfRun >= stop_at) {
    draft.diagnostics.error(place("from", "at"), fmt::format("begins at {}, when the run is over at {}",
                                                             text(window.from - kStartOfRun), text(stop_at)));
    return false;
  }
  return true;
}

/// Layers and behaviours of an agent share the numbers that keep their timers apart.
bool check_height(const std::vector<AgentRange>& chosen, const Claims& claims, Location at, Draft& draft) {
  std::size_t layers = 0;
  for (const GroupSection& group : draft.scenario.groups)
    layers = std::max(layers, group.layers.size() + (group.disk ? 1 : 0) + (draft.section.messages ? 1 : 0) +
                                  (group.execution || group.per_agent ? 1 : 0));
  std::size_t behaviours = 0;
  for (const Claim& claim : claims) behaviours += in_both(claim.agents, chosen).has_value();
  if (layers + behaviours <= kLayersMax) return true;
  draft.diagnostics.error(at, "these agents have too many behaviours",
                          fmt::format("expected at most {} with the layers of the stack", kLayersMax));
  return false;
}

/// What a behaviour must know is asked once for each group that it appears in.
std::vector<AgentId> first_of_each_group(const std::vector<AgentRange>& chosen, const Roster& roster) {
  std::vector<AgentId> firsts;
  for (const Group& group : roster.groups()) {
    for (const AgentRange range : chosen) {
      const std::uint32_t first = std::max(index(range.first), index(group.agents.first));
      const std::uint32_t end =
          std::min(index(range.first) + range.count, index(group.agents.first) + group.agents.count);
      if (first >= end) continue;
      firsts.push_back(agent(first));
      break;
    }
  }
  return firsts;
}

void require_disks(const Value& behaviour, const std::vector<AgentRange>& chosen, Draft& draft) {
  const Roster& roster = draft.scenario.roster;
  for (const AgentId id : first_of_each_group(chosen, roster))
    for (const GroupSection& group : draft.scenario.groups)
      if (group.name == roster.group_of(id).name)
        check_disk_fault(behaviour.text, group, behaviour.at, draft.diagnostics);
}

/// True for a fault about proposals where nobody knows before the run who will make them: it is for whoever is elected.
bool finds_elected(const std::optional<Moment>& moment, AgentId id, const Draft& draft) {
  if (!moment || moment->role != MessageRole::proposal) return false;
  const Group& agents = draft.scenario.roster.group_of(id);
  for (const GroupSection& group : draft.scenario.groups)
    if (group.name == agents.name)
      return find_component(ProtocolKind::kName, agents.protocol)->crash_faults_only &&
             !leader_order(group.protocol.name, group.protocol.options, agents);
  return false;
}

/// Adds the chosen agents to the fault, and marks them as faulty or as suspects.
void assign_fault(const std::vector<AgentRange>& chosen, const std::optional<Moment>& moment, BehaviourFault& fault,
                  Draft& draft) {
  const FaultClass fault_class = fault_class_of(fault.behaviour.name);
  for (const AgentRange range : chosen) {
    const bool may_be_found = range.count > 0 && (fault.leader_only || (fault.behaviour.silences && moment) ||
                                                  finds_elected(moment, range.first, draft));
    for (const AgentId id : range) {
      fault.agents.push_back(id);
      Roster& roster = draft.scenario.roster;
      roster.plan_fault(id, {fault.behaviour.name, fault.behaviour.window});
      if (stays_honest(fault.behaviour, id, draft.scenario)) continue;
      if (may_be_found) {
        draft.scenario.suspects.insert(id);
        fault.has_suspects = true;
      } else {
        roster.mark(id, fault_class);
      }
    }
  }
}

/// Clock faults combine, because rates multiply and steps add up. So do the faults of a disk. The period of a fault
/// with `after` is not known before the run.
bool may_overlap(const BehaviourCatalog::Chosen& behaviour) {
  const BenignFault kind = benign_fault(behaviour.name);
  const Value* after = behaviour.options.find("after");
  return kind == BenignFault::clock || kind == BenignFault::isolation || controls_disk(behaviour) ||
         kind == BenignFault::segments || (kind != BenignFault::undeclared && after && after->is_map());
}

/// A behaviour sees a broadcast as one message, so it cannot count the messages of a link.
void refuse_link_counts(const Value& options, Diagnostics& diagnostics) {
  for (const Value& item : options.items) refuse_link_counts(item, diagnostics);
  for (const Value::Entry& option : options.entries) {
    if (option.key == "nth_on_link")
      diagnostics.error(option.at, "only a link fault can have `nth_on_link`", "expected `nth`");
    if (option.key != "fields") refuse_link_counts(option.value, diagnostics);
  }
}

/// Like a link rule that loses messages, an isolation ends when the network heals.
void end_at_healing(const std::string& behaviour, Value& options, Draft& draft) {
  const Duration heal = draft.section.heal_at;
  if (benign_fault(behaviour) != BenignFault::isolation || heal == Duration::zero()) return;
  if (!options.find("until")) options.set("until", Value::scalar(text(heal), false, options.at));
  Diagnostics reported_later;
  const std::optional<Duration> until = ParamType<Duration>::read(*options.find("until"), reported_later);
  if (until > heal)
    draft.diagnostics.error(place_of(options, "until"),
                            fmt::format("loses messages until {}, but the network delivers from {} on (`heal_at`)",
                                        text(*until), text(heal)));
}

/// True if the behaviour is left out. One that a protocol step begins keeps a length of zero, and ends at once.
bool leave_out_if_off(const BehaviourCatalog::Chosen& behaviour, bool lasts_zero, Diagnostics& diagnostics) {
  const TimeWindow window = behaviour.window;
  if (!is_switched_off(behaviour) && !(lasts_zero && window.until - window.from <= Duration(1))) return false;
  if (benign_fault(behaviour.name) == BenignFault::restart)
    diagnostics.note(kNoEffect,
                     fmt::format("a downtime of zero switches `{}` off; for an immediate restart, give it a short one "
                                 "such as `1ms`",
                                 behaviour.name),
                     {{"option", "faults." + behaviour.name}});
  return true;
}

void add_link_fault(const Value& entry, bool lasts_zero, Draft& draft, Value& all_resolved) {
  std::optional<Value> resolved = read_link_fault(entry, draft);
  if (!resolved) return;
  if (lasts_zero && !draft.scenario.link_faults.back().rule.options.find("lasts"))
    draft.scenario.link_faults.pop_back();
  else
    all_resolved.items.push_back(std::move(*resolved));
}

/// There are too many behaviours to list, so without a near name it lists those that suit the scenario's stacks.
std::string unknown_behaviour_hint(const std::string& wanted, const Value& document) {
  if (LinkCatalog::has(wanted)) return fmt::format("`{0}` is about links: write `link: {0}`", wanted);
  std::string hint = component_hint(BehaviourKind::kName, wanted, BehaviourCatalog::names());
  if (!nearest(wanted, BehaviourCatalog::names()).empty()) return hint;

  const std::set<std::string> families = families_in_use(document);
  std::vector<std::string_view> suitable;
  for (const ComponentInfo& component : all_components())
    if (component.kind == BehaviourKind::kName && families.contains(std::string(component.family)))
      suitable.push_back(component.name);
  return fmt::format("{}\nthese suit the scenario's protocols: {}", hint, join_text(suitable, ", "));
}

/// `lasts_zero` is has_zero_length() of the entry as it was written.
void read_fault(const Value& entry, std::size_t position, bool lasts_zero, Claims& claims, Draft& draft,
                Value& all_resolved) {
  if (!entry.is_map())
    return params_detail::wrong_type(
        entry, "a fault, such as `{ behaviour: silent, agents: replica }` or `{ link: loss, probability: 1% }`",
        draft.diagnostics);
  if (entry.find("link")) return add_link_fault(entry, lasts_zero, draft, all_resolved);
  Value keys, options;
  split(entry, keys_without_count(FaultSection::params()), keys, options);
  const std::size_t errors_before = draft.diagnostics.count();
  FaultSection section;
  FaultSection::params().read(keys, &section, draft.diagnostics);
  if (!keys.find("behaviour")) return;  // which selections are valid depends on the kind of fault
  const std::optional<Value> leaders = group_of_timed_leader(entry);
  const std::vector<AgentRange> chosen =
      select_agents(leaders ? *leaders : section.agents.written, draft.scenario.roster, draft.diagnostics);
  const Value* named = keys.find("behaviour");
  if (!named || !named->is_scalar()) return;
  if (!BehaviourCatalog::has(section.behaviour))
    return draft.diagnostics.error(named->at, fmt::format("unknown behaviour `{}`", section.behaviour),
                                   unknown_behaviour_hint(section.behaviour, draft.document));

  const auto check = [&draft, firsts = first_of_each_group(chosen, draft.scenario.roster)](const auto& judge) {
    const Roster& roster = draft.scenario.roster;
    for (const AgentId id : firsts) judge(Deployment{roster, roster.group_of(id), id}, draft.diagnostics);
  };
  reject_unknown_keys<BehaviourCatalog>(*find_component(BehaviourKind::kName, section.behaviour),
                                        FaultSection::params().names(), options, draft.diagnostics);
  refuse_link_counts(options, draft.diagnostics);
  end_at_healing(section.behaviour, options, draft);
  BehaviourFault fault;
  fault.behaviour = configure<BehaviourCatalog>(draft, section.behaviour, &options, entry.at, check);
  if (controls_disk(fault.behaviour) && !only_kills(section.behaviour)) require_disks(*named, chosen, draft);
  if (draft.diagnostics.count() > errors_before) return;
  if (leave_out_if_off(fault.behaviour, lasts_zero, draft.diagnostics)) return;
  if (!check_window(fault.behaviour.window, entry, draft)) return;
  const Location at = place_of(entry, "agents");
  const std::optional<Moment> moment = moment_of(fault.behaviour);
  fault.leader_only = leaders && !chosen.empty() && chosen.front().count > 0;
  if (leaders && fault.behaviour.window.from == kStartOfRun) return report_leader_before_run(at, draft.diagnostics);
  // The leader is not known yet, so its fault conflicts with no other one. It only counts as a layer.
  const bool combines = leaders || may_overlap(fault.behaviour);
  if (combines) claims.push_back({{}, {}, {}, chosen, at, position});
  if (!combines && !claim({section.behaviour, fault.behaviour.window, moment, chosen, at, position}, claims, draft))
    return;
  if (!check_height(chosen, claims, at, draft)) return;
  assign_fault(chosen, moment, fault, draft);
  fault.written = summary_of_names(section.agents.written).value_or(params_detail::inline_text(section.agents.written));

  Value resolved = FaultSection::params().write(&section);
  for (const Value::Entry& option : fault.behaviour.options.entries) resolved.set(option.key, option.value);
  all_resolved.items.push_back(std::move(resolved));
  draft.scenario.faults.push_back(std::move(fault));
}

/// The resolved entry names the sampled agents, and keeps `count`. That samples all of them again, and tells the run of
/// a stored scenario too that the seed has chosen them.
void mark_as_sampled(Value& resolved) {
  const Value* agents = resolved.find("agents");
  if (!agents || agents->items.empty() || std::ranges::any_of(agents->items, is_leader_term)) return;
  resolved.set("count", Value::scalar(std::to_string(agents->items.size())));
}

}  // namespace

bool stays_honest(const BehaviourCatalog::Chosen& behaviour, AgentId id, const Scenario& scenario) {
  const Group& group = scenario.roster.group_of(id);
  const BenignFault kind = benign_fault(behaviour.name);
  if (kind == BenignFault::clock || kind == BenignFault::isolation || kind == BenignFault::segments) return true;
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
  const bool has_disk = std::ranges::any_of(
      scenario.groups, [&](const GroupSection& each) { return each.name == group.name && each.disk; });
  const bool keeps_state = restart_state(behaviour) == RestartState::kept || (controls_disk(behaviour) && has_disk);
  return keeps_state && protocol && protocol->family == "consensus";
}

void read_faults(Draft& draft) {
  Claims claims;
  VictimSampler victims(draft);
  Value all_resolved = Value::list();
  for (std::size_t position = 0; position < draft.section.faults.written.items.size(); position++) {
    const Value& written = draft.section.faults.written.items[position];
    std::optional<Value> fault = with_stake_selections(with_declared_period(written, draft.diagnostics), draft);
    const bool is_sampled = fault && has_agent_count(*fault);
    if (fault) fault = victims.with_victims(*fault);
    if (!fault) continue;

    const std::size_t first_resolved = all_resolved.items.size();
    for (const Value& entry : spread_over_leaders(*fault, position, draft))
      if (const std::optional<Value> named = with_rest_beside_leaders(entry, draft))
        read_fault(*named, position, has_zero_length(written), claims, draft, all_resolved);
    if (is_sampled && all_resolved.items.size() == first_resolved + 1) mark_as_sampled(all_resolved.items.back());
  }
  draft.scenario.fault_wholes.clear();
  std::size_t behaviours = 0, links = 0;
  for (Value& entry : all_resolved.items) {
    const auto position = static_cast<std::uint32_t>(draft.scenario.fault_wholes.size());
    (entry.find("behaviour") ? draft.scenario.faults.at(behaviours++).entry
                             : draft.scenario.link_faults.at(links++).entry) = position;
    const Value* whole = entry.find(kPartOfKey);
    draft.scenario.fault_wholes.push_back(whole ? whole->text : "");
    std::erase_if(entry.entries, [](const Value::Entry& key) { return key.key == kPartOfKey; });
  }
  draft.section.faults.written = std::move(all_resolved);
}

std::optional<Scenario> with_other_faults(const Scenario& scenario, std::vector<Value> faults) {
  const Value document = Value::map();
  OtherFiles files(scenario.file.parent_path());
  Diagnostics diagnostics;
  Draft draft{.document = document,
              .files = files,
              .diagnostics = diagnostics,
              .section = {},
              .scenario = scenario,
              .roster_complete = true,
              .checks_of_components = {}};
  draft.section.seed = scenario.seed;
  draft.section.network = scenario.network;
  draft.section.heal_at = scenario.heal_at;
  draft.section.stop_at = scenario.stop_at;
  for (std::uint32_t i = 0; i < faults.size(); i++) faults[i].at = {i + 1, 1};
  draft.section.faults.written = Value::list(std::move(faults));
  draft.scenario.faults.clear();
  draft.scenario.link_faults.clear();
  draft.scenario.suspects.clear();
  draft.scenario.roster.clear_faults();
  read_faults(draft);
  for (const auto& check : draft.checks_of_components) check();
  if (!diagnostics.empty()) return std::nullopt;
  return std::move(draft.scenario);
}

}  // namespace conclave
