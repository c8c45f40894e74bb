#include "simulator/run/waits/timer_catalog.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/component.hpp"
#include "core/groups/agent_options.hpp"
#include "core/reconnections.hpp"
#include "core/timer_meanings.hpp"
#include "core/timer_names.hpp"

namespace conclave {

namespace {

/// Returns null if there is no such option. Dots separate sections.
const Value* option_at_path(const Value* options, std::string_view path) {
  while (options && options->is_map()) {
    const std::size_t dot = path.find('.');
    options = options->find(path.substr(0, dot));
    if (dot == path.npos) return options;
    path.remove_prefix(dot + 1);
  }
  return nullptr;
}

std::optional<Duration> duration_at_path(const Value* options, std::string_view path) {
  const Value* value = option_at_path(options, path);
  Diagnostics not_a_duration;
  return value && value->is_scalar() ? ParamType<Duration>::read(*value, not_a_duration) : std::nullopt;
}

/// Returns an empty text if the component has not named the timer.
std::string_view declared_name(const std::string& component, const Value* options, std::uint32_t key_name,
                               bool repeats) {
  if (key_name == kReconnectionNotice) return "reconnection";
  if (const TimerName* declared = find_timer_name(component, key_name)) {
    if (repeats && !declared->if_repeating.empty()) return declared->if_repeating;
    const bool is_unset = !declared->if_unset.empty() && !duration_at_path(options, declared->name);
    return is_unset ? declared->if_unset : declared->name;
  }

  const RetryTimerTraits& retry = traits_of(ProtocolKind::kName, component).retry_timer;
  return retry.name == key_name ? retry.option : std::string_view();
}

/// Returns the section of the options that belongs to an embedded component with this timer and its option, if any.
std::string_view embedded_owner(const Value* options, std::uint32_t key_name, std::string_view name) {
  if (!options || !options->is_map() || option_at_path(options, name)) return {};
  for (const Value::Entry& section : options->entries) {
    const TimerName* declared = find_timer_name(section.key, key_name);
    if (declared && declared->name == name && duration_at_path(&section.value, name)) return section.key;
  }
  return {};
}

/// It allows for the drift of a clock.
bool is_doubling_of(Duration length, Duration base) {
  while (base > Duration::zero() && length / 3 > base / 2) length /= 2;
  return std::chrono::abs(length - base) <= base / 100;
}

}  // namespace

TimerCatalog::Role TimerCatalog::role_of(AgentId agent, const LoggedStart& start) {
  const LoggedStep& setter = graph_[{agent, start.step}];
  const bool repeats = setter.input == LoggedStep::Input::timer && setter.key() == start.key;
  const std::uint32_t label = label_of(agent, start.key);

  const auto [known, is_new] = roles_[index(agent)].try_emplace({start.key.name, start.key.layer, label, repeats});
  if (is_new) known->second = find_role(agent, start, label, repeats);

  Role role = known->second;
  if (role.if_other_length != kNoTimer && !is_doubling_of(start.after, timers_[role.timer].value.value_or(start.after)))
    role.timer = role.if_other_length;
  return role;
}

bool TimerCatalog::is_tick(std::uint32_t timer, AgentId agent) {
  constexpr std::uint64_t kRepetitionsLeast = 5, kRepeatedPercent = 90;
  std::uint64_t settings = 0, repetitions = 0;
  for (const LoggedStart& start : graph_.log().agents[index(agent)].starts) {
    if (start.kind != LoggedStart::Kind::timer || role_of(agent, start).timer != timer) continue;
    const LoggedStep& setter = graph_[{agent, start.step}];
    settings++;
    if (setter.input == LoggedStep::Input::timer && setter.key() == start.key) repetitions++;
  }
  return repetitions >= kRepetitionsLeast && 100 * repetitions >= kRepeatedPercent * settings;
}

bool TimerCatalog::mostly_expires(std::uint32_t timer, AgentId agent) {
  const AgentSteps& own = graph_.log().agents[index(agent)];
  std::uint64_t settings = 0, expiries = 0;
  for (const LoggedStart& start : own.starts)
    if (start.kind == LoggedStart::Kind::timer && role_of(agent, start).timer == timer) settings++;

  for (std::uint32_t i = 0; i < own.steps.size(); i++) {
    const LoggedStart* start =
        own.steps[i].input == LoggedStep::Input::timer ? graph_.origin({agent, i}).start : nullptr;
    if (start && role_of(agent, *start).timer == timer) expiries++;
  }
  return 2 * expiries > settings;
}

std::uint32_t TimerCatalog::label_of(AgentId agent, TimerKey key) {
  const std::vector<LoggedLabel>& logged = graph_.details(agent).labels;
  if (logged.empty()) return kNoLabel;

  // The mark of a second twin is added to a key after it has got its label.
  const auto identity = [](const TimerKey& of) { return std::tuple(of.id, of.name, of.layer & kLayersMax); };
  const auto is_before = [&](const LoggedLabel& a, const LoggedLabel& b) { return identity(a.key) < identity(b.key); };
  std::vector<LoggedLabel>& sorted = labels_[agent];
  if (sorted.empty()) {
    sorted = logged;
    if (!std::ranges::is_sorted(sorted, is_before)) std::ranges::stable_sort(sorted, is_before);
  }

  const auto found = std::lower_bound(sorted.begin(), sorted.end(), LoggedLabel{key}, is_before);
  return found != sorted.end() && identity(found->key) == identity(key) ? found->text : kNoLabel;
}

TimerCatalog::Role TimerCatalog::find_role(AgentId agent, const LoggedStart& start, std::uint32_t label, bool repeats) {
  const StackElement element = graph_.log().stack_element(agent, start.key.layer);
  if (element.kind == StackElement::Kind::disk) return {.part = WaitPart::disk, .fault = element.fault};
  if (element.kind == StackElement::Kind::executor) return {.part = WaitPart::execution};
  if (element.kind == StackElement::Kind::behaviour) return {.part = WaitPart::fault_delay, .fault = element.fault};

  const Group& group = roster_.group_of(agent);
  const std::string& component = element.kind == StackElement::Kind::component ? element.component : group.name;
  const AgentOptions of_agents(estimate_, group);
  const Value* options = element.component.empty() ? nullptr : of_agents.of(agent, component);
  std::string_view name;
  if (label != kNoLabel) {
    name = graph_.log().label_texts[label];
  } else if (!element.component.empty()) {
    name = declared_name(component, options, start.key.name, repeats);
  }

  KnownTimer timer{.length = start.after, .is_named = !name.empty(), .group = &group, .component = component};
  if (name.empty()) {
    timer.name = fmt::format("{}.timer_{}", component, start.key.name);
    return {.timer = add(std::move(timer))};
  }

  Role role;
  const std::string_view embedded = embedded_owner(options, start.key.name, name);
  const TimerMeaning* meaning = find_timer_meaning(embedded.empty() ? std::string_view(component) : embedded, name);
  timer.is_service = meaning && meaning->is_service;
  if (meaning && !meaning->if_other_length.empty()) {
    timer.name = fmt::format("{}.{}", component, meaning->if_other_length);
    role.if_other_length = add(timer);
  }

  // A place in the code, such as `node.py:12`, needs no component before it.
  const bool is_place = label != kNoLabel && name.find(".py:") != name.npos;
  const std::string path = embedded.empty() ? std::string(name) : fmt::format("{}.{}", embedded, name);
  timer.name = is_place ? path : fmt::format("{}.{}", component, path);
  timer.value = duration_at_path(options, path);
  timer.retransmits = name == traits_of(ProtocolKind::kName, component).retry_timer.option;
  if (timer.value) timer.option = of_agents.path(agent, component, path);
  role.timer = add(std::move(timer));
  return role;
}

std::uint32_t TimerCatalog::add(KnownTimer timer) {
  const std::string& name = timer.option.empty() ? timer.name : timer.option;
  const auto [known, is_new] =
      positions_.try_emplace({timer.group->agents.first, name}, static_cast<std::uint32_t>(timers_.size()));
  if (is_new) timers_.push_back(std::move(timer));
  return known->second;
}

}  // namespace conclave
