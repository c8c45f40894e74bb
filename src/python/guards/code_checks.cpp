#include "python/guards/code_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/component.hpp"
#include "core/reporting.hpp"
#include "core/text/wording.hpp"
#include "core/traits.hpp"
#include "core/units.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/lossy_agents.hpp"
#include "observers/ledgers/run_context.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"
#include "python/guards/failures.hpp"
#include "python/library.hpp"
#include "simulator/scenario/expectations/failing_warnings.hpp"
#include "simulator/scenario/python/python_checks.hpp"

namespace conclave::python {

namespace {

/// Zero during an execution whose warnings and notes nobody reads, such as one that only tests a smaller case.
int warning_readers = 0;

/// Probable mistakes in Python code that raise no exception. The package's module `_warnings` collects them.
class CodeAdvisories {
 protected:
  ~CodeAdvisories() = default;

  /// The agents of a search's execution are gone when it is judged, so their tasks are read now. An exception explains
  /// why others wait.
  void read_waiting_tasks() {
    if (is_python_execution() && !has_raised()) waits_ = runtime("waiting_tasks")();
  }

  /// True if a fault may have kept a message from being sent or from arriving. Any answer can depend on that message,
  /// so the fault explains an `ask` that never returns. Delays, duplicates and pauses that have ended explain nothing.
  bool may_lack_messages(const RunFacts& facts) const {
    const FaultTimeline faults(facts);
    const auto is_isolation = [](const Impairment& each) { return each.kind == BenignFault::isolation; };
    for (std::size_t i = 0; i < facts.roster.size(); i++)
      if (!faults.live(agent(i), facts.stop_at) || faults.lost_inputs(agent(i), {kStartOfRun, kNever}) ||
          std::ranges::any_of(faults.impairments(agent(i)), is_isolation) || is_lossy_agent(facts.roster, agent(i)))
        return true;
    return has_dropped_;
  }

  static constexpr EventKinds kInterests{EventKind::dropped};
  void note_event(const Event& event) { has_dropped_ = has_dropped_ || event.kind == EventKind::dropped; }

  Advisories collect(const RunFacts& facts) const {
    if (!is_python_execution()) return {};
    Advisories found{listed(runtime("run_warnings")()), listed(runtime("run_notes")())};
    excuse_by_faults(facts, found);
    if (!waits_ || has_raised()) return found;

    const std::vector<std::optional<std::string>> names = names_of_live_agents(facts);
    for (const Advisory& wait : listed(runtime("describe_waits")(*waits_, names, may_lack_messages(facts)))) {
      if (wait.kind == "waiting_tasks") {
        found.note(wait.kind, wait.text);
      } else {
        found.warn(wait.kind, wait.text);
      }
    }
    return found;
  }

  /// collect() describes all waits of a run that has ended idle. Requires that the agents exist, and that the run has
  /// ended at `facts.stop_at`.
  void warn_of_lock_cycles(const RunFacts& facts, Advisories& found) const {
    if (waits_ || !is_python_execution() || has_raised()) return;
    const Object texts = runtime("describe_lock_cycles")(names_of_live_agents(facts), nanoseconds(facts.stop_at));
    for (const std::string& text : texts.as<std::vector<std::string>>()) found.warn("deadlocked_tasks", text);
  }

 private:
  static std::vector<std::optional<std::string>> names_of_live_agents(const RunFacts& facts) {
    const FaultTimeline faults(facts);
    std::vector<std::optional<std::string>> names(facts.roster.size());
    for (std::size_t i = 0; i < names.size(); i++)
      if (faults.live(agent(i), facts.stop_at)) names[i] = facts.roster.name(agent(i));
    return names;
  }

  /// A handler that returns nothing may intend to reply after a further message, `on_start` may wait for one, and an
  /// attacker may alter a call. These warnings become notes if a fault can explain them.
  void excuse_by_faults(const RunFacts& facts, Advisories& found) const {
    const auto is_excusable = [](const Advisory& each) {
      return each.kind == "unanswered_ask" || each.kind == "main_not_started" || each.kind == "unknown_remote_method";
    };
    if (std::ranges::none_of(found.warnings, is_excusable) || !may_lack_messages(facts)) return;

    std::ranges::copy_if(found.warnings, std::back_inserter(found.notes), is_excusable);
    std::erase_if(found.warnings, is_excusable);
  }

  /// Each entry has a text and a kind.
  static std::vector<Advisory> listed(const Object& entries) {
    std::vector<Advisory> found;
    for (const auto& entry : entries.as<std::vector<std::vector<std::string>>>())
      found.emplace_back(entry.at(1), entry.at(0));
    return found;
  }

  std::optional<Object> waits_;
  bool has_dropped_ = false;
};

class PythonWarnings final : public WarningSource, public CodeAdvisories {
 public:
  PythonWarnings() { warning_readers++; }
  PythonWarnings(const PythonWarnings&) = delete;
  PythonWarnings& operator=(const PythonWarnings&) = delete;
  ~PythonWarnings() override { warning_readers--; }

  EventKinds interests() const override { return kInterests | EventKinds{EventKind::requested}; }
  void observe(const Event& event) override {
    note_event(event);
    if (event.kind == EventKind::requested && is_python_execution()) requests_[event.agent]++;
  }
  void note_idle_end() override { read_waiting_tasks(); }
  Advisories advisories(const RunFacts& facts) const override {
    Advisories found = collect(facts);
    warn_of_lock_cycles(facts, found);
    if (is_python_execution() && !has_raised() &&
        std::ranges::count(found.warnings, "stuck_request", &Advisory::kind) == 0)
      for (const Group& group : facts.roster.groups()) note_unreturned_requests(group, FaultTimeline(facts), found);
    return found;
  }
  // There are no bare texts, and the defaults of these two would collect the advisories again.
  std::vector<std::string> warnings(const RunFacts&) const override { return {}; }
  std::vector<std::string> notes(const RunFacts&) const override { return {}; }
  std::vector<ReachedCode> reached() const override {
    std::vector<ReachedCode> all;
    if (!is_python_execution()) return all;
    for (const Object& each : elements_of(runtime("reached_code")().get()))
      all.push_back({each["name"].as<std::string>(), each["calls"].as<std::uint64_t>(), each["is_counter"].as<bool>()});
    return all;
  }

 private:
  /// An agent that has crashed has lost its calls, so nothing is known about them.
  void note_unreturned_requests(const Group& group, const FaultTimeline& faults, Advisories& found) const {
    std::vector<std::uint64_t> agents;
    std::uint64_t calls = 0;
    for (auto each = requests_.lower_bound(group.agents.first);
         each != requests_.end() && group.agents.contains(each->first); ++each) {
      if (faults.lost_inputs(each->first, {kStartOfRun, kNever})) continue;
      agents.push_back(index(each->first));
      calls += each->second;
    }
    if (calls == 0) return;

    const auto stacks = runtime("waiting_requests")(agents).as<std::vector<std::string>>();
    if (stacks.size() == calls)
      found.note(
          "stuck_request",
          fmt::format("no call of on_request() has returned at the agents of `{}` that stayed up: {} {}", group.name,
                      counted(calls, "call still waits", "calls still wait, the first"), stacks.front()));
  }

  std::map<AgentId, std::uint64_t> requests_;
};

/// The warnings on which a check fails.
enum class FailingWarnings : std::uint8_t { of_mistakes, of_code };

template <FailingWarnings kFailing>
class PythonWarningCheck final : public Checker, public CodeAdvisories {
 public:
  struct Options {
    std::optional<std::vector<std::string>> except;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>().add(kExceptedKindsOption, &Options::except, "kinds of warnings that it accepts");
      return table;
    }
  };

  PythonWarningCheck(const Options& options, const RunFacts& facts)
      : facts_(facts),
        accepted_(options.except.value_or(std::vector<std::string>())),
        idle_end_(on_idle_end(facts, [this] { read_waiting_tasks(); })) {}
  static void check(const Options&, const RunFacts&, const Value&, Diagnostics&) {}

  EventKinds interests() const override { return kInterests; }
  void observe(const Event& event) override { note_event(event); }

  Verdict conclude(const RunEnd& end) override {
    std::vector<Advisory> found = collect(facts_).warnings;
    std::erase_if(found, [&](const Advisory& warning) { return !fails_on(warning.kind, end); });

    if (found.empty()) return {.detail = "no Python code caused a warning", .judged = facts_.roster.size()};
    return {.holds = false,
            .detail = found.front().text,
            .judged = facts_.roster.size(),
            .kind = "warnings",
            .values = {{"warnings", found.size()}, {"first", found.front().kind}}};
  }

 private:
  bool fails_on(const std::string& kind, const RunEnd& end) const {
    if (std::ranges::count(accepted_, kind) > 0 || (end.interrupted && kind == "main_not_started")) return false;
    if (kFailing == FailingWarnings::of_mistakes) return effect_of_warning_kind(kind) == WarningEffect::mistake;

    // These two depend on earlier runs, so a failure could not be repeated.
    return kind != "random_import" && kind != "carried_file";
  }

  const RunFacts facts_;
  const std::vector<std::string> accepted_;
  Subscription idle_end_;
};

class MainCheck final : public Checker, public EndDemand {
 public:
  struct Options {
    std::optional<std::string> group;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add("group", &Options::group,
                                                      "check only this group; by default, every agent with a `main`");
      return table;
    }
  };

  MainCheck(const Options& options, const RunFacts& facts)
      : roster_(facts.roster), faults_(facts), group_(options.group), demand_(hold_open(facts, *this)) {
    instances().push_back(this);
  }
  MainCheck(const MainCheck&) = delete;
  MainCheck& operator=(const MainCheck&) = delete;
  ~MainCheck() override { std::erase(instances(), this); }

  static void check(const Options& options, const RunFacts& facts, const Value& written, Diagnostics& diagnostics) {
    if (!options.group || facts.roster.find(*options.group)) return;
    std::vector<std::string> names;
    for (const Group& group : facts.roster.groups()) names.push_back(group.name);
    diagnostics.error(written.at, fmt::format("there is no group `{}`", *options.group),
                      suggestion(*options.group, names));
  }

  /// Called in the agent's step. Returns whether any checker watches `main`.
  static bool note_main(bool returned) {
    for (MainCheck* each : instances()) {
      const AgentId id = current_step().self;
      if (!each->group_ || each->roster_.group_of(id).name == *each->group_) each->returned_[id] = returned;
    }
    return !instances().empty();
  }

  EventKinds interests() const override { return FaultTimeline::kInterests; }
  void observe(const Event& event) override { faults_.observe(event); }
  Time waits_until(Time, Time stop_at) const override { return running(stop_at).empty() ? kStartOfRun : kNever; }

  Verdict conclude(const RunEnd& end) override {
    if (returned_.empty()) return {.detail = "no agent has a main()", .judged = 0};

    const std::vector<AgentId> late = end.interrupted ? std::vector<AgentId>() : running(end.at);
    CaseCounts cases;
    for (const auto& [id, returned] : returned_) {
      if (returned) {
        cases.held++;
      } else if (!faults_.live(id, end.at)) {
        cases.excused++;
      } else if (end.interrupted) {
        cases.undecided++;
      } else {
        cases.violated++;
      }
    }

    if (cases.excused == returned_.size())
      return {.detail = "no main() has returned, and no agent with one is live", .judged = 0, .cases = cases};
    if (late.empty())
      return {.detail = end.interrupted ? "the run was interrupted" : "main() of every live agent has returned",
              .judged = returned_.size(),
              .cases = cases};

    const std::string others = late.size() > 1 ? " and of " + counted(late.size() - 1, "other agent") : "";
    return {.holds = false,
            .detail = fmt::format("main() of {}{} has not returned by {}", roster_.name(late.front()), others,
                                  rounded(end.at - kStartOfRun)),
            .judged = returned_.size(),
            .subject = {.agents = {late.front()}},
            .kind = "unreturned",
            .values = {{"count", late.size()}},
            .cases = cases};
  }

 private:
  /// The checkers of the current execution.
  static std::vector<MainCheck*>& instances() {
    static std::vector<MainCheck*> all;
    return all;
  }

  /// The live agents whose `main` has not returned.
  std::vector<AgentId> running(Time at) const {
    std::vector<AgentId> agents;
    for (const auto& [id, returned] : returned_)
      if (!returned && faults_.live(id, at)) agents.push_back(id);
    return agents;
  }

  const Roster& roster_;
  FaultTimeline faults_;
  const std::optional<std::string> group_;
  /// whether the latest incarnation's `main` has returned, for each agent that has one
  std::map<AgentId, bool> returned_;
  Subscription demand_;
};

template <class Check>
void declare_code_check(const ComponentInfo& info) {
  using Options = typename Check::Options;
  if (CheckerCatalog::has(info.name)) return;
  CheckerCatalog::declare(info, Options::params(), [name = info.name](const Value& written, Diagnostics& diagnostics) {
    Options options;
    Options::params().read(written, &options, diagnostics);
    return CheckerCatalog::Chosen{
        .name = std::string(name),
        .options = Options::params().write(&options),
        .make = [options](const RunFacts& facts) { return std::make_unique<Check>(options, facts); },
        .check = [options, written](const RunFacts& facts,
                                    Diagnostics& found) { Check::check(options, facts, written, found); },
        .written = std::make_shared<const Value>(written)};
  });
}

const bool registered =
    add_warning_source<PythonWarnings>("python", "any") &&
    add_native<0>("gives_advice", [](Arguments) { return warning_readers > 0; }) &&
    add_native<1>("note_main", [](Arguments given) { return MainCheck::note_main(as<bool>(given[0])); });

}  // namespace

void declare_code_checks() {
  declare_code_check<PythonWarningCheck<FailingWarnings::of_mistakes>>(
      {.name = kMistakeCheck,
       .family = "any",
       .summary = "Python code has no mistake that fails every run, such as a deadlock or a missing `await`",
       .about = "It need not be listed: a run reports it if it fails, and a search applies it to every execution. A "
                "case is an agent.",
       .traits = {.checker = {.property = PropertyKind::safety},
                  .idle_when_silent = true,
                  .covers = CoveredAgents::while_honest}});
  declare_code_check<PythonWarningCheck<FailingWarnings::of_code>>(
      {.name = kPythonWarningCheck,
       .family = "any",
       .summary = "no Python code causes a warning, such as for a deadlock or a missing `await`",
       .about = "`conclave explore --strict` adds this check to a scenario with `python`. A case is an agent.",
       .traits = {.checker = {.property = PropertyKind::safety},
                  .idle_when_silent = true,
                  .covers = CoveredAgents::while_honest}});
  declare_code_check<MainCheck>(
      {.name = kMainCheck,
       .family = "any",
       .summary = "`main` of every live Python agent returns before the run ends",
       .about = "A case is the `main` of an agent. One that has not returned is excused if its agent is not live.",
       .traits = {.checker = {.property = PropertyKind::liveness},
                  .idle_when_silent = true,
                  .covers = CoveredAgents::while_honest}});
}

void withdraw_code_checks() {
  for (const std::string_view name : {kMistakeCheck, kPythonWarningCheck, kMainCheck}) CheckerCatalog::withdraw(name);
}

}  // namespace conclave::python
