#include "python/guards/failures.hpp"

#include <fmt/format.h>

#include <set>
#include <tuple>
#include <vector>

#include "core/component.hpp"
#include "core/machine_fault.hpp"
#include "core/reporting.hpp"
#include "core/units.hpp"
#include "core/user_error.hpp"
#include "core/work/run_end.hpp"
#include "python/cpython/native.hpp"
#include "python/guards/progress_guard.hpp"
#include "python/guards/wait_watchdog.hpp"
#include "python/hosting/instance.hpp"
#include "python/hosting/step_scope.hpp"
#include "python/library.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/setup_error.hpp"
#include "simulator/scenario/python/application_outputs.hpp"
#include "simulator/scenario/python/python_files.hpp"
#include "simulator/scenario/python/python_repetition.hpp"
#include "simulator/scenario/python/shell_variables.hpp"

namespace conclave::python {

namespace {

/// The exception's message is left out: it may hold an address, which would change the fingerprint.
struct ExceptionRaised : RecordOf<ExceptionRaised> {
  static constexpr std::string_view kName = "exception_raised";
  std::string exception;
  std::string function;
  static void fields(auto& self, auto& field) {
    field("exception", self.exception);
    field("function", self.function);
  }
};

struct PythonFailure {
  Time time;  ///< kNever if it is not known
  AgentId agent;
  std::string detail;
};

/// The failures of the current execution. The first is the earliest by time and agent, so it is the same under both
/// executors.
struct {
  std::optional<PythonFailure> first;
  std::uint64_t count = 0;
  std::set<AgentId> stopped;
} failures;

std::vector<const FinalCall*> final_calls;
/// Zero while the current run has no Python files.
int exception_checks = 0;

/// The watchdog has raised KeyboardInterrupt in Python code that did not return after Ctrl-C.
bool aborted = false;

/// Takes the exception that has ended a step, or None at the end of the run.
void require_sound_machine(const Object& exception) {
  if (const auto problem = runtime("machine_problem")(exception).as<std::string>(); !problem.empty())
    throw MachineFault(concealed_values().replaced_in(problem));
}

DescribedException record_failure(const Context& context, const Object& exception) {
  require_sound_machine(exception);
  if (const auto problem = runtime("setup_problem")(exception).as<std::string>(); !problem.empty())
    throw SetupError(problem);

  const Object described = runtime("describe")(exception);
  std::string place;
  if (context.roster && context.self != kNobody) place += context.roster->name(context.self);
  if (const auto time = context.true_now())
    place += fmt::format("{}at {}", place.empty() ? "" : " ", rounded(*time - kStartOfRun));
  if (context.component)
    place +=
        fmt::format("{}in the {} `{}`", place.empty() ? "" : ", ", context.component->kind, context.component->name);
  std::string detail =
      fmt::format("{}: {}", place, concealed_values().replaced_in(described["text"].as<std::string>()));
  if (aborted) throw UserError("interrupted " + detail);

  if (context.out)
    context.out->emit(ExceptionRaised{.exception = described["type"].as<std::string>(),
                                      .function = described["function"].as<std::string>()});

  const PythonFailure failure{context.true_now().value_or(kNever), context.self, detail};
  failures.count++;
  if (context.out) failures.stopped.insert(context.self);
  if (!failures.first || std::tie(failure.time, failure.agent) < std::tie(failures.first->time, failures.first->agent))
    failures.first = failure;
  return {described["type"].as<std::string>(), detail};
}

bool has_shared_changed_package() {
  try {
    return runtime("has_shared_changed_package")().as<bool>();
  } catch (const Raised&) {
    throw UserError(take_exception_text());
  }
}

class ExceptionCheck final : public Checker {
 public:
  ExceptionCheck(Library& library, const RunFacts& facts) : roster_(facts.roster), faults_(facts) {
    StepScope::begin_execution();
    ProgressGuard::reset();
    failures = {};
    python_needs_repetition = &has_shared_changed_package;
    library.begin_execution(facts.seed);
    runtime("set_run_length")(nanoseconds(facts.stop_at));
    exception_checks++;
  }
  ExceptionCheck(const ExceptionCheck&) = delete;
  ExceptionCheck& operator=(const ExceptionCheck&) = delete;
  /// The checkers and the outcomes have concluded when the check is destroyed.
  ~ExceptionCheck() override {
    exception_checks--;
    // The `finally` blocks of agents can write files, which the result folder keeps.
    if (exception_checks == 0 && ApplicationOutputs::current()) Instance::reset_agents();

    try {
      runtime("end_execution")();
    } catch (const Raised&) {
      api.PyErr_Clear();
    }
  }

  void observe(const Event& event) override {
    if (event.record->as<ExceptionRaised>() && failures.first && event.agent == failures.first->agent && !event_)
      event_ = event;
  }

  Verdict conclude(const RunEnd& end) override {
    for (const FinalCall* call : final_calls) call->finish(end);
    record_unobserved();
    require_sound_machine(none());
    runtime("end_run")(crashed_agents(end.at));

    if (!failures.first) return {.detail = "no Python code raised an exception", .judged = roster_.size()};

    Verdict verdict{.holds = false,
                    .detail = failures.first->detail,
                    .judged = roster_.size(),
                    .kind = "exception",
                    .values = {{"exceptions", failures.count}}};
    if (failures.count > 1) verdict.detail += fmt::format("\nand {} more", failures.count - 1);
    if (failures.first->agent != kNobody) verdict.subject.agents = {failures.first->agent};
    if (event_) verdict.subject.events = {*event_};
    return verdict;
  }

 private:
  std::vector<AgentId> crashed_agents(Time at) const {
    std::vector<AgentId> crashed;
    for (std::size_t i = 0; i < roster_.size(); i++)
      if (faults_.lost_inputs(agent(i), {at, at + Duration(1)})) crashed.push_back(agent(i));
    return crashed;
  }

  /// Records the exceptions of asyncio tasks that were never awaited. Until the run ends, code might still handle them.
  void record_unobserved() const {
    for (const Object& lost : elements_of(runtime("unobserved_exceptions")().get())) {
      const Time time{Duration(lost["time_ns"].as<std::int64_t>())};
      record_failure({.roster = &roster_, .self = lost["agent"].as<AgentId>(), .now = time}, lost["exception"]);
    }
  }

  const Roster& roster_;
  const FaultTimeline faults_;
  const WaitWatchdog watchdog_;
  std::optional<EventPlace> event_;
};

const bool registered =
    add_phrases({{"exception_raised", "raises {exception} in {function}"}, {"run_end_requested", "ends the run"}}) &&
    add_native<0>("entries", [](Arguments) { return ContextScope::entries(); }) &&
    add_native<0>("interrupt_asked", [](Arguments) { return interrupt_asked.load(); }) &&
    add_native<0>("abort", [](Arguments) { aborted = true; });

}  // namespace

bool is_python_execution() {
  return exception_checks > 0;
}

bool has_raised() {
  return failures.first.has_value();
}

bool has_raised_in_step(AgentId id) {
  return failures.stopped.contains(id);
}

FinalCall::FinalCall() {
  final_calls.push_back(this);
}

FinalCall::~FinalCall() {
  std::erase(final_calls, this);
}

void declare_exception_check(Library& library) {
  const ComponentInfo info{.name = kExceptionCheck,
                           .family = "any",
                           .summary = "no Python code raises an exception that it does not handle",
                           .about = "Every scenario with `python` has this check. A case is an agent.",
                           .traits = {.idle_when_silent = true, .covers = CoveredAgents::while_honest}};
  CheckerCatalog::declare(info, NoOptions::params(), [&library](const Value& written, Diagnostics& diagnostics) {
    NoOptions::params().read(written, nullptr, diagnostics);
    return CheckerCatalog::Chosen{
        .name = std::string(kExceptionCheck),
        .options = Value::map(),
        .make = [&library](const RunFacts& facts) { return std::make_unique<ExceptionCheck>(library, facts); },
        .check = [](const RunFacts&, Diagnostics&) {},
        .written = std::make_shared<const Value>(written)};
  });
}

DescribedException record_current_failure(const Context& context) {
  try {
    throw;
  } catch (const Raised&) {  // the indicator is set
  } catch (const WrongType& error) {
    api.PyErr_SetString(api.type_error, error.what());
  }
  return record_failure(context, take_exception());
}

}  // namespace conclave::python
