#include "observers/ledgers/executor_ledger.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "core/hosting/executor_events.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

Event of_executor(Duration at, RecordPtr record) {
  return {.time = Time(at), .agent = agent(1), .kind = EventKind::emitted, .record = std::move(record)};
}

/// The period is the first second.
long busy_milliseconds(const ExecutorLedger& ledger) {
  Roster roster;
  roster.add("replica", 4, "pbft");
  return std::lround(1000 * ledger.busiest(roster, {kStartOfRun, Time(1s)}).share);
}

TEST_CASE("executor ledger: finished blocks count with their time, and report the results that they have held") {
  ExecutorLedger ledger;
  ledger.observe(of_executor(100ms, share(BlocksQueued{.unfinished = 2, .cost = 300ms})));
  ledger.observe(of_executor(200ms, share(BlockExecuted{.took = 100ms, .ended = Time(200ms), .unfinished = 1})));
  CHECK(!ledger.has_delayed_results({agent(0), 4}));

  ledger.observe(of_executor(400ms, share(BlockExecuted{.took = 200ms, .ended = Time(400ms), .released = 1})));
  CHECK(busy_milliseconds(ledger) == 300);
  CHECK(ledger.lag_max() == 2);
  CHECK(ledger.has_delayed_results({agent(0), 4}));
  CHECK(!ledger.has_delayed_results({agent(2), 2}));
}

TEST_CASE("executor ledger: an unreported block counts until its own end, a stop, or the end of the period") {
  ExecutorLedger paused;
  paused.observe(of_executor(100ms, share(BlocksQueued{.cost = 50ms})));
  CHECK(busy_milliseconds(paused) == 50);

  ExecutorLedger waiting;
  waiting.observe(of_executor(100ms, share(ExecutorAwaited{.lasts = 10s})));
  CHECK(busy_milliseconds(waiting) == 900);

  waiting.observe({.time = Time(300ms), .agent = agent(1), .kind = EventKind::stopped});
  CHECK(busy_milliseconds(waiting) == 200);
}

}  // namespace
}  // namespace conclave
