#include "explorer/fault_causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/disk_events.hpp"
#include "core/fault_events.hpp"
#include "core/join_text.hpp"
#include "core/utf8.hpp"
#include "explorer/schedule_runner.hpp"
#include "report/phrases.hpp"
#include "run/fault_list.hpp"

namespace conclave {

namespace {

/// Each clause of an explanation names at most this many events, kinds or actions.
constexpr std::size_t kClauseItemsMax = 2;
constexpr std::size_t kRecordTextMax = 90;
/// Later faults get no execution without them.
constexpr std::size_t kComparedFaultsMax = 24;

/// The first few, and the number of the others.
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
  return record.as<DiskWritten>() || record.as<DiskSyncStarted>() || record.as<DiskSynced>();
}

class FaultExplainer {
 public:
  FaultExplainer(FaultTrials& trials, const FaultCase& failing)
      : trials_(trials), failing_(failing), roster_(trials.scenario().roster), log_(trials.log(failing)) {}

  std::string explain(std::size_t entry) {
    const Time begins = first_effect(failing_.faults, entry, *log_, roster_);
    std::string text = failing_.faults[entry].find("link") ? of_link(entry) : of_behaviour(entry, begins);
    if (entry >= kComparedFaultsMax) return text;
    FaultCase without = failing_;
    if (std::optional<Value> neutral = neutral_fault(without.faults[entry])) {
      without.faults[entry] = std::move(*neutral);
    } else {
      without.faults.erase(without.faults.begin() + static_cast<std::ptrdiff_t>(entry));
    }
    const auto other = trials_.log(without);
    std::string difference;
    for (const EventKind kind : {EventKind::emitted, EventKind::sent}) {
      const std::string caused = only_in(*log_, *other, kind), prevented = only_in(*other, *log_, kind);
      if (!caused.empty()) difference += fmt::format(" Only with it: {}.", caused);
      if (!prevented.empty()) difference += fmt::format(" Only without it: {}.", prevented);
      if (!difference.empty()) break;
    }
    const bool repeats = !difference.empty() && difference == std::exchange(last_difference_, difference);
    text += repeats ? " Without it, the same events change as for the fault before." : difference;
    return text;
  }

 private:
  static std::string message_text(const Record& sent) {
    return fmt::format("`{}`", cut_off(protocol_message(sent).text(), kRecordTextMax));
  }

  /// "sends `vote term=2`", or the phrase of an emitted event.
  std::string action(const Event& event) const {
    if (event.kind == EventKind::sent) return "sends " + message_text(*event.record);
    return event_words(event.record->type->name, event.record->json(), roster_);
  }

  /// The first events of one kind that `log` has more often than `other`. Agents with the same action are joined.
  /// The types of records take turns, so that many reordered decisions do not hide one missing answer.
  std::string only_in(const ExecutionLog& log, const ExecutionLog& other, EventKind kind) const {
    const auto counts = [kind](const Event& event) {
      return event.kind == kind && !event.record->as<FaultInjected>() && !is_disk_event(*event.record);
    };
    std::map<std::pair<AgentId, std::string>, std::int64_t> left;
    for (const Event& event : other.events())
      if (counts(event)) left[{event.agent, action(event)}]++;
    std::multimap<std::size_t, std::string> turns;
    std::map<std::string_view, std::size_t> of_type;
    std::map<std::string, std::set<std::uint32_t>> agents;
    for (const Event& event : log.events()) {
      if (!counts(event)) continue;
      const std::string done = action(event);
      if (--left[{event.agent, done}] >= 0) continue;
      if (agents[done].empty()) turns.emplace(of_type[event.record->type->name]++, done);
      agents[done].insert(index(event.agent));
    }
    std::vector<std::string> actions;
    for (const auto& [turn, done] : turns)
      actions.push_back(fmt::format("{} {}", agents_text(agents[done], roster_), done));
    return first_few(std::move(actions), "; ");
  }

  /// What the receiver does with the copy, or with its duplicates.
  std::string on_arrival(const AffectedCopy& copy) const {
    const std::vector<Event>& events = log_->events();
    const Event& sent = events[copy.sending];
    std::vector<std::string> actions;
    Time at{};
    for (std::size_t i = copy.sending; i < events.size(); i++) {
      const Event& input = events[log_->step_of(i)];
      if (input.kind != EventKind::delivered || input.agent != copy.to || input.peer != sent.agent ||
          input.message != sent.message || (copy.fate.copies > 0 && input.copy == 0) || !events[i].record ||
          (events[i].kind != EventKind::sent && events[i].kind != EventKind::emitted))
        continue;
      if (actions.empty()) at = input.time;
      add_distinct(actions, action(events[i]));
    }
    if (actions.empty()) return {};
    return fmt::format(" On its arrival at {}, {} {}.", rounded(at - kStartOfRun), roster_.name(copy.to),
                       first_few(actions, ", "));
  }

  std::string of_link(std::size_t entry) const {
    const std::vector<AffectedCopy> copies = affected_copies(*log_, {entry});
    if (copies.empty()) {  // it acts on bandwidth or on TCP segments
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
      add_distinct(kinds, fmt::format("`{}`", protocol_message(*sent.record).type->name));
    }
    const std::string what =
        one ? message_text(*first.record) : fmt::format("{} messages ({})", copies.size(), first_few(kinds, ", "));
    std::string when = rounded(first.time - kStartOfRun);
    if (last.time != first.time) when += " to " + rounded(last.time - kStartOfRun);
    const bool random = log_->effects_of(entry)->random;
    const std::string befalls = fate.lost         ? "lost"
                                : fate.copies > 0 ? "duplicated"
                                : random          ? "delayed"
                                                  : "delayed by " + rounded(fate.delay);
    return fmt::format("{} from {} to {}, sent at {}, {} {}.{}", what, agents_text(senders, roster_),
                       agents_text(receivers, roster_), when, one ? "is" : "are", befalls,
                       one && !fate.lost ? on_arrival(copies.front()) : "");
  }

  std::string of_behaviour(std::size_t entry, Time begins) const {
    const Value& fault = failing_.faults[entry];
    const std::string& name = fault.find("behaviour")->text;
    std::set<std::uint32_t> agents;
    for (const AgentId id : agents_of_fault(fault, roster_)) agents.insert(index(id));
    std::string text = fmt::format("`{}` of {}", name, agents.empty() ? "the leader" : agents_text(agents, roster_));
    if (begins == kNever) return text + " reports no action.";
    if (!pinned_error(fault)) text += fmt::format(" begins at {}", rounded(begins - kStartOfRun));
    if (const auto trigger = trigger_of(fault, *log_, roster_))
      text += ", after it " + action(log_->events()[*trigger]);
    std::optional<Duration> lasts = duration_at(fault, "lasts");
    if (const auto until = duration_at(fault, "until")) lasts = Time(*until) - begins;
    if (lasts > Duration::zero()) text += fmt::format(", and lasts {}", rounded(*lasts));
    if (fault_class_of(name) == FaultClass::benign && (lasts || fault.find("after"))) return text + ".";
    std::vector<std::string> actions;
    for (const Event& event : log_->events()) {
      const auto* injected = event.kind == EventKind::emitted ? event.record->as<FaultInjected>() : nullptr;
      if (!injected || injected->behaviour != name || (!agents.empty() && !agents.contains(index(event.agent))))
        continue;
      std::string done = injected->what;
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
  std::string last_difference_;
};

}  // namespace

std::vector<std::string> explain_faults(FaultTrials& trials, const FaultCase& failing) {
  FaultExplainer explainer(trials, failing);
  std::vector<std::string> causes;
  causes.reserve(failing.faults.size());
  for (std::size_t entry = 0; entry < failing.faults.size(); entry++) causes.push_back(explainer.explain(entry));
  return causes;
}

}  // namespace conclave
