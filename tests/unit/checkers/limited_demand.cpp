#include "observers/ledgers/limited_demand.hpp"

#include <doctest/doctest.h>

namespace conclave {
namespace {

using namespace std::chrono_literals;

struct EndlessDemand final : TimeDemand {
  bool needs_time(Time) const override { return true; }
};

/// Waits for five seconds after the faults, but only in a run that may last longer than one minute.
struct FiveSecondDemand final : LimitedDemand {
  bool needs_time(Time stop_at) const override { return stop_at > Time(1min); }
  Time waits_until(Time faults_end, Time) const override { return faults_end + 5s; }
};

}  // namespace

TEST_CASE("an observer prolongs a run only while it waits, and only up to its limit") {
  CHECK((demanded_until(FiveSecondDemand(), Time(10s), Time(1h)) == Time(15s)));
  CHECK((demanded_until(FiveSecondDemand(), Time(10s), Time(30s)) == kStartOfRun));
  CHECK((demanded_until(EndlessDemand(), Time(10s), Time(1h)) == kNever));
}

}  // namespace conclave
