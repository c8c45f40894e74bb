#include "tools/explorer/generation/timed_faults.hpp"

#include <algorithm>
#include <bit>
#include <iterator>
#include <tuple>

namespace conclave {

namespace {

// The chances of `noise`.
constexpr Chance kFromStart = 80, kAddsScattered = 85, kNoiseLasts = 75, kSelective = 35, kSelectiveLoss = 50,
                 kLoss = 85, kSelectiveReorder = 35, kReorder = 70, kDuplicates = 45, kQuickDuplicates = 50,
                 kLosesKind = 70, kReordersKind = 40, kScattersOverAgents = 50, kScattersPower = 45,
                 kScattersRestarts = 35, kScattersIsolation = 40, kScattersCuts = 20, kScattersKills = 30,
                 kScattersResets = 40;
// The chances of `fault_sequence`.
constexpr Chance kSequenceHasNoise = 38, kLongFault = 30, kBackToBack = 60;
// The chances of `race`.
constexpr Chance kRaceLoses = 50, kRaceHasStragglers = 30, kSeparatesRivals = 50, kRaceWithoutRestarts = 35,
                 kRaceLosesPower = 75;
// The chances of `fault_at_step`.
constexpr Chance kEditsFault = 15, kEditsLength = 50, kAfterConflict = 35, kAfterLastFault = 55, kDropsLaterFaults = 60,
                 kEndsEarlierFaults = 40, kAddsNoise = 10, kAddsSecondFault = 25, kAddsSequence = 15,
                 kAfterSending = 50, kHitsOtherAgent = 20, kBeginsEarlier = 10;
// The chances of `late_delivery`.
constexpr Chance kLateAfterConflict = 50, kDelaysWithheld = 60, kLateFromOne = 50, kLateToOne = 50, kLateWithFault = 40;
// The chances of the shapes of faults.
constexpr Chance kClientsReachBoth = 30, kPartitionDelays = 15, kMutesToSome = 50, kQuickRestart = 40,
                 kQuickPowerReturn = 60, kSharedPower = 25, kOnlySentKind = 80, kFromAnySender = 25,
                 kDuplicatesAtOnce = 40, kOnlyThisStep = 60, kVictimInGroup = 75, kSideHasClients = 50;
// The chances of the lengths of faults.
constexpr Chance kFewHops = 10, kUntilHealed = 15, kNearDeadline = 40, kSeveralTimeouts = 30, kAnyLength = 15,
                 kTimerOfExecution = 25;

/// A delay that ends long after a deadline is this many times the time until the deadline.
constexpr std::int64_t kLongAfter = 4;
/// Single faults are tried after each of this many first steps.
constexpr std::size_t kSingleStepsMax = 128;
/// A search draws its seeds below this number.
constexpr std::uint64_t kSeeds = 1'000'000;

/// Ends the faults that last beyond this time.
void end_faults(Schedule& schedule, Time at) {
  for (Deviation& deviation : schedule) {
    if (deviation.at >= at) continue;
    if (deviation.timed()) deviation.by = std::min(deviation.by, at - deviation.at);
    if (deviation.of_link()) deviation.until = std::min(deviation.until, at);
  }
}

/// Whether the deviation can lose or delay the messages of the step.
bool can_withhold(const Deviation& deviation, const NotableStep& step) {
  if (!deviation.loses() && deviation.act != Deviation::Act::delay) return false;
  const bool of_sender =
      deviation.act == Deviation::Act::part || deviation.agent == kNobody || deviation.agent == step.agent;
  return of_sender && deviation.at <= step.at && step.at < deviation.until &&
         (!deviation.kind || deviation.kind == step.sent);
}

}  // namespace

Duration positive_hop(Duration hop) {
  return std::max<Duration>(hop, std::chrono::microseconds(1));
}

Time after_sending(Time step, Duration hop) {
  return step + hop / 4;
}

std::vector<Duration> deadline_delays(std::span<const TimerSetting> timers, Time at, Duration hop, bool early) {
  hop = positive_hop(hop);
  std::vector<Time> deadlines = deadlines_at(timers, at, 2 * hop);
  if (deadlines.empty()) return {50 * hop, 200 * hop};
  if (deadlines.size() > 3) deadlines.erase(deadlines.begin() + 2, deadlines.end() - 1);

  std::vector<Duration> delays;
  for (const Time deadline : deadlines) {
    if (early) delays.push_back(deadline - at - hop * 3 / 2);
    delays.push_back(deadline - at - hop / 2 + (early ? Duration::zero() : hop));
  }
  delays.push_back((deadlines.back() - at) * kLongAfter);
  return delays;
}

std::vector<Deviation> single_timed_faults(const Execution& execution, const Adversary& adversary, Duration hop) {
  hop = positive_hop(hop);
  std::vector<Deviation> all;
  const std::vector<NotableStep>& steps = execution.states.steps;
  for (const NotableStep& step : std::span(steps).first(std::min(steps.size(), kSingleStepsMax))) {
    if (step.at >= adversary.heal_at) break;

    const Time at = after_sending(step.at, hop);
    const Duration outlasts = deadline_delays(execution.timers, at, hop, false).back();
    all.push_back({.act = Deviation::Act::restart, .agent = step.agent, .at = at, .by = 3 * hop});
    all.push_back({.act = Deviation::Act::pause, .agent = step.agent, .at = at, .by = outlasts});
    all.push_back({.act = Deviation::Act::part, .others = only(step.agent), .at = at, .until = at + outlasts});

    if ((adversary.with_streams & only(step.agent)) == 0) continue;
    all.push_back({.act = Deviation::Act::reset, .agent = step.agent, .at = at});
    all.push_back({.act = Deviation::Act::kill, .agent = step.agent, .at = at, .by = 3 * hop});
  }
  return all;
}

std::optional<Schedule> draw_noise(const GeneratorInput& input) {
  return TimedFaults(input).draw_noise();
}

std::optional<Schedule> draw_fault_sequence(const GeneratorInput& input) {
  return TimedFaults(input).draw_sequence();
}

std::optional<Schedule> draw_race(const GeneratorInput& input) {
  return TimedFaults(input).draw_race();
}

/// It may also remove one of the parent's faults, or change its length.
std::optional<Schedule> with_fault_at_step(const GeneratorInput& input) {
  return TimedFaults(input).extend(input.parent);
}

std::optional<Schedule> with_late_delivery(const GeneratorInput& input) {
  return TimedFaults(input).deliver_late(input.parent);
}

TimedFaults::TimedFaults(const GeneratorInput& input)
    : Sampler(input.random),
      steps_(input.execution.states.steps.begin(),
             std::ranges::lower_bound(input.execution.states.steps, input.adversary.heal_at, {}, &NotableStep::at)),
      timers_(input.execution.timers),
      conflict_at_(input.execution.states.conflict_at),
      roster_(input.roster),
      adversary_(input.adversary),
      hop_(positive_hop(input.hop)) {
  // Over reliable links, a loss or a partition becomes a delay.
  const bool lossy = adversary_.links == LinkAssumption::lossy;
  const auto link = [lossy](SearchedFault fault) { return lossy ? fault : SearchedFault::delays; };
  for (const auto& [shape, fault, weight] : {std::tuple(Shape::isolate, link(SearchedFault::partitions), 5u),
                                             {Shape::split, link(SearchedFault::partitions), 2u},
                                             {Shape::cut, link(SearchedFault::partitions), 2u},
                                             {Shape::mute, link(SearchedFault::one_way_partitions), 2u},
                                             {Shape::deafen, link(SearchedFault::one_way_partitions), 1u},
                                             {Shape::drop, link(SearchedFault::losses), 3u},
                                             {Shape::hold, SearchedFault::delays, 4u},
                                             {Shape::duplicate, SearchedFault::duplicates, 2u},
                                             {Shape::restart, SearchedFault::restarts, 2u},
                                             {Shape::restart, SearchedFault::lost_state, 3u},
                                             {Shape::pause, SearchedFault::pauses, 1u},
                                             {Shape::power, SearchedFault::disk_faults, 4u},
                                             {Shape::kill, SearchedFault::process_kills, 3u},
                                             {Shape::reset, SearchedFault::connection_resets, 4u}})
    if (adversary_.allows(fault)) shapes_.insert(shapes_.end(), weight, shape);
}

Schedule TimedFaults::with_new_seed() {
  if (!adversary_.reseeds) return {};
  return {{.act = Deviation::Act::reseed, .nth = {random_.below(kSeeds)}}};
}

Time TimedFaults::draw_start() {
  return steps_.empty() || chance(kFromStart) ? kStartOfRun : draw_step(kStartOfRun).at;
}

Schedule TimedFaults::draw_noise() {
  Schedule schedule = with_new_seed();
  add_noise(schedule, draw_start());
  if (chance(kAddsScattered)) add_scattered(schedule);
  return schedule;
}

Schedule TimedFaults::draw_sequence() {
  Schedule schedule = with_new_seed();
  const Time start = draw_start();
  if (chance(kSequenceHasNoise)) add_noise(schedule, start);
  add_sequence(schedule, start);
  return schedule;
}

std::optional<Schedule> TimedFaults::draw_race() {
  if (steps_.empty()) return std::nullopt;
  Schedule schedule = with_new_seed();
  add_races(schedule);
  return schedule;
}

/// Adds random losses, reordering and duplicates. Each kind is left out of some schedules, because one fault can hide
/// the effect of another (Groce et al., "Swarm Testing", 2012). For the same reason some faults affect most messages of
/// one kind, and let the other kinds through.
void TimedFaults::add_noise(Schedule& schedule, Time start) {
  const Time until = chance(kNoiseLasts) ? kNever : start + draw_timeout() * 8;
  const auto add_random = [&](Deviation::Act act, std::uint64_t least_percent, Duration by, bool of_one_kind) {
    schedule.push_back({.act = act,
                        .others = everybody(roster_),
                        .kind = of_one_kind ? draw_sent_kind() : nullptr,
                        .at = start,
                        .by = by,
                        .until = until,
                        .percent = static_cast<std::uint8_t>(least_percent + random_.below(50))});
  };

  const bool selective = chance(kSelective);
  if (chance(selective ? kSelectiveLoss : kLoss)) add_random(Deviation::Act::lose, 10, {}, false);
  if (chance(selective ? kSelectiveReorder : kReorder))
    add_random(Deviation::Act::reorder, 5, draw_timeout() * 2, false);
  if (chance(kDuplicates))
    add_random(Deviation::Act::duplicate, 30, chance(kQuickDuplicates) ? hop_ : draw_timeout(), false);

  if (!selective) return;
  const bool loses = chance(kLosesKind);
  if (loses) add_random(Deviation::Act::lose, 45, {}, true);
  if (!loses || chance(kReordersKind)) add_random(Deviation::Act::reorder, 45, draw_timeout() * 2, true);
}

/// Adds the faults of a race. One agent may be the only link between two rivals, and may restart about once for each
/// message that it gets.
void TimedFaults::add_races(Schedule& schedule) {
  using Act = Deviation::Act;
  const auto has = [this](Shape shape) { return std::ranges::find(shapes_, shape) != shapes_.end(); };
  const auto percent = [this](std::uint64_t least, std::uint64_t end) {
    return static_cast<std::uint8_t>(least + random_.below(end - least));
  };

  const Duration spread = std::max(draw_timeout() / 4, hop_);
  const AgentSet all = everybody(roster_);
  schedule.push_back({.act = Act::reorder, .others = all, .by = spread, .percent = percent(60, 100)});
  if (chance(kRaceLoses)) schedule.push_back({.act = Act::lose, .others = all, .percent = percent(5, 40)});
  if (chance(kRaceHasStragglers))
    schedule.push_back({.act = Act::reorder, .others = all, .by = spread * 8, .percent = percent(5, 40)});

  const AgentRange agents = adversary_.group.agents;
  const AgentId middle = agents[random_.below(agents.count)];
  if (agents.count > 2 && chance(kSeparatesRivals)) {
    AgentId rival = middle;
    while (rival == middle) rival = agents[random_.below(agents.count)];
    schedule.push_back({.act = Act::part, .agent = rival, .others = set_of(agents) & ~only(rival) & ~only(middle)});
  }

  if (chance(kRaceWithoutRestarts)) return;
  const bool power = has(Shape::power) && chance(kRaceLosesPower);
  for (Time at = draw_step(kStartOfRun).at; schedule.size() < kDeviationsMax;) {
    at += hop_ + draw_between(spread / 4, spread);
    schedule.push_back(
        power ? Deviation{.act = Act::power_failure, .others = only(middle), .nth = {0}, .at = at, .by = hop_ / 2}
              : Deviation{.act = Act::restart, .agent = middle, .at = at, .by = hop_ / 2});
  }
}

/// Random faults move the steps of an execution, so these faults begin within a timeout or so of a step, not at it.
void TimedFaults::add_scattered(Schedule& schedule) {
  constexpr std::int64_t kParts = 100;
  for (const auto& [shape, percent] : {std::pair(Shape::power, kScattersPower),
                                       {Shape::restart, kScattersRestarts},
                                       {Shape::isolate, kScattersIsolation},
                                       {Shape::cut, kScattersCuts},
                                       {Shape::kill, kScattersKills},
                                       {Shape::reset, kScattersResets}}) {
    if (std::ranges::find(shapes_, shape) == shapes_.end() || !chance(percent)) continue;
    for (std::uint64_t left = 1 + random_.below(3); left > 0; left--) {
      NotableStep step = steps_.empty() ? NotableStep{} : draw_step(kStartOfRun);
      const Duration span = draw_timeout();
      step.at += span / kParts * static_cast<std::int64_t>(random_.below(kParts));
      if (steps_.empty() || chance(kScattersOverAgents)) step.agent = draw_victim();
      add_fault(schedule, shape, step, draw_timeout());
    }
  }
}

void TimedFaults::add_sequence(Schedule& schedule, Time start) {
  if (shapes_.empty()) return;
  const Shape palette[] = {draw_shape(), draw_shape(), draw_shape()};
  const std::uint64_t shapes = 1 + random_.below(std::size(palette));

  Time at = start;
  for (std::uint64_t left = 1 + random_.below(8); left > 0 && at < adversary_.heal_at; left--) {
    NotableStep step = steps_.empty() ? NotableStep{} : draw_step(kStartOfRun);
    step.at = at;
    step.agent = draw_victim();
    // a separate statement, because compilers order operands differently
    const std::int64_t factor = chance(kLongFault) ? 3 : 1;
    const Duration length = draw_timeout() * factor;
    add_fault(schedule, palette[random_.below(shapes)], step, length);
    at += chance(kBackToBack) ? length : draw_timeout();
  }
}

Schedule TimedFaults::extend(const Schedule& schedule) {
  Schedule varied = schedule;
  const auto one = [&] { return varied.begin() + static_cast<std::ptrdiff_t>(random_.below(varied.size())); };
  if (!varied.empty() && (steps_.empty() || chance(kEditsFault))) {
    if (chance(kEditsLength)) {
      change_length(*one());
    } else {
      varied.erase(one());
    }
    return varied;
  }
  if (steps_.empty()) return draw_noise();

  Time latest = kStartOfRun;
  for (const Deviation& deviation : varied) latest = std::max(latest, deviation.at);
  const NotableStep& step = draw_step(chance(kAfterConflict)    ? conflict_at_
                                      : chance(kAfterLastFault) ? latest
                                                                : kStartOfRun);

  // Later faults were aimed at steps that will not happen now.
  if (varied.size() >= kDeviationsMax || chance(kDropsLaterFaults))
    std::erase_if(varied, [&](const Deviation& deviation) { return deviation.at > step.at; });
  if (chance(kEndsEarlierFaults)) end_faults(varied, step.at);
  if (varied.size() >= kDeviationsMax) varied.erase(one());
  if (chance(kAddsNoise)) {
    add_noise(varied, step.at);
    return varied;
  }

  add_at(varied, step);
  if (chance(kAddsSecondFault)) add_at(varied, step);
  if (chance(kAddsSequence)) add_sequence(varied, step.at + draw_timeout());
  return varied;
}

std::optional<Schedule> TimedFaults::deliver_late(const Schedule& schedule) {
  if (steps_.empty() || !adversary_.allows(SearchedFault::delays)) return std::nullopt;

  const NotableStep& later = draw_step(chance(kLateAfterConflict) ? conflict_at_ : kStartOfRun);
  std::vector<const NotableStep*> earlier;
  for (const NotableStep& step : steps_)
    if (step.sent && step.at + 4 * hop_ < later.at) earlier.push_back(&step);
  if (earlier.empty()) return std::nullopt;
  const NotableStep& sending = *any(earlier);
  const Duration by = later.at - sending.at + hop_ * (static_cast<std::int64_t>(random_.below(6)) - 1) / 2;

  Schedule varied = schedule;
  const auto cause = std::ranges::find_if(varied, [&](const Deviation& each) { return can_withhold(each, sending); });
  if (cause != varied.end() && chance(kDelaysWithheld)) {
    cause->by = by;
  } else if (varied.size() < kDeviationsMax) {
    varied.push_back({.act = Deviation::Act::delay,
                      .agent = chance(kLateFromOne) ? sending.agent : kNobody,
                      .others = chance(kLateToOne) ? only(later.agent) : everybody(roster_),
                      .kind = sending.sent,
                      .at = sending.at,
                      .by = by,
                      .until = sending.at + hop_ / 2});
  }

  if (varied.size() < kDeviationsMax && chance(kLateWithFault)) add_at(varied, later);
  return varied;
}

void TimedFaults::add_at(Schedule& schedule, const NotableStep& step) {
  if (shapes_.empty()) return;
  const Shape shape = draw_shape();

  NotableStep aimed = step;
  const bool of_messages = shape == Shape::drop || shape == Shape::hold || shape == Shape::duplicate;
  if (shape >= Shape::restart || (!of_messages && chance(kAfterSending))) aimed.at = after_sending(step.at, hop_);
  if (!of_messages && chance(kHitsOtherAgent)) {  // another agent, which may be about to receive the step's messages
    const AgentRange agents = adversary_.group.agents;
    aimed.agent = agents[random_.below(agents.count)];
  }

  Duration length = draw_wait(aimed.at);
  if (!of_messages && chance(kBeginsEarlier)) {  // the step, such as a request, then happens during the fault
    const Duration earlier = std::min(draw_timeout(), aimed.at - kStartOfRun);
    aimed.at -= earlier;
    length += earlier;
  }
  add_fault(schedule, shape, aimed, length);
}

void TimedFaults::add_fault(Schedule& schedule, Shape shape, const NotableStep& step, Duration length) {
  using Act = Deviation::Act;
  const AgentSet self = only(step.agent), rest = everybody(roster_) & ~self;
  Deviation fault{.act = Act::lose, .agent = step.agent, .others = rest, .at = step.at, .until = step.at + length};
  const auto of_agent = [&](Act act, Duration by) -> Deviation {
    return {.act = act, .agent = step.agent, .at = step.at, .by = by};
  };

  if (shape == Shape::isolate || shape == Shape::split) {
    fault.act = Act::part;
    fault.agent = kNobody;
    fault.others = draw_side(step.agent, shape == Shape::split);
    const AgentSet peers = set_of(roster_.group_of(step.agent).agents);
    if (peers != everybody(roster_) && (peers & ~fault.others) != 0 &&
        chance(kClientsReachBoth)) {  // clients reach both sides
      fault.agent = step.agent;
      fault.others &= peers;
    }
    if (chance(kPartitionDelays))
      fault.by = length;             // the messages arrive after all, as over a connection that recovers
  } else if (shape == Shape::cut) {  // the other agents still reach both
    const AgentRange agents = adversary_.group.agents;
    fault.act = Act::part;
    fault.others = only(agents[random_.below(agents.count)]);
    if (fault.others == self) fault.others = some(rest);
  } else if (shape == Shape::mute) {
    if (chance(kMutesToSome)) fault.others = some(rest);
  } else if (shape == Shape::deafen) {
    fault.agent = kNobody;
    fault.others = self;
  } else if (shape == Shape::restart || shape == Shape::kill) {
    fault = of_agent(shape == Shape::kill ? Act::kill : Act::restart, chance(kQuickRestart) ? hop_ / 2 : length);
  } else if (shape == Shape::pause || shape == Shape::reset) {
    fault = shape == Shape::pause ? of_agent(Act::pause, length) : of_agent(Act::reset, {});
  } else if (shape == Shape::power) {
    fault = {.act = Act::power_failure,
             .others = self,
             .nth = {0},
             .at = step.at,
             .by = chance(kQuickPowerReturn) ? hop_ / 2 : length};
    if (chance(kSharedPower)) fault.others |= some(adversary_.with_disk);
  } else {
    fault.others = some(rest);
    if (chance(kOnlySentKind)) fault.kind = step.sent;
    if (fault.kind && chance(kFromAnySender)) {  // the fault affects every sender of that kind
      fault.agent = kNobody;
      fault.others = some(everybody(roster_));
    }
    if (shape != Shape::drop) {
      fault.act = shape == Shape::hold ? Act::delay : Act::duplicate;
      fault.by = shape == Shape::duplicate && chance(kDuplicatesAtOnce) ? hop_ : length;
      fault.until = step.at + (chance(kOnlyThisStep) ? hop_ / 2 : draw_wait(step.at));
    }
  }

  schedule.push_back(fault);
}

void TimedFaults::change_length(Deviation& deviation) {
  if (deviation.by > Duration::zero()) {
    deviation.by = draw_wait(deviation.at);
  } else if (deviation.of_link()) {
    deviation.until = deviation.at + draw_wait(deviation.at);
  }
}

TimedFaults::Shape TimedFaults::draw_shape() {
  return any(shapes_);
}

AgentId TimedFaults::draw_victim() {
  const AgentRange agents = chance(kVictimInGroup) ? adversary_.group.agents : AgentRange{agent(0), roster_.size()};
  return agents[random_.below(agents.count)];
}

const RecordType* TimedFaults::draw_sent_kind() {
  std::vector<const RecordType*> kinds;
  for (const NotableStep& step : steps_)
    if (step.sent && std::ranges::find(kinds, step.sent) == kinds.end()) kinds.push_back(step.sent);
  return kinds.empty() ? nullptr : any(kinds);
}

/// Chooses a kind uniformly, and then a step of that kind, so that a rare step counts as much as a common one.
const NotableStep& TimedFaults::draw_step(Time from) {
  std::span<const NotableStep> later(std::ranges::lower_bound(steps_, from, {}, &NotableStep::at), steps_.end());
  if (later.empty()) later = steps_;

  std::vector<std::uint64_t> kinds;
  for (const NotableStep& step : later)
    if (std::ranges::find(kinds, step.kind) == kinds.end()) kinds.push_back(step.kind);
  const std::uint64_t kind = any(kinds);

  std::vector<const NotableStep*> alike;
  for (const NotableStep& step : later)
    if (step.kind == kind) alike.push_back(&step);
  return *any(alike);
}

const NotableStep* TimedFaults::draw_step_before(Time end) {
  steps_ = {steps_.begin(), std::ranges::lower_bound(steps_, end, {}, &NotableStep::at)};
  return steps_.empty() ? nullptr : &draw_step(kStartOfRun);
}

/// Half of the sides take some agents of other groups with them, such as the clients of a leader.
AgentSet TimedFaults::draw_side(AgentId member, bool with_peers) {
  const AgentSet peers = set_of(roster_.group_of(member).agents), all = everybody(roster_);
  AgentSet side = only(member);
  if (with_peers) side |= random_.next() & peers;
  if (chance(kSideHasClients)) side |= random_.next() & all & ~peers;
  return side == all ? only(member) : side;
}

Duration TimedFaults::draw_wait(Time at) {
  if (chance(kFewHops)) return draw_between(hop_, 16 * hop_);
  if (chance(kUntilHealed)) return std::max(adversary_.heal_at - at, hop_);
  if (chance(kNearDeadline)) {
    const std::vector<Time> deadlines = deadlines_at(timers_, at, 2 * hop_);
    // The work that the deadline starts takes a few hops, and a late message can arrive between any two of them.
    const auto half_hops = static_cast<std::int64_t>(random_.below(12)) - 3;
    if (!deadlines.empty()) return deadlines[random_.below(deadlines.size())] - at + hop_ * half_hops / 2;
  }

  const std::int64_t factor = chance(kSeveralTimeouts) ? kLongAfter : 1;
  return draw_timeout() * factor;
}

/// Draws a length from half a timer to four timers. Some have any length, because not every time limit is a timer.
Duration TimedFaults::draw_timeout() {
  const std::vector<Duration>& timeouts = adversary_.timeouts;
  const Duration longest = std::max(adversary_.heal_at - kStartOfRun, hop_);
  if (timeouts.empty() || chance(kAnyLength)) return draw_between(hop_, longest);
  // The execution can have timers that the survey did not provoke.
  const Duration drawn = !timers_.empty() && chance(kTimerOfExecution) ? timers_[random_.below(timers_.size())].length()
                                                                       : timeouts[random_.below(timeouts.size())];
  const Duration timeout = std::clamp(drawn, hop_, longest);
  return draw_between(timeout / 2, timeout * 4);
}

/// Draws a length so that each doubling is equally likely. Requires 0 < least <= most.
Duration TimedFaults::draw_between(Duration least, Duration most) {
  const auto doublings = static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(most / least)));
  const Duration base = least * (std::int64_t{1} << random_.below(std::max<std::uint64_t>(doublings - 1, 1)));
  // Few digits keep a counterexample readable.
  return std::min(most, base + base / 10 * static_cast<std::int64_t>(random_.below(10)));
}

}  // namespace conclave
