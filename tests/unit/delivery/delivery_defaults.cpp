// What users meet who leave most options alone: small buffers, lost memory, deadlines, receivers that are gone. Chaos
// (delivery_chaos.cpp) draws the rest.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <map>
#include <string>
#include <vector>

#include "unit/lab/rehearsal.hpp"
#include "words/delivery/events.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

using lab::Letter;
using lab::Rehearsal;
using std::chrono::milliseconds;

/// How often each copy of each message was received: by message and receiver.
std::map<std::pair<MessageName, AgentId>, int> counted(const Rehearsal& rehearsal) {
  std::map<std::pair<MessageName, AgentId>, int> copies;
  for (const Event& event : rehearsal.emitted<MessageSubmitted>()) {
    const auto& message = *event.record->as<MessageSubmitted>();
    message.to.each(event.agent, [&](AgentId to) { copies[{{event.agent, message.life, message.number}, to}] = 0; });
  }
  for (const Event& event : rehearsal.emitted<MessageReceived>())
    copies[{event.record->as<MessageReceived>()->message, event.agent}]++;
  return copies;
}

}  // namespace

TEST_CASE("delivery defaults: what a small buffer has no room for comes again") {
  for (const std::string& order : std::vector<std::string>{"fifo", "per_key", "dag", "causal"}) {
    CAPTURE(order);
    Rehearsal rehearsal(11);
    rehearsal.set_network([](const Letter&, Random& random) {
      return random.below(10) == 0 ? std::vector<Duration>{} : std::vector<Duration>{milliseconds(2)};
    });
    const AgentRange peers =
        rehearsal.add("peer", 3, "exactly_once, " + order + "{buffer=4}, traffic{pattern=all, requires=100%}");
    rehearsal.start();
    for (int i = 0; i < 200; i++) {
      for (const AgentId peer : peers) rehearsal.request(peer);
      rehearsal.run_until(rehearsal.now() + milliseconds(1));
    }
    rehearsal.run_until(rehearsal.now() + std::chrono::seconds(300));
    CHECK(rehearsal.emitted<MessageReceived>().size() == 1200);
    const Verdict verdict = rehearsal.verdict("conservation{within=200s, complete=true}");
    CHECK_MESSAGE(verdict.holds, verdict.detail);
    CHECK(rehearsal.verdict("no_duplication").holds);
    CHECK(rehearsal.verdict("bounded_buffers").holds);
  }
}

TEST_CASE("delivery defaults: who loses its memory loses no message, not even one that waited for its turn") {
  for (const std::string order : {"fifo", "per_key", "dag", "causal", "conversations{orders=[strict, causal, per_key]}",
                                  "conversations{orders=[dependencies]}"}) {
    CAPTURE(order);
    Rehearsal rehearsal(5);
    // One in ten is lost, so that at any time some wait for others.
    rehearsal.set_network([](const Letter&, Random& random) {
      return random.below(10) == 0 ? std::vector<Duration>{} : std::vector<Duration>{milliseconds(2)};
    });
    const std::string layers = "exactly_once, " + order + ", ";
    const AgentRange peers =
        rehearsal.add("peer", 3, layers + "traffic{keys=3, conversations=3, requires=80%, pattern=all, answers=10%}");
    rehearsal.misbehave(peers[2], "crash_recover{at=3s, until=3100ms, state=lost}");
    rehearsal.start();
    for (int i = 0; i < 2000; i++) {
      for (const AgentId peer : peers) rehearsal.request(peer);
      rehearsal.run_until(rehearsal.now() + milliseconds(3));
    }
    rehearsal.run_until(rehearsal.now() + std::chrono::seconds(60));
    std::uint64_t missing = 0, copies = 0;
    for (const auto& [copy, times] : counted(rehearsal)) {
      if (copy.first.author == peers[2] && copy.first.life == 0) continue;  // what it wrote is lost with it
      copies++;
      missing += times == 0;
    }
    CHECK(copies > 10'000);
    CHECK(missing == 0);
    CHECK(rehearsal.emitted<MessageHeld>().size() > 100);
  }
}

TEST_CASE("delivery defaults: a receiver that is gone for good costs as many messages as are written to it") {
  const auto sent = [](const std::string& order, int requests) {
    Rehearsal rehearsal;
    const AgentRange peers =
        rehearsal.add("peer", 4, "exactly_once{timeout=20ms, attempts=5}, " + order + ", traffic{pattern=all}");
    rehearsal.misbehave(peers[3], "crash{at=100ms}");
    rehearsal.start();
    for (int i = 0; i < requests; i++) {
      for (const AgentId peer : peers) rehearsal.request(peer);
      rehearsal.run_until(rehearsal.now() + milliseconds(20));
    }
    rehearsal.run_until(rehearsal.now() + std::chrono::seconds(10));
    std::uint64_t messages = 0;
    for (const auto& [kind, count] : rehearsal.sent()) messages += count;
    return messages;
  };
  for (const std::string order : {"fifo", "dag", "causal", "sequencer"}) {
    CAPTURE(order);
    CHECK(sent(order, 1000) < 11 * sent(order, 100));
  }
}

TEST_CASE("delivery defaults: however many wait behind a message that is given up, they go on") {
  for (const std::string order : {"fifo", "per_key", "dag", "causal", "conversations", "sequencer"}) {
    for (const std::string limits : {"window=8", "window=8, buffer=20"}) {
      CAPTURE(order);
      CAPTURE(limits);
      Rehearsal rehearsal;
      rehearsal.set_network([](const Letter& letter, Random&) {  // the second message to each never arrives
        const auto* envelope = letter.body.as<DeliveryEnvelope>();
        return std::vector<Duration>(envelope && envelope->sequence == 2 ? 0 : 1, milliseconds(1));
      });
      const AgentRange peers = rehearsal.add(
          "peer", 3,
          "exactly_once{timeout=50ms, attempts=3, " + limits + "}, " + order + ", traffic{pattern=all, requires=100%}");
      rehearsal.start();
      for (int i = 0; i < 100; i++) {
        rehearsal.request(peers[1]);
        rehearsal.run_until(rehearsal.now() + milliseconds(2));
      }
      rehearsal.run_until(rehearsal.now() + std::chrono::seconds(30));
      CHECK(rehearsal.emitted<MessageReceived>().size() > 30);  // the first twenty to each, if more find no room
      for (const char* check : {"conservation{within=20s}", "no_duplication", "bounded_buffers"}) {
        const Verdict verdict = rehearsal.verdict(check);
        CHECK_MESSAGE(verdict.holds, check << ": " << verdict.detail);
      }
    }
  }
}

TEST_CASE("delivery defaults: a fast stream does not wait for what is lost again and again") {
  Rehearsal rehearsal(3);
  rehearsal.set_network([](const Letter&, Random& random) {
    return std::vector<Duration>(random.below(5) > 0, std::chrono::microseconds(500));
  });
  const std::string layers = "exactly_once{buffer=5000}, fifo, ";
  const AgentRange a = rehearsal.add("a", 1, layers + "traffic{to=b}");
  rehearsal.add("b", 1, layers + "traffic{to=a}");
  rehearsal.start();
  for (int i = 0; i < 30'000; i++) {
    rehearsal.request(a[0]);
    rehearsal.run_until(rehearsal.now() + std::chrono::microseconds(100));
  }
  rehearsal.run_until(rehearsal.now() + std::chrono::seconds(5));
  CHECK(rehearsal.emitted<MessageReceived>().size() == 30'000);
  CHECK(rehearsal.emitted<DeadLettered>().empty());
}

TEST_CASE("delivery defaults: an adaptive timer waits for as long as answers take") {
  Rehearsal rehearsal;
  rehearsal.set_network([](const Letter&, Random&) { return std::vector<Duration>{milliseconds(5)}; });
  const AgentRange a = rehearsal.add("a", 1, "exactly_once{timer=adaptive}, traffic{to=b}");
  rehearsal.add("b", 1, "exactly_once, traffic{to=a}");
  rehearsal.start();
  for (int i = 0; i < 100; i++) {
    rehearsal.request(a[0]);
    rehearsal.run_until(rehearsal.now() + milliseconds(50));
  }
  CHECK(rehearsal.emitted<MessageReceived>().size() == 100);
  CHECK(rehearsal.emitted<Retransmitted>().empty());
}

TEST_CASE("delivery defaults: what is against the numbering names its conversation") {
  for (const std::string order : {"", "fifo, ", "per_key, ", "dag, ", "causal, ", "conversations, ", "sequencer, "}) {
    CAPTURE(order);
    Rehearsal rehearsal;
    int envelopes = 0;  // the fourth comes twice
    rehearsal.set_network([&](const Letter& letter, Random&) {
      const auto* envelope = letter.body.as<DeliveryEnvelope>();
      const bool twice = envelope && ++envelopes == 4;
      return std::vector<Duration>(twice ? 2 : 1, milliseconds(1));
    });
    const AgentRange peers = rehearsal.add("peer", 2, "exactly_once, " + order + "traffic{conversations=4, keys=2}");
    rehearsal.start();
    for (int i = 0; i < 4; i++) rehearsal.request(peers[0]);
    rehearsal.run_until(kStartOfRun + std::chrono::seconds(1));
    const auto found = rehearsal.emitted<SequenceViolation>();
    REQUIRE(found.size() == 1);
    CHECK(found[0].record->as<SequenceViolation>()->conversation == 3);
  }
}

TEST_CASE("delivery defaults: over total order, too, an author is told one true end of each copy") {
  for (const std::string order : {"sequencer", "fifo, atomic_broadcast"}) {
    for (const std::string confirm : {"true", "false"}) {
      CAPTURE(order);
      CAPTURE(confirm);
      Rehearsal rehearsal;
      rehearsal.set_network([](const Letter&, Random& random) {
        return random.below(10) == 0 ? std::vector<Duration>{} : std::vector<Duration>{milliseconds(2)};
      });
      const AgentRange peers = rehearsal.add(
          "peer", 4,
          "exactly_once{timeout=50ms, attempts=8, confirm=" + confirm + "}, " + order + ", traffic{pattern=all}");
      rehearsal.misbehave(peers[3], "crash{at=4s}");
      rehearsal.start();
      rehearsal.run_until(kStartOfRun + std::chrono::seconds(3));
      for (int i = 0; i < 100; i++) {
        for (const AgentId peer : peers) rehearsal.request(peer);
        rehearsal.run_until(rehearsal.now() + milliseconds(20));
      }
      rehearsal.run_until(rehearsal.now() + std::chrono::seconds(60));
      std::uint64_t delivered = 0, lost = 0;
      for (const Event& event : rehearsal.emitted<MessageSettled>()) {
        const auto& settled = *event.record->as<MessageSettled>();
        (settled.state == "delivered" ? delivered : lost)++;
        if (settled.state != "delivered") CHECK(settled.to == peers[3]);
      }
      CHECK(lost > 100);  // three wrote fifty each to the one that was gone
      CHECK((delivered > 600) == (confirm == "true"));
      for (const char* check : {"sender_belief{within=5s}", "common_order", "conservation{within=30s}"}) {
        const Verdict verdict = rehearsal.verdict(check);
        CHECK_MESSAGE(verdict.holds, check << ": " << verdict.detail);
      }
    }
  }
}

TEST_CASE("delivery defaults: an author can ask what has become of its messages") {
  Rehearsal rehearsal;
  rehearsal.set_network([](const Letter& letter, Random&) {  // nothing reaches the third
    return letter.to == agent(2) ? std::vector<Duration>{} : std::vector<Duration>{milliseconds(1)};
  });
  const AgentRange peers =
      rehearsal.add("peer", 3, "exactly_once{timeout=40ms, deadline=300ms}, fifo, traffic{pattern=all, asks=100ms}");
  rehearsal.start();
  rehearsal.request(peers[0]);
  rehearsal.run_until(kStartOfRun + milliseconds(50));
  rehearsal.request(peers[0]);
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(1));
  std::vector<std::string> answers;
  for (const Event& event : rehearsal.emitted<MessageAsked>()) {
    const auto& asked = *event.record->as<MessageAsked>();
    answers.push_back(fmt::format("{} to {}: token {} {}", asked.number, index(asked.to), asked.token, asked.state));
  }
  CHECK(answers == std::vector<std::string>{"1 to 1: token 1 delivered", "1 to 2: token 2 in_flight",
                                            "2 to 1: token 3 delivered", "2 to 2: token 4 in_flight"});
}

TEST_CASE("delivery defaults: who waits behind a message that is given up hears so at once") {
  Rehearsal rehearsal(5);
  rehearsal.set_network([](const Letter& letter, Random&) {
    // Everything of the first 30 ms is lost, and given up after 100 ms.
    return letter.sent < kStartOfRun + milliseconds(30) ? std::vector<Duration>{}
                                                        : std::vector<Duration>{milliseconds(1)};
  });
  const AgentRange a =
      rehearsal.add("a", 1, "exactly_once{timeout=100ms, jitter=none, attempts=1, confirm=true}, fifo, traffic{to=b}");
  rehearsal.add("b", 1, "exactly_once, fifo, traffic{to=a}");
  rehearsal.start();
  for (int i = 0; i < 10; i++) {
    rehearsal.request(a[0]);
    rehearsal.run_until(rehearsal.now() + milliseconds(10));
  }
  rehearsal.run_until(kStartOfRun + milliseconds(125));
  CHECK(rehearsal.emitted<MessageReceived>().size() == 7);
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(5));
  CHECK(rehearsal.emitted<MessageSettled>().size() == 10);  // each was told one end
}

}  // namespace conclave
