#include "simulator/run/judge/liveness_bounds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/derivation.hpp"
#include "core/estimates/flow_queues.hpp"
#include "core/estimates/lossy_rate.hpp"
#include "core/faults/fault_options.hpp"
#include "core/groups/agent_options.hpp"
#include "core/groups/group_stack.hpp"
#include "core/offers.hpp"
#include "core/options/liveness_options.hpp"
#include "core/promises.hpp"
#include "core/setting_scope.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/judge/execution_times.hpp"
#include "simulator/run/judge/lossy_quorum.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/faults/leader_rows.hpp"
#include "simulator/scenario/faults/link_loss.hpp"
#include "simulator/scenario/groups/stack_components.hpp"
#include "simulator/scenario/planned_times.hpp"

namespace conclave {

namespace {

constexpr std::string_view kEveryFamily = "any";
/// A step of recovery is the longest timer or a broadcast with its replies, plus the delay of lasting faults. A bound
/// has room for many steps, because it only has to tell a stall from a slow recovery.
constexpr Duration kRecoveryStepLeast = std::chrono::seconds(1);
constexpr std::uint64_t kRecoveryStepsPerBound = 10;
/// Work waits for the fault itself, for a timer that has backed off meanwhile, and for the backlog.
constexpr std::uint64_t kWaitsPerFault = 3;
/// The copies of one broadcast. Larger groups relay, or have timers that follow their size.
constexpr std::uint32_t kCopiesMost = 32;

/// Returns the longest duration at this path of the options, or zero if there is none.
Duration timer_option(const Value* options, std::string_view path) {
  Duration longest{};
  if (!options || path.empty()) return longest;
  for (const Value* value : SettingScope(*options).values(path))
    if (Duration duration{}; !parse(value->text, duration)) longest = std::max(longest, duration);
  return longest;
}

/// The longest duration among a fault's options, such as a delay or a random downtime. Points in time and the
/// `intervals` between failures delay no work.
Duration longest_fault_delay(const Value& options, const std::vector<std::string>& intervals = {}) {
  Duration longest{};
  if (options.is_scalar() && parse(options.text, longest)) return {};
  for (const Value::Entry& option : options.entries)
    if (option.key != "at" && option.key != "from" && option.key != "until" &&
        std::ranges::count(intervals, option.key) == 0)
      longest = std::max(longest, longest_fault_delay(option.value));
  return longest;
}

/// A fault with `intervals` is intermittent: it delays nothing between its failures.
enum class IntermittentFaults : std::uint8_t { included, excluded };

/// The longest delay of the faults without an end. The other faults count with their periods.
Duration lasting_fault_delay(const Scenario& scenario, IntermittentFaults intermittent) {
  Duration longest{};
  const auto add = [&](std::string_view kind, const auto& fault) {
    const std::vector<std::string> intervals = fault_options_of(kind, fault.name).interval_names();
    if (intervals.empty() || intermittent == IntermittentFaults::included)
      longest = std::max(longest, longest_fault_delay(fault.options, intervals));
  };
  for (const BehaviourFault& fault : scenario.faults)
    if (fault.behaviour.window.until == kNever) add(BehaviourKind::kName, fault.behaviour);
  for (const LinkFault& fault : scenario.link_faults)
    if (fault.probability != Probability()) add(LinkKind::kName, fault.rule);
  return longest;
}

bool declares_bound(const Promises& promises) {
  return promises.longest_bound || promises.bound_for_faults;
}

/// An outage counts as one member.
std::uint32_t faulty_members(const Scenario& scenario, const GroupSection& group) {
  auto faulty = static_cast<std::uint32_t>(scenario.outages.size());
  for (const AgentId id : scenario.roster.find(group.name)->agents) faulty += !scenario.roster.honest(id);
  return std::min(faulty, group.count / 2);
}

/// Election timeouts are spread so widely that the first ones expire alone. The result is the part of the spread in
/// which so many of them expire that one is all but certain.
Duration first_election_timeouts(const Scenario& scenario, std::size_t group_position,
                                 const NetworkEstimate& estimate) {
  constexpr std::int64_t kExpiriesAwaited = 16;
  const Group& group = scenario.roster.groups()[group_position];
  const std::string_view option = traits_of(ProtocolKind::kName, group.protocol).replica.leader_timeout_spread;
  if (option.empty()) return {};

  Duration spread{};
  for (const Value* options : AgentOptions(estimate, group).all(group.protocol))
    spread = std::max(spread, timer_option(options, option));
  const auto electable = static_cast<std::int64_t>(electable_replicas(scenario, group_position));
  return electable > kExpiriesAwaited ? spread / electable * kExpiriesAwaited : spread;
}

struct TemporaryFaults {
  Duration length{};  ///< The total time in which at least one is active.
  Time end = kStartOfRun;
  std::vector<TimeWindow> periods{};  ///< They ascend, and do not overlap.
};

/// A fault that outlasts the run is not temporary.
TemporaryFaults temporary_faults(const Scenario& scenario) {
  TemporaryFaults all;
  for (const TimeWindow& window : fault_windows(scenario)) {
    if (window.until >= Time(scenario.stop_at) || window.until <= all.end) continue;
    all.periods.push_back({std::max(window.from, all.end), window.until});
    all.length += window.until - std::max(window.from, all.end);
    all.end = window.until;
  }
  return all;
}

/// True for a built-in checker that computes its bound itself, because `within` has no value.
bool computes_own_bound(const CheckerCatalog::Chosen& check) {
  const ComponentInfo& checker = *find_component(CheckerKind::kName, check.name);
  return checker.built_in && std::ranges::count(checker.params->names(), kBoundOptions.front()) > 0 &&
         !check.options.find(kBoundOptions.front());
}

/// False if the checker lacks the option, or if its other options switch it off.
bool option_applies_to(const CheckerCatalog::Chosen& check, std::string_view option) {
  const ParamTable& table = *find_component(CheckerKind::kName, check.name)->params;
  return std::ranges::any_of(table.params(), [&](const ParamTable::Param& param) {
    return param.name == option && (param.applies || SettingScope(check.options, &table).holds(param.condition));
  });
}

/// Marked work can wait for the timers of any family.
std::string_view family_of_timers(const CheckerCatalog::Chosen& check, const Roster& roster) {
  const auto marks = [](const Group& group) {
    return is_marked_by_work_events(served_by(group)) && !bundles_its_work(group);
  };
  const bool judges_any = traits_of(CheckerKind::kName, check.name).checker.judges_marked_work &&
                          std::ranges::any_of(roster.groups(), marks);
  return judges_any ? kEveryFamily : find_component(CheckerKind::kName, check.name)->family;
}

/// If the requests overload a leader's link, proposals and votes can wait behind all of them, and nothing completes
/// meanwhile. The result is their time on one link, but at most the backlog that the offers leave at the leader.
Duration wait_behind_requests(const Group& replicas, const Roster& roster, const NetworkEstimate& estimate) {
  const ReplicaTraits& traits = traits_of(ProtocolKind::kName, replicas.protocol).replica;
  if (traits.leader_timeout.empty() || replicas.agents.count < 2) return {};

  const PathEstimate peers = estimate.direct().between(replicas.agents, replicas.agents);
  const PathEstimate proposals = traits.every_replica_proposes ? peers.all_at_once() : peers;
  Duration receiving{};
  TimeWindow offers{kNever, kStartOfRun};
  for (const Group* clients : estimate.groups_naming(roster, replicas)) {
    const OfferedLoad* load = offered_load(estimate, clients->agents);
    if (!load || !load->open_loop() || !is_requesting_client(*clients)) continue;
    const std::uint64_t bytes = load->mean_payload_bytes() + kSignedHeaderBytes;
    const PathEstimate requests = estimate.direct().between(clients->agents, replicas.agents);
    const Duration each = std::max(proposals.sending(bytes), requests.all_at_once().receiving(bytes));

    // The estimate counts a request for each client, even if the rate leaves most of them idle.
    const Time start = estimate.offers(clients->agents.first).start;
    const std::uint64_t offered = std::min(estimate.of(clients->agents).requests,
                                           load->most_within(std::max(load->last_offer() - start, Duration())));
    receiving = std::min(receiving + repeated(each, offered), kLongestDuration);
    offers = {std::min(offers.from, start), std::max(offers.until, load->last_offer())};
  }
  if (offers.until < offers.from) return {};

  const Duration proposing = repeated(receiving, traits.every_replica_proposes ? 1 : replicas.agents.count - 1);
  return std::clamp(proposing - (offers.until - offers.from), Duration::zero(), receiving);
}

/// The longest time in which the links can be busy although no work completes. Messages that share a link end at about
/// the same time, and a relayed broadcast ends only at its last member.
Duration longest_transit(const Roster& roster, const NetworkEstimate& estimate) {
  const FlowQueues queues = flow_queues(roster, estimate);

  Duration relaying{};
  for (const Group& group : roster.groups())
    if (layer_with(estimate, group, StackRole::dissemination))
      relaying = std::max(relaying, estimate.between(group.agents, group.agents).broadcast({queues.payload_bytes}));
  return std::max(queues.usual, queues.bursts) + relaying;
}

/// The highest share of TCP's segments that the platform or a fault without an end loses at random.
double lasting_segment_loss(const Scenario& scenario, const PathEstimate& path) {
  double loss = path.segment_loss.lasting;
  for (const LinkFault& fault : scenario.link_faults)
    if (fault.until >= Time(scenario.stop_at)) loss = std::max(loss, random_loss_rate(fault, scenario.roster));
  return loss;
}

Duration saturated_seconds(double length_s) {
  return Duration(static_cast<std::int64_t>(std::min(length_s * 1e9, static_cast<double>(kLongestDuration.count()))));
}

/// The time in which the copies of the largest payload pass one link of this rate.
Duration time_of_copies(const PathEstimate& path, double bits_per_second) {
  const double copies = std::min(path.receivers.count, kCopiesMost);
  return saturated_seconds(8 * copies * static_cast<double>(path.senders.payload_bytes) / bits_per_second);
}

}  // namespace

CheckerCatalog::Chosen LivenessBounds::check(std::size_t position) const {
  CheckerCatalog::Chosen chosen = scenario_.checks.at(position);
  if (computes_own_bound(chosen)) return chosen;

  const Value options = with_queue_rule(position);
  if (!chosen.written || options.entries.size() == chosen.written->entries.size()) return chosen;
  Diagnostics reported_when_loaded;
  return CheckerCatalog::configure(chosen.name, options, reported_when_loaded);
}

RunTimes LivenessBounds::run_times() const {
  return {
      .temporary_faults = temporary_faults(scenario_).periods,
      .warm_up_end = scenario_.over_time ? Time(scenario_.over_time->after) : kStartOfRun,
      .start_of_own_bound = [bounds = *this](std::string_view family) { return bounds.start_of_own_bound(family); }};
}

Value LivenessBounds::recorded_in(Value resolved) const {
  for (std::size_t i = 0; i < scenario_.checks.size(); i++) {
    const std::optional<std::size_t> position = promised_position(scenario_, i);
    Value options = position ? bounded_options(scenario_.checks[i]) : with_queue_rule(i);
    if (options.entries.empty()) continue;

    Value& entry = resolved.find(position ? kPromisedChecksKey : "checks")->items.at(position.value_or(i));
    entry = Value::map();
    entry.set(scenario_.checks[i].name, std::move(options));
  }
  return resolved;
}

Value LivenessBounds::bounded_options(const CheckerCatalog::Chosen& promised) const {
  Value options = promised.written && promised.written->is_map() ? *promised.written : Value::map();
  const ComponentInfo& checker = *find_component(CheckerKind::kName, promised.name);
  if (!checker.built_in) return options;  // its options can mean anything

  // A derived bound covers the cuts that end. It cannot cover the others, so the checker must excuse their cases.
  if (!options.find(kBoundOptions.front()) && !options.find(kCutExcuseOption) && has_lasting_disturbance(scenario_) &&
      option_applies_to(promised, kCutExcuseOption))
    options.set(std::string(kCutExcuseOption), ParamType<bool>::write(true));

  for (const std::string_view bound : kBoundOptions)
    if (const auto usual = option_in<Duration>(&promised.options, bound);
        usual && !options.find(bound) && option_applies_to(promised, bound))
      options.set(std::string(bound), ParamType<Duration>::write(
                                          std::max(*usual, of_family(family_of_timers(promised, scenario_.roster)))));
  if (!options.find(kSilenceOption) && option_applies_to(promised, kSilenceOption))
    options.set(kSilenceOption, ParamType<Duration>::write(longest_silence(checker.family)));
  return options;
}

/// A run stores its derived bounds under `promised_checks`, so only a tighter one counts as stated there.
Value LivenessBounds::with_queue_rule(std::size_t position) const {
  const CheckerCatalog::Chosen& chosen = scenario_.checks[position];
  Value options = bounded_options(chosen);
  if (!options.find("within") || options.find(kAfterOlderWorkOption) ||
      !option_applies_to(chosen, kAfterOlderWorkOption))
    return options;

  const auto stated = option_in<Duration>(chosen.written.get(), "within");
  if (!stated ||
      (promised_position(scenario_, position) && *stated >= of_family(family_of_timers(chosen, scenario_.roster))))
    options.set(kAfterOlderWorkOption, ParamType<bool>::write(true));
  return options;
}

Duration LivenessBounds::longest() const {
  Duration bound = of_family(kEveryFamily);
  for (const CheckerCatalog::Chosen& chosen : scenario_.checks)
    for (const std::string_view option : kBoundOptions) bound = std::max(bound, timer_option(&chosen.options, option));
  return bound;
}

/// The result is at least the shortest derived bound, so that work which is merely late is reported with its latency.
Duration LivenessBounds::longest_of_checks() const {
  Duration bound = repeated(kRecoveryStepLeast, kRecoveryStepsPerBound);
  for (std::size_t i = 0; i < scenario_.checks.size(); i++) {
    const CheckerCatalog::Chosen chosen = check(i);
    if (computes_own_bound(chosen)) return longest();
    for (const std::string_view option : kBoundOptions) bound = std::max(bound, timer_option(&chosen.options, option));
  }
  return bound;
}

Duration LivenessBounds::declared_bound(std::string_view family) const {
  Duration bound{};
  for (const GroupSection& group : scenario_.groups)
    for (const StackComponent& component : stack_components(group)) {
      const Promises& promises = promises_of(component.info->name);
      if (!declares_bound(promises) || (family != kEveryFamily && family != component.info->family)) continue;
      for (const Value* options : AgentOptions(estimate_, *scenario_.roster.find(group.name)).all(component.info->name))
        bound = std::max(bound, promises.bound_for_faults
                                    ? promises.bound_for_faults(*options, group.count, faulty_members(scenario_, group))
                                    : promises.longest_bound(*options, group.count));
    }
  return bound;
}

/// A checker's own bound allows for the size of the work, but not for the timers. A workload counts with its start
/// unless the run lasts much longer, because stuck work might never be due otherwise.
Time LivenessBounds::start_of_own_bound(std::string_view family) const {
  constexpr Duration kUsualOwnBound = std::chrono::minutes(1);
  Time start = kStartOfRun;
  if (declared_bound(family) > Duration::zero()) return start;

  const Duration bound = of_family(family);
  for (const Group& group : scenario_.roster.groups())
    if (const OfferedLoad* load = offered_load(estimate_, group.agents)) {
      const OfferSchedule offers = estimate_.offers(group.agents.first);
      const bool has_time =
          has_derived_end(scenario_) || load->last_offer() + bound + kUsualOwnBound <= Time(scenario_.stop_at / 2);
      start = std::max(start, (has_time ? load->last_offer() : offers.start) + bound);
    }
  return start;
}

Duration LivenessBounds::lasting_fault_watch() const {
  Duration watch{};
  if (!has_lasting_disturbance(scenario_)) return watch;
  for (const GroupSection& group : scenario_.groups)
    for (const StackComponent& component : stack_components(group))
      if (component.info->traits.serves.empty() && declares_bound(promises_of(component.info->name)))
        watch = std::max(watch, declared_bound(component.info->family));
  return watch;
}

std::optional<ShortenedBound> LivenessBounds::shortened_bound(std::size_t position) const {
  const CheckerCatalog::Chosen& check = scenario_.checks.at(position);
  const Value options = bounded_options(check);
  const std::optional<Duration> allowed = option_in<Duration>(&options, "within");
  if (!allowed) return std::nullopt;

  // A stored scenario states the bound that its run has derived.
  const std::string_view family = family_of_timers(check, scenario_.roster);
  if (option_in<Duration>(check.written.get(), "within") && *allowed != of_family(family)) return std::nullopt;

  LivenessBounds without_end = *this;
  without_end.ignores_end_ = true;
  const Duration needed = without_end.of_family(family);
  return needed > *allowed ? std::optional(ShortenedBound{*allowed, needed}) : std::nullopt;
}

Duration LivenessBounds::catch_up() const {
  constexpr Duration kAwaitedTimerMost = std::chrono::seconds(5);
  const Duration timer =
      fault_windows(scenario_).empty() ? Duration() : longest_timer(kEveryFamily, StableLeader::whole_timeout);
  // If an intermittent fault delays anything, open work or a waiting checker prolongs the run.
  const Duration delay = lasting_fault_delay(scenario_, IntermittentFaults::excluded);
  const Duration step = std::max(std::min(timer, kAwaitedTimerMost),
                                 network_round() + delay + longest_block_execution(scenario_, estimate_));
  return std::max(kRecoveryStepLeast, repeated(step, 2));
}

Duration LivenessBounds::recovery_step(std::string_view family, StableLeader stable) const {
  return std::max({kRecoveryStepLeast, longest_timer(family, stable), network_round(), impaired_round(),
                   longest_block_execution(scenario_, estimate_)}) +
         lasting_fault_delay(scenario_, IntermittentFaults::included);
}

/// The result is shorter than the bound of the work, so that a run lasts long enough to show such a silence. A silence
/// counts from `heal_at`.
Duration LivenessBounds::longest_silence(std::string_view family) const {
  const TemporaryFaults faults = temporary_faults(scenario_);
  const Duration outages = faults.end > Time(scenario_.heal_at) ? repeated(faults.length, kWaitsPerFault) : Duration();
  const Duration waits = outages + slow_leader_changes() + longest_replay_execution(scenario_, estimate_);

  const Duration step = recovery_step(family, StableLeader::whole_timeout);
  const Duration recovery = std::max(repeated(kRecoveryStepLeast, kRecoveryStepsPerBound), repeated(step, 2));
  return rounded_up(std::max(recovery + waits, with_tcp_backoff(waits)));
}

/// TCP's timeout grows to the length of an outage, and doubles with each retransmission that is lost afterwards.
/// At most half of a stated run is excused, because the requests of a starved client would never be due otherwise.
Duration LivenessBounds::with_tcp_backoff(Duration waits) const {
  constexpr double kNegligibleProbability = 1e-6;
  constexpr int kLossesInRowMost = 10;
  if (!scenario_.network.tcp()) return waits;

  const AgentRange all{AgentId{0}, scenario_.roster.size()};
  const PathEstimate path = estimate_.between(all, all);
  const double loss = lasting_segment_loss(scenario_, path);
  const double failure = loss * (2 - loss);  // of the segment or of its acknowledgement

  Duration timeout = std::max(path.repair(), temporary_faults(scenario_).length), total = waits;
  double probability = failure;
  for (int losses = 0; losses < kLossesInRowMost && probability > kNegligibleProbability; losses++) {
    timeout = std::min(repeated(timeout, 2), scenario_.network.max_rto);
    total = std::min(total + timeout, kLongestDuration);
    probability *= failure;
  }

  // A slow batch costs what a temporary fault of its length does.
  Duration batch{};
  for (const Group& group : scenario_.roster.groups())
    batch = std::max(batch, batch_time_in_lossy_quorum(group, scenario_, estimate_));
  total = std::min(total + repeated(batch, kWaitsPerFault), kLongestDuration);
  return std::min(total, backoff_most());
}

Duration LivenessBounds::of_family(std::string_view family) const {
  // Under a stable leader, only retransmissions repeat. Five of its timeouts leave room for one unexpected view change,
  // which takes up to three. The expected ones are added below.
  const Duration step = recovery_step(family, StableLeader::half_timeout);
  // The second half leaves time for what follows the messages.
  const Duration transit = repeated(longest_transit(scenario_.roster, estimate_), 2);
  const Duration recovery = std::max({repeated(step, kRecoveryStepsPerBound), transit, declared_bound(family)});

  Duration overload{};
  for (const Group& group : scenario_.roster.groups())
    overload = std::max(overload, wait_behind_requests(group, scenario_.roster, estimate_));
  const Duration waits = overload + repeated(temporary_faults(scenario_).length, kWaitsPerFault) + leader_changes() +
                         slow_leader_changes() + longest_replay_execution(scenario_, estimate_);
  return rounded_up(std::max(recovery + waits, with_tcp_backoff(waits)));
}

Duration LivenessBounds::longest_timer(std::string_view family, StableLeader stable) const {
  Duration longest{};
  for (std::size_t i = 0; i < scenario_.groups.size(); i++) {
    const GroupSection& group = scenario_.groups[i];
    Duration timer{};
    for (const StackComponent& component : stack_components(group)) {
      const ComponentInfo& info = *component.info;
      const bool serves_all = info.kind == LayerKind::kName || info.family == kEveryFamily;
      if (!serves_all && family != kEveryFamily && family != info.family) continue;

      const Traits& traits = info.traits;
      std::vector<std::string_view> paths = promised_timers(promises_of(info.name));
      paths.insert(paths.end(), {traits.retry_timer.option, traits.stack.holds_for, traits.stack.suspects_after});
      const std::string_view leader_timeout = traits.replica.leader_timeout;
      const bool is_halved = stable == StableLeader::half_timeout && info.kind == ProtocolKind::kName &&
                             !leader_timeout.empty() &&
                             !views_of_faulty_leaders(scenario_, i).may_replace_honest_leader;

      for (const Value* options : AgentOptions(estimate_, *scenario_.roster.find(group.name)).all(info.name)) {
        for (const std::string_view path : paths) timer = std::max(timer, timer_option(options, path));
        timer = std::max(timer, timer_option(options, leader_timeout) / (is_halved ? 2 : 1));
      }
      if (info.kind == ProtocolKind::kName) timer = std::max(timer, first_election_timeouts(scenario_, i, estimate_));
    }
    longest = std::max(longest, repeated(timer, timer_slowdown(scenario_, i)));
  }
  return longest;
}

Duration LivenessBounds::network_round() const {
  const AgentRange all{AgentId{0}, scenario_.roster.size()};
  const PathEstimate path = estimate_.between(all, all);
  const std::uint32_t copies = std::min(all.count, kCopiesMost);
  Duration sending = path.broadcast({.bytes = path.senders.payload_bytes}, copies);

  // All agents of a group can send their payloads at once. The timers of replicas already allow for their clients.
  for (const Group& group : scenario_.roster.groups()) {
    const std::uint64_t bytes = estimate_.of(group.agents).payload_bytes;
    if (bytes == 0 || is_requesting_client(group)) continue;
    const Bandwidth share = estimate_.between(group.agents, all).shared.each_sender;
    sending = std::max(sending, path.worst + repeated(AgentsEstimate{.bandwidth = share}.transmission(bytes), copies));
  }
  return sending + path.fan_in({}, copies) + path.repair();
}

/// The connections of a broadcast run side by side, so loss limits each of them.
Duration LivenessBounds::impaired_round() const {
  const AgentRange all{AgentId{0}, scenario_.roster.size()};
  const PathEstimate path = estimate_.between(all, all);

  const std::uint64_t segments = segments_for(path.senders.payload_bytes);
  if (!scenario_.network.tcp() || segments <= path.initial_window) return {};
  const double each_s = seconds_per_lossy_segment(path.worst, lasting_segment_loss(scenario_, path));
  return saturated_seconds(static_cast<double>(segments) * each_s);
}

Duration LivenessBounds::round_under_limit() const {
  const AgentRange all{AgentId{0}, scenario_.roster.size()};

  Duration longest{};
  for (const LinkFault& fault : scenario_.link_faults) {
    const std::optional<Bandwidth> limit = fault.rule.make({scenario_.roster, Stream(0, "check")})->bandwidth();
    if (!limit || limit->bits_per_second == 0) continue;
    longest =
        std::max(longest, time_of_copies(estimate_.between(all, all), static_cast<double>(limit->bits_per_second)));
  }
  return longest;
}

Duration LivenessBounds::backoff_most() const {
  return ignores_end_ || has_derived_end(scenario_) ? kLongestDuration : scenario_.stop_at / 2;
}

/// Like TCP's backoff, a timeout that grows by more than doubling is excused for at most half of a stated run.
Duration LivenessBounds::leader_changes() const {
  Duration worst{};
  for (std::size_t i = 0; i < scenario_.groups.size(); i++) {
    const Group& group = scenario_.roster.groups()[i];
    const std::string_view option = traits_of(ProtocolKind::kName, group.protocol).replica.leader_timeout;
    if (option.empty()) continue;

    const FailedViews views = views_of_faulty_leaders(scenario_, i);
    const auto failed_views = promises_of(group.protocol).failed_views;
    const std::uint64_t slowdown = timer_slowdown(scenario_, i);
    for (const Value* options : AgentOptions(estimate_, group).all(group.protocol)) {
      worst = std::max(worst, repeated(timer_option(options, option), views.timeouts * slowdown));
      if (!failed_views) continue;
      worst = std::max(worst, std::min(repeated(failed_views(*options, views.count), slowdown), backoff_most()));
    }
  }
  return worst;
}

/// Replicas wait twice the time of a change for the new leader, and twice as long again for each further one. The time
/// is that for a full log, which few changes have, so two for each faulty member suffice.
Duration LivenessBounds::slow_leader_changes() const {
  Duration worst{};
  if (fault_windows(scenario_).empty()) return worst;
  for (std::size_t i = 0; i < scenario_.groups.size(); i++) {
    const Group& group = scenario_.roster.groups()[i];
    const auto leader_change = promises_of(group.protocol).leader_change;
    if (!leader_change) continue;

    const Value* options = estimate_.options(group.name, group.protocol);
    if (!options) continue;
    const Duration each = leader_change(
        *options, {.roster = scenario_.roster, .group = group, .self = group.agents.first, .estimate = estimate_});
    if (each <= timer_option(options, traits_of(ProtocolKind::kName, group.protocol).replica.leader_timeout)) continue;

    const FailedViews views = views_of_faulty_leaders(scenario_, i);
    const std::uint64_t faulty = std::max<std::uint64_t>(faulty_members(scenario_, scenario_.groups[i]), views.count);
    const std::uint64_t waits = std::min(views.timeouts, 2 * faulty);
    const bool may_change = views.count > 0 || views.may_replace_honest_leader;
    if (may_change)
      worst = std::max(worst, repeated(each, std::max<std::uint64_t>(waits, 2) * timer_slowdown(scenario_, i)));
  }
  return worst;
}

}  // namespace conclave
