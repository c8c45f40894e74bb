#include "tools/explorer/execution/schedule_runner.hpp"

#include <algorithm>
#include <bit>
#include <map>

#include "core/faults/fault_events.hpp"
#include "core/faults/own_statement.hpp"
#include "core/hash.hpp"
#include "core/hosting/file_changes.hpp"
#include "simulator/run/judge/checker_set.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/groups/selection.hpp"
#include "simulator/scenario/python/python_repetition.hpp"
#include "words/consensus/events.hpp"
#include "words/field_leaves.hpp"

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

/// Collects an execution's injection points, the goals that it reached and its coverage hash from its messages and
/// events.
class CoverageObserver final : public Observer {
 public:
  CoverageObserver(const Roster& roster, std::span<const std::uint32_t> instances, AgentSet layered, AgentSet with_disk)
      : roster_(roster),
        instances_(instances),
        layered_(layered),
        crash_points_(with_disk),
        said_(roster.size()),
        firsts_(roster.size()),
        logs_(roster.groups().size()) {}

  /// Also fills InjectionPoint::early. Call it before the execution.
  void record_receivers() { receivers_.emplace(); }

  EventKinds interests() const override {
    const EventKinds copies = receivers_ ? EventKinds{EventKind::delivered, EventKind::dropped} : EventKinds();
    return copies | EventKinds{EventKind::sent, EventKind::emitted};
  }

  void observe(const Event& event) override {
    if (event.kind == EventKind::delivered || event.kind == EventKind::dropped) {
      if (receivers_) receivers_->note_copy(event);
      return;
    }

    if (moments_.empty() || moments_.back() != event.time) moments_.push_back(event.time);
    if (event.kind == EventKind::sent) return observe_sent(event);
    if (const auto* changed = event.record->as<FileChanged>())
      return write_points_.push_back(
          {event.time, event.agent, changed->write, hash64(changed->operation + changed->line)});

    crash_points_.note_emitted(event);
    count_kind(emitted_, event.record->type);

    Log& log = log_of(event.agent);
    if (roster_.truthful(event.agent) && !supports_checkpoint_or_leader(*event.record)) {
      if (const auto* voted = event.record->as<Voted>()) compare(log, voted->sequence, voted->digest, false);
      if (const auto* certified = event.record->as<Certified>())
        compare(log, certified->sequence, certified->digest, true);
      if (const auto* executed = event.record->as<Executed>())
        compare(log, executed->sequence, executed->digest, false);
      if (const auto* decided = event.record->as<Decided>()) {
        compare(log, decided->sequence, decided->digest, true);
        log.decided |= only(event.agent);
      }
    }

    if (!event.type->decision) return;
    if (roster_.truthful(event.agent)) log.decided |= only(event.agent);
    const std::uint64_t content = hash64(event.record->encode().bytes);
    const auto known = std::find(log.decisions.begin(), log.decisions.end(), content);
    const auto rank = static_cast<std::uint64_t>(known - log.decisions.begin());
    if (known == log.decisions.end()) log.decisions.push_back(content);
    said_[index(event.agent)] += mix(rank + 1);
  }

  void conclude(Execution& execution) {
    if (receivers_) {
      std::vector<std::vector<EarlyMessage>> early = receivers_->early_messages(injection_points_.size());
      for (std::size_t i = 0; i < early.size(); i++) injection_points_[i].early = std::move(early[i]);
    }

    execution.injection_points = std::move(injection_points_);
    execution.crash_points = crash_points_.take();
    execution.write_points = std::move(write_points_);
    execution.situations = situations_;
    execution.moments = std::move(moments_);

    if (execution.reached.empty()) {  // no source counts the calls of this protocol's code
      for (const auto& [kind, count] : sent_) execution.reached.push_back({"sent " + std::string(kind->name), count});
      for (const auto& [kind, count] : emitted_)
        if (kind->tag != kRecordTag<FaultInjected>)
          execution.reached.push_back({"emitted " + std::string(kind->name), count});
    }

    for (std::uint32_t i = 0; i < said_.size(); i++) {
      const Group& group = roster_.group_of(agent(i));
      execution.coverage_hash +=
          mix(said_[i] + mix(index(group.agents.first) + (roster_.truthful(agent(i)) ? 0 : 1u << 20)));
    }
  }

 private:
  struct Value {
    std::uint64_t slot;
    Digest digest;
    bool quorum;  ///< an honest agent has seen a quorum for it
  };
  /// The values that one instance has voted for and decided.
  struct Log {
    std::vector<std::uint64_t> decisions;
    std::vector<Value> values;                  ///< the values that honest agents voted for
    std::optional<std::uint64_t> first_of_all;  ///< the first view of any message
    std::optional<std::uint64_t> first_view;    ///< the first view with a proposal
    AgentSet decided = 0;                       ///< the honest agents that have decided
  };

  Log& log_of(AgentId id) { return logs_[instances_[index(id)]]; }

  using KindCounts = std::vector<std::pair<const RecordType*, std::uint64_t>>;

  static void count_kind(KindCounts& counts, const RecordType* kind) {
    const auto known = std::ranges::find(counts, kind, &KindCounts::value_type::first);
    auto& counted_kind = known == counts.end() ? counts.emplace_back(kind, 0) : *known;
    counted_kind.second++;
  }

  void observe_sent(const Event& event) {
    const Record& message = protocol_message(*event.record);
    count_kind(sent_, message.type);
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
    if (receivers_) {
      const auto end = static_cast<std::size_t>(injection_points_.rend() - known);
      receivers_->note_sent(event, end == 0 ? injection_points_.size() : end - 1);
    }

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
      Log& log = log_of(event.agent);
      if (!log.first_of_all && !injection_point.view.any()) log.first_of_all = injection_point.view.number;
      if (injection_point.view.any() || injection_point.view.number < *log.first_of_all + kViewsOfInterest)
        said_[index(event.agent)] +=
            mix(message.type->tag + mix(injection_point.view.number + mix(injection_point.slot.number)));
    } else {
      known->count++;
      prefer_richer_sample(*known, event, message);
    }
    note(meaning, event.agent, message);
  }

  /// Messages of one kind can hold values of different shapes, as the calls of different methods do. The sample is
  /// then the one with the most leaves among the first few.
  void prefer_richer_sample(InjectionPoint& point, const Event& event, const Record& message) {
    constexpr std::uint64_t kComparedMax = 16;
    if (point.count > kComparedMax || std::ranges::count(plain_kinds_, point.kind) > 0) return;

    const auto before = searched_leaves(*point.sample);
    if (!before) return plain_kinds_.push_back(point.kind);
    const auto now = searched_leaves(message);
    if (now && now->size() > before->size()) point.sample = RecordPtr(event.record, &message);
  }

  void note(const Meaning& meaning, AgentId sender, const Record& message) {
    Log& log = log_of(sender);

    // A protocol that elects its leaders has no view to leave before the first proposal.
    const bool first_election = !log.first_view && (meaning.phase == "election" || meaning.phase == "pre-vote");
    if (meaning.role == MessageRole::view_change && !first_election) mark(CoverageGoal::view_change);
    if (meaning.role == MessageRole::new_view) {  // in HotStuff it carries the sender's timeout
      const Record* statement = own_statement(message, sender);
      if (statement && statement->meaning().role == MessageRole::view_change) mark(CoverageGoal::view_change);
    }

    if (meaning.role != MessageRole::proposal || !meaning.view) return;
    if (!log.first_view) log.first_view = meaning.view;
    if (*meaning.view > *log.first_view) {
      mark(CoverageGoal::later_view);
      if (log.decided != 0) mark(CoverageGoal::decided_earlier);
      if (std::has_single_bit(log.decided)) mark(CoverageGoal::lonely_decision);
    }

    if (roster_.truthful(sender)) return;
    const std::uint64_t content = hash64(message.encode().bytes);
    auto& firsts = firsts_[index(sender)];
    const auto [first, fresh] = firsts.try_emplace({*meaning.view, meaning.slot.value_or(0)}, content);
    if (!fresh && first->second != content) mark(CoverageGoal::double_proposal);
  }

  void compare(Log& log, std::uint64_t slot, const Digest& digest, bool quorum) {
    if (digest == Digest()) return;  // a vote for no value
    bool known = false;
    for (Value& value : log.values) {
      if (value.slot != slot) continue;
      if (value.digest == digest) {
        known = true;
        value.quorum |= quorum;
        continue;
      }
      mark(CoverageGoal::rival_votes);
      if (value.quorum) mark(quorum ? CoverageGoal::rival_quorums : CoverageGoal::vote_against);
    }
    if (!known) log.values.push_back({slot, digest, quorum});
  }

  void mark(CoverageGoal situation) {
    situations_ = static_cast<std::uint8_t>(situations_ | 1u << static_cast<unsigned>(situation));
  }

  const Roster& roster_;
  const std::span<const std::uint32_t> instances_;
  const AgentSet layered_;  ///< agents whose stacks have layers
  CrashPoints crash_points_;
  std::vector<WritePoint> write_points_;
  KindCounts sent_, emitted_;
  std::vector<InjectionPoint> injection_points_;
  std::optional<MessageReceivers> receivers_;
  std::vector<const RecordType*> plain_kinds_;  ///< all messages of such a kind have the same leaves
  std::vector<std::uint64_t> said_;  ///< by agent: a sum of the hashes of its distinct messages and decisions
  /// the hash of the first proposal, by agent and then by view and slot
  std::vector<std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t>> firsts_;
  std::vector<Log> logs_;
  std::vector<Time> moments_;
  std::uint8_t situations_ = 0;
};

LinkSide side(AgentSet agents, std::uint32_t count) {
  LinkSide all;
  for (std::uint32_t i = 0; i < count; i++)
    if (agents & only(agent(i))) all.agents.push_back({agent(i), 1});
  return all;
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

bool is_stream_packet(const Record& message) {
  const Meaning meaning = protocol_message(message).meaning();
  return meaning.role == MessageRole::none && meaning.phase == "stream";
}

std::string_view describe(CoverageGoal situation) {
  return kDescriptions[static_cast<std::size_t>(situation)];
}

std::uint32_t Execution::fitness() const {
  if (came_to(CoverageGoal::rival_quorums)) return 3;
  if (came_to(CoverageGoal::vote_against)) return 2;
  return came_to(CoverageGoal::rival_votes) || came_to(CoverageGoal::lonely_decision) ? 1 : 0;
}

ScheduleRunner::ScheduleRunner(const SearchVariant& searched, const PreparedRun& run, bool layered)
    : searched_(searched),
      scenario_(searched.quick),
      run_(run),
      layered_(layered),
      variant_(scenario_),
      hop_(longest_latency(run, scenario_.roster)) {
  // same sizes, costs and safety as real ones, but faster to compute
  variant_.crypto.signatures = SignatureScheme::modelled;
}

void ScheduleRunner::end_when_quiet(const std::vector<Duration>& timeouts) {
  // Time for the longest timer to expire, to back off once and to expire again, and for the messages that follow.
  constexpr std::int64_t kTimeouts = 3, kHops = 100;
  if (!timeouts.empty()) quiet_ = kTimeouts * timeouts.back() + kHops * hop_;
}

Execution ScheduleRunner::observe(Observer& observer) {
  change({});
  return execute(&observer, std::nullopt);
}

Execution ScheduleRunner::run(const Schedule& schedule) {
  change(schedule);
  Execution execution = execute(nullptr, quiet_);
  if (!execution.failure) return execution;

  Judgement extended = judge_extended(run_, variant_, searched_, stop_);
  // More time repairs no final failure. If the same execution passes now, Python code is not deterministic, and the
  // failure has still happened.
  if (!extended.failure && !scenario_.python.empty() && failure_is_final(scenario_, execution.failure->check)) {
    change(schedule);
    if (!execute(nullptr, quiet_).failure) return execution;
  }

  execution.failure = std::move(extended.failure);
  execution.cut_at = extended.cut_at;
  execution.stop_at = extended.stop_at;
  return execution;
}

Execution ScheduleRunner::run_with_timers(const Schedule& schedule) {
  change(schedule);
  TimerProbe probe;
  probe.attach(variant_);
  Execution execution = execute(nullptr, quiet_, true);
  execution.timers = probe.take();
  return execution;
}

Execution ScheduleRunner::timers_until(Duration end, AgentSet cut_off, TimerProbe probe) {
  change({});
  variant_.stop_at = end;
  if (cut_off != 0) {
    variant_.link_faults.push_back(link_fault({.act = Deviation::Act::lose, .others = cut_off}));
    variant_.link_faults.back().until = kNever;
  }

  probe.attach(variant_);
  const CheckerSet checkers(
      scenario_, {variant_.roster, variant_.seed, Time(variant_.heal_at), Time(scenario_.stop_at),
                  variant_.crypto.signatures, run_.estimate()});  // creating them begins an execution of Python modules

  std::uint32_t polls = 0;
  const RunEnd ended =
      rehearse(run_, variant_,
               {.observers = {}, .poll = [&polls](Time) { return ++polls * kEventsPerPoll >= kSurveyedEvents; }});

  Execution execution;
  execution.timers = probe.take();
  if (ended.interrupted) execution.cut_at = ended.at;
  return execution;
}

void ScheduleRunner::change(const Schedule& schedule) {
  variant_.seed = seed_of(schedule).value_or(scenario_.seed);
  variant_.link_faults = scenario_.link_faults;
  variant_.faults = scenario_.faults;
  variant_.roster = scenario_.roster;

  Schedule of_agents;
  for (const Deviation& deviation : schedule) {
    if (deviation.of_link() || deviation.of_connections()) {
      variant_.link_faults.push_back(link_fault(deviation));
    } else {
      of_agents.push_back(deviation);
    }
  }
  Value behaviours = as_faults(of_agents, scenario_, layered_);
  for (Value& entry : behaviours.items) add_behaviour(std::move(entry));
}

void ScheduleRunner::add_behaviour(Value entry) {
  Diagnostics none;
  const std::string name = entry.find("behaviour")->text;
  const std::vector<AgentRange> chosen = select_agents(*entry.find("agents"), scenario_.roster, none);
  std::erase_if(entry.entries, [](const Value::Entry& key) { return key.key == "behaviour" || key.key == "agents"; });
  BehaviourFault fault{BehaviourCatalog::configure(name, entry, none), {}, {}};

  for (const AgentRange range : chosen) {
    for (const AgentId id : range) {
      fault.agents.push_back(id);
      variant_.roster.plan_fault(id, {name, fault.behaviour.window});
      if (!stays_honest(fault.behaviour, id, scenario_)) variant_.roster.mark(id, fault_class_of(name));
    }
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
  } else if (deviation.of_connections()) {
    const LinkSide own = side(only(deviation.agent), count);
    fault.directions = {{own, {LinkSide{}}}, {LinkSide{}, {own}}};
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

Execution ScheduleRunner::execute(Observer* observer, std::optional<Duration> quiet, bool records_receivers) {
  CheckedExecution checked(run_, variant_, scenario_);
  checked.limit_events(events_most_);
  checked.collect_advisories();
  if (quiet) checked.end_when_quiet(*quiet);

  CoverageObserver coverage(checked.roster(), instances_, agents_with_layers(scenario_), agents_with_disks(scenario_));
  if (records_receivers) coverage.record_receivers();
  StateCoverage states(checked.roster(), instances_);
  std::vector<Observer*> observers{&coverage, &states};
  if (observer) observers.push_back(observer);

  Execution execution;
  static_cast<Judgement&>(execution) = checked.run(observers, stop_);

  // The caller's observer cannot forget what it has seen.
  if (!observer && python_needs_repetition && python_needs_repetition())
    return execute(nullptr, quiet, records_receivers);

  coverage.conclude(execution);
  execution.states = states.conclude();
  return execution;
}

}  // namespace conclave
