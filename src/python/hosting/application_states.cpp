#include "python/hosting/application_states.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "core/component.hpp"
#include "core/outcome.hpp"
#include "core/reporting.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observe/fault_timeline.hpp"
#include "python/guards/failures.hpp"
#include "python/guards/final_advisories.hpp"
#include "python/library.hpp"
#include "simulator/scenario/python/python_checks.hpp"

namespace conclave::python {

namespace {

constexpr std::string_view kApplicationsOutcome = "applications";
bool has_declared_state_check = false;
bool has_declared_applications_outcome = false;

enum class ProcessState : std::uint8_t { exited, running, failed, down };
constexpr std::array kProcessStateNames{"exited", "running", "failed", "down"};
constexpr std::string_view kExitedOrListening = "exited_or_listening";

/// The latest process of an agent, at the end of the run.
struct FinalProcess {
  AgentId agent = kNobody;
  ProcessState state = ProcessState::running;
  std::string expected;  ///< the name of a state, or kExitedOrListening
  bool listens = false;
  std::string stack;

  const char* state_name() const { return kProcessStateNames.at(static_cast<std::size_t>(state)); }
  bool is_as_expected() const {
    if (expected != kExitedOrListening) return expected == state_name();
    return state == ProcessState::exited || (state == ProcessState::running && listens);
  }
  /// Continues the sentence about an unexpected state.
  std::string explanation() const {
    if (state != ProcessState::running) return {};
    if (expected != kExitedOrListening) return "; it waits " + stack;
    return fmt::format(
        "; it listens on no port and waits {}; `expected_final_state: running` allows a worker that never ends", stack);
  }
};

/// Returns the processes in the order of their agents. Requires that the run has ended.
std::vector<FinalProcess> final_processes(const RunFacts& facts, Time end) {
  std::vector<FinalProcess> processes;
  if (!is_python_execution()) return processes;

  const FaultTimeline faults(facts);
  for (const Object& each : elements_of(runtime("final_processes")().get())) {
    const auto id = each["agent"].as<AgentId>();
    const ProcessState state = has_raised_in_step(id)          ? ProcessState::failed
                               : each["has_exited"].as<bool>() ? ProcessState::exited
                               : faults.down(id, end)          ? ProcessState::down
                                                               : ProcessState::running;
    processes.push_back(
        {id, state, each["expected"].as<std::string>(), each["listens"].as<bool>(), each["stack"].as<std::string>()});
  }
  return processes;
}

class ApplicationStateCheck final : public Checker {
 public:
  explicit ApplicationStateCheck(const RunFacts& facts) : facts_(facts) {}

  EventKinds interests() const override { return {}; }
  void observe(const Event&) override {}

  Verdict conclude(const RunEnd& end) override {
    std::vector<FinalProcess> processes = final_processes(facts_, end.at);
    if (end.interrupted)
      return with_cases({.detail = "the run was interrupted", .judged = processes.size()},
                        {.undecided = processes.size()});

    CaseCounts cases;
    cases.excused = std::erase_if(processes, [&](const FinalProcess& each) {
      return each.state == ProcessState::down || !facts_.roster.cooperative(each.agent);
    });
    const std::size_t judged = processes.size();
    if (judged == 0) return {.detail = "no application is up at the end", .judged = 0, .cases = cases};

    cases.held = std::erase_if(processes, [](const FinalProcess& each) { return each.is_as_expected(); });
    cases.violated = processes.size();
    if (processes.empty())
      return {.detail = counted(judged, "application") + " ended as declared", .judged = judged, .cases = cases};

    const FinalProcess& first = processes.front();
    const std::string found = first.state == ProcessState::running
                                  ? fmt::format("is still running at {}", rounded(end.at - kStartOfRun))
                                  : fmt::format("has {}", first.state_name());
    return {.holds = false,
            .detail = fmt::format("{} {}, but its `expected_final_state` is `{}`{}", facts_.roster.name(first.agent),
                                  found, first.expected, first.explanation()),
            .judged = judged,
            .subject = {.agents = {first.agent}},
            .kind = "unexpected_state",
            .values = {{"count", processes.size()}, {"state", std::string_view(first.state_name())}},
            .cases = cases};
  }

 private:
  const RunFacts facts_;
};

class ApplicationsOutcome final : public Outcome {
 public:
  explicit ApplicationsOutcome(const RunFacts& facts) : facts_(facts) {}

  EventKinds interests() const override { return {}; }
  void observe(const Event&) override {}

  nlohmann::ordered_json value(const RunEnd& end) const override {
    nlohmann::ordered_json groups;
    for (const FinalProcess& each : final_processes(facts_, end.at)) {
      nlohmann::ordered_json& counts = groups[facts_.roster.group_of(each.agent).name];
      if (counts.is_null())
        for (const char* state : kProcessStateNames) counts[state] = 0;
      counts[each.state_name()] = counts[each.state_name()].get<int>() + 1;
    }
    return groups;
  }

  std::string summary(const RunEnd& end) const override {
    const nlohmann::ordered_json groups = value(end);
    std::vector<std::string> items;
    for (const auto& [group, counts] : groups.items()) {
      std::vector<std::string> states;
      for (const char* state : kProcessStateNames)
        if (const int count = counts.at(state).get<int>(); count > 0)
          states.push_back(fmt::format("{} {}", count, state));
      items.push_back(fmt::format("{}: {}", group, join_text(states, ", ")));
    }
    return join_text(items, " · ");
  }

 private:
  const RunFacts facts_;
};

/// The notes that run/judge/application_warnings.hpp can turn into warnings.
class ApplicationNotes final : public FinalAdvisories {
 protected:
  Advisories collect(const RunFacts&) const override {
    Advisories found;
    for (const Object& each : elements_of(runtime("logged_connection_errors")().get()))
      found.note(kLoggedConnectionError, each["text"].as<std::string>(),
                 {{"agents", each["agents"].as<std::vector<std::string>>()},
                  {"since_ns", each["since_ns"].as<std::int64_t>()},
                  {"time_ns", each["time_ns"].as<std::int64_t>()}});
    return found;
  }
};

/// Returns false if the name is taken.
template <class Catalogue, class Made>
bool declare_without_options(const ComponentInfo& info) {
  if (Catalogue::has(info.name)) return false;
  Catalogue::declare(info, NoOptions::params(), [name = info.name](const Value& written, Diagnostics& diagnostics) {
    NoOptions::params().read(written, nullptr, diagnostics);
    return typename Catalogue::Chosen{.name = std::string(name),
                                      .options = Value::map(),
                                      .make = [](const RunFacts& facts) { return std::make_unique<Made>(facts); },
                                      .check = [](const RunFacts&, Diagnostics&) {},
                                      .written = std::make_shared<const Value>(written)};
  });
  return true;
}

const bool registered = add_warning_source<ApplicationNotes>("applications", "any");

}  // namespace

void declare_application_observers() {
  has_declared_state_check = declare_without_options<CheckerCatalog, ApplicationStateCheck>(
      {.name = kApplicationStateCheck,
       .family = "any",
       .summary = "each application ends the run in its `expected_final_state`",
       .about = "Every scenario with an application has this check. A case is an agent that is not down at the end.",
       .traits = {.checker = {.property = PropertyKind::liveness}, .covers = CoveredAgents::while_honest}});
  has_declared_applications_outcome = declare_without_options<OutcomeCatalog, ApplicationsOutcome>(
      {.name = kApplicationsOutcome,
       .family = "any",
       .summary = "how many processes of each group have exited, are running, have failed or are down",
       .traits = {.covers = CoveredAgents::while_honest}});
}

void withdraw_application_observers() {
  if (std::exchange(has_declared_state_check, false)) CheckerCatalog::withdraw(kApplicationStateCheck);
  if (std::exchange(has_declared_applications_outcome, false)) OutcomeCatalog::withdraw(kApplicationsOutcome);
}

}  // namespace conclave::python
