// The rule for stopped service, as a table of histories.

#include "observers/ledgers/service_stop.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace conclave;
using namespace std::chrono_literals;

namespace {

/// Units that are offered at regular times, and start at once.
struct OfferedUnits {
  WorkState state;
  int count;
  Duration first;
  Duration latency{};
  Duration every = 1s;
};

struct ServiceRow {
  std::string name;
  std::vector<OfferedUnits> history;
  Duration end;
  std::optional<Duration> stopped_since;
  ServiceFacts facts{};
};

constexpr OfferedUnits kServedFor20s{WorkState::completed, 20, 0s, 100ms};
constexpr std::nullopt_t kStillServes = std::nullopt;

ServiceFacts with_fault_at(Duration start, std::uint64_t partly_served = 0) {
  return {.fault_periods = std::vector{TimeWindow{Time(start), kNever}}, .partly_served = partly_served};
}

void check_service_rows(const std::vector<ServiceRow>& rows) {
  Roster roster;
  roster.add("client", 1, "consensus_client");
  const FaultTimeline faults(roster);
  for (const ServiceRow& row : rows) {
    const WorkAccount account({}, faults, [&row](Time, const WorkAccount::Visit& visit) {
      std::uint64_t number = 0;
      for (const OfferedUnits& units : row.history)
        for (int i = 0; i < units.count; i++) {
          const Time offered(units.first + i * units.every);
          const Time ended = units.state == WorkState::open ? kNever : offered + units.latency;
          visit({.owner = AgentId{0},
                 .number = ++number,
                 .offered = offered,
                 .started = offered,
                 .ended = ended,
                 .state = units.state});
        }
    });
    const std::optional<ServiceStop> stop = service_stop(account, Time(row.end), row.facts);
    INFO(row.name);
    CHECK((stop ? nanoseconds(stop->since) : -1) == row.stopped_since.value_or(-1ns).count());
  }
}

}  // namespace

TEST_CASE("stopped service: only a completion is service") {
  using enum WorkState;
  check_service_rows({
      {"no work", {}, 60s, kStillServes},
      {"all completed", {kServedFor20s}, 60s, kStillServes},
      {"started and expired", {kServedFor20s, {expired, 5, 20s, 3s}}, 60s, 20s},
      {"refused", {kServedFor20s, {refused, 5, 20s}}, 60s, 20s},
      {"cancelled", {kServedFor20s, {cancelled, 5, 20s, 3s}}, 60s, kStillServes},
      {"two large jobs expire", {kServedFor20s, {expired, 2, 20s, 30s}}, 60s, kStillServes},
      {"excused", {kServedFor20s, {open, 5, 20s}}, 60s, kStillServes, {[](const WorkUnit&) { return true; }}},
  });
}

TEST_CASE("stopped service: nothing was completed, or all servers are down") {
  using enum WorkState;
  const ServiceFacts halt{.servers_down_since = Time(19500ms)};
  check_service_rows({
      {"one open unit", {{open, 1, 2s}}, 3s, 2s},
      {"only failures", {{failed, 1, 2s, 1s}}, 9s, 2s, {.fault_periods = std::vector<TimeWindow>()}},
      {"only a partial result", {{failed, 1, 2s, 1s}}, 9s, kStillServes, with_fault_at(1s, 1)},
      {"one unit of a batch is left", {kServedFor20s, {failed, 1, 0s, 20s}}, 21s, 19500ms, halt},
      {"a unit was lost long before", {kServedFor20s, {open, 1, 2s}}, 21s, kStillServes, halt},
      {"no work is left", {kServedFor20s, {failed, 1, 0s, 1s}}, 21s, kStillServes, halt},
      {"the work does not need them", {{completed, 25, 0s}, {failed, 1, 20s}}, 30s, kStillServes, halt},
  });
}

TEST_CASE("stopped service: failures count after a fault") {
  using enum WorkState;
  const OfferedUnits failures{failed, 3, 20s, 1ms, 1ms}, rest_of_batch{failed, 9, 0s, 60s, 0s};
  check_service_rows({
      {"three fail", {kServedFor20s, failures}, 21s, 20s, with_fault_at(19500ms)},
      {"two fail", {kServedFor20s, {failed, 2, 20s}}, 60s, kStillServes, with_fault_at(19500ms)},
      {"no fault", {kServedFor20s, failures}, 60s, kStillServes},
      {"a tolerated fault", {kServedFor20s, failures}, 60s, kStillServes, with_fault_at(5s)},
      {"a recovery", {kServedFor20s, failures, {completed, 1, 30s}}, 60s, kStillServes, with_fault_at(19500ms)},
      {"one failed before it", {kServedFor20s, {failed, 20, 20s}}, 60s, 21s, with_fault_at(20500ms)},
      {"it acts on the first of three", {kServedFor20s, failures}, 21s, 20s, with_fault_at(20s + 10us)},
      {"partial results", {kServedFor20s, failures}, 60s, kStillServes, with_fault_at(19500ms, 3)},
      {"a long queue", {{completed, 9, 0s, 20s, 0s}, {failed, 9, 2s, 20s, 0s}}, 61s, kStillServes, with_fault_at(1s)},
      {"a batch stops", {{completed, 9, 0s, 2s, 0s}, rest_of_batch}, 61s, 2s, with_fault_at(3s)},
      {"a batch goes on", {{completed, 9, 0s, 4s, 0s}, rest_of_batch}, 61s, kStillServes, with_fault_at(3s)},
  });
}

TEST_CASE("stopped service: a fault that is still active can cause it") {
  using enum WorkState;
  const ServiceFacts lasting = with_fault_at(5s);
  const ServiceFacts ended{.fault_periods = std::vector{TimeWindow{Time(5s), Time(6s)}}};
  const ServiceFacts two{.fault_periods = std::vector{TimeWindow{Time(5s), kNever}, TimeWindow{Time(59s), kNever}}};
  const OfferedUnits burst{open, 3, 7100ms, 0s, 100ms};
  check_service_rows({
      {"nine fail", {kServedFor20s, {failed, 9, 20s}}, 60s, 20s, lasting},
      {"nine wait", {kServedFor20s, {open, 9, 20s}}, 60s, 20s, lasting},
      {"the last few are lost", {kServedFor20s, {open, 8, 20s}}, 60s, kStillServes, lasting},
      {"another burst is lost", {kServedFor20s, burst, {open, 24, 20s}}, 60s, kStillServes, lasting},
      {"far more are lost", {kServedFor20s, burst, {open, 25, 20s}}, 60s, 20s, lasting},
      {"the fault has ended", {kServedFor20s, {failed, 9, 20s}}, 60s, kStillServes, ended},
      {"a later fault hides nothing", {kServedFor20s, {failed, 9, 20s}}, 60s, 20s, two},
  });
}

TEST_CASE("stopped service: an unusual silence") {
  using enum WorkState;
  const ServiceFacts timeouts{.fails_by_timeout = true};
  check_service_rows({
      {"three wait", {kServedFor20s, {open, 3, 20s}}, 22500ms, 20s},
      {"for less than a second", {kServedFor20s, {open, 9, 20s, 0s, 100ms}}, 20900ms, kStillServes},
      {"a slow system", {{completed, 20, 0s, 5s}, {open, 9, 20s}}, 30s, kStillServes},
      {"an early outage hides nothing", {{completed, 1, 0s, 5s}, kServedFor20s, {open, 3, 20s}}, 22500ms, 20s},
      {"nor does a slow start", {{completed, 1, 0s, 2s}, {completed, 3, 2s, 10ms}, {open, 3, 5s}}, 8s, 5s},
      {"overtaken units", {kServedFor20s, {open, 5, 3s}}, 60s, kStillServes},
      {"one waits", {kServedFor20s, {open, 1, 20s}}, 23s, kStillServes},
      {"one waits after a crash", {kServedFor20s, {open, 1, 20s}}, 23s, 20s, {.last_fault = Time(19500ms)}},
      {"one waits for much of the run", {kServedFor20s, {open, 1, 20s}}, 40s, 20s},
      {"timeouts in an election", {kServedFor20s, {failed, 3, 20s, 1s}}, 60s, kStillServes, timeouts},
      {"only timeouts any more", {kServedFor20s, {failed, 20, 20s, 1s}}, 60s, 20s, timeouts},
  });
}

TEST_CASE("stopped service: an overloaded system may shed more") {
  using enum WorkState;
  const OfferedUnits half{refused, 20, 0s};
  check_service_rows({
      {"as usual", {kServedFor20s, half, {refused, 8, 20s}}, 60s, kStillServes},
      {"far more", {kServedFor20s, half, {refused, 9, 20s}}, 60s, 20s},
  });
}
