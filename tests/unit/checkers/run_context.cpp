#include "observers/ledgers/run_context.hpp"

#include <doctest/doctest.h>

#include <optional>

#include "core/hosting/work_control.hpp"
#include "core/work/run_end.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/run/judge/run_contexts.hpp"

namespace conclave {
namespace run_context_test {

using namespace std::chrono_literals;

/// Waits for a while after the faults, and has a deadline at the same distance from now.
struct FixedDemand final : EndDemand {
  explicit FixedDemand(Duration its_length) : length(its_length) {}
  Time waits_until(Time faults_end, Time) const override { return faults_end + length; }
  Time latest_deadline(Time now) const override { return now + length; }

  Duration length;
};

struct CoreTimeSum final : ComputationReader {
  void annotated(Time, const Record&) override {}
  void computed(Time, const Record&, Duration core_time) override { total += core_time; }

  Duration total{};
};

struct Fixture {
  const Roster roster{};
  const RunFacts without_run{roster, 1, Time(2s), kNever};
  RunContexts contexts{RunTimes{.temporary_faults = {{Time(10s), Time(12s)}},
                                .warm_up_end = Time(1s),
                                .start_of_own_bound = [](std::string_view) { return Time(5s); }}};
};

TEST_CASE_FIXTURE(Fixture, "a context tells the times of its run, and facts without a run give defaults") {
  const RunFacts& facts = contexts.add(without_run, nullptr);
  CHECK(temporary_faults_of(facts).size() == 1);
  CHECK((warm_up_end_of(facts) == Time(1s)));
  CHECK((staged_healing_of(facts, "hierarchy").time() == Time(5s)));
  CHECK((facts_for_own_bound(facts, "hierarchy").heal_at == Time(12s)));

  CHECK(temporary_faults_of(without_run).empty());
  CHECK((warm_up_end_of(without_run) == kStartOfRun));
  CHECK((facts_for_own_bound(without_run, "hierarchy").heal_at == Time(2s)));
}

TEST_CASE_FIXTURE(Fixture, "the longest demand holds the run open, and only while its subscription lasts") {
  JointDemand& joint = contexts.add_demand();
  const FixedDemand brief(1s), lasting(5s);
  const Subscription first = hold_open(contexts.add(without_run, &joint), brief);
  {
    const Subscription second = hold_open(contexts.add(without_run, &joint), lasting);
    CHECK((joint.waits_until(Time(10s), kNever) == Time(15s)));
  }
  CHECK((joint.waits_until(Time(10s), kNever) == Time(11s)));
}

TEST_CASE_FIXTURE(Fixture, "an instance to which a check does not apply has deadlines, but the run does not wait") {
  JointDemand& joint = contexts.add_demand();
  const FixedDemand demand(5s);
  const Subscription held = hold_open(contexts.add(without_run, &joint, JointDemand::Waits::ignored), demand);

  CHECK((joint.waits_until(Time(10s), kNever) == kStartOfRun));
  CHECK((joint.latest_deadline(Time(10s)) == Time(15s)));
}

TEST_CASE_FIXTURE(Fixture, "the engine reaches the subscribers of a context until they cancel") {
  const RunFacts& facts = contexts.add(without_run, nullptr);
  CoreTimeSum reader;
  int idle_ends = 0;
  Subscription computations = follow_computations(facts, reader);
  Subscription idle_end = on_idle_end(facts, [&] { idle_ends++; });

  RunOptions options;
  contexts.connect(options);
  const auto call_as_engine = [&] {
    options.computations->computed(kStartOfRun, *share(RunEndRequested{}), 3ms);
    for (const auto& listener : options.on_idle) listener();
  };

  call_as_engine();
  computations.cancel();
  idle_end.cancel();
  call_as_engine();
  CHECK((reader.total == 3ms));
  CHECK(idle_ends == 1);
}

TEST_CASE_FIXTURE(Fixture, "a subscription can outlive its context, and does not pass to the next execution") {
  const FixedDemand demand(5s);
  std::optional<RunContexts> execution(std::in_place, RunTimes());
  const Subscription held = hold_open(execution->add(without_run, &execution->add_demand()), demand);
  CHECK((execution->demands().front().latest_deadline(kStartOfRun) == Time(5s)));

  execution.emplace(RunTimes());
  CHECK((execution->add_demand().latest_deadline(kStartOfRun) == kStartOfRun));
}

}  // namespace run_context_test
}  // namespace conclave
