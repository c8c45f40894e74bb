#include "tools/explorer/shrinking/named_faults.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <string>
#include <utility>

#include "core/behaviour.hpp"
#include "core/faults/fault_events.hpp"
#include "core/hosting/file_changes.hpp"
#include "core/record_names.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/groups/selection.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"

namespace conclave {

namespace {

/// Longer numbers are mostly times, hashes or random identifiers, which differ from run to run.
constexpr std::size_t kNamingDigitsMax = 5;
constexpr std::size_t kNamingTextMax = 24;
constexpr std::size_t kMessageFieldsMax = 4;
/// The later fields of an event tend to be measurements.
constexpr std::size_t kEventFieldsMax = 2;
/// A fault of more agents keeps its time.
constexpr std::size_t kTiedAgentsMax = 16;

constexpr auto kTrueSpeed = static_cast<std::int64_t>(Factor::kOne);

bool suits_a_name(const std::string& value) {
  const auto digit = [](unsigned char c) { return std::isdigit(c) != 0 || c == '-'; };
  const auto plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '-' || c == ' '; };
  if (std::ranges::all_of(value, digit)) return !value.empty() && value.size() <= kNamingDigitsMax;
  return value.size() <= kNamingTextMax && std::ranges::all_of(value, plain);
}

Moment moment_naming(const Record& record, std::size_t fields_max) {
  const Meaning meaning = record.meaning();
  Moment moment;
  if (is_stream_packet(record)) return moment;

  std::string phase(meaning.phase);
  std::ranges::replace(phase, '-', '_');
  if (!phase.empty() && record.type->name.find(phase) == std::string_view::npos) moment.phase = meaning.phase;
  if (meaning.view) moment.view = NumberRanges{{{*meaning.view, *meaning.view}}};
  if (meaning.slot) moment.slot = NumberRanges{{{*meaning.slot, *meaning.slot}}};
  if (meaning.view || meaning.slot) return moment;

  FieldValues fields = FieldValues::of(record);
  std::erase_if(fields.values, [](const auto& field) { return !suits_a_name(field.second); });
  fields.values.resize(std::min(fields.values.size(), fields_max));
  if (!fields.values.empty()) moment.fields = std::move(fields);
  return moment;
}

/// Sets `kinds` and `when`.
void select_record(Value& entry, const RecordType& kind, const Moment& moment) {
  entry.set("kinds", Value::list({Value::scalar(selecting_name(kind))}));
  Value when = ParamType<Moment>::write(moment);
  std::erase_if(when.entries, [](const Value::Entry& key) { return key.value.kind == Value::Kind::null; });
  entry.set("when", std::move(when));
}

std::uint64_t ordinal_on_link(const ExecutionLog& log, const AffectedCopy& copy,
                              const std::vector<const RecordType*>& kinds, const Moment& moment) {
  std::uint64_t nth = 1;
  for (const std::uint64_t identity : log.on_link(log.events()[copy.sending].agent, copy.to)) {
    const std::optional<std::size_t> earlier = log.sending(identity);
    if (!earlier || *earlier >= copy.sending) continue;
    const Record& other = *log.events()[*earlier].record;
    nth += is_or_encloses(other, kinds) && moment.matches(other);
  }
  return nth;
}

Value rule_for(const Fate& fate) {
  Value entry = Value::map();
  const std::string_view rule = fate.lost ? "loss" : fate.copies > 0 ? "duplicate" : "slow";
  entry.set("link", Value::scalar(std::string(LinkCatalog::built_in_name(rule))));
  if (fate.lost) return entry;

  if (fate.copies > 1) entry.set("copies", Value::scalar(std::to_string(fate.copies)));
  if (fate.copies > 0) {
    entry.set("gap", Value::scalar(text(fate.gap)));
  } else {
    entry.set("by", Value::scalar(text(fate.delay)));
  }
  return entry;
}

Value join_ordinals(const Value& some, const Value& others) {
  Diagnostics none;
  std::vector<NumberRanges::Range> all;
  for (const Value* ordinals : {&some, &others}) {
    const NumberRanges read = ParamType<NumberRanges>::read(*ordinals, none).value_or(NumberRanges{});
    all.insert(all.end(), read.ranges.begin(), read.ranges.end());
  }

  std::ranges::sort(all, {}, &NumberRanges::Range::first);
  NumberRanges joined;
  for (const NumberRanges::Range& range : all) {
    if (joined.ranges.empty() || range.first - 1 > joined.ranges.back().last) joined.ranges.push_back(range);
    joined.ranges.back().last = std::max(joined.ranges.back().last, range.last);
  }
  return ParamType<NumberRanges>::write(joined);
}

Value join_agents(const Value& some, const Value& others) {
  Value joined = some.is_list() ? some : Value::list({some});
  if (!others.is_list()) joined.items.push_back(others);
  joined.items.insert(joined.items.end(), others.items.begin(), others.items.end());
  return joined;
}

/// Joins the named entries that differ only in the value that `part` returns.
FaultList merge_by(FaultList faults, Value* (*part)(Value&), Value (*join)(const Value&, const Value&)) {
  FaultList merged;
  std::map<std::string, std::size_t> known;
  for (Value& fault : faults) {
    if (is_named(fault) && part(fault)) {
      Value rest = fault;
      *part(rest) = Value::scalar("");
      if (const auto [same, fresh] = known.try_emplace(flow_text(rest), merged.size()); !fresh) {
        Value& joined = *part(merged[same->second]);
        joined = join(joined, *part(fault));
        continue;
      }
    }
    merged.push_back(std::move(fault));
  }
  return merged;
}

bool is_output_of(const Event& event, AgentId id) {
  return event.agent == id && (event.kind == EventKind::sent || event.kind == EventKind::emitted);
}

/// Finds the agent's last step that began before `at` and had an output. Returns the position of its first message, or
/// else of its last event.
std::optional<std::size_t> last_output(const ExecutionLog& log, AgentId id, Time at) {
  const std::vector<Event>& events = log.events();
  std::optional<std::size_t> last;
  for (std::size_t i = 0; i < events.size(); i++) {
    if (!is_output_of(events[i], id) || events[i].record->as<FaultInjected>() || is_stream_packet(*events[i].record))
      continue;
    // These two are reported only beside another fault, which shrinking may remove.
    if (events[i].record->as<FileChanged>() || events[i].record->as<FileChangePrevented>()) continue;
    if (events[log.step_of(i)].time >= at) break;
    if (!last || log.step_of(*last) != log.step_of(i) || events[*last].kind != EventKind::sent) last = i;
  }
  return last;
}

Value step_trigger(const ExecutionLog& log, std::size_t output, Time at) {
  const std::vector<Event>& events = log.events();
  const bool sent = events[output].kind == EventKind::sent;
  const Record& record = sent ? protocol_message(*events[output].record) : *events[output].record;
  Moment moment = moment_naming(record, sent ? kMessageFieldsMax : kEventFieldsMax);

  const AfterStep step{{{record.type}}, moment};
  std::uint64_t nth = 0;
  for (std::size_t i = 0; i <= output; i++)
    nth += is_output_of(events[i], events[output].agent) && step.selects(*events[i].record);
  moment.nth = NumberRanges{{{nth, nth}}};

  Value after = Value::map();
  select_record(after, *record.type, moment);
  after.set("wait", Value::scalar(text(at - events[log.step_of(output)].time)));
  return after;
}

}  // namespace

bool has_option(const Value& fault, std::string_view option) {
  const Value* name = fault.find("behaviour");
  const ComponentInfo* behaviour = name ? find_component(BehaviourKind::kName, name->text) : nullptr;
  return behaviour && std::ranges::count(behaviour->params->names(), option) > 0;
}

std::optional<Duration> duration_at(const Value& map, std::string_view key) {
  const Value* value = map.is_map() ? map.find(key) : nullptr;
  Diagnostics none;
  return value && value->is_scalar() ? ParamType<Duration>::read(*value, none) : std::nullopt;
}

void remove_key(Value& map, std::string_view key) {
  std::erase_if(map.entries, [key](const Value::Entry& entry) { return entry.key == key; });
}

Value delay_of_all(Duration by, bool random) {
  Value entry = Value::map();
  entry.set("link", Value::scalar(std::string(LinkCatalog::built_in_name(random ? "jitter" : "slow"))));
  entry.set(random ? "mean" : "by", Value::scalar(text(std::max(by, Duration(1)))));
  return entry;
}

std::vector<AgentId> agents_of_fault(const Value& fault, const Roster& roster) {
  const Value* selection = fault.find("agents");
  Diagnostics errors;
  std::vector<AgentId> agents;
  for (const AgentRange range : selection ? select_agents(*selection, roster, errors) : std::vector<AgentRange>())
    for (const AgentId id : range) agents.push_back(id);
  return errors.empty() ? agents : std::vector<AgentId>();
}

std::vector<AffectedCopy> affected_copies(const ExecutionLog& log, const std::vector<std::size_t>& entries) {
  std::vector<AffectedCopy> copies;
  for (const std::size_t entry : entries)
    if (const LinkEffects* effects = log.effects_of(entry))
      for (const auto& [copy, fate] : effects->fates)
        if (const auto sending = log.sending(copy.first)) copies.push_back({*sending, copy.second, fate, entry});
  std::ranges::stable_sort(copies, {}, &AffectedCopy::sending);
  return copies;
}

FaultList name_messages(const ExecutionLog& log, const Roster& roster, const std::vector<AffectedCopy>& copies,
                        Naming naming) {
  FaultList named;
  for (const AffectedCopy& copy : copies) {
    const Event& sent = log.events()[copy.sending];
    const Record& message = protocol_message(*sent.record);
    Moment moment = naming == Naming::by_meaning ? moment_naming(message, kMessageFieldsMax) : Moment{};
    const std::uint64_t nth = ordinal_on_link(log, copy, {message.type}, moment);
    moment.nth_on_link = NumberRanges{{{nth, nth}}};

    Value entry = rule_for(copy.fate);
    entry.set("senders", Value::scalar(roster.name(sent.agent)));
    entry.set("receivers", Value::scalar(roster.name(copy.to)));
    select_record(entry, *message.type, moment);
    named.push_back(std::move(entry));
  }
  return named;
}

bool is_named(const Value& fault) {
  const Value* when = fault.find("when");
  return when && when->is_map() && when->find("nth_on_link");
}

bool has_scattered_ordinals(const Value& fault) {
  return is_named(fault) && fault.find("when")->find("nth_on_link")->items.size() > 1;
}

FaultList merge_named(FaultList faults) {
  faults = merge_by(
      std::move(faults), [](Value& fault) { return fault.find("when")->find("nth_on_link"); }, join_ordinals);
  faults = merge_by(
      std::move(faults), [](Value& fault) { return fault.find("receivers"); }, join_agents);
  return merge_by(
      std::move(faults), [](Value& fault) { return fault.find("senders"); }, join_agents);
}

std::vector<JoinedFaults> joins_on_links(const FaultList& faults, const ExecutionLog& log, const Roster& roster) {
  const auto link_of = [&](const AffectedCopy& copy) { return std::pair(log.events()[copy.sending].agent, copy.to); };
  std::map<std::pair<std::pair<AgentId, AgentId>, std::string>, std::vector<std::size_t>> groups;
  for (std::size_t i = 0; i < faults.size(); i++) {
    const std::vector<AffectedCopy> copies = affected_copies(log, {i});
    if (!is_named(faults[i]) || copies.empty()) continue;
    if (std::ranges::all_of(copies, [&](const AffectedCopy& copy) { return link_of(copy) == link_of(copies.front()); }))
      groups[{link_of(copies.front()), faults[i].find("link")->text}].push_back(i);
  }

  std::vector<JoinedFaults> joins;
  for (const auto& [key, entries] : groups) {
    const std::vector<AffectedCopy> copies = affected_copies(log, entries);
    std::vector<const RecordType*> kinds;
    Value names = Value::list();
    for (const AffectedCopy& copy : copies) {
      const RecordType* kind = protocol_message(*log.events()[copy.sending].record).type;
      if (std::ranges::count(kinds, kind) > 0) continue;
      kinds.push_back(kind);
      names.items.push_back(Value::scalar(selecting_name(*kind)));
    }

    Moment moment;
    moment.nth_on_link = NumberRanges{
        {{ordinal_on_link(log, copies.front(), kinds, {}), ordinal_on_link(log, copies.back(), kinds, {})}}};
    Value entry = rule_for(std::ranges::max(copies, {}, [](const AffectedCopy& copy) { return copy.fate.delay; }).fate);
    entry.set("senders", Value::scalar(roster.name(key.first.first)));
    entry.set("receivers", Value::scalar(roster.name(key.first.second)));
    select_record(entry, *kinds.front(), moment);
    entry.set("kinds", std::move(names));
    joins.push_back({entries, std::move(entry)});
  }
  return joins;
}

std::optional<FaultList> tie_to_steps(const Value& fault, const ExecutionLog& log, const Roster& roster) {
  const std::optional<Duration> at = fault.find("at") ? duration_at(fault, "at") : duration_at(fault, "from");
  if (!at || !has_option(fault, "after")) return std::nullopt;
  const std::vector<AgentId> agents = agents_of_fault(fault, roster);
  if (agents.size() > kTiedAgentsMax) return std::nullopt;

  FaultList tied;
  bool any = false;
  for (const AgentId id : agents) {
    Value& entry = tied.emplace_back(fault);
    entry.set("agents", Value::scalar(roster.name(id)));
    const std::optional<std::size_t> output = last_output(log, id, Time(*at));
    if (!output) continue;
    any = true;
    for (const char* key : {"at", "from", "until"}) remove_key(entry, key);
    entry.set("after", step_trigger(log, *output, Time(*at)));
    if (const auto until = duration_at(fault, "until")) entry.set("lasts", Value::scalar(text(*until - *at)));
  }
  return any ? std::optional(std::move(tied)) : std::nullopt;
}

FaultList pin_clocks(const std::vector<SampledClock>& clocks, const Roster& roster) {
  FaultList pins;
  for (const auto& [id, error, bound] : clocks) {
    const Value name = Value::scalar(roster.name(id));
    if (const auto same = std::ranges::find(pins, error, pinned_error); same != pins.end()) {
      same->set("agents", join_agents(*same->find("agents"), name));
      continue;
    }

    Value& entry = pins.emplace_back(Value::map());
    const auto sets_error = [](const ComponentInfo& info) {
      return info.built_in && info.traits.fault.sets_clock_error;
    };
    entry.set("behaviour", Value::scalar(std::string(std::ranges::find_if(all_components(), sets_error)->name)));
    entry.set("agents", name);
    entry.set("speed", Value::scalar(text(Factor{static_cast<std::uint64_t>(kTrueSpeed + error.drift_ppm)})));
    if (error.offset != Duration::zero())
      entry.set("offset",
                Value::scalar((error.offset < Duration::zero() ? "-" : "") + text(std::chrono::abs(error.offset))));
  }
  return pins;
}

std::optional<ClockSetting> pinned_error(const Value& fault) {
  const Value* behaviour = fault.find("behaviour");
  if (!behaviour || !traits_of(BehaviourKind::kName, behaviour->text).fault.sets_clock_error) return std::nullopt;

  ClockSetting error;
  Diagnostics none;
  if (const Value* speed = fault.find("speed"))
    if (const std::optional<Factor> factor = ParamType<Factor>::read(*speed, none))
      error.drift_ppm = static_cast<std::int64_t>(factor->millionths) - kTrueSpeed;
  if (const Value* offset = fault.find("offset")) {
    const bool behind = offset->text.starts_with('-');
    const Value size = Value::scalar(offset->text.substr(behind || offset->text.starts_with('+') ? 1 : 0));
    error.offset = ParamType<Duration>::read(size, none).value_or(Duration{}) * (behind ? -1 : 1);
  }
  return error;
}

std::optional<std::size_t> trigger_of(const Value& fault, const ExecutionLog& log, const Roster& roster) {
  const Value* after = fault.find("after");
  const std::vector<AgentId> agents = agents_of_fault(fault, roster);
  if (!after || !after->is_map() || agents.empty()) return std::nullopt;

  Diagnostics none;
  const AfterStep step = ParamType<AfterStep>::read(*after, none).value_or(AfterStep{});
  std::uint64_t met = 0;
  for (std::size_t i = 0; i < log.events().size(); i++) {
    const Event& event = log.events()[i];
    if (!is_output_of(event, agents.front()) || !step.selects(*event.record)) continue;
    if (!step.when || !step.when->nth || step.when->nth->contains(++met)) return i;
  }
  return std::nullopt;
}

std::optional<Time> end_of_fault(const Value& fault, Time begins) {
  if (const std::optional<Duration> until = duration_at(fault, "until")) return Time(*until);
  const std::optional<Duration> lasts = duration_at(fault, "lasts");
  return lasts && begins != kNever ? std::optional(begins + *lasts) : std::nullopt;
}

Time first_effect(const FaultList& faults, std::size_t entry, const ExecutionLog& log, const Roster& roster) {
  const Value& fault = faults[entry];
  const std::vector<Event>& events = log.events();
  const Time from(duration_at(fault, "at").value_or(duration_at(fault, "from").value_or(Duration{})));

  const Value* behaviour = fault.find("behaviour");
  if (!behaviour) {
    const std::vector<AffectedCopy> copies = affected_copies(log, {entry});
    return copies.empty() ? from : events[copies.front().sending].time;
  }

  if (const auto trigger = trigger_of(fault, log, roster))
    return events[log.step_of(*trigger)].time + duration_at(*fault.find("after"), "wait").value_or(Duration{});
  const std::vector<AgentId> agents = agents_of_fault(fault, roster);
  const Value* write = fault.find("after_write");
  for (const Event& event : events) {
    const auto* changed = write && event.kind == EventKind::emitted ? event.record->as<FileChanged>() : nullptr;
    if (changed && std::to_string(changed->write) == write->text && std::ranges::count(agents, event.agent) > 0)
      return event.time;
  }

  for (const Event& event : events) {
    const auto* injected = event.kind == EventKind::emitted ? event.record->as<FaultInjected>() : nullptr;
    if (injected && injected->behaviour == behaviour->text && event.time >= from &&
        (agents.empty() || std::ranges::count(agents, event.agent) > 0))
      return fault.find("at") ? from : event.time;
  }
  return kNever;
}

}  // namespace conclave
