// The parts of a reliable layer's stream to one receiver.

#include "protocols/delivery/reliable/detail/send_stream.hpp"

#include <doctest/doctest.h>

#include <stdexcept>
#include <string>

#include "protocols/delivery/reliable/detail/long_round_trips.hpp"
#include "protocols/delivery/reliable/detail/refusal_backoff.hpp"
#include "protocols/delivery/reliable/detail/silence_probe.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

using SendStage = SendStream::Stage;

Time stream_time(std::int64_t elapsed_ns) {
  return Time() + Duration(elapsed_ns);
}

SendStream::Pending message_of_100_bytes() {
  return {share(DeliveryQuery()), 100};
}

SendStream stream_in_flight(int messages) {
  SendStream stream(1);
  for (int i = 0; i < messages; i++) stream.note_attempt(stream.submit(message_of_100_bytes()), Time());
  return stream;
}

/// The number of messages of this size that may accompany one more attempt of the probe.
int companions_of_next_attempt(SilenceProbe& probe, std::uint64_t bytes) {
  probe.on_attempt(1, {});
  int companions = 0;
  while (companions < 99 && probe.admit(Time(), Time(), bytes)) companions++;
  return companions;
}

}  // namespace

TEST_CASE("send stream: the counts follow a message through any stages, and it ends once") {
  const auto stages = {SendStage::flying, SendStage::held, SendStage::refused, SendStage::suspended};
  for (const SendStage before : stages)
    for (const SendStage stage : stages) {
      SendStream stream = stream_in_flight(1);
      stream.enter(1, before);
      stream.enter(1, stage);
      CHECK(stream.flying() == (stage == SendStage::flying ? 1 : 0));
      CHECK(stream.flying_bytes() == 100 * stream.flying());
      CHECK(stream.refused() == (stage == SendStage::refused ? 1 : 0));
      CHECK(stream.suspended() == (stage == SendStage::suspended ? 1 : 0));
      stream.arrive(1);
      CHECK(stream.open() + stream.flying() + stream.refused() + stream.suspended() == 0);
      CHECK_THROWS_AS(stream.give_up(1), std::logic_error);
      CHECK_THROWS_AS(stream.note_attempt(1, Time()), std::logic_error);
    }
}

TEST_CASE("send stream: a message keeps the times of its first and its last attempt") {
  SendStream stream(1);
  stream.submit(message_of_100_bytes());
  stream.note_attempt(1, stream_time(10));
  stream.note_attempt(1, stream_time(30));

  CHECK(stream[1].attempts == 2);
  CHECK((stream[1].first_sent == stream_time(10)));
  CHECK((stream[1].last_sent == stream_time(30)));
}

TEST_CASE("send stream: only a message that was given up can be skipped without an attempt") {
  SendStream stream = stream_in_flight(1);
  stream.submit(message_of_100_bytes());
  stream.submit(message_of_100_bytes());
  CHECK_THROWS_AS(stream.skip_untried(), std::logic_error);

  stream.give_up(2);
  stream.skip_untried();
  CHECK(stream.untried() == 3);
}

TEST_CASE("send stream: the floor passes a dead letter only after all earlier messages have ended") {
  SendStream stream = stream_in_flight(3);
  stream.give_up(2);
  CHECK(stream.floor() == 0);
  stream.arrive(1);
  stream.settle_floor();
  CHECK(stream.floor() == 3);
  CHECK(stream.take_progress() == 2);
  CHECK(stream.take_progress() == 0);
}

TEST_CASE("send stream: a restarted receiver lacks the held messages, and does not wait for the delivered ones") {
  SendStream stream = stream_in_flight(3);
  stream.enter(1, SendStage::held);
  stream.arrive(2);
  stream.settle_floor();
  CHECK((stream.first() == 1 && stream.missing() == 3));
  stream.note_receiver_restart();
  CHECK((stream.floor() == 1 && stream.missing() == 1));
  stream.arrive(1);
  stream.settle_floor();
  CHECK(stream.floor() == 3);
}

TEST_CASE("send stream: suspended messages return oldest first") {
  SendStream stream = stream_in_flight(4);
  for (const std::uint64_t sequence : {3U, 1U, 4U}) stream.enter(sequence, SendStage::suspended);
  for (const std::uint64_t sequence : {1U, 3U, 4U}) {
    REQUIRE(stream.oldest_suspended() == sequence);
    stream.note_attempt(sequence, stream_time(5));
    CHECK((stream[sequence].first_sent == Time() && stream[sequence].attempts == 2));
  }
  CHECK_THROWS_AS(stream.oldest_suspended(), std::logic_error);
}

TEST_CASE("send stream: it is idle only if its next number describes it") {
  for (const std::string history : {"arrived", "open", "given up", "durable"}) {
    CAPTURE(history);
    SendStream stream = stream_in_flight(1);
    if (history == "durable") stream.note_stored(2);
    if (history != "open") history == "given up" ? stream.give_up(1) : stream.arrive(1);
    stream.settle_floor();
    stream.take_progress();
    CHECK(stream.is_idle() == (history == "arrived"));
  }
}

TEST_CASE("send stream: recovered messages keep their numbers and wait for a sync") {
  SendStream stream(1);
  stream.restore(7, 9);
  CHECK(stream.submit(message_of_100_bytes()) == 7);
  stream.restore_ended();
  CHECK((stream.open() == 1 && stream.stored() == 7 && stream.floor() == 7 && stream.recovered() == 9));
  CHECK_THROWS_AS(stream.skip_untried(), std::logic_error);
  stream.note_attempt(7, Time());
  stream.skip_untried();
  stream.arrive(7);
  stream.settle_floor();
  CHECK((stream.untried() == 9 && stream.floor() == 9));
}

TEST_CASE("silence probe: a few small messages accompany its first attempts") {
  SilenceProbe probe;
  CHECK(companions_of_next_attempt(probe, 8193) == 0);
  CHECK(companions_of_next_attempt(probe, 4096) == 2);
  for (const int expected : {8, 8, 8, 6, 0}) CHECK(companions_of_next_attempt(probe, 10) == expected);
  CHECK(probe.on_answer(false) == 1);
  CHECK(probe.on_answer(false) == 0);
  CHECK(companions_of_next_attempt(probe, 10) == 0);
  probe.on_answer(true);
  CHECK(companions_of_next_attempt(probe, 10) == 8);
}

TEST_CASE("silence probe: only a measurement ends the backoff") {
  SilenceProbe probe;
  probe.on_attempt(1, Duration(80));
  probe.on_answer(true);
  probe.on_attempt(2, Duration(10));
  CHECK_FALSE(probe.admit(stream_time(79), Time(), 10));
  CHECK(probe.admit(stream_time(80), Time(), 10));
  probe.on_measurement();
  CHECK(probe.admit(Time(), Time(), 10));
}

TEST_CASE("silence probe: early attempts become rarer as the silence lasts") {
  for (const auto& [silence, wait] : {std::pair(16, 10), std::pair(1600, 100)}) {
    SilenceProbe probe;
    probe.on_early_attempt(Time(), Duration(10), Duration(silence));
    CHECK_FALSE(probe.allows_early_attempt(stream_time(wait - 1)));
    CHECK(probe.allows_early_attempt(stream_time(wait)));
  }
}

TEST_CASE("refusal backoff: the wait is a quarter of the time since a message's first refusal, up to a limit") {
  struct Row {
    std::uint64_t sequence;
    std::int64_t now, wait;
  };
  RefusalBackoff backoff;
  for (const Row& row : {Row{1, 100, 0}, Row{1, 140, 10}, Row{1, 900, 50}, Row{2, 1000, 0}, Row{2, 1080, 20}}) {
    CAPTURE(row.now);
    CHECK(backoff.note_refusal(row.sequence, stream_time(row.now), Duration(50)).count() == row.wait);
    CHECK(backoff.holds_back(row.sequence) == (row.wait > 0));
    CHECK_FALSE(backoff.holds_back(row.sequence + 1));
  }
  backoff.reset();
  CHECK_FALSE(backoff.holds_back(2));
  CHECK(backoff.note_refusal(2, stream_time(2000), Duration(50)).count() == 0);
}

TEST_CASE("long round trips: the first message that leaves after one has ended tells a pause from a queue") {
  struct Row {
    std::string situation;
    std::int64_t sent;
    bool is_long, may_be_pause, was_pause;
  };
  LongRoundTrips round_trips;
  for (const Row& row :
       {Row{"nothing was long", 0, false, false, false},
        Row{"the first is long, and ends at 100", 0, true, true, false},
        Row{"a long one spans the same time", 99, true, true, false},
        Row{"a short one left too early", 99, false, true, false}, Row{"a later one is short", 100, false, false, true},
        Row{"another is long, and ends at 300", 200, true, true, false},
        Row{"a later one is long too", 300, true, false, false},
        Row{"the queue has drained", 400, false, false, false}}) {
    CAPTURE(row.situation);
    const Time sent = stream_time(row.sent);
    row.is_long ? round_trips.note_long(sent, sent + Duration(100)) : round_trips.note_short(sent);
    CHECK(round_trips.may_be_pause() == row.may_be_pause);
    CHECK(round_trips.was_pause() == row.was_pause);
  }
  CHECK((round_trips == LongRoundTrips()));
}

}  // namespace conclave
