#include "tools/explorer/execution/search_scenario.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>

#include "core/member_plan.hpp"
#include "core/options/liveness_options.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/expectations/failing_warnings.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/faults/link_loss.hpp"
#include "simulator/scenario/load.hpp"
#include "simulator/scenario/planned_times.hpp"
#include "simulator/scenario/python/python_checks.hpp"
#include "simulator/scenario/python/python_files.hpp"
#include "simulator/scenario/workload/section.hpp"
#include "tools/explorer/adversary.hpp"
#include "tools/explorer/deviation.hpp"
#include "tools/explorer/execution/warning_check.hpp"

namespace conclave {

namespace {

/// How many times longer an extended execution is.
constexpr std::int64_t kExtension = 10;

/// How many times more requests a client with reads has. A request is a read only by chance, and a read can be stale
/// only if it follows a write.
constexpr std::uint64_t kReaderRequestsFactor = 4;

/// How many times more requests the paced and the sustained workload have.
constexpr std::uint64_t kPacedRequestsFactor = 4;
constexpr std::uint64_t kSustainedRequestsFactor = 32;

/// Options of checks that bound a time. The search only asks whether the work completes.
constexpr std::string_view kTimeBounds[] = {"within", "orphaned"};

/// The keys of a workload that the search removes, because it chooses the times itself.
constexpr std::string_view kTimingKeys[] = {"duration", "arrivals", "phase", "profile"};
/// Requests this far apart compete with each other.
constexpr Duration kAtOnce = std::chrono::microseconds(1);

Scenario loaded_with(const std::string& file, const std::vector<std::string>& set) {
  Loaded loaded = load_scenario(file, {.set = set});
  if (!loaded.scenario) throw InvalidScenario(loaded.errors);
  return std::move(*loaded.scenario);
}

/// A run finds the mistakes of Python code among its warnings. An execution has only checks, so it gets one for them.
Scenario loaded_for_executions(const std::string& file, const std::vector<std::string>& set) {
  Scenario scenario = loaded_with(file, set);
  const auto reads_warnings = [](const CheckerCatalog::Chosen& check) {
    return check.name == kMistakeCheck || check.name == kPythonWarningCheck;
  };
  if (scenario.python.empty() || std::ranges::any_of(scenario.checks, reads_warnings)) return scenario;

  Diagnostics none;
  scenario.checks.push_back(CheckerCatalog::configure(kMistakeCheck, warning_check_options(scenario), none));
  return scenario;
}

void require_searchable(const Scenario& scenario, const std::string& file) {
  if (scenario.roster.size() > kExploredAgentsMax)
    throw UserError(fmt::format("{} has {} agents, and a search at most {}: the faults that it looks for need few",
                                file, scenario.roster.size(), kExploredAgentsMax));
  if (scenario.checks.empty()) throw UserError(file + " has no `checks`: nothing could fail");

  bool workload = false, requests = false;
  for (const GroupSection& group : scenario.groups) {
    workload = workload || group.workload;
    requests = requests || (group.workload && group.workload->requests > 0);
  }
  if (workload && !requests) throw UserError(file + ": the workload has no requests, so there is nothing to explore");
}

/// The default is 20% of the run, and no earlier than the end of the scenario's temporary faults. Without measured
/// timers, it also covers enough latencies for about 12 views to time out.
Duration default_heal_at(const Scenario& scenario, bool has_measured_timers) {
  constexpr std::int64_t kLatencies = 4000;
  Duration heal = scenario.stop_at / 5;
  if (const auto* star = std::get_if<StarPlatform>(&scenario.platform); star && !has_measured_timers)
    heal = std::max(heal, kLatencies * std::min(star->latency, kLongestDuration / kLatencies));

  const auto outlast = [&heal](Time time) {
    if (time != kNever) heal = std::max(heal, time - kStartOfRun);
  };
  for (const LinkFault& fault : scenario.link_faults)
    outlast(fault.until == kNever ? fault.from + (fault.from - kStartOfRun) : fault.until);
  for (const OutageSection& outage : scenario.outages) outlast(outage.until ? Time(*outage.until) : kNever);
  for (const BehaviourFault& fault : scenario.faults)
    if (fault_class_of(fault.behaviour.name) == FaultClass::benign) outlast(fault.behaviour.window.until);
  return std::min(heal, kLongestDuration / 5);
}

/// The time by which all workloads and changes of members have begun. One that begins after the run does not count.
Duration latest_start(const Scenario& scenario) {
  Duration latest{};
  for (const GroupSection& group : scenario.groups)
    if (group.workload && group.workload->start < scenario.stop_at) latest = std::max(latest, group.workload->start);
  for (const Group& group : scenario.roster.groups())
    if (group.plan)
      latest = std::max(latest, group.plan->due(group.plan->due_at(Time(scenario.stop_at))) - kStartOfRun);
  return std::min(latest, kLongestDuration / 10);
}

bool is_searched(std::string_view check, bool safety_only) {
  const CheckerTraits& traits = traits_of(CheckerKind::kName, check).checker;
  return traits.searched && !(safety_only && traits.property == PropertyKind::liveness);
}

/// Adds an override without the checks that are not searched, if the scenario has those and others. Returns whether it
/// did.
bool leave_out_unsearched(const Scenario& scenario, bool safety_only, std::vector<std::string>& set) {
  Value checks = *scenario.resolved.find("checks");
  const auto unsearched = [safety_only](const Value& check) {
    return !is_searched(check.is_map() ? check.entries.front().key : check.text, safety_only);
  };
  const std::size_t removed = std::erase_if(checks.items, unsearched);
  if (removed == 0 || removed == written_check_count(scenario)) return false;
  set.push_back("checks=" + flow_text(checks));
  return true;
}

/// Adds overrides for the end and the promised checks if the scenario leaves them to the run, because a search sets
/// their times. Returns whether it did.
bool state_derived_keys(const Scenario& scenario, bool safety_only, std::vector<std::string>& set) {
  if (has_derived_end(scenario)) set.push_back("stop_at=" + text(nominal_stop_at(scenario)));

  const Value* promised = scenario.resolved.find(kPromisedChecksKey);
  if (!promised) return has_derived_end(scenario);
  Value checks = *promised;
  std::erase_if(checks.items, [safety_only](const Value& check) {
    return !is_searched(check.is_map() ? check.entries.front().key : check.text, safety_only);
  });
  set.push_back(fmt::format("{}={}", kPromisedChecksKey, flow_text(checks)));
  return true;
}

/// Adds an override without the link faults that lose messages, if there are any. Returns whether it did.
bool leave_out_losses(const Scenario& scenario, std::vector<std::string>& set) {
  const Value* written = scenario.resolved.find("faults");
  if (!written) return false;

  Value faults = *written;
  // From the end, so that the positions of the others stay valid.
  for (auto fault = scenario.link_faults.rbegin(); fault != scenario.link_faults.rend(); ++fault)
    if (fault->entry < faults.items.size() && loses_messages(*fault, scenario.roster))
      faults.items.erase(faults.items.begin() + fault->entry);
  if (faults.items.size() == written->items.size()) return false;
  set.push_back("faults=" + flow_text(faults));
  return true;
}

/// Whether a group can answer from a state that it has lost or not yet learnt: it has disks, or it reads without its
/// log.
bool may_read_stale(const GroupSection& group) {
  const Value* reads = group.protocol.options.find("reads");
  return group.disk || (reads && (reads->text == "read_index" || reads->text == "lease"));
}

bool issues_reads(const GroupSection& group) {
  const Value* share = group.protocol.options.find("read_only");
  Diagnostics none;  // a protocol may use the name for something else
  return share && ParamType<Probability>::read(*share, none).value_or(Probability()) != Probability();
}

/// The number of requests in a searched workload: at most `most` times `factor`, unless a burst has more requests. A
/// burst is kept whole up to the size of the sustained workload.
std::uint64_t searched_requests(const WorkloadSection& workload, std::uint64_t most, std::uint64_t factor) {
  const std::uint64_t burst = std::min<std::uint64_t>(workload.burst.value_or(1), most * kSustainedRequestsFactor);
  return std::min(workload.requests, std::max(most * factor, burst));
}

/// The override for a workload whose requests come `every` apart on average. It keeps sizes, bursts and the values of
/// replayed rows. No time is random, because executions differ in their seeds.
std::string workload_override(const GroupSection& group, std::uint64_t requests, Duration every) {
  const WorkloadSection& workload = *group.workload;
  Value written = resolved_workload(workload);
  std::erase_if(written.entries, [](const Value::Entry& entry) {
    return std::ranges::find(kTimingKeys, entry.key) != std::end(kTimingKeys);
  });
  written.set("requests", Value::scalar(std::to_string(requests)));

  if (Value* replay = workload.replay ? written.find("replay") : nullptr) {
    const std::vector<Duration>& times = workload.replay->table.times;
    const Duration last = times[std::min<std::size_t>(times.size(), requests * group.count) - 1];
    const double speed =
        workload.replay->speed.value() * seconds(last) / seconds(every) / static_cast<double>(requests);
    const double fastest = Factor{Factor::kMost}.value();
    replay->set("speed", Value::scalar(text(std::max(Factor::of(std::min(speed, fastest)), Factor{1}))));
    replay->set("file", Value::scalar(std::filesystem::weakly_canonical(workload.replay->file), true));
  } else {
    written.set("every", Value::scalar(text(every)));
  }
  return fmt::format("agents.{}.workload={}", group.name, flow_text(written));
}

void shorten_workloads(const Scenario& scenario, std::uint64_t most, std::vector<std::string>& set) {
  const bool stale_reads = std::ranges::any_of(scenario.groups, may_read_stale);
  for (const GroupSection& group : scenario.groups) {
    if (!group.workload || group.workload->requests == 0) continue;
    // A read is stale only if it begins after a write has completed, so such a client keeps its own concurrency.
    const bool in_turn = stale_reads && issues_reads(group);
    const std::uint64_t requests = searched_requests(*group.workload, most, in_turn ? kReaderRequestsFactor : 1);
    set.push_back(workload_override(group, requests, kAtOnce));
    const std::vector<std::string> options = find_component(ProtocolKind::kName, group.protocol.name)->params->names();
    if (!in_turn && std::ranges::find(options, "outstanding") != options.end())
      set.push_back(fmt::format("agents.{}.{}.outstanding={}", group.name, group.protocol.name, requests));

    // Requests that come at once would make a closed loop, in which a client cannot pack them into other units of work.
    if (!scenario.roster.find(group.name)->serves.empty() && std::ranges::find(options, "closed_loop") != options.end())
      set.push_back(fmt::format("agents.{}.{}.closed_loop=false", group.name, group.protocol.name));
  }
}

/// Adds the overrides for the paced or the sustained workload. Returns whether that adds anything to the next smaller
/// workload.
bool spread_workloads(const Scenario& scenario, SearchWorkload workload, std::uint64_t most, Duration heal,
                      std::vector<std::string>& set) {
  const bool sustained = workload == SearchWorkload::sustained;
  bool adds = false;
  for (const GroupSection& group : scenario.groups) {
    if (!group.workload || group.workload->requests == 0) continue;
    const std::uint64_t paced = searched_requests(*group.workload, most, kPacedRequestsFactor);
    const std::uint64_t requests =
        sustained ? searched_requests(*group.workload, most, kSustainedRequestsFactor) : paced;

    const Duration start = group.workload->start;
    Duration every = std::chrono::floor<std::chrono::microseconds>(heal - start) / static_cast<std::int64_t>(requests);
    if (sustained) every = std::min(every, group.workload->every);
    adds = adds || (requests > (sustained ? paced : 1) && start < heal);
    set.push_back(workload_override(group, requests, std::max(every, kAtOnce)));
  }
  return adds;
}

/// Sets the options of a text such as "done: 0%, least: 0". `null` removes one. Returns whether there are any.
bool replace_options(Value& options, std::string_view replacements) {
  Diagnostics errors;
  const std::optional<Value> given = parse_yaml(fmt::format("{{{}}}", replacements), errors);
  if (!given || !errors.empty())
    throw UserError(fmt::format("found the search options `{}`, expected a text such as `least: 0`", replacements));
  for (const Value::Entry& option : given->entries) options.set(option.key, option.value);
  std::erase_if(options.entries, [&](const Value::Entry& option) {
    return option.value.kind == Value::Kind::null && given->find(option.key);
  });
  return !given->entries.empty();
}

/// The value that the options of kTimeBounds get in a run that ends at `end`.
Duration time_bound(Duration heal, Duration end) {
  return (end - heal) / 10 * 9;
}

/// Returns `set`, followed by the overrides for a run that ends at `end`.
std::vector<std::string> ending_at(const Scenario& scenario, Duration heal, Duration end,
                                   std::vector<std::string> set) {
  set.push_back(fmt::format("stop_at={}", text(end)));
  if (scenario.over_time && end / scenario.over_time->every >= OverTimeSection::kStepsMax)
    set.push_back(fmt::format("over_time.every={}", text(2 * end / OverTimeSection::kStepsMax)));

  for (std::size_t i = 0; i < scenario.checks.size(); i++) {
    const CheckerCatalog::Chosen& check = scenario.checks[i];
    Value options = check.options;
    const CheckerTraits& traits = traits_of(CheckerKind::kName, check.name).checker;
    bool changed = replace_options(options, traits.search_options);
    // The search moves `heal_at` after the publications, which would leave none to check.
    if (needs_timely_gossip(scenario)) changed = replace_options(options, traits.timely_search_options) || changed;
    for (const std::string_view bound : kTimeBounds) {
      if (!options.find(bound)) continue;
      options.set(std::string(bound), Value::scalar(text(time_bound(heal, end))));
      changed = true;
    }

    // The bound covers the backlog and most of the run, so it must not be moved beyond the end.
    const auto names = find_component(CheckerKind::kName, check.name)->params->names();
    if (promised_position(scenario, i) ? std::ranges::count(names, kAfterOlderWorkOption) > 0
                                       : options.find(kAfterOlderWorkOption) != nullptr)
      options.set(kAfterOlderWorkOption, ParamType<bool>::write(false));

    if (changed)
      set.push_back(fmt::format("{}={{{}: {}}}", path_of_check(scenario, i), check.name, flow_text(options)));
  }
  return set;
}

bool has_recovery_option(const CheckerCatalog::Chosen& check) {
  const ComponentInfo& checker = *find_component(CheckerKind::kName, check.name);
  return checker.built_in && std::ranges::count(checker.params->names(), kRecoveryOption) > 0;
}

/// Whether a check that accepts failed work can still require that the group's late requests succeed.
bool must_recover(const Scenario& scenario, const GroupSection& group) {
  if (!group.workload || group.workload->requests == 0 || group.workload->replay) return false;
  return std::ranges::any_of(scenario.checks, [&](const CheckerCatalog::Chosen& check) {
    return has_recovery_option(check) && find_component(CheckerKind::kName, check.name)->family ==
                                             find_component(ProtocolKind::kName, group.protocol.name)->family;
  });
}

/// Returns the paced variant, whose overrides are `set`, with a further request long after `heal_at` that must succeed.
/// Returns nothing if no group needs one.
std::optional<SearchVariant> with_recovery(const std::string& file, Scenario given, std::vector<std::string> set,
                                           Duration heal, Duration recovery) {
  if (std::ranges::none_of(given.groups, [&](const GroupSection& group) { return must_recover(given, group); }))
    return std::nullopt;

  const Scenario paced = loaded_with(file, ending_at(given, heal, std::max(given.stop_at, heal + recovery), set));
  for (const GroupSection& group : paced.groups) {
    if (!must_recover(paced, group)) continue;
    const std::uint64_t burst = group.workload->burst.value_or(1);
    const std::uint64_t early = (group.workload->requests + burst - 1) / burst * burst;
    const Duration every = group.workload->every, busy = every * static_cast<std::int64_t>(early) - every / 2;
    set.push_back(fmt::format("agents.{}.workload.requests={}", group.name, early + 1));
    set.push_back(fmt::format("agents.{}.workload.profile=[{{for: {}}}, {{for: {}, factor: 0}}]", group.name,
                              text(busy), text(recovery + every / 2)));
  }

  for (CheckerCatalog::Chosen& check : given.checks)
    if (has_recovery_option(check)) check.options.set(kRecoveryOption, Value::scalar(text(recovery)));
  return SearchVariant(file, std::move(given), heal, std::move(set), 4 * recovery);
}

std::vector<std::string> relaxed_checks(const Scenario& given, bool safety_only) {
  std::vector<std::string> relaxed;
  const auto traits = [](const CheckerCatalog::Chosen& check) -> const CheckerTraits& {
    return traits_of(CheckerKind::kName, check.name).checker;
  };
  const bool any_searched = std::ranges::any_of(given.checks, &CheckerTraits::searched, traits);
  for (const CheckerCatalog::Chosen& check : given.checks) {
    if (any_searched && !is_searched(check.name, safety_only)) {
      relaxed.push_back(fmt::format("all of `{}`", check.name));
      continue;
    }

    const auto position = static_cast<std::size_t>(&check - given.checks.data());
    if (promised_position(given, position)) continue;  // a promised check has no target to relax
    Value searched = check.options;
    replace_options(searched, traits(check).search_options);
    for (const Value::Entry& option : check.options.entries) {
      if (!check.written || !check.written->find(option.key)) continue;
      const Value* replaced = searched.find(option.key);
      const bool bounds_time = std::ranges::find(kTimeBounds, option.key) != std::end(kTimeBounds);
      if (option.value.is_scalar() && (bounds_time || !replaced || replaced->text != option.value.text))
        relaxed.push_back(fmt::format("`{}: {}` of `{}`", option.key, option.value.text, check.name));
    }
  }
  return relaxed;
}

/// Bounds in message delays hold for a few requests, but not for the backlog that faults leave of the sustained
/// workload. Replaces them by `within`, which ending_at() sets.
void replace_delay_bounds(Scenario& scenario) {
  for (CheckerCatalog::Chosen& check : scenario.checks)
    if (const Value* deltas = check.options.find("deltas"); deltas && deltas->text != "0")
      replace_options(check.options, "delta: null, deltas: null, within: 1s");
}

}  // namespace

SearchVariant::SearchVariant(std::string file, Scenario given, Duration heal_at, std::vector<std::string> set,
                             std::optional<Duration> recovery)
    : file_(std::move(file)), given_(std::move(given)), heal_at_(heal_at), set_(std::move(set)) {
  const auto is_safety = [](const CheckerCatalog::Chosen& check) {
    return check.name == kExceptionCheck ||
           traits_of(CheckerKind::kName, check.name).checker.property == PropertyKind::safety;
  };
  // Faults that end at `heal_at` need time to recover from, unless only safety is checked.
  const Duration least = std::ranges::all_of(given_.checks, is_safety) ? heal_at / 2 * 3 : 5 * heal_at;
  const Duration stop_at = std::min(std::max(given_.stop_at, recovery ? heal_at + *recovery : least), kLongestDuration);
  quick = loaded_for_executions(file_, overrides(stop_at));
  extended_stop = std::min(stop_at * kExtension, kLongestDuration);
  lasting(extended_stop);  // loads it once for all processes of the search
}

std::vector<std::string> SearchVariant::overrides(Duration stop_at) const {
  return ending_at(given_, heal_at_, stop_at, set_);
}

std::vector<std::string> SearchVariant::overrides(Duration heal_at, Duration stop_at) const {
  std::vector<std::string> set = set_;
  set.push_back(fmt::format("heal_at={}", text(heal_at)));
  for (const GroupSection& group : quick.groups) {
    if (!group.workload || group.workload->replay || group.workload->every <= kAtOnce) continue;
    const auto due =
        static_cast<std::uint64_t>(std::max(heal_at - group.workload->start, Duration{}) / group.workload->every) +
        group.workload->burst.value_or(1);
    if (due < group.workload->requests) set.push_back(fmt::format("agents.{}.workload.requests={}", group.name, due));
  }
  return ending_at(given_, heal_at, stop_at, set);
}

const Scenario& SearchVariant::lasting(Duration stop_at) const {
  auto known = loaded_.find(stop_at);
  if (known == loaded_.end()) known = loaded_.emplace(stop_at, loaded_for_executions(file_, overrides(stop_at))).first;
  return known->second;
}

Time SearchVariant::judged_at(Duration stop_at) const {
  return Time(heal_at_ + time_bound(heal_at_, stop_at));
}

SearchScenario load_for_search(const std::string& file, const SearchScenarioOptions& options) {
  std::vector<std::string> common = options.set;
  Scenario given = loaded_with(file, common);
  require_searchable(given, file);
  const auto remains = [](const CheckerCatalog::Chosen& check) {
    return check.name != kExceptionCheck && is_searched(check.name, true);
  };
  if (options.safety_only && std::ranges::none_of(given.checks, remains))
    throw UserError(file +
                    ": its lasting faults can stall a change of members, and it has no check of safety to search for");

  Scenario written = given;
  std::vector<std::string> relaxed = relaxed_checks(given, options.safety_only);
  if (state_derived_keys(given, options.safety_only, common)) given = loaded_with(file, common);
  if (leave_out_unsearched(given, options.safety_only, common)) given = loaded_with(file, common);
  // The shortened workload would send its last messages during losses that the scenario's own workload outlasts.
  // Gossip survives losses only with some probability, and each schedule would sample them anew.
  const bool losses_removed =
      !options.lossy && (needs_reliable_links(given) || needs_timely_gossip(given)) && leave_out_losses(given, common);

  const bool derives = given.heal_at == Duration::zero();
  const bool has_measured_timers = options.least_heal_at > Duration::zero();
  const Duration heal =
      derives ? std::max(default_heal_at(given, has_measured_timers), latest_start(given) + options.least_heal_at)
              : given.heal_at;
  common.push_back(fmt::format("heal_at={}", text(heal)));

  std::vector<std::string> concurrent = common, paced = common, sustained = common;
  shorten_workloads(given, options.requests, concurrent);
  SearchScenario searched{std::move(written), SearchVariant(file, given, heal, concurrent), std::nullopt,
                          losses_removed, std::move(relaxed)};

  const bool spreads = options.paced && spread_workloads(given, SearchWorkload::paced, options.requests, heal, paced);
  if (options.paced && options.recovery)
    searched.paced =
        with_recovery(file, given, paced, heal, std::min(std::max(heal, options.least_heal_at), kLongestDuration / 5));
  searched.tests_recovery = searched.paced.has_value();
  if (spreads && !searched.paced) searched.paced.emplace(file, given, heal, paced);

  if (options.paced && spread_workloads(given, SearchWorkload::sustained, options.requests, heal, sustained)) {
    replace_delay_bounds(given);
    searched.sustained.emplace(file, given, heal, sustained);
  }

  if (options.long_outage > Duration::zero()) {
    const Duration late = heal + options.long_outage, recovery = searched.concurrent.quick.stop_at - heal;
    for (auto* set : {&concurrent, &common}) set->push_back(fmt::format("heal_at={}", text(late)));
    replace_delay_bounds(given);
    searched.long_concurrent.emplace(file, given, late, concurrent, recovery);
    if (options.paced && spread_workloads(given, SearchWorkload::paced, options.requests, late, common))
      searched.long_paced.emplace(file, given, late, common, recovery);
  }

  searched.own_stop_at = given.stop_at;
  return searched;
}

std::vector<std::string> scenario_changes(const SearchScenario& searched, SearchWorkload largest_run) {
  const Scenario& given = searched.written;
  const bool sustained = searched.sustained && largest_run == SearchWorkload::sustained;
  const bool paced = searched.paced && largest_run != SearchWorkload::concurrent;
  const SearchVariant& largest = sustained ? *searched.sustained : paced ? *searched.paced : searched.concurrent;

  std::vector<std::string> changes;
  for (std::size_t i = 0; i < given.groups.size(); i++) {
    const GroupSection& group = given.groups[i];
    if (!group.workload || group.workload->requests == 0) continue;
    const GroupSection& concurrent = searched.concurrent.quick.groups[i];
    const std::uint64_t own = group.workload->requests, least = concurrent.workload->requests;
    const std::uint64_t most = std::min(own, largest.quick.groups[i].workload->requests);
    if (paced && searched.tests_recovery && must_recover(given, group))
      changes.push_back(fmt::format("`{}` has a last request long after the faults, which must succeed", group.name));
    if (own == 1 && !has_listed_times(*group.workload)) continue;

    const bool has_count = !is_unpaced(*group.workload) || group.workload->requests_max;
    std::string change =
        fmt::format("`{}` has {}{}{} requests, at other times", group.name, least,
                    most > least ? fmt::format(" to {}", most) : "", has_count ? fmt::format(" of its {}", own) : "");
    const Value written = resolved_workload(*group.workload);
    for (const std::string_view key : kTimingKeys)
      if (const Value* value = written.find(key); value && value->kind != Value::Kind::null)
        change += fmt::format(", without `{}`", key);
    const Value* before = group.protocol.options.find("outstanding");
    if (const Value* after = concurrent.protocol.options.find("outstanding");
        after && after->is_scalar() && (!before || before->text != after->text))
      change += fmt::format(", also with `outstanding: {}`", after->text);
    changes.push_back(std::move(change));
  }

  if (const Duration stop_at = searched.concurrent.quick.stop_at; stop_at != searched.own_stop_at)
    changes.push_back(fmt::format("`stop_at` is {} instead of {}", rounded(stop_at), rounded(searched.own_stop_at)));
  return changes;
}

}  // namespace conclave
