// Checks that a protocol recovers from every single small fault:
//
//   conclave_recovery SCENARIO
//
// The scenario has no faults. It offers work at the start, and new work from kNewWorkAt on. For the time of the first
// work, this program drops each message in turn, and restarts each agent at each of its steps. After each such fault:
//
//   - all checks of the scenario hold,
//   - all new work completes, about as fast as without the fault, and
//   - whatever all agents of a group do for the new work without the fault, they all still do.
//
// A crash of any agent after all work is done must not fail a check either. A comment line `# loses state: GROUP...`
// names the groups whose agents also restart without their state. `# no restarts: GROUP...` exempts groups.
//
// If the first group has a disk, the faults are those of disk_faults.hpp instead, and the first work must complete too.
// Of a durable delivery layer, that is every message that it has accepted.
// A comment line `# with fault: FAULT` adds that fault to every execution. It can cost any request a timeout, so the
// new work may then take any time.

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "core/reporting.hpp"
#include "core/units.hpp"
#include "disk_faults.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/run/judge/checker_set.hpp"
#include "simulator/run/judge/shown_check.hpp"
#include "simulator/scenario/load.hpp"
#include "words/delivery/events.hpp"
#include "words/delivery/policy_events.hpp"
#include "work_marks.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

constexpr Time kNewWorkAt{10s};
/// Faults are also injected for this long after the first work, into its last acknowledgements.
constexpr Duration kAfterFirstWork = 20ms;
/// New work may take twice its fault-free time plus this. It is less than any protocol's failure timeout.
constexpr Duration kSlack = 50ms;
constexpr std::size_t kFailuresShown = 8;

/// What one execution did.
class Observation final : public Observer, private WorkLog {
 public:
  struct NewWork {
    std::uint64_t completed = 0;
    Duration took{};  ///< from kNewWorkAt to the last completion
  };
  struct Step {
    Time time;
    AgentId agent;
    auto operator<=>(const Step&) const = default;
  };
  struct Copy {
    Time sent;
    AgentId from;
    std::uint64_t message;
    AgentId to;
  };

  explicit Observation(const Roster& roster) : roster_(roster) {}
  EventKinds interests() const override { return EventKinds::all(); }

  void observe(const Event& event) override {
    now_ = event.time;
    if (event.kind == EventKind::dropped && static_cast<DropReason>(event.amount) != DropReason::host_off) dropped++;
    if (event.kind == EventKind::emitted) {
      for (const WorkTracker track : kWorkMarks) track(event, roster_, *this);
      track_accepted(event);
      if (now_ >= kNewWorkAt) emitters[event.type->name].insert(event.agent);
    } else if (now_ < kNewWorkAt && event.kind != EventKind::sent) {
      steps.insert({now_, event.agent});
      if (event.kind == EventKind::delivered && event.peer != event.agent)
        copies.push_back({now_ - Duration(event.amount), event.peer, event.message, event.agent});
    }
  }

  std::map<std::string_view, NewWork> new_work;
  std::map<std::string_view, std::set<AgentId>> emitters;  ///< by kind of event, from kNewWorkAt on
  Time first_work_done = kStartOfRun;
  std::uint64_t first_work_completed = 0;
  std::set<Step> steps;
  std::vector<Copy> copies;
  std::uint64_t dropped = 0;   ///< except by an outage, which a scenario may have before its new work
  std::uint64_t accepted = 0;  ///< copies that durable senders have synced
  std::set<std::pair<MessageName, AgentId>> undelivered;  ///< among those, each with its receiver

 private:
  void track_accepted(const Event& event) {
    if (const auto* copy = event.record->as<MessageAccepted>()) {
      accepted++;
      undelivered.insert({{event.agent, copy->life, copy->number}, copy->to});
    } else if (const auto* received = event.record->as<MessageReceived>()) {
      undelivered.erase({received->message, event.agent});
    }
  }
  void begin(std::string_view kind, const Key& key) override { open_.try_emplace({kind, key}, now_); }
  void end(std::string_view kind, const Key& key, bool done) override {
    const auto work = open_.extract({kind, key});
    if (work && done) completed(kind, now_ - work.mapped());
  }
  void completed(std::string_view kind, Duration elapsed) override {
    if (now_ - elapsed >= kNewWorkAt) {
      new_work[kind] = {new_work[kind].completed + 1, now_ - kNewWorkAt};
    } else {
      first_work_done = now_;
      first_work_completed++;
    }
  }

  const Roster& roster_;
  Time now_;
  std::map<std::pair<std::string_view, Key>, Time> open_;
};

/// The words after `label` in a comment line of the file.
std::set<std::string> annotation(const std::string& file, const std::string& label) {
  std::ifstream in(file);
  std::set<std::string> words;
  for (std::string line; std::getline(in, line);) {
    if (!line.starts_with(label)) continue;
    std::istringstream rest(line.substr(label.size()));
    for (std::string word; rest >> word;) words.insert(word);
  }
  return words;
}

/// The rest of each comment line `# with fault:`, followed by a comma.
std::string permanent_faults(const std::string& file) {
  const std::string label = "# with fault:";
  std::ifstream in(file);
  std::string faults;
  for (std::string line; std::getline(in, line);)
    if (line.starts_with(label)) faults += line.substr(label.size()) + ", ";
  return faults;
}

Scenario load_or_throw(const std::string& file, const Overrides& overrides) {
  Loaded loaded = load_scenario(file, overrides);
  if (!loaded.scenario) throw std::runtime_error(loaded.errors);
  return std::move(*loaded.scenario);
}

class RecoveryTest {
 public:
  explicit RecoveryTest(std::string file)
      : file_(std::move(file)),
        permanent_(permanent_faults(file_)),
        scenario_(load_or_throw(file_, {.set = {fmt::format("faults=[{}]", permanent_)}})),
        run_(scenario_),
        fault_free_(scenario_.roster) {}

  /// Returns whether every execution recovered.
  bool execute() {
    if (const std::string problem = failed_check(scenario_, fault_free_); !problem.empty())
      throw std::runtime_error("without faults: " + problem);
    if (fault_free_.first_work_completed == 0) throw std::runtime_error("without faults, no work completes");
    const Time until = fault_free_.first_work_done + kAfterFirstWork;
    if (has_disk()) {
      interrupt_disks(until);
    } else {
      drop_each_message(until);
      restart_at_each_step(until);
      crash_each_at_the_end();
    }
    fmt::print("{}: {} of {} faults were recovered from\n", scenario_.name, executions_ - failures_, executions_);
    return failures_ == 0;
  }

 private:
  bool has_disk() const { return scenario_.groups.front().disk != nullptr; }

  void interrupt_disks(Time until) {
    const Group& group = scenario_.roster.groups().front();
    DiskSteps steps;
    for (const Observation::Step& step : fault_free_.steps)
      if (step.time <= until && group.agents.contains(step.agent))
        steps[step.time].push_back(scenario_.roster.name(step.agent));
    for (const std::string& faults : disk_faults(group.name, steps)) inject(faults);
  }

  void crash_each_at_the_end() {
    const std::string late = text(scenario_.stop_at - 100ms);
    for (const AgentId id : AgentRange{agent(0), scenario_.roster.size()})
      inject(fmt::format("{{behaviour: crash, agents: \"{}\", at: {}}}", scenario_.roster.name(id), late));
  }

  void drop_each_message(Time until) {
    const Roster& roster = scenario_.roster;
    for (const Observation::Copy& copy : fault_free_.copies) {
      if (copy.sent > until) continue;
      inject(fmt::format("{{link: loss, senders: \"{}\", receivers: \"{}\", when: {{nth: {}}}}}",
                         roster.name(copy.from), roster.name(copy.to), copy.message + 1),
             true);
    }
  }

  void restart_at_each_step(Time until) {
    const std::set<std::string> forgetful = annotation(file_, "# loses state:");
    const std::set<std::string> exempt = annotation(file_, "# no restarts:");
    for (const Observation::Step& step : fault_free_.steps) {
      const std::string& group = scenario_.roster.group_of(step.agent).name;
      if (step.time > until || exempt.contains(group)) continue;
      for (const std::string_view state : {"kept", "lost"})
        if (state == "kept" || forgetful.contains(group))
          inject(fmt::format("{{behaviour: crash_recover, agents: \"{}\", at: {}, lasts: 50ms, state: {}}}",
                             scenario_.roster.name(step.agent), text(step.time - kStartOfRun), state));
    }
  }

  void inject(const std::string& fault, bool drops_one = false) {
    const std::string change = fmt::format("faults=[{}{}]", permanent_, fault);
    const Scenario variant = load_or_throw(file_, {.set = {change}});
    Observation seen(variant.roster);
    std::string problem = failed_check(variant, seen);
    if (problem.empty()) problem = missing_work(seen);
    if (problem.empty() && permanent_.empty()) problem = absent_agent(seen);
    // Bulk transfers are among the deliveries, but loss rules neither drop nor count them.
    const bool excused = seen.dropped == 0 && !annotation(file_, "# transfers data:").empty();
    if (drops_one && seen.dropped != 1 && !excused)
      problem = fmt::format("the fault dropped {} messages, not 1", seen.dropped);
    executions_++;
    if (!problem.empty() && failures_++ < kFailuresShown)
      fmt::print("{}\n    conclave run {} --set '{}'\n", problem, file_, change);
  }

  std::string failed_check(const Scenario& variant, Observation& seen) const {
    const RunFacts facts{
        variant.roster, variant.seed, Time(variant.heal_at), Time(variant.stop_at), variant.crypto.signatures,
        run_.estimate()};
    CheckerSet checkers(variant, facts);
    RunOptions options{.observers = {&seen}};
    checkers.subscribe(options);
    for (const CheckResult& check : checkers.conclude(rehearse(run_, variant, options)))
      if (!check.passes()) return fmt::format("{}: {}", check.name(), describe(check).detail);
    return {};
  }

  std::string missing_work(Observation& seen) const {
    if (!seen.undelivered.empty())
      return fmt::format("{} of {} accepted messages were lost", seen.undelivered.size(), seen.accepted);
    // A protocol without a workload has only its first work.
    const bool needs_all = fault_free_.new_work.empty() || (has_disk() && fault_free_.accepted == 0);
    if (needs_all && seen.first_work_completed < fault_free_.first_work_completed)
      return fmt::format("{} of {} units of work completed", seen.first_work_completed,
                         fault_free_.first_work_completed);
    for (const auto& [kind, wanted] : fault_free_.new_work) {
      const Observation::NewWork& found = seen.new_work[kind];
      // Other families' messages and requests vary in number with the agents' roles.
      const bool exact = fault_free_.new_work.size() == 1 || kind == "jobs" || kind == "tasks";
      if (found.completed < (exact ? wanted.completed : 1))
        return fmt::format("{} of {} new `{}` completed", found.completed, wanted.completed, kind);
      if (exact && permanent_.empty() && found.took > 2 * wanted.took + kSlack)
        return fmt::format("new `{}` took {}, and {} without the fault", kind, rounded(found.took),
                           rounded(wanted.took));
    }
    return {};
  }

  std::string absent_agent(Observation& seen) const {
    for (const auto& [kind, emitters] : fault_free_.emitters) {
      if (kind == BufferLevel::kName) continue;  // reports only new maxima
      for (const Group& group : scenario_.roster.groups()) {
        const auto emitted = [&all = emitters](AgentId id) { return all.contains(id); };
        if (!std::all_of(group.agents.begin(), group.agents.end(), emitted)) continue;
        for (const AgentId id : group.agents)
          if (!seen.emitters[kind].contains(id))
            return fmt::format("{} emits no `{}` for the new work", scenario_.roster.name(id), kind);
      }
    }
    return {};
  }

  const std::string file_;
  const std::string permanent_;
  const Scenario scenario_;
  PreparedRun run_;
  Observation fault_free_;
  std::size_t executions_ = 0;
  std::size_t failures_ = 0;
};

}  // namespace
}  // namespace conclave

int main(int argc, char** argv) {
  try {
    if (argc != 2) throw std::runtime_error("usage: conclave_recovery SCENARIO");
    return conclave::RecoveryTest(argv[1]).execute() ? 0 : 1;
  } catch (const std::exception& error) {
    fmt::print(stderr, "{}\n", error.what());
    return 2;
  }
}
