#include "explorer/schedule_runner.hpp"

#include <algorithm>
#include <bit>
#include <map>

#include "core/hash.hpp"
#include "core/overlay.hpp"
#include "core/own_statement.hpp"
#include "observe/fault_recorder.hpp"
#include "run/checker_set.hpp"
#include "run/fault_coverage.hpp"
#include "scenario/draft.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

constexpr std::string_view kDescriptions[kSituations] = {
    "somebody wished to leave a view",
    "a later view had a proposal",
    "a later view had a proposal after a decision",
    "only one had decided by then",
    "a liar made two proposals for one view and slot",
    "honest agents voted for two values of one slot",
    "one of them though another had seen a quorum for the other value",
    "honest agents saw a quorum for each of two values",
};

LinkCatalog::Chosen rule(std::string_view name, const Value& options) {
  Diagnostics none;
  return LinkCatalog::configure(name, options, none);
}

/// Sees what is said and decided.
class CoverageObserver final : public Observer {
 public:
  CoverageObserver(const Roster& roster, AgentSet layered, AgentSet with_disk)
      : roster_(roster), layered_(layered), crash_points_(with_disk), said_(roster.size()), firsts_(roster.size()) {}

  EventKinds interests() const override { return {EventKind::sent, EventKind::emitted}; }

  void observe(const Event& event) override {
    if (moments_.empty() || moments_.back() != event.time) moments_.push_back(event.time);
    if (event.kind == EventKind::sent) return hear(event);
    crash_points_.note_emitted(event);
    if (roster_.truthful(event.agent)) {
      if (const auto* voted = event.record->as<Voted>()) compare(voted->sequence, voted->digest, false);
      if (const auto* certified = event.record->as<Certified>()) compare(certified->sequence, certified->digest, true);
      if (const auto* executed = event.record->as<Executed>()) compare(executed->sequence, executed->digest, false);
      if (const auto* decided = event.record->as<Decided>()) {
        compare(decided->sequence, decided->digest, true);
        decided_ |= only(event.agent);
      }
    }
    if (!event.type->decision) return;
    if (roster_.truthful(event.agent)) decided_ |= only(event.agent);
    const std::uint64_t content = hash64(event.record->encode().bytes);
    const auto known = std::find(decisions_.begin(), decisions_.end(), content);
    const auto rank = static_cast<std::uint64_t>(known - decisions_.begin());
    if (known == decisions_.end()) decisions_.push_back(content);
    said_[index(event.agent)] += mix(rank + 1);
  }

  void conclude(Execution& execution) {
    execution.injection_points = std::move(injection_points_);
    execution.crash_points = crash_points_.take();
    execution.situations = situations_;
    execution.moments = std::move(moments_);
    for (std::uint32_t i = 0; i < said_.size(); i++) {
      const Group& group = roster_.group_of(agent(i));
      execution.coverage_hash +=
          mix(said_[i] + mix(index(group.agents.first) + (roster_.truthful(agent(i)) ? 0 : 1u << 20)));
    }
  }

 private:
  void hear(const Event& event) {
    const Record& message = protocol_message(*event.record);
    const Meaning meaning = message.meaning();
    const InjectionPoint injection_point{event.agent,
                                         message.type,
                                         {meaning.view.value_or(NumberFilter::kAny)},
                                         {meaning.slot.value_or(NumberFilter::kAny)}};
    const auto same = [&](const InjectionPoint& other) {
      return other.from == injection_point.from && other.kind == injection_point.kind &&
             other.view == injection_point.view && other.slot == injection_point.slot;
    };
    const auto known = std::find_if(injection_points_.rbegin(), injection_points_.rend(), same);
    if (known == injection_points_.rend()) {
      injection_points_.push_back(injection_point);
      injection_points_.back().count = 1;
      injection_points_.back().first = event.time;
      injection_points_.back().sample = RecordPtr(event.record, &message);
      crash_points_.note_sent(event, *message.type, injection_point.view);
      const bool plain = meaning.role == MessageRole::none || meaning.role == MessageRole::acknowledgement;
      injection_points_.back().of_layer = (layered_ & only(event.agent)) != 0 && plain && !event.record->enclosed();
      if (const Record* statement = own_statement(message, event.agent); statement && statement != &message)
        injection_points_.back().statement = statement->type;
      if (!first_of_all_ && !injection_point.view.any()) first_of_all_ = injection_point.view.number;
      if (injection_point.view.any() || injection_point.view.number < *first_of_all_ + kViewsOfInterest)
        said_[index(event.agent)] +=
            mix(message.type->tag + mix(injection_point.view.number + mix(injection_point.slot.number)));
    } else {
      known->count++;
    }
    note(meaning, event.agent, message);
  }

  void note(const Meaning& meaning, AgentId sender, const Record& message) {
    // A protocol that elects its leaders has no view to leave before the first proposal.
    const bool first_election = !first_view_ && (meaning.phase == "election" || meaning.phase == "pre-vote");
    if (meaning.role == MessageRole::view_change && !first_election) mark(CoverageGoal::view_change);
    if (meaning.role == MessageRole::new_view) {  // in HotStuff it carries the sender's timeout
      const Record* statement = own_statement(message, sender);
      if (statement && statement->meaning().role == MessageRole::view_change) mark(CoverageGoal::view_change);
    }
    if (meaning.role != MessageRole::proposal || !meaning.view) return;
    if (!first_view_) first_view_ = meaning.view;
    if (*meaning.view > *first_view_) {
      mark(CoverageGoal::later_view);
      if (decided_ != 0) mark(CoverageGoal::decided_earlier);
      if (std::has_single_bit(decided_)) mark(CoverageGoal::lonely_decision);
    }
    if (roster_.truthful(sender)) return;
    const std::uint64_t content = hash64(message.encode().bytes);
    auto& firsts = firsts_[index(sender)];
    const auto [first, fresh] = firsts.try_emplace({*meaning.view, meaning.slot.value_or(0)}, content);
    if (!fresh && first->second != content) mark(CoverageGoal::double_proposal);
  }

  void compare(std::uint64_t slot, const Digest& digest, bool quorum) {
    if (digest == Digest() || slot == 0) return;  // a vote for no value, or for a leader
    bool known = false;
    for (Value& value : values_) {
      if (value.slot != slot) continue;
      if (value.digest == digest) {
        known = true;
        value.quorum |= quorum;
        continue;
      }
      mark(CoverageGoal::rival_votes);
      if (value.quorum) mark(quorum ? CoverageGoal::rival_quorums : CoverageGoal::vote_against);
    }
    if (!known) values_.push_back({slot, digest, quorum});
  }

  void mark(CoverageGoal situation) {
    situations_ = static_cast<std::uint8_t>(situations_ | 1u << static_cast<unsigned>(situation));
  }

  const Roster& roster_;
  const AgentSet layered_;  ///< agents whose stacks have layers
  CrashPoints crash_points_;
  std::vector<InjectionPoint> injection_points_;
  std::vector<std::uint64_t> said_;  ///< by agent: a sum over what is different in it
  std::vector<std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t>> firsts_;  ///< proposals, by agent
  std::vector<std::uint64_t> decisions_;
  struct Value {
    std::uint64_t slot;
    Digest digest;
    bool quorum;  ///< an honest agent has seen one for it
  };
  std::vector<Value> values_;  ///< that honest agents voted for
  std::vector<Time> moments_;
  std::optional<std::uint64_t> first_of_all_;  ///< view that anybody spoke of
  std::optional<std::uint64_t> first_view_;    ///< with a proposal
  std::uint8_t situations_ = 0;
  AgentSet decided_ = 0;  ///< honest ones
};

LinkSide side(AgentSet agents, std::uint32_t count) {
  LinkSide all;
  for (std::uint32_t i = 0; i < count; i++)
    if (agents & only(agent(i))) all.agents.push_back({agent(i), 1});
  return all;
}

/// Such faults are tied to the time of one step, or drawn at random. Another seed would move them, so the continuations
/// of the schedule differ in the size of their jitter instead.
bool needs_its_seed(const Schedule& schedule) {
  return std::ranges::any_of(schedule, [](const Deviation& deviation) {
    return deviation.at != kStartOfRun || deviation.percent < 100 || deviation.act >= Deviation::Act::power_failure;
  });
}

/// Without the faults that begin at or after this time. Link faults end there.
Schedule ended_at(Schedule schedule, Time end) {
  if (end == kNever) return schedule;
  std::erase_if(schedule, [end](const Deviation& deviation) { return deviation.at >= end; });
  for (Deviation& deviation : schedule) deviation.until = std::min(deviation.until, end);
  return schedule;
}

AgentSet agents_with_layers(const Scenario& scenario) {
  AgentSet agents = 0;
  for (const GroupSection& group : scenario.groups)
    if (!group.layers.empty()) agents |= set_of(scenario.roster.find(group.name)->agents);
  return agents;
}

}  // namespace

const Record& protocol_message(const Record& message) {
  const Record* inner = message.enclosed();
  if (!inner) return message;
  const Record& found = protocol_message(*inner);
  return found.meaning().role == MessageRole::none && message.meaning().role != MessageRole::none ? message : found;
}

std::string_view describe(CoverageGoal situation) {
  return kDescriptions[static_cast<std::size_t>(situation)];
}

std::uint32_t Execution::fitness() const {
  if (came_to(CoverageGoal::rival_quorums)) return 3;
  if (came_to(CoverageGoal::vote_against)) return 2;
  return came_to(CoverageGoal::rival_votes) || came_to(CoverageGoal::lonely_decision) ? 1 : 0;
}

bool Failure::same_as(const Failure& other) const {
  return check == other.check && verdict.subject.agents == other.verdict.subject.agents &&
         verdict.subject.things == other.verdict.subject.things;
}

ScheduleRunner::ScheduleRunner(const Scenario& scenario, const Scenario& extended, const Run& run, bool layered)
    : scenario_(scenario), extended_(extended), run_(run), layered_(layered), variant_(scenario) {
  variant_.crypto.signatures = SignatureScheme::modelled;  // as large, as slow and as safe, and quicker to compute
  for (std::uint32_t from = 0; from < scenario.roster.size(); from++)
    for (std::uint32_t to = 0; to < from; to++) hop_ = std::max(hop_, run.latency(agent(from), agent(to)));
}

Execution ScheduleRunner::observe(Observer& observer) {
  change({}, kNever);
  return execute(scenario_, &observer);
}

Execution ScheduleRunner::run(const Schedule& schedule) {
  change(schedule, kNever);
  return execute();
}

Execution ScheduleRunner::run_with_timers(const Schedule& schedule) {
  change(schedule, kNever);
  TimerProbe probe;
  probe.attach(variant_);
  Execution execution = execute(scenario_);
  execution.timers = probe.take();
  return execution;
}

Execution ScheduleRunner::timers_until(Duration end, AgentSet cut_off) {
  change({}, kNever);
  variant_.stop_at = end;
  if (cut_off != 0) {
    variant_.link_faults.push_back(link_fault({.act = Deviation::Act::lose, .others = cut_off}));
    variant_.link_faults.back().until = kNever;
  }
  TimerProbe probe;
  probe.attach(variant_);
  const CheckerSet checkers(
      scenario_, {variant_.roster, variant_.seed, Time(variant_.heal_at), Time(scenario_.stop_at),
                  variant_.crypto.signatures, run_.estimate()});  // making them begins an execution of Python modules
  constexpr std::uint32_t kPolls = 2;
  std::uint32_t polls = 0;
  const RunEnd ended = run_.rehearse(variant_, {.observers = {}, .poll = [&polls](Time) { return ++polls >= kPolls; }});
  Execution execution;
  execution.timers = probe.take();
  if (ended.interrupted) execution.cut_at = ended.at;
  return execution;
}

Execution ScheduleRunner::run_until(const Schedule& schedule, Time faults_end, std::uint64_t number) {
  change(schedule, faults_end);
  variant_.link_faults.push_back({.rule = rule("jitter", jitter(schedule, number)),
                                  .directions = {},
                                  .kinds = {},
                                  .when = {},
                                  .from = faults_end,
                                  .until = kNever,
                                  .probability = Probability::of(1)});
  variant_.seed = seed_until(schedule, number);
  reseed_overlays(variant_.roster, variant_.seed);
  return execute(number);
}

std::uint64_t ScheduleRunner::seed_until(const Schedule& schedule, std::uint64_t number) const {
  return seed_of(schedule).value_or(scenario_.seed) + (needs_its_seed(schedule) ? 0 : number);
}

Value ScheduleRunner::jitter(const Schedule& schedule, std::uint64_t number) const {
  constexpr std::int64_t kMeans = 100;
  Duration mean = hop_ / 4;  // delays are up to twice the mean
  if (needs_its_seed(schedule)) mean -= mean / kMeans * static_cast<std::int64_t>(number % kMeans);
  Value options = Value::map();
  options.set("mean", Value::scalar(text(std::max(mean, Duration(1)))));
  return options;
}

Value ScheduleRunner::faults_until(const Schedule& schedule, Time faults_end, std::uint64_t number) const {
  const Value end = Value::scalar(text(faults_end - kStartOfRun));
  const Time heal = std::min(faults_end, Time(scenario_.heal_at));
  Value faults = as_faults(ended_at(schedule, heal), scenario_.roster, layered_);
  for (Value& fault : faults.items)
    if (!fault.find("until")) fault.set("until", end);
  Value calm = Value::map();
  calm.set("link", Value::scalar("jitter"));
  const Value delays = jitter(schedule, number);
  for (const Value::Entry& option : delays.entries) calm.set(option.key, option.value);
  calm.set("from", end);
  faults.items.push_back(std::move(calm));
  return faults;
}

void ScheduleRunner::change(const Schedule& schedule, Time faults_end) {
  variant_.seed = seed_of(schedule).value_or(scenario_.seed);
  variant_.link_faults = scenario_.link_faults;
  variant_.faults = scenario_.faults;
  variant_.roster = scenario_.roster;
  for (const Deviation& deviation : ended_at(schedule, faults_end)) {
    if (deviation.timed()) add_timed_fault(deviation);
    if (deviation.of_link()) variant_.link_faults.push_back(link_fault(deviation));
  }
  const AgentSet liars = liars_of(schedule);
  if (liars == 0) return;
  const Value written = as_faults(schedule, scenario_.roster, layered_);
  for (const Value& entry : written.items) {
    const Value* behaviour = entry.find("behaviour");
    if (!behaviour || (behaviour->text != "second_self" && behaviour->text != "two_faced")) continue;
    Value options = Value::map();
    for (const char* key : {"wraps", "misses", "tells", "alters", "withholds", "first_part"})
      if (const Value* parts = entry.find(key)) options.set(key, *parts);
    if (faults_end != kNever) options.set("until", Value::scalar(text(faults_end - kStartOfRun)));
    const AgentId liar = *scenario_.roster.agent_called(entry.find("agents")->text);
    Diagnostics none;
    variant_.faults.push_back({BehaviourCatalog::configure(behaviour->text, options, none), {liar}, {}});
    variant_.roster.plan_fault(liar, {variant_.faults.back().behaviour.name, variant_.faults.back().behaviour.window});
    variant_.roster.mark_faulty(liar);
  }
}

void ScheduleRunner::add_timed_fault(const Deviation& deviation) {
  const Value written = as_faults({deviation}, scenario_.roster, layered_);
  const Value& entry = written.items.front();
  Value options = Value::map();
  for (const char* key : {"at", "from", "until", "state", "keeps"})
    if (const Value* option = entry.find(key)) options.set(key, *option);
  Diagnostics none;
  BehaviourFault fault{BehaviourCatalog::configure(entry.find("behaviour")->text, options, none), {}, {}};
  const AgentSet agents = deviation.of_disk() ? deviation.others : only(deviation.agent);
  for (const AgentId id : AgentRange{agent(0), scenario_.roster.size()}) {
    if ((agents & only(id)) == 0) continue;
    fault.agents.push_back(id);
    variant_.roster.plan_fault(id, {fault.behaviour.name, fault.behaviour.window});
    if (!stays_honest(fault.behaviour, scenario_.roster.group_of(id))) variant_.roster.mark(id, FaultClass::benign);
  }
  variant_.faults.push_back(std::move(fault));
}

LinkFault ScheduleRunner::link_fault(const Deviation& deviation) const {
  LinkFault fault;
  const auto [name, options] = link_rule_of(deviation);
  fault.rule = rule(name, options);
  const std::uint32_t count = scenario_.roster.size();
  if (deviation.act == Deviation::Act::part) {
    const LinkSide island = side(deviation.others, count), rest = side(far_side(deviation, scenario_.roster), count);
    fault.directions = {{island, {rest}}, {rest, {island}}};
  } else {
    fault.directions = {{deviation.agent == kNobody ? LinkSide{} : side(only(deviation.agent), count),
                         {side(deviation.others, count)}}};
  }
  if (deviation.kind) fault.kinds = {deviation.kind};
  Moment when;
  const auto exactly = [](NumberFilter asked) -> std::optional<NumberRanges> {
    if (asked.any()) return std::nullopt;
    return NumberRanges{{{asked.number, asked.number}}};
  };
  when.view = exactly(deviation.view);
  if (when.view) when.view->ranges.front().last += deviation.further_views;  // cannot overflow: views are small
  when.slot = exactly(deviation.slot);
  when.nth = exactly(deviation.nth);
  if (when.view || when.slot || when.nth) fault.when = std::move(when);
  fault.from = deviation.at;
  fault.until = std::min(Time(scenario_.heal_at), deviation.until);
  fault.probability = Probability::of(deviation.percent / 100.0);
  return fault;
}

/// Extensions would be most of the cost of continuations. So only some are extended, and none that violates safety.
Execution ScheduleRunner::execute(std::optional<std::uint64_t> continuation) {
  constexpr std::uint64_t kExtendedEvery = 25;
  Execution execution = execute(scenario_);
  if (!execution.failure) return execution;
  const std::string& check = scenario_.checks[execution.failure->check].name;
  const bool safety = traits_of(CheckerKind::kName, check).checker.property == PropertyKind::safety;
  if (continuation && (safety || *continuation % kExtendedEvery != 0)) return execution;
  const Execution extended = execute(extended_);
  execution.failure = extended.failure;
  execution.cut_at = extended.cut_at;
  return execution;
}

Execution ScheduleRunner::execute(const Scenario& timed, Observer* observer) {
  if (stop_()) throw ExecutionStopped();
  executed_++;
  variant_.stop_at = timed.stop_at;
  RunOptions options;
  // As in a timed run, a suspect is faulty from the moment that its fault triggers.
  std::optional<Roster> changing;
  std::optional<FaultCoverage> triggers;
  if (!variant_.suspects.empty())
    options.observers.push_back(&triggers.emplace(variant_, changing.emplace(variant_.roster)));
  const Roster& roster = changing ? *changing : variant_.roster;
  FaultRecorder recorder(roster);
  options.observers.insert(options.observers.begin(), &recorder);
  const RunFacts facts{
      roster,          variant_.seed, Time(variant_.heal_at), Time(variant_.stop_at), variant_.crypto.signatures,
      run_.estimate(), &recorder};
  CoverageObserver coverage(roster, agents_with_layers(scenario_), agents_with_disks(scenario_));
  StateCoverage states(roster);
  options.observers.insert(options.observers.end(), {&coverage, &states});
  if (observer) options.observers.push_back(observer);
  CheckerSet checkers(timed, facts);
  checkers.subscribe(options.observers);
  std::uint64_t polls = 0;
  bool stopped = false;
  options.poll = [&](Time) {
    stopped = stop_();
    return stopped || ++polls * 4096 > kExecutionEventsMax;
  };
  const RunEnd end = run_.rehearse(variant_, options);
  if (stopped) throw ExecutionStopped();
  Execution execution;
  coverage.conclude(execution);
  execution.states = states.conclude();
  if (end.interrupted) execution.cut_at = end.at;
  std::vector<CheckResult> results = checkers.conclude(end);
  for (std::uint32_t i = 0; i < results.size(); i++) {
    if (results[i].vacuity == Vacuity::failed || results[i].vacuity == Vacuity::family_absent)
      execution.vacuous.push_back(i);
    // An exception in a user's module is the cause of whatever else fails.
    if (results[i].violated() && (!execution.failure || results[i].name == "no_exceptions"))
      execution.failure = Failure{i, std::move(results[i].verdict)};
  }
  return execution;
}

}  // namespace conclave
