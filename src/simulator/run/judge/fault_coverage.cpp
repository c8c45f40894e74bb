#include "simulator/run/judge/fault_coverage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string_view>

#include "core/component.hpp"
#include "core/diagnostics.hpp"
#include "core/faults/fault_events.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/faults/moment.hpp"
#include "core/groups/group_stack.hpp"
#include "core/hosting/host_sockets.hpp"
#include "core/link_rule.hpp"
#include "core/meaning.hpp"
#include "core/messages/bundled_messages.hpp"
#include "core/messages/message_steps.hpp"
#include "core/record.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/run_logs.hpp"
#include "simulator/run/judge/fault_origin.hpp"
#include "simulator/run/judge/found_leaders.hpp"
#include "simulator/run/judge/spared_faults.hpp"
#include "simulator/scenario/expectations/failing_warnings.hpp"
#include "simulator/scenario/faults/link_leaders.hpp"

namespace conclave {

namespace {

constexpr const char* kDeliveriesKey = "affected_deliveries";

using SentKinds = std::map<std::string_view, std::uint64_t>;

MessageRole role_of(std::string_view kind) {
  const RecordType* type = find_record_type(kind);
  return type ? type->make(nullptr)->meaning().role : MessageRole::none;
}

/// Returns the sent kind that has the role of this kind, or else a similar name. It is empty if there is none.
std::string counterpart(const std::string& kind, const SentKinds& sent) {
  std::vector<std::string> names, alike;
  const MessageRole role = role_of(kind);
  for (const auto& [name, count] : sent) {
    names.emplace_back(name);
    if (role != MessageRole::none && role_of(name) == role) alike.emplace_back(name);
  }
  return alike.size() == 1 ? alike.front() : nearest(kind, alike.empty() ? names : alike);
}

/// Names the kinds of a fault if no agent has sent any of them, and otherwise returns an empty text.
std::string unsent_kinds_text(const std::vector<std::string>& kinds, const SentKinds& sent) {
  // The kinds inside envelopes and bundles are not counted, so any of them may have been sent.
  const auto carries_others = [](const auto& kind) {
    const RecordType& type = *find_record_type(kind.first);
    return type.enclosed || is_bundle(type);
  };
  if (std::ranges::any_of(sent, carries_others)) return {};

  std::string why;
  bool suggested = false;
  for (const std::string& kind : kinds) {
    if (sent.contains(kind)) return {};
    const std::string other = counterpart(kind, sent);
    suggested = suggested || !other.empty();
    why += fmt::format("{}no agent sent `{}`{}", why.empty() ? "" : ", ", kind,
                       other.empty() ? "" : fmt::format(" (here that is `{}`)", other));
  }

  if (why.empty() || suggested) return why;

  std::string spoken;
  for (const auto& [name, count] : sent) spoken += fmt::format("{}`{}`", spoken.empty() ? "" : ", ", name);
  return why + "; kinds sent: " + spoken;
}

void collect_phases(const Value& value, std::set<std::string>& phases) {
  for (const Value& item : value.items) collect_phases(item, phases);
  for (const Value::Entry& entry : value.entries) {
    const Value* phase = entry.key == "when" && entry.value.is_map() ? entry.value.find("phase") : nullptr;
    if (phase) phases.insert(phase->text);
    collect_phases(entry.value, phases);
  }
}

/// A slowed step is reported when it ends. Other behaviours report an effect at once.
Duration report_delay(const BehaviourCatalog::Chosen& behaviour) {
  if (benign_fault(behaviour.name) != BenignFault::slowness) return {};
  return option_in<Duration>(&behaviour.options, "by").value_or(Duration());
}

/// Nothing shows a slowed step that is longer than the rest of the run.
bool slows_beyond(const BehaviourCatalog::Chosen& behaviour, Time end) {
  return behaviour.window.from <= end && behaviour.window.from + report_delay(behaviour) > end;
}

/// TCP's receiver discards a duplicate.
bool only_duplicates_under_tcp(const LinkFault& fault, const Scenario& scenario) {
  if (!scenario.network.tcp()) return false;
  const std::unique_ptr<const LinkRule> rule = fault.rule.make({scenario.roster, Stream(0, "check")});
  return rule->doubles() && !rule->loses();
}

bool resets_without_streams(const LinkFault& fault, const Scenario& scenario) {
  const std::unique_ptr<const LinkRule> rule = fault.rule.make({scenario.roster, Stream(0, "check")});
  return scenario.python.empty() && dynamic_cast<const StreamResetRule*>(rule.get()) != nullptr;
}

std::optional<Sparing> spared_by_roles(const FaultCandidates& candidates, std::uint32_t entry) {
  const CandidateCounts rivals = candidates.of(entry_with_rivals(entry));
  if (rivals.during + rivals.after == 0) return std::nullopt;
  return Sparing{"chance", "with this seed, only other agents of the group had messages that it applies to"};
}

/// True for a proposal or a vote in a phase that no sent kind has. No fault makes a protocol send those of another one.
bool is_of_other_protocol(const std::string& kind, const SentKinds& sent) {
  const RecordType* type = find_record_type(kind);
  if (!type) return false;

  const RecordPtr blank = type->make(nullptr);
  const Meaning meaning = blank->meaning();
  const bool is_usual_step = meaning.role == MessageRole::proposal || meaning.role == MessageRole::vote;
  return is_usual_step && !meaning.phase.empty() && std::ranges::none_of(sent, [&meaning](const auto& other) {
           return find_record_type(other.first)->make(nullptr)->meaning().phase == meaning.phase;
         });
}

/// Covers messages that only a fault provokes, such as a view change. `unsent` is the result of unsent_kinds_text().
std::optional<Sparing> spared_by_others(const std::string& unsent, const std::vector<std::string>& kinds,
                                        const SentKinds& sent) {
  const auto is_foreign = [&sent](const std::string& kind) { return is_of_other_protocol(kind, sent); };
  if (!unsent.empty() && std::ranges::all_of(kinds, is_foreign)) return std::nullopt;
  return Sparing{"chance", "with this seed, the other faults provoked no message that it applies to" +
                               (unsent.empty() ? "" : "; " + unsent)};
}

/// The text is empty unless `nth` is out of reach.
std::string distant_ordinal_text(const CandidateCounts& candidates) {
  // The count has stopped if a candidate came after the fault's period.
  if (candidates.during == 0 || candidates.after > 0 || !candidates.is_far_from_first_ordinal()) return {};
  return fmt::format("it waits for message number {}, and no agent had more than {}", candidates.first_ordinal,
                     candidates.most_of_one_agent);
}

std::uint64_t affected_messages(const FaultInjected& fault) {
  // These effects count the numbers that they have changed in one message.
  constexpr std::string_view kWithinMessage[] = {"left out numbers", "inflated clocks", "forged dependencies"};
  if (fault.message.empty()) return 0;
  if (std::ranges::count(kWithinMessage, fault.what) > 0) return 1;
  return std::min(fault.count, fault.changed_copies.value_or(fault.count));
}

bool was_led(AgentRange group, const RunResult& result) {
  return std::ranges::count(result.led_groups, group) > 0;
}

LeaderlessRun leaderless_run(const Group& group, const std::vector<FaultOnset>& onsets, const RunResult& result) {
  LeaderlessRun run{.was_led = was_led(group.agents, result)};
  if (!onsets.empty()) run.first_fault = onsets.front().time;

  const std::vector<bool>& has_drawn = logs_of(result.end).has_drawn;
  for (const AgentId id : group.agents) run.has_drawn |= index(id) < has_drawn.size() && has_drawn[index(id)];
  return run;
}

std::string no_leader_text(const Group& group, Time at, const RunResult& result) {
  std::string text = "there was no leader at " + rounded(at - kStartOfRun);
  if (was_led(group.agents, result)) return text;
  if (find_component(ProtocolKind::kName, group.protocol)->built_in) return text + ", or at any other time";
  return fmt::format(
      "{}, or at any other time; `{}` must name its leader in the event `view_entered`, or give the leader's messages "
      "the role `proposal` and a view",
      text, group.protocol);
}

std::string due_after_end(Time due, Time end) {
  return fmt::format("it was due at {}, and the run ended at {}", rounded(due - kStartOfRun),
                     rounded(end - kStartOfRun));
}

/// `failure` says why the fault could not act, and is used unless it was spared.
Advisory idle_fault_warning(Advisory warning, const std::string& failure, const std::optional<Sparing>& sparing,
                            const CandidateCounts& candidates) {
  warning.text += " never triggered: " + (sparing ? sparing->text : failure);
  if (!sparing) return warning;

  warning.values.emplace_back(kSparedBy, sparing->cause);
  if (candidates.is_complete) warning.values.emplace_back("candidates", candidates.during);
  return warning;
}

}  // namespace

Advisory never_began_warning(std::string_view option, std::string_view what, Time due, Time end) {
  return {"never_began",
          fmt::format("{} never began: {}", what, due_after_end(due, end)),
          {{"option", option}, {"due_ns", due}, {"end_ns", end}}};
}

FaultCoverage::FaultCoverage(const Scenario& scenario, const ResultDetail& detail, const Placement& placement,
                             RunOptions& options)
    : scenario_(scenario),
      candidates_(scenario, placement, options),
      counts_deliveries_(detail.asks_for(kDeliveriesKey)),
      first_reports_(scenario.fault_wholes.size()),
      counts_(first_reports_.size()) {
  if (const Value* faults = scenario.resolved.find("faults")) collect_phases(*faults, named_phases_);
}

EventKinds FaultCoverage::interests() const {
  return EventKinds{EventKind::emitted, EventKind::dropped} |
         (named_phases_.empty() ? EventKinds{} : EventKinds{EventKind::sent}) |
         (counts_deliveries_ ? EventKinds{EventKind::delivered} : EventKinds{});
}

Advisories FaultCoverage::unknown_phases() const {
  Advisories found;
  const std::vector<std::string> sent(sent_phases_.begin(), sent_phases_.end());
  for (const std::string& phase : named_phases_) {
    Moment moment;
    moment.phase = phase;
    if (sent.empty() ||
        std::ranges::any_of(sent, [&](const std::string& one) { return moment.covers({.phase = one}); }))
      continue;

    const std::string near = nearest(phase, sent);
    const std::string problem =
        fmt::format("a fault names the phase `{}`, which no message had: {}", phase, suggestion(phase, sent));
    const NamedValues values{{"option", "faults.when.phase"}, {"name", phase}, {"nearest", near}};
    if (near.empty() || has_generated_faults(scenario_)) {
      found.note("unknown_name", problem, values);
    } else {
      found.warn("unknown_name", problem, values);
    }
  }
  return found;
}

bool FaultCoverage::reads_record(const RecordType& kind) const {
  return is_kind_among<FaultInjected>(kind);
}

void FaultCoverage::observe(const Event& event) {
  if (event.kind == EventKind::sent) {
    add_phases_of(*event.record, sent_phases_);
    return;
  }

  const FaultInjected* fault = event.kind == EventKind::emitted ? event.record->as<FaultInjected>() : nullptr;
  for (const std::size_t entry : event.faults) {
    if (fault) first_reports_.at(entry).try_emplace(event.agent, event.time);
    counts_.at(entry).messages += fault ? affected_messages(*fault) : event.kind == EventKind::dropped;
    counts_.at(entry).crashes += fault && effect_of(fault->what) == FaultEffect::crashed;
    counts_.at(entry).deliveries += event.kind == EventKind::delivered;
  }
}

nlohmann::ordered_json FaultCoverage::counts_value(const RunResult& result) const {
  auto all = nlohmann::ordered_json::array();
  for (const WholeFault& whole : whole_faults(result)) {
    if (whole.first.type == ListedFault::Type::outage) continue;
    all.push_back({{"entry", whole.first.entry},
                   {"messages", whole.counts.messages},
                   {"crashes", whole.counts.crashes},
                   {kDeliveriesKey, nullptr}});
    if (counts_deliveries_) all.back()[kDeliveriesKey] = whole.counts.deliveries;
    if (!whole.leaders.empty()) all.back()["leaders"] = whole.leaders;
  }
  return all;
}

std::map<AgentId, Time> FaultCoverage::first_effects(const BehaviourFault& fault, const RunResult& result) const {
  std::map<AgentId, Time> effects;
  for (const auto& [agent, reported] : first_reports_.at(fault.entry)) {
    const auto watched = result.first_changes.find({fault.entry, agent});
    const Time changed = watched == result.first_changes.end() ? kStartOfRun : watched->second;
    if (changed == kNever) continue;
    effects.emplace(agent, std::max({reported - report_delay(fault.behaviour), changed, fault.behaviour.window.from}));
  }
  if (!is_own_behaviour(fault.behaviour)) return effects;

  for (const AgentId agent : fault.agents) {
    const auto watched = result.first_changes.find({fault.entry, agent});
    if (watched != result.first_changes.end() && watched->second != kNever)
      effects.try_emplace(agent, std::max(watched->second, fault.behaviour.window.from));
  }
  return effects;
}

bool FaultCoverage::has_stopped_before(AgentId agent, Time time, const RunResult& result) const {
  for (const BehaviourFault& fault : scenario_.faults) {
    if (benign_fault(fault.behaviour.name) != BenignFault::stop) continue;
    const std::map<AgentId, Time> stops = first_effects(fault, result);
    if (const auto stop = stops.find(agent); stop != stops.end() && stop->second < time) return true;
  }
  return false;
}

bool FaultCoverage::selects_only_stopped_leaders(const LinkFault& fault, const RunResult& result) const {
  if (!result.leaders_found.contains(fault.entry)) return false;

  LinkFault among_living = fault;
  bool has_stopped_leader = false;
  for (const auto& [entry, leader] : result.leaders_found) {
    if (entry != fault.entry) continue;
    const bool has_stopped = has_stopped_before(leader, fault.from, result);
    name_leader(among_living, scenario_.roster.group_of(leader).agents, has_stopped ? kNobody : leader);
    has_stopped_leader = has_stopped_leader || has_stopped;
  }
  return has_stopped_leader && selects_no_link(among_living);
}

std::vector<FaultOnset> FaultCoverage::onsets(const RunResult& result) const {
  std::vector<FaultOnset> all;
  const auto add = [&](Time time, AgentId agent, Time until) {
    if (time <= result.end.at) all.push_back({time, agent, until > Time(scenario_.stop_at), until});
  };

  for (const BehaviourFault& fault : scenario_.faults) {
    const TimeWindow window = fault.behaviour.window;
    for (const auto& [agent, time] : first_effects(fault, result)) add(time, agent, window.until);
    if (slows_beyond(fault.behaviour, result.end.at))
      for (const AgentId agent : fault.agents) add(window.from, agent, window.until);
  }

  for (std::size_t i = 0; i < scenario_.link_faults.size(); i++)
    for (const Time time : result.first_link_effects.at(i)) add(time, kNobody, scenario_.link_faults[i].until);
  for (const OutageSection& outage : scenario_.outages)
    add(Time(outage.at), kNobody, outage.until ? Time(*outage.until) : kNever);

  std::ranges::stable_sort(all, {}, &FaultOnset::time);
  return all;
}

std::vector<FaultCoverage::WholeFault> FaultCoverage::whole_faults(const RunResult& result) const {
  const auto has_triggered = [&](const ListedFault& fault, std::size_t i) -> bool {
    if (fault.type == ListedFault::Type::outage) return fault.window.from <= result.end.at;
    if (fault.type == ListedFault::Type::link)
      return !result.first_link_effects.at(i).empty() &&
             !selects_only_stopped_leaders(scenario_.link_faults[i], result);
    // A second instance can be noticed before its period, because it sends messages to its own agent.
    return !first_effects(scenario_.faults[i], result).empty() &&
           result.last_event >= scenario_.faults[i].behaviour.window.from;
  };

  std::vector<WholeFault> wholes;
  std::map<ListedFault::Type, std::size_t> counts;
  std::size_t entry = 0;  // Outages follow the entries of `faults`.
  for (ListedFault& fault : list_faults(scenario_.resolved)) {
    const std::size_t position = counts[fault.type]++;
    const bool triggered = has_triggered(fault, position);
    const std::string name = entry < counts_.size() ? scenario_.fault_wholes[entry] : "";
    const std::vector<std::string> leaders =
        found_leader_names(static_cast<std::uint32_t>(entry), result, scenario_.roster);
    const CandidateCounts candidates = candidates_.of(static_cast<std::uint32_t>(entry));
    const Counts own = entry < counts_.size() ? counts_[entry++] : Counts();

    auto whole = name.empty() ? wholes.end() : std::ranges::find(wholes, name, &WholeFault::name);
    if (whole == wholes.end()) whole = wholes.insert(whole, {std::move(fault), position, name, false});
    whole->triggered |= triggered;
    whole->counts.messages += own.messages;
    whole->counts.crashes += own.crashes;
    whole->counts.deliveries += own.deliveries;
    whole->candidates.add(candidates);
    whole->leaders.insert(whole->leaders.end(), leaders.begin(), leaders.end());
  }

  std::size_t samples = scenario_.drawn.size();  // they are the last entries of `faults`
  for (auto whole = wholes.rbegin(); whole != wholes.rend() && samples > 0; ++whole) {
    whole->sampled = whole->first.type != ListedFault::Type::outage;
    if (whole->sampled) samples--;
  }
  return wholes;
}

Time FaultCoverage::first_effect(const WholeFault& whole, const RunResult& result) const {
  if (whole.first.type == ListedFault::Type::outage) return whole.first.window.from;
  if (whole.first.type == ListedFault::Type::link)
    return std::ranges::min(result.first_link_effects.at(whole.position));

  Time first = kNever;
  for (const auto& [agent, time] : first_effects(scenario_.faults[whole.position], result))
    first = std::min(first, time);
  return first;
}

bool FaultCoverage::loses_state(const WholeFault& whole) const {
  return whole.first.type == ListedFault::Type::behaviour &&
         restart_state(scenario_.faults[whole.position].behaviour) == RestartState::lost;
}

/// The loader gives this probability to a link fault that is switched off. A user's behaviour can state it.
bool FaultCoverage::has_zero_probability(const WholeFault& whole) const {
  if (whole.first.type == ListedFault::Type::behaviour)
    return option_in<Probability>(&scenario_.faults[whole.position].behaviour.options, "probability") == Probability();
  return whole.first.type == ListedFault::Type::link &&
         scenario_.link_faults[whole.position].probability == Probability();
}

bool FaultCoverage::disturbs_by_chance(const WholeFault& whole) const {
  if (whole.first.type == ListedFault::Type::outage)
    return whole.triggered && may_offer_by_chance(scenario_, kStartOfRun);
  if (!whole.triggered && whole.candidates.during == 0) return false;
  if (may_offer_by_chance(scenario_, kStartOfRun)) return true;
  return whole.first.type == ListedFault::Type::link ? is_random_fault(scenario_.link_faults[whole.position], scenario_)
                                                     : is_random_fault(scenario_.faults[whole.position], scenario_);
}

std::string FaultCoverage::obstacle_of(const WholeFault& whole, const RunResult& result) const {
  const BehaviourFault& fault = scenario_.faults[whole.position];
  if (const Time due = whole.first.window.from; due > result.end.at) return due_after_end(due, result.end.at);
  if (has_only_crashed_agents(fault, scenario_)) return "its agents had crashed for good before it began";
  if (!first_reports_.at(fault.entry).empty()) return {};

  if (const std::string_view messages = candidates_.absent_role(fault); !messages.empty())
    return fmt::format("no agent of the group sent {}", messages);
  return distant_ordinal_text(whole.candidates);
}

std::string FaultCoverage::link_obstacle_of(const WholeFault& whole, const RunResult& result) const {
  const LinkFault& fault = scenario_.link_faults[whole.position];
  if (fault.from > result.end.at) return due_after_end(fault.from, result.end.at);
  if (resets_without_streams(fault, scenario_)) return "only Python programs have connections; remove the rule";
  if (only_duplicates_under_tcp(fault, scenario_))
    return "with `transport: tcp`, the receiver discards duplicates; remove the rule";
  if (selects_only_stopped_leaders(fault, result))
    return fmt::format("the latest leader at {} was {}, which had crashed", rounded(fault.from - kStartOfRun),
                       join_text(found_leader_names(fault.entry, result, scenario_.roster), " and "));
  return distant_ordinal_text(whole.candidates);
}

Advisory FaultCoverage::idle_behaviour(const WholeFault& whole, bool is_disturbed, const RunResult& result) const {
  const BehaviourFault& fault = scenario_.faults[whole.position];
  std::vector<std::string> kinds;
  if (const Value* named = fault.behaviour.options.find("kinds"))
    for (const Value& kind : named->items) kinds.push_back(kind.text);

  const std::string& selection = whole.name.empty() ? fault.written : whole.name;
  Advisory warning{kIdleBehaviour,
                   fmt::format("`behaviour: {}` of {}", fault.behaviour.name, selection),
                   {{"behaviour", fault.behaviour.name}, {"selection", selection}}};
  if (slows_beyond(fault.behaviour, result.end.at)) {
    warning.text += " outlasts the run: an agent that it slows is stalled until the end; lower `by`";
    warning.values.emplace_back(kSparedBy, "timing");
    return warning;
  }

  const SentKinds sent = result.metrics.sent_by_kind.by_name();
  const bool has_reported = !first_reports_.at(fault.entry).empty();
  std::string why = obstacle_of(whole, result);
  std::optional<Sparing> sparing;
  if (why.empty() && fault.leader_only && !result.leaders_found.contains(fault.entry)) {
    const Time at = fault.behaviour.window.from;
    const Group& group = scenario_.roster.group_of(fault.agents.front());
    why = no_leader_text(group, at, result);
    sparing = sparing_without_leader(group, at, leaderless_run(group, onsets(result), result), scenario_);
  } else if (why.empty()) {
    if (!has_reported) why = unsent_kinds_text(kinds, sent);
    if (why.empty()) sparing = sparing_of(fault, whole.candidates, has_reported, scenario_);
    if (why.empty() && !sparing && whole.candidates.during == 0) sparing = spared_by_roles(candidates_, fault.entry);
    if (!sparing && is_disturbed && selects_by_content(fault.behaviour)) sparing = spared_by_others(why, kinds, sent);
  }

  if (why.empty() && has_reported) why = "its agents did just what they would have done without it";
  if (why.empty())
    why = kinds.empty() ? "nothing that it applies to happened while it was active"
                        : "no such message was sent by these agents while it was active";
  warning = idle_fault_warning(std::move(warning), why, sparing, whole.candidates);
  if (whole.first.window.from <= result.end.at && (!fault.has_suspects || !whole.leaders.empty()) &&
      standing_under(fault.behaviour.name) == Standing::byzantine)
    warning.text += "; its agents still count as Byzantine";
  return warning;
}

Advisory FaultCoverage::idle_link_fault(const WholeFault& whole, bool is_disturbed, const RunResult& result) const {
  const LinkFault& fault = scenario_.link_faults[whole.position];
  std::vector<std::string> kinds;
  kinds.reserve(fault.kinds.size());
  for (const RecordType* kind : fault.kinds) kinds.emplace_back(kind->name);

  const SentKinds sent = result.metrics.sent_by_kind.by_name();
  const std::vector<AgentRange> led_groups = groups_with_unnamed_leader(fault);
  std::string why = link_obstacle_of(whole, result);
  std::optional<Sparing> sparing;
  if (why.empty() && result.leaders_found.count(fault.entry) < led_groups.size()) {
    const std::vector<AgentId> found = found_leaders(fault.entry, result);
    for (const AgentRange members : led_groups) {
      if (std::ranges::any_of(found, [members](AgentId leader) { return members.contains(leader); })) continue;
      const Group& group = scenario_.roster.group_of(members.first);
      why = no_leader_text(group, fault.from, result);
      sparing = sparing_without_leader(group, fault.from, leaderless_run(group, onsets(result), result), scenario_);
      if (!sparing) break;
    }
  } else if (why.empty()) {
    why = unsent_kinds_text(kinds, sent);
    if (why.empty()) sparing = sparing_of(fault, whole.candidates, scenario_);
    if (why.empty() && !sparing && whole.candidates.during == 0) sparing = spared_by_roles(candidates_, fault.entry);
    if (!sparing && is_disturbed && (!kinds.empty() || fault.when)) sparing = spared_by_others(why, kinds, sent);
  }

  const std::string line = fault.line > 0 ? fmt::format(" of line {}", fault.line) : "";
  return idle_fault_warning({kIdleLinkFault,
                             fmt::format("`link: {}`{}", fault.rule.name, line),
                             {{"link", fault.rule.name}, {"line", fault.line}}},
                            why.empty() ? "it selected no message while it was active" : why, sparing,
                            whole.candidates);
}

std::vector<Advisory> FaultCoverage::missed(const RunResult& result) const {
  const std::vector<WholeFault> wholes = whole_faults(result);
  const auto disturbances =
      std::ranges::count_if(wholes, [this](const WholeFault& whole) { return disturbs_by_chance(whole); });

  std::vector<Advisory> behaviours, others;
  for (const WholeFault& whole : wholes) {
    if (whole.triggered || whole.sampled || has_zero_probability(whole)) continue;
    const bool is_disturbed = disturbances > (disturbs_by_chance(whole) ? 1 : 0);
    if (whole.first.type == ListedFault::Type::behaviour)
      behaviours.push_back(idle_behaviour(whole, is_disturbed, result));
    if (whole.first.type == ListedFault::Type::link) others.push_back(idle_link_fault(whole, is_disturbed, result));
    if (const ListedFault& fault = whole.first; fault.type == ListedFault::Type::outage && !result.end.interrupted)
      others.push_back(never_began_warning(fault.entry, "the " + fault.what, fault.window.from, result.end.at));
  }
  behaviours.insert(behaviours.end(), others.begin(), others.end());

  if (has_generated_faults(scenario_))
    for (Advisory& warning : behaviours)
      if (effect_of_warning(warning) != WarningEffect::none) warning.values.emplace_back(kSparedBy, "generator");
  return behaviours;
}

std::uint64_t FaultCoverage::idle_sample_count(const RunResult& result) const {
  std::uint64_t count = 0;
  for (const WholeFault& whole : whole_faults(result))
    count += whole.sampled && !whole.triggered && !has_zero_probability(whole);
  return count;
}

std::vector<TriggeredFault> FaultCoverage::triggered_entries(const RunResult& result) const {
  std::vector<TriggeredFault> entries;
  for (const WholeFault& whole : whole_faults(result))
    if (whole.triggered && whole.name.empty())
      entries.push_back({whole.first, first_effect(whole, result), loses_state(whole)});
  return entries;
}

std::vector<std::string> FaultCoverage::injected(const RunResult& result) const {
  std::vector<std::string> all;
  for (const auto& [first, position, name, triggered, sampled, counts, candidates, leaders] : whole_faults(result)) {
    std::string what = name.empty() ? first.what : fmt::format("{}: {}", first.name, name);
    if (what.starts_with(first.name + " of ")) what.replace(first.name.size(), 3, ":");
    if (first.type != ListedFault::Type::outage) {
      const std::uint32_t entry = first.type == ListedFault::Type::link ? scenario_.link_faults[position].entry
                                                                        : scenario_.faults[position].entry;
      what = with_found_leaders(what, entry, result, scenario_.roster);
    }
    what += first.when + first.amounts;

    if (counts.crashes > 1) what += fmt::format(", {} crashes", counts.crashes);
    if (counts.messages > 0) what += ", " + counted(counts.messages, "message");
    if (triggered) all.push_back(what);
  }
  return all;
}

}  // namespace conclave
