// The `durability` checker, and how the other consensus checkers treat a replica that restarts from its disk.

#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/catalog.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

using namespace conclave;

namespace {

/// Feeds one checker with the events of some replicas and one client, a millisecond apart.
class RestartScript {
 public:
  RestartScript(std::string_view checker, std::uint32_t replicas) : client_(replicas) {
    roster_.add("replica", replicas, "raft");
    roster_.add("client", 1, "consensus_client");
    Diagnostics diagnostics;
    checker_ = CheckerCatalog::configure(checker, Value(), diagnostics)
                   .make({.roster = roster_, .seed = 1, .heal_at = kStartOfRun, .stop_at = kEnd});
  }

  template <class Kind>
  void emit(std::uint32_t by, Kind record) {
    events_++;
    checker_->observe({.time = Time(std::chrono::milliseconds(events_)),
                       .agent = agent(by),
                       .number = events_,
                       .kind = EventKind::emitted,
                       .type = &kRecordType<Kind>,
                       .record = share(std::move(record))});
  }
  void deliver(std::uint32_t from, std::uint32_t to) {
    Event event;
    event.time = Time(std::chrono::milliseconds(++events_));
    event.kind = EventKind::delivered;
    event.agent = agent(to);
    event.peer = agent(from);
    checker_->observe(event);
  }
  static Digest value_of(std::uint64_t request) { return Digest::of(std::to_string(request)); }
  void issue(std::uint64_t request) { emit(client_, RequestIssued{.request = request, .digest = value_of(request)}); }
  void complete(std::uint64_t request) {
    emit(client_, RequestCompleted{.request = request, .result = value_of(request)});
  }
  void execute(std::uint32_t by, std::uint64_t slot, std::uint64_t request) {
    const Digest value = value_of(request);
    emit(by, Decided{.sequence = slot, .digest = value});
    emit(by, Executed{.sequence = slot,
                      .client = agent(client_),
                      .request = request,
                      .digest = value,
                      .request_digest = value,
                      .result = value});
  }
  /// Replica 0 executes the request in the slot of the same number.
  void write(std::uint64_t request) {
    issue(request);
    execute(0, request, request);
    complete(request);
  }
  void fault(std::uint32_t by, std::string what) {
    FaultInjected injected;
    injected.behaviour = "power_failure";
    injected.what = std::move(what);
    emit(by, std::move(injected));
  }
  void restart(std::uint32_t by, std::uint64_t highest_slot) {
    fault(by, "crashed");
    fault(by, "recovered from disk");
    emit(by, LogRecovered{.sequence = highest_slot});
  }
  Verdict verdict() { return checker_->conclude({kEnd, false}); }

 private:
  static constexpr Time kEnd{std::chrono::seconds(100)};
  const std::uint32_t client_;
  Roster roster_;
  std::unique_ptr<Checker> checker_;
  std::uint64_t events_ = 0;
};

}  // namespace

TEST_CASE("durability: a write that the only replica has forgotten is lost, even if its slot stays empty") {
  RestartScript script("durability", 1);
  script.write(1);
  script.write(2);
  script.restart(0, 1);
  script.execute(0, 1, 1);
  const Verdict verdict = script.verdict();
  CHECK_FALSE(verdict.holds);
  CHECK(verdict.detail ==
        "request 2 of client[0] was executed at slot 2 and acknowledged at 0.008000 s, but no replica has had it "
        "since replica[0] restarted without it at 0.011000 s");
  CHECK(verdict.subject.events.size() == 3);
}

TEST_CASE("durability: a disk that has kept nothing since the request lacks it, whatever the protocol reports") {
  for (const std::uint64_t lost : {0, 1, 2}) {
    RestartScript script("durability", 1);
    script.emit(0, DiskWritten{.write = 1, .what = "term"});
    script.emit(0, DiskSynced{.through = 1, .writes = 1});
    script.write(1);
    script.emit(0, DiskWritten{.write = 2, .what = "entry"});
    script.emit(0, DiskWritten{.write = 3, .what = "commit"});
    script.emit(0, DiskInterrupted{.unsynced = 2, .lost = lost});
    script.emit(0, DiskRecovered{.records = 3 - lost});
    CHECK(script.verdict().holds == (lost < 2));
  }
}

TEST_CASE("durability: another value in the slot of an acknowledged write is a loss") {
  for (const bool acknowledged : {true, false}) {
    RestartScript script("durability", 3);
    script.issue(1);
    script.execute(0, 1, 1);
    if (acknowledged) script.complete(1);
    script.execute(1, 1, 2);
    CHECK(script.verdict().holds != acknowledged);
  }
}

TEST_CASE("durability: a reply that arrives after the restart counts") {
  RestartScript script("durability", 1);
  script.issue(1);
  script.execute(0, 1, 1);
  script.restart(0, 0);
  script.complete(1);
  CHECK_FALSE(script.verdict().holds);
}

TEST_CASE("durability: one replica that may hold the write is enough") {
  RestartScript undecided("durability", 2), down("durability", 2), running("durability", 2), none("durability", 2);
  for (RestartScript* script : {&undecided, &down, &running, &none}) {
    script->write(1);
    script->restart(0, 0);
  }
  undecided.restart(1, 1);
  down.fault(1, "crashed");
  none.restart(1, 0);
  for (RestartScript* script : {&undecided, &down, &running}) CHECK(script->verdict().holds);
  CHECK(running.verdict().judged == 1);
  CHECK_FALSE(none.verdict().holds);
}

TEST_CASE("durability: a replica that stays up counts only if it has voted for the write") {
  for (const std::uint64_t voted : {1, 2}) {
    RestartScript script("durability", 3);
    for (const std::uint32_t replica : {0, 1, 2})
      script.emit(replica,
                  Voted{.phase = "append", .sequence = 1, .digest = RestartScript::value_of(replica == 2 ? voted : 1)});
    script.write(1);
    script.deliver(0, 2);
    script.restart(0, 0);
    script.restart(1, 0);
    CHECK(script.verdict().holds == (voted == 1));
  }
}

TEST_CASE("durability: without votes, a replica that has heard only the client lacks the write") {
  for (const std::uint32_t sender : {0, 2}) {
    RestartScript script("durability", 2);
    script.write(1);
    script.deliver(sender, 1);
    script.restart(0, 0);
    const Verdict verdict = script.verdict();
    CHECK(verdict.holds == (sender == 0));
    CHECK(verdict.detail.ends_with("could not be judged") == verdict.holds);
  }
}

TEST_CASE("durability: a replica that was down all the time holds nothing") {
  RestartScript script("durability", 2);
  script.fault(1, "crashed");
  script.write(1);
  script.restart(0, 0);
  CHECK_FALSE(script.verdict().holds);
}

TEST_CASE("durability: a write survives restarts without state if it is transferred in between") {
  for (const bool transferred : {true, false}) {
    RestartScript script("durability", 2);
    script.write(1);
    script.fault(1, "recovered, state lost");
    if (transferred) script.emit(1, Checkpointed{.sequence = 4});
    script.fault(0, "recovered, state lost");
    CHECK(script.verdict().holds == transferred);
  }
}

TEST_CASE("a replica may replay its log from any slot, and is counted once") {
  for (const char* checker : {"agreement", "validity", "integrity", "total_order"}) {
    for (const std::uint64_t first : {1, 2, 3}) {
      CAPTURE(checker);
      CAPTURE(first);
      RestartScript script(checker, 1);
      script.write(1);
      script.write(2);
      script.restart(0, 2);
      script.issue(3);
      for (std::uint64_t slot = first; slot <= 3; slot++) script.execute(0, slot, slot);
      const Verdict verdict = script.verdict();
      CHECK_MESSAGE(verdict.holds, verdict.detail);
      CHECK(verdict.judged == 3);
    }
  }
}

TEST_CASE("a restart from disk excuses no contradiction") {
  const auto holds = [](const char* checker, std::uint64_t slot, std::uint64_t request) {
    RestartScript script(checker, 1);
    script.write(1);
    script.restart(0, 1);
    script.execute(0, slot, request);
    return script.verdict().holds;
  };
  for (const char* checker : {"agreement", "integrity", "total_order"}) CHECK_FALSE(holds(checker, 1, 2));
  CHECK_FALSE(holds("integrity", 2, 1));
  CHECK_FALSE(holds("total_order", 3, 2));
  for (const std::uint64_t second : {1, 2}) {
    RestartScript script("certificates", 1);
    script.emit(0, Voted{.phase = "prepare", .sequence = 1, .digest = RestartScript::value_of(1)});
    script.restart(0, 1);
    script.emit(0, Voted{.phase = "prepare", .sequence = 1, .digest = RestartScript::value_of(second)});
    CHECK(script.verdict().holds == (second == 1));
    if (second == 1) CHECK(script.verdict().judged == 1);
  }
}
