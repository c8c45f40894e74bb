// What the contracts of delivery promise holds with default options, whatever happens: rates, loss up to 60 %, copies,
// delays, partitions up to a minute, restarts, crashes and liars are drawn from a seed, and every message is counted.
// `make chaos` plays thousands of seeds; what `make test` plays is a part of them.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <cstdlib>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "unit/lab/rehearsal.hpp"
#include "unit/test_size.hpp"
#include "words/delivery/contracts.hpp"
#include "words/delivery/events.hpp"

namespace conclave {
namespace {

using lab::Letter;
using lab::Rehearsal;
using std::chrono::milliseconds;
using std::chrono::seconds;

/// `[CHAOS_FIRST, CHAOS_FIRST + CHAOS_SEEDS)`, or a few from 1 on.
std::pair<std::uint64_t, std::uint64_t> seeds(std::uint64_t usual) {
  const char* first = std::getenv("CHAOS_FIRST");
  const char* count = std::getenv("CHAOS_SEEDS");
  return {first ? std::strtoull(first, nullptr, 10) : 1, count ? std::strtoull(count, nullptr, 10) : usual};
}

/// Cells that layers keep: consensus has a chaos of its own.
const std::vector<DeliveryContract>& cells() {
  static const std::vector<DeliveryContract> all = [] {
    std::vector<DeliveryContract> kept;
    for (const DeliveryContract& contract : contracts())
      if (contract.status == ContractStatus::holds && contract.stack != "pbft") kept.push_back(contract);
    return kept;
  }();
  return all;
}

/// What a network does to messages.
struct Weather {
  explicit Weather(Random& random) {
    gap = std::chrono::microseconds(100 << random.below(11));  // 10 000 to 10 messages a second
    lost_percent = random.below(61);
    doubled_percent = random.below(21);
    latency = std::chrono::microseconds(200 + random.below(50'000));
    spread_us = 1 + random.below(20'000);
    partition_begins = kStartOfRun + milliseconds(random.below(500));
    partition_ends = partition_begins + milliseconds(random.below(random.below(2) == 0 ? 60'000 : 1'000));
  }
  /// Everything is lost between the agents with even and odd numbers while the partition lasts, or between all.
  Rehearsal::Network network(bool heals, bool halves) const {
    return [*this, heals, halves](const Letter& letter, Random& random) -> std::vector<Duration> {
      const bool apart = !halves || (index(letter.from) + index(letter.to)) % 2 == 1;
      if (apart && letter.sent >= partition_begins && letter.sent < partition_ends) return {};
      const bool healed = heals && letter.sent >= partition_ends + seconds(5);
      const auto delay = [&] { return latency + std::chrono::microseconds(random.below(spread_us)); };
      std::vector<Duration> copies;
      if (healed || random.below(100) >= lost_percent) copies.push_back(delay());
      if (!healed && random.below(100) < doubled_percent) copies.push_back(delay());
      return copies;
    };
  }
  Duration gap{}, latency{};
  std::uint64_t lost_percent = 0, doubled_percent = 0, spread_us = 0;
  Time partition_begins, partition_ends;
};

struct Play {
  explicit Play(std::uint64_t seed)
      : random(Stream(seed, "delivery chaos")),
        contract(cells()[seed % cells().size()]),
        weather(random),
        rehearsal(seed) {
    const bool consensus = contract.stack.find("atomic_broadcast") != std::string_view::npos;
    rehearsal.set_network(weather.network(consensus, random.below(2) == 0));
    const bool total = contract.order == DeliveryOrder::total;  // two must be left to agree on what a third writes
    const auto count = static_cast<std::uint32_t>((total ? 4 : 3) + random.below(3));
    // Who gets messages more than once would answer more than once, and others those answers.
    const char* answers = contract.stack == "at_least_once" ? "0%" : "20%";
    const char* patterns[] = {"turn", "random", "all"};
    peers = rehearsal.add("peer", count,
                          fmt::format("{}, traffic{{pattern={}, conversations={}, keys={}, requires=30%, answers={}}}",
                                      contract.stack, total ? "all" : patterns[random.below(3)], 1 + random.below(5),
                                      random.below(2) == 0 ? 3 : 1000, answers));
    odd_one = peers[count - 1];
    const std::uint64_t at = random.below(2'000);
    if (contract.faults == FaultModel::crash_stop) rehearsal.misbehave(odd_one, fmt::format("crash{{at={}ms}}", at));
    if (contract.faults == FaultModel::byzantine) rehearsal.misbehave(odd_one, misdeeds());
    const bool repeats = contract.stack.starts_with("exactly_once") && contract.order != DeliveryOrder::total;
    forgets = contract.faults == FaultModel::no_crash && repeats && random.below(2) == 0;
    if (forgets)
      rehearsal.misbehave(
          odd_one, fmt::format("crash_recover{{at={}ms, until={}ms, state=lost}}", at, at + 1 + random.below(1'000)));
    rehearsal.start();
    run();
  }

  std::string misdeeds() {
    static const char* const kMisdeeds[] = {
        "replay_late{after=20}", "slot_equivocation", "sequence_jump{by=700}",       "withhold_acks{probability=50%}",
        "starve_window",         "epoch_rollback",    "nak_storm{naks=3, until=3s}", "false_ack{probability=30%}"};
    const std::uint64_t first = random.below(std::size(kMisdeeds)), step = 1 + random.below(3);
    return fmt::format("{}, {}", kMisdeeds[first], kMisdeeds[(first + step) % std::size(kMisdeeds)]);
  }

  void run() {
    const std::uint64_t requests = 20 + random.below(100);
    for (std::uint64_t i = 0; i < requests; i++) {
      for (const AgentId peer : peers) rehearsal.request(peer);
      rehearsal.run_until(rehearsal.now() + weather.gap);
      if (contract.faults == FaultModel::crash_recovery && random.below(10) == 0)
        rehearsal.restart(peers[random.below(peers.count)]);
    }
    const bool consensus = contract.stack.find("atomic_broadcast") != std::string_view::npos;
    rehearsal.run_until(std::max(rehearsal.now(), weather.partition_ends) + seconds(consensus ? 100 : 900));
  }

  /// How often each copy of a message was handed over: by message and receiver. Who answers whatever it hears again may
  /// still write at the end: that is left out.
  std::map<std::pair<MessageName, AgentId>, int> counted() const {
    std::map<std::pair<MessageName, AgentId>, int> copies;
    for (const Event& event : rehearsal.emitted<MessageSubmitted>()) {
      const auto& message = *event.record->as<MessageSubmitted>();
      if (event.time + seconds(90) > rehearsal.now()) continue;
      message.to.each(event.agent, [&](AgentId to) { copies[{{event.agent, message.life, message.number}, to}] = 0; });
    }
    for (const Event& event : rehearsal.emitted<MessageReceived>()) {
      const auto copy = copies.find({event.record->as<MessageReceived>()->message, event.agent});
      if (copy != copies.end()) copy->second++;
    }
    return copies;
  }

  /// Between these two: 0 or more, and at most. Who has lost its memory may be handed again what it had not
  /// acknowledged, and what it wrote itself is lost with it.
  std::pair<int, int> promised(AgentId author, AgentId receiver) const {
    const bool honest = rehearsal.roster().honest(author) && rehearsal.roster().honest(receiver);
    if (!honest) return {forgets && receiver == odd_one, forgets && receiver == odd_one ? 2 : 1'000'000};
    const bool once = contract.guarantee != Guarantee::at_least_once || contract.order != DeliveryOrder::none;
    return {contract.guarantee != Guarantee::at_most_once, once ? 1 : 1'000'000};
  }

  Random random;
  DeliveryContract contract;
  Weather weather;
  Rehearsal rehearsal;
  AgentRange peers;
  AgentId odd_one{};
  bool forgets = false;
};

}  // namespace

TEST_CASE("chaos: delivery") {
  const auto [first, count] = seeds(test_size(1, 3) * cells().size());
  std::uint64_t copies = 0, repeated = 0;
  for (std::uint64_t seed = first; seed < first + count; seed++) {
    CAPTURE(seed);
    const Play play(seed);
    CAPTURE(std::string(play.contract.stack));
    CAPTURE(std::string(name(play.contract.faults)));
    CAPTURE(play.forgets);
    std::uint64_t missing = 0, doubled = 0;
    for (const auto& [copy, times] : play.counted()) {
      const auto [least, most] = play.promised(copy.first.author, copy.second);
      missing += times < least;
      doubled += times > most;
      copies++;
    }
    CHECK(missing == 0);
    CHECK(doubled == 0);
    repeated += play.rehearsal.emitted<Retransmitted>().size();
    for (const std::string& check : checks_of(play.contract)) {
      if (check == "conservation") continue;  // counted above
      const Verdict verdict = play.rehearsal.verdict(check == "sender_belief" ? "sender_belief{within=900s}" : check);
      CHECK_MESSAGE(verdict.holds, check << ": " << verdict.detail);
    }
  }
  CHECK(repeated > copies / 20);
  MESSAGE(fmt::format("delivery: {} runs from seed {} on, {} copies of messages, {} repetitions", count, first, copies,
                      repeated));
}

}  // namespace conclave
