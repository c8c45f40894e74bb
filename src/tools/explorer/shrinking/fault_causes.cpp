#include "tools/explorer/shrinking/fault_causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "core/faults/fault_events.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/hosting/disk_events.hpp"
#include "core/hosting/file_changes.hpp"
#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "simulator/run/causes/fault_list.hpp"
#include "simulator/scenario/python/python_application.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"
#include "tools/report/explanations/phrases.hpp"

namespace conclave {

namespace {

/// Each clause of an explanation names at most this many events, kinds or actions.
constexpr std::size_t kClauseItemsMax = 2;
constexpr std::size_t kRecordTextMax = 90;
/// Later faults get no execution without them.
constexpr std::size_t kComparedFaultsMax = 24;

/// Joins the first few items, and gives the number of the others.
std::string first_few(std::vector<std::string> items, std::string_view separator) {
  const std::size_t more = items.size() - std::min(items.size(), kClauseItemsMax);
  items.resize(items.size() - more);
  if (more > 0) items.push_back(fmt::format("and {} more", more));
  return join_text(items, separator);
}

void add_distinct(std::vector<std::string>& items, std::string item) {
  if (std::ranges::find(items, item) == items.end()) items.push_back(std::move(item));
}

bool is_disk_event(const Record& record) {
  return record.as<DiskWritten>() || record.as<DiskSyncStarted>() || record.as<DiskSynced>() ||
         record.as<FileChanged>() || record.as<FileChangePrevented>();
}

/// Returns a noun such as "Crash" for the behaviour; empty if only its name says what it does.
std::string_view noun_of_fault(const std::string& behaviour) {
  switch (benign_fault(behaviour)) {
    case BenignFault::stop:
    case BenignFault::restart: return "Crash";
    case BenignFault::pause: return "Pause";
    case BenignFault::storage: return "Disk stall";
    default: return {};
  }
}

/// Says what a restart keeps. `protocol` is that of the fault's agents, or null if only the run determines them.
std::string_view words_before_length(const Value& fault, const ComponentInfo* protocol) {
  const FaultTraits& traits = traits_of(BehaviourKind::kName, fault.find("behaviour")->text).fault;
  if (traits.kind != BenignFault::restart) return ", for";

  if (traits.controls_disk && traits.kept_writes.empty())
    return "; its connections close, and a new process starts after";
  const Value* state = traits.state_option.empty() ? nullptr : fault.find(traits.state_option);
  if (traits.controls_disk || (state && state->text == "disk"))
    return "; it loses its memory, and restarts from its disk after";
  if (state && state->text == "lost") return "; it loses its memory, and restarts after";
  if (protocol && protocol->name == kPythonApplication)
    return "; it loses its memory, keeps its files, and restarts after";
  if (protocol && !protocol->source.empty())
    return "; it keeps its memory and any waiting coroutines, loses the timers of set_timer(), and restarts after";
  return "; it keeps its memory, loses its timers, and restarts after";
}

/// The latest of the events that show a final failure; nullptr if there is none.
const EventPlace* violating_event(const FaultTrials& trials) {
  const std::optional<Failure>& failure = trials.judgement().failure;
  if (!failure || !trials.is_final() || failure->verdict.subject.events.empty()) return nullptr;
  return &*std::ranges::max_element(failure->verdict.subject.events, {}, &EventPlace::time);
}

class FaultExplainer {
 public:
  FaultExplainer(FaultTrials& trials, const FaultCase& failing)
      : trials_(trials),
        failing_(failing),
        roster_(trials.scenario().roster),
        log_(trials.log(failing)),
        violation_(violating_event(trials)) {}

  FaultStory explain(std::size_t entry) {
    const Time begins = first_effect(failing_.faults, entry, *log_, roster_);
    FaultStory story{failing_.faults[entry].find("link") ? of_link(entry) : of_behaviour(entry, begins)};
    add_arrival(entry, story);
    if (entry >= kComparedFaultsMax) return story;

    FaultCase without = failing_;
    if (std::optional<Value> neutral = neutral_fault(without.faults[entry])) {
      without.faults[entry] = std::move(*neutral);
    } else {
      without.faults.erase(without.faults.begin() + static_cast<std::ptrdiff_t>(entry));
    }
    const auto other = trials_.log(without);
    add_differences(*log_, *other, true, story);
    add_differences(*other, *log_, false, story);
    return story;
  }

  /// Adds the last changes of the state that the checker watches, and the step in which the check fails.
  void add_ending(FaultStory& story) const {
    const std::optional<Failure>& failure = trials_.judgement().failure;
    if (!failure) return;
    story.insert(story.end(), failure->state_changes.begin(), failure->state_changes.end());
    if (!violation_ || trials_.scenario().python.empty()) return;  // a built-in verdict describes its events

    const std::vector<Event>& events = log_->events();
    const auto shown = std::ranges::find_if(events, [this](const Event& event) {
      return event.agent == violation_->agent && event.number == violation_->number;
    });
    if (shown == events.end()) return;

    const Event& input = events[log_->step_of(static_cast<std::size_t>(shown - events.begin()))];
    const auto sending = input.kind == EventKind::delivered
                             ? log_->sending(Envelope::identify(input.peer, input.message))
                             : std::nullopt;
    std::string step = "in a step of " + roster_.name(input.agent);
    if (sending && !is_stream_packet(*events[*sending].record))
      step = fmt::format("when {} handles {} from {}", roster_.name(input.agent),
                         message_text(*events[*sending].record), roster_.name(input.peer));
    story.push_back(fmt::format("The check fails at {}, {}.", rounded(shown->time - kStartOfRun), step));
  }

 private:
  /// Whether the event comes after the violation, and so cannot have led to it.
  bool is_too_late(const Event& event) const { return violation_ && event.time > violation_->time; }

  static std::string message_text(const Record& sent) {
    return fmt::format("`{}`", cut_off(protocol_message(sent).text(), kRecordTextMax));
  }

  /// Returns a text such as "sends `vote term=2`", or the phrase of an emitted event.
  std::string action(const Event& event) const {
    if (event.kind == EventKind::sent) return "sends " + message_text(*event.record);
    return event_words(event.record->type->name, event.record->json(), roster_, roster_.group_of(event.agent).protocol);
  }

  /// Whether the event is a message or an event of the protocol itself.
  static bool is_action(const Event& event) {
    return (event.kind == EventKind::sent || event.kind == EventKind::emitted) && event.record &&
           !event.record->as<FaultInjected>() && !is_disk_event(*event.record) && !is_stream_packet(*event.record);
  }

  /// Adds the first message and the first events that `log` has more often than `other`. Agents with the same action
  /// are joined. The types of events take turns, so that many reordered decisions do not hide one missing answer.
  void add_differences(const ExecutionLog& log, const ExecutionLog& other, bool with_fault, FaultStory& story) {
    std::map<std::pair<AgentId, std::string>, std::int64_t> left;
    for (const Event& event : other.events())
      if (is_action(event)) left[{event.agent, action(event)}]++;

    std::multimap<std::size_t, const Event*> turns;
    std::map<std::string_view, std::size_t> of_type;
    std::map<std::string, std::set<std::uint32_t>> agents;
    std::vector<const Event*> chosen;
    for (const Event& event : log.events()) {
      if (!is_action(event) || is_too_late(event)) continue;
      const std::string done = action(event);
      if (--left[{event.agent, done}] >= 0 || told_.contains({with_fault, event.agent, done})) continue;
      if (event.kind == EventKind::sent && chosen.empty()) chosen.push_back(&event);
      if (event.kind == EventKind::emitted && agents[done].empty())
        turns.emplace(of_type[event.record->type->name]++, &event);
      agents[done].insert(index(event.agent));
    }

    const std::size_t most = chosen.size() + kClauseItemsMax;
    for (auto turn = turns.begin(); turn != turns.end() && chosen.size() < most; ++turn) chosen.push_back(turn->second);
    std::ranges::stable_sort(chosen, {}, &Event::time);
    for (const Event* event : chosen) {
      const std::string done = action(*event);
      for (const std::uint32_t id : agents[done]) told_.emplace(with_fault, agent(id), done);
      story.push_back(fmt::format("Only {} it: {} {}, {} {}.", with_fault ? "with" : "without",
                                  agents_text(agents[done], roster_), done, agents[done].size() > 1 ? "from" : "at",
                                  rounded(event->time - kStartOfRun)));
    }
  }

  /// If the entry affects one message, adds the first things that its receiver does with it, or with its duplicates.
  void add_arrival(std::size_t entry, FaultStory& story) {
    const std::vector<AffectedCopy> copies = affected_copies(*log_, {entry});
    if (copies.empty() || copies.front().sending != copies.back().sending) return;

    const AffectedCopy& copy = copies.front();
    const std::vector<Event>& events = log_->events();
    const Event& sent = events[copy.sending];
    for (std::size_t i = copy.sending; i < events.size() && story.size() <= kClauseItemsMax; i++) {
      const Event& input = events[log_->step_of(i)];
      if (input.kind != EventKind::delivered || input.agent != copy.to || input.peer != sent.agent ||
          input.message != sent.message || (copy.fate.copies > 0 && input.copy == 0) || !is_action(events[i]) ||
          is_too_late(events[i]))
        continue;
      told_.emplace(true, copy.to, action(events[i]));
      add_distinct(story, fmt::format("On its arrival at {}, {} {}.", rounded(input.time - kStartOfRun),
                                      roster_.name(copy.to), action(events[i])));
    }
  }

  std::string of_link(std::size_t entry) const {
    const std::vector<AffectedCopy> copies = affected_copies(*log_, {entry});
    if (copies.empty()) {  // it acts on bandwidth, on connections or on TCP segments
      const ListedFault listed = listed_fault(failing_.faults[entry], false);
      return fmt::format("Link fault: {}{}.", listed.what, listed.when);
    }

    const Fate& fate = copies.front().fate;
    const Event &first = log_->events()[copies.front().sending], &last = log_->events()[copies.back().sending];
    const bool one = &first == &last;
    std::set<std::uint32_t> senders, receivers;
    std::vector<std::string> kinds;
    for (const AffectedCopy& copy : copies) {
      const Event& sent = log_->events()[copy.sending];
      senders.insert(index(sent.agent));
      receivers.insert(index(copy.to));
      if (!is_stream_packet(*sent.record))
        add_distinct(kinds, fmt::format("`{}`", protocol_message(*sent.record).type->name));
    }

    const std::string what = kinds.empty() ? counted(copies.size(), "packet") + " of the connections"
                             : one         ? message_text(*first.record)
                                           : fmt::format("{} messages ({})", copies.size(), first_few(kinds, ", "));
    std::string when = rounded(first.time - kStartOfRun);
    if (const std::string end = rounded(last.time - kStartOfRun); end != when) when += " to " + end;
    const bool random = log_->effects_of(entry)->random;
    const std::string effect = fate.lost         ? "lost"
                               : fate.copies > 0 ? "duplicated"
                               : random          ? "delayed"
                                                 : "delayed by " + rounded(fate.delay);

    return fmt::format("{} from {} to {}, sent at {}, {} {}.", what, agents_text(senders, roster_),
                       agents_text(receivers, roster_), when, one ? "is" : "are", effect);
  }

  /// Returns ", after the commit of `shop.db` at shop.py:14 and before the ..." if the fault follows a change to a
  /// file.
  std::string between_writes(const Value& fault, const std::set<std::uint32_t>& agents) const {
    const Value* write = fault.find("after_write");
    const auto words = [](const auto& change) {
      return fmt::format("`{}` of {} at {}", change.operation, change.file, change.line);
    };

    std::string place;
    for (const Event& event : log_->events()) {
      if (!write || event.kind != EventKind::emitted || !agents.contains(index(event.agent))) continue;
      const auto* changed = event.record->as<FileChanged>();
      if (changed && !place.empty()) break;
      if (changed && std::to_string(changed->write) == write->text) place = ", after " + words(*changed);
      if (const auto* next = event.record->as<FileChangePrevented>(); next && !place.empty())
        return place + " and before " + words(*next);
    }
    return place;
  }

  std::string of_behaviour(std::size_t entry, Time begins) const {
    const Value& fault = failing_.faults[entry];
    const std::string& name = fault.find("behaviour")->text;
    std::set<std::uint32_t> agents;
    for (const AgentId id : agents_of_fault(fault, roster_)) agents.insert(index(id));
    const std::string who = agents.empty() ? "the leader" : agents_text(agents, roster_);

    const std::string_view noun = noun_of_fault(name);
    std::string text = noun.empty() ? fmt::format("`{}` of {}", name, who) : fmt::format("{} of {}", noun, who);
    if (begins == kNever) return text + " reports no action.";
    if (!pinned_error(fault)) text += fmt::format(" at {}", rounded(begins - kStartOfRun));
    if (const auto trigger = trigger_of(fault, *log_, roster_))
      text += ", after it " + action(log_->events()[*trigger]);
    text += between_writes(fault, agents);

    const std::optional<Time> end = end_of_fault(fault, begins);
    const ComponentInfo* protocol =
        agents.empty() ? nullptr
                       : find_component(ProtocolKind::kName, roster_.group_of(agent(*agents.begin())).protocol);
    if (end && *end > begins)
      text += fmt::format("{} {}", words_before_length(fault, protocol), rounded(*end - begins));
    if (!end && benign_fault(name) == BenignFault::stop) return text + "; it never returns.";
    if (fault_class_of(name) == FaultClass::benign && (end || fault.find("after"))) return text + ".";

    std::vector<std::string> actions;
    for (const Event& event : log_->events()) {
      const auto* injected = event.kind == EventKind::emitted ? event.record->as<FaultInjected>() : nullptr;
      if (!injected || injected->behaviour != name || (!agents.empty() && !agents.contains(index(event.agent))))
        continue;
      std::string done(shown_fault(injected->what));
      if (!injected->message.empty())
        done += fmt::format(" (`{}`{})", injected->message,
                            injected->peer == kNobody ? "" : ", " + roster_.name(injected->peer));
      add_distinct(actions, std::move(done));
    }
    return fmt::format("{}: {}.", text, first_few(actions, "; "));
  }

  FaultTrials& trials_;
  const FaultCase& failing_;
  const Roster& roster_;
  const std::unique_ptr<ExecutionLog> log_;
  const EventPlace* const violation_;
  std::set<std::tuple<bool, AgentId, std::string>> told_;  ///< with the fault or not, the agent, and its action
};

}  // namespace

std::vector<FaultStory> explain_faults(FaultTrials& trials, const FaultCase& failing) {
  FaultExplainer explainer(trials, failing);
  std::vector<FaultStory> causes;
  causes.reserve(failing.faults.size());
  for (std::size_t entry = 0; entry < failing.faults.size(); entry++) causes.push_back(explainer.explain(entry));
  if (!causes.empty()) explainer.add_ending(causes.back());
  return causes;
}

}  // namespace conclave
