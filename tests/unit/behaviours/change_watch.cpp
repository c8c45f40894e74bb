// When a behaviour has first changed what its agent does.

#include "core/faults/change_watch.hpp"

#include <doctest/doctest.h>

#include "core/faults/same_messages.hpp"
#include "simulator/engine/agents/behaviour_changes.hpp"
#include "unit/behaviours/behaviour_bench.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

RecordPtr watched_note(std::uint64_t number) {
  return share(BenchNote{.number = number});
}

/// Broadcasts a note for each request and timer, and sets a timer at the start.
void note_and_wait(const View& view, const Input& input, std::uint64_t, Outbox& out) {
  if (std::holds_alternative<Start>(input)) out.set_timer({}, 100ms);
  if (std::holds_alternative<Request>(input) || std::holds_alternative<TimerFired>(input))
    out.broadcast(view.peers, watched_note(1));
}

TEST_CASE("a suspected change counts until it is acquitted, and a confirmed one for good") {
  FirstChange change;
  CHECK(change.at() == kNever);

  change.suspect(Time(1s));
  CHECK(change.at() == Time(1s));
  CHECK_FALSE(change.is_certain());
  change.acquit();
  CHECK(change.at() == kNever);

  change.confirm(Time(2s));
  change.confirm(Time(3s));
  change.acquit();
  CHECK(change.at() == Time(2s));
  CHECK(change.is_certain());
}

TEST_CASE("a run lists the changes of the behaviours that it watches") {
  BehaviourChanges changes;
  changes.add({0, agent(1)});
  changes.add({0, agent(2)});
  CHECK(changes.find({1, agent(1)}) == nullptr);

  changes.find({0, agent(2)})->confirm(Time(1s));
  CHECK(changes.times() == std::map<FaultOfAgent, Time>{{{0, agent(1)}, kNever}, {{0, agent(2)}, Time(1s)}});

  changes.stop_watching();
  CHECK(changes.find({0, agent(1)})->is_certain());
}

TEST_CASE("messages are the same if each receiver gets equal ones in the same order") {
  const AgentId self = agent(0);
  const std::vector<Effect> broadcast{Send{Recipients::range({self, 3}), watched_note(1)}};
  const Send to_first{Recipients::one(agent(1)), watched_note(1)};
  const Send to_second{Recipients::one(agent(2)), watched_note(1)};
  const Send other_to_second{Recipients::one(agent(2)), watched_note(2)};
  const auto same = [&](const std::vector<Effect>& some, const std::vector<Effect>& others) {
    return same_messages(self, some, others);
  };

  CHECK(same(broadcast, broadcast));
  CHECK(same(broadcast, {to_second, CancelTimer{}, to_first}));
  CHECK_FALSE(same(broadcast, {to_first}));
  CHECK_FALSE(same(broadcast, {to_first, other_to_second}));
  CHECK_FALSE(same(broadcast, {to_first, to_second, to_second}));
  CHECK_FALSE(same({to_second, other_to_second}, {other_to_second, to_second}));

  const auto changed = [&](const std::vector<Effect>& done) { return changed_copies(self, broadcast.front(), done); };
  CHECK(changed({to_second, to_first}) == 0);
  CHECK(changed({to_first}) == 1);
  CHECK(changed({to_first, other_to_second}) == 1);
  CHECK(changed({to_first, to_second, to_second, to_second}) == 2);

  const Transfer transfer{{}, agent(1), 1000, watched_note(1)};
  CHECK(same({transfer}, {Transfer{{}, agent(1), 1000, watched_note(1)}}));
  CHECK_FALSE(same({transfer}, {Transfer{{}, agent(1), 999, watched_note(1)}}));
  CHECK_FALSE(same({transfer}, {to_first}));
}

TEST_CASE("a behaviour changes something from the first message that it drops") {
  BehaviourBench bench("silent", "{ from: 2s }", note_and_wait);
  const FirstChange& change = bench.watch();
  bench.step(0s, Start{});
  bench.step(1s, Request{1, 0});
  CHECK(change.at() == kNever);

  bench.step(2s, Request{2, 0});
  bench.step(3s, Request{3, 0});
  CHECK(change.at() == Time(2s));
}

TEST_CASE("an input that the protocol does not get is a change") {
  BehaviourBench bench("starve", "{ victims: [\"a[7]\"] }", note_and_wait);
  const FirstChange& change = bench.watch();
  bench.receive(1s, agent(1), watched_note(1));
  CHECK(change.at() == kNever);

  bench.receive(2s, agent(7), watched_note(1));
  CHECK(change.at() == Time(2s));
}

TEST_CASE("a shortened timer is a change once its expiry makes the protocol do more than set timers") {
  BehaviourBench bench("impatient", "{}", [](const View& view, const Input&, std::uint64_t steps, Outbox& out) {
    out.set_timer({}, 100ms);
    if (steps == 3) out.broadcast(view.peers, watched_note(1));
  });
  const FirstChange& change = bench.watch();
  bench.step(0s, Start{});
  bench.step(10ms, TimerFired{});
  CHECK(change.at() == kNever);

  bench.step(20ms, TimerFired{});
  CHECK(change.at() == Time(20ms));
}

TEST_CASE("two instances change nothing while together they send what one of them wants") {
  BehaviourBench bench("second_self", "{ tells: [{ agents: [\"a[1]\"] }] }", note_and_wait);
  const FirstChange& change = bench.watch();
  bench.step(0s, Start{});
  const std::vector<SetTimer> timers = bench.timers();
  REQUIRE(timers.size() == 2);

  bench.step(50ms, Request{1, 0});
  bench.step(100ms, TimerFired{timers[0].key});
  CHECK(change.at() == Time(100ms));

  SUBCASE("the second instance completes the broadcast in the same instant") {
    bench.step(100ms, TimerFired{timers[1].key});
    bench.step(200ms, Request{2, 0});
    CHECK(change.at() == kNever);
  }
  SUBCASE("it does so later") {
    bench.step(101ms, TimerFired{timers[1].key});
    CHECK(change.at() == Time(100ms));
  }
}

TEST_CASE("twins change nothing while only the agents of one side talk to them") {
  BehaviourBench bench("twins", "{}", [](const View&, const Input& input, std::uint64_t, Outbox& out) {
    if (const auto* message = std::get_if<Message>(&input)) out.send(message->from, watched_note(1));
  });
  const FirstChange& change = bench.watch();
  bench.step(0s, Start{});
  bench.receive(1s, agent(1), watched_note(1));
  bench.receive(2s, agent(5), watched_note(1));
  CHECK(change.at() == kNever);

  bench.receive(3s, agent(2), watched_note(1));
  CHECK(change.at() == Time(3s));
}

TEST_CASE("a change that no input or effect shows counts if it is noted") {
  BehaviourBench bench("silent", "{ from: 1h }", [](const View&, const Input&, std::uint64_t steps, Outbox&) {
    if (steps == 2) note_unseen_change();
  });
  const FirstChange& change = bench.watch();
  bench.step(0s, Start{});
  bench.step(1s, Request{1, 0});
  CHECK(change.at() == Time(1s));
}

}  // namespace
}  // namespace conclave
