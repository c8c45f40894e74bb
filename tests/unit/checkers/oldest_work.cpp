#include "simulator/run/judge/oldest_work.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <optional>

namespace conclave::oldest_work_test {

using std::chrono::milliseconds;

namespace {

constexpr Time kEnd{std::chrono::seconds(10)};

/// Takes a unit's owner and the time of its offer, and returns the time of its completion, both in milliseconds.
using Service = std::function<int(int owner, int offered_ms)>;

constexpr int kUnservedMs = 1'000'000;

/// Each of two owners offers a unit every 10 ms.
WorkAccount::Source units_of(const Service& service) {
  return [service](Time end, const WorkAccount::Visit& visit) {
    for (int offered_ms = 0; offered_ms < 10'000; offered_ms += 10)
      for (const int owner : {0, 1}) {
        WorkUnit unit{.owner = agent(static_cast<std::uint32_t>(owner)), .offered = Time(milliseconds(offered_ms))};
        if (const Time ended{milliseconds(service(owner, offered_ms))}; ended <= end) unit.end(ended, true);
        visit(unit);
      }
  };
}

bool serves_oldest(const Service& service, std::optional<Time> last_fault = std::nullopt) {
  return serves_oldest_work(units_of(service), kEnd, last_fault);
}

}  // namespace

TEST_CASE("oldest work: a queue is served in order, also in large batches and with unequal shares") {
  CHECK(serves_oldest([](int, int offered_ms) { return 5 * offered_ms + 1; }));
  CHECK(serves_oldest([](int, int offered_ms) { return (offered_ms / 300 + 1) * 1500 + 1; }));
  CHECK(serves_oldest([](int owner, int offered_ms) { return (owner == 0 ? 1 : 9) * offered_ms + 1; }));
}

TEST_CASE("oldest work: service must last until the end") {
  CHECK_FALSE(serves_oldest([](int, int offered_ms) { return offered_ms < 1900 ? 5 * offered_ms + 1 : kUnservedMs; }));
  CHECK_FALSE(serves_oldest([](int, int offered_ms) { return offered_ms < 1900 ? 10'000 : kUnservedMs; }));
  CHECK_FALSE(serves_oldest([](int, int) { return kUnservedMs; }));
}

TEST_CASE("oldest work: no owner is starved, and no unit is passed over") {
  CHECK_FALSE(serves_oldest([](int owner, int offered_ms) { return owner == 0 ? 5 * offered_ms + 1 : kUnservedMs; }));
  CHECK_FALSE(serves_oldest(
      [](int owner, int offered_ms) { return owner == 0 || offered_ms < 1000 ? 5 * offered_ms + 1 : kUnservedMs; }));
  CHECK_FALSE(serves_oldest([](int, int offered_ms) { return offered_ms % 50 == 0 ? offered_ms + 1 : kUnservedMs; }));
}

TEST_CASE("oldest work: a stall before the last fault does not excuse one after it") {
  const auto stalled = [](int, int offered_ms) {
    return offered_ms < 1200 ? 5 * offered_ms + 1 : offered_ms < 1400 ? 5 * offered_ms + 2000 : kUnservedMs;
  };
  CHECK(serves_oldest(stalled, Time(milliseconds(5000))));
  CHECK_FALSE(serves_oldest(stalled, Time(milliseconds(8800))));
}

TEST_CASE("oldest work: only a fault excuses lost units, and only single ones") {
  const auto losing_one_in = [](int period_ms) -> Service {
    return [period_ms](int, int offered_ms) { return offered_ms % period_ms == 0 ? kUnservedMs : 5 * offered_ms + 1; };
  };
  CHECK(serves_oldest(losing_one_in(1000), kStartOfRun));
  CHECK_FALSE(serves_oldest(losing_one_in(1000)));
  CHECK_FALSE(serves_oldest(losing_one_in(50), kStartOfRun));
}

TEST_CASE("oldest work: a throughput that collapses is no capacity") {
  CHECK(keeps_its_throughput(units_of([](int, int offered_ms) { return 5 * offered_ms + 1; }), kEnd));
  CHECK_FALSE(keeps_its_throughput(
      units_of([](int, int offered_ms) { return offered_ms < 1000 ? 2 * offered_ms + 1 : 50 * offered_ms - 48'000; }),
      kEnd));
}

}  // namespace conclave::oldest_work_test
