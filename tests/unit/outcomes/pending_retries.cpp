#include "observers/outcomes/delivery/pending_retries.hpp"

#include <doctest/doctest.h>

#include "words/delivery/events.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

/// The waits begin at 800 ms and double. With their margin they are 900 ms, 1.8 s and so on.
PendingRetries retries_of_sender(std::uint32_t attempts) {
  Roster roster;
  roster.add("sender", 1, "traffic");
  RetrySchedule schedule;
  schedule.group = "sender";
  schedule.timeout = 800ms;
  schedule.attempts = attempts;
  return PendingRetries(roster, {schedule});
}

Event of_sender(Duration at, RecordPtr record) {
  return {.time = Time(at), .agent = agent(0), .kind = EventKind::emitted, .record = std::move(record)};
}

Event retransmission_at(Duration at, std::uint64_t token, std::uint32_t attempt) {
  Retransmitted again;
  again.token = token;
  again.attempt = attempt;
  return of_sender(at, share(std::move(again)));
}

Time due_time(const PendingRetries& retries) {
  return retries.effects_due(kStartOfRun, kStartOfRun);
}

TEST_CASE("pending retries: a lost copy is awaited through its schedule, until it is given up") {
  PendingRetries retries = retries_of_sender(3);
  retries.observe({.time = Time(100ms), .agent = agent(0), .kind = EventKind::dropped});
  CHECK((due_time(retries) == Time(1s)));

  retries.observe(retransmission_at(900ms, 7, 2));
  CHECK((due_time(retries) == Time(2700ms)));

  // This copy was not pending when the work ended.
  retries.observe(retransmission_at(2s, 8, 2));
  CHECK((due_time(retries) == Time(2700ms)));

  DeadLettered dead;
  dead.token = 7;
  retries.observe(of_sender(2500ms, share(std::move(dead))));
  CHECK((due_time(retries) == Time(1s)));
}

TEST_CASE("pending retries: an endless schedule keeps no run going") {
  PendingRetries retries = retries_of_sender(1000);
  retries.observe(retransmission_at(900ms, 7, 2));
  CHECK((due_time(retries) == kStartOfRun));
}

}  // namespace
}  // namespace conclave
