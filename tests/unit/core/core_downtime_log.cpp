#include <doctest/doctest.h>

#include <vector>

#include "observe/downtime_log.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

std::vector<Time> starts_around(const DowntimeLog& log, Duration from, Duration until) {
  std::vector<Time> starts;
  for (const Downtime& each : log.around({Time(from), Time(until)})) starts.push_back(each.window.from);
  return starts;
}

}  // namespace

TEST_CASE("downtime log: a period that still lasts is found behind later ones") {
  DowntimeLog log;
  log.add({Downtime::Cause::crash, {Time(1s), Time(2s)}});
  log.add({Downtime::Cause::crash, {Time(3s), kNever}});
  log.add({Downtime::Cause::host_off, {Time(4s), Time(5s)}});
  log.add({Downtime::Cause::host_off, {Time(8s), Time(9s)}});
  CHECK(starts_around(log, 2s, 3s) == std::vector{Time(1s), Time(3s)});
  CHECK(starts_around(log, 7s, 7s) == std::vector{Time(3s), Time(4s)});
  CHECK(log.latest_end_before(Time(7s)) == Time(2s));
  CHECK_FALSE(log.has_lost_work_since(kStartOfRun));

  log.replace(
      log.all()[1],
      {.cause = Downtime::Cause::crash, .window = {Time(3s), Time(6s)}, .work_kept = Downtime::WorkKept::started});
  CHECK(starts_around(log, 7s, 7s).empty());
  CHECK(log.latest_end_before(Time(7s)) == Time(6s));
  CHECK(log.has_lost_work_since(Time(6s)));
  CHECK_FALSE(log.has_lost_work_since(Time(7s)));
  CHECK_FALSE(log.has_lost_all_work_since(kStartOfRun));
}

TEST_CASE("downtime log: a pause counts from the beginning of its cause") {
  DowntimeLog log;
  log.add({.cause = Downtime::Cause::pause, .window = {Time(5s), Time(6s)}, .began = Time(3s)});
  CHECK(starts_around(log, 1s, 2s).empty());
  CHECK(starts_around(log, 1s, 3s) == std::vector{Time(5s)});
}

}  // namespace conclave
