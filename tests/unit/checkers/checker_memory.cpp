// Replicas that crash and come back without their memory: the same again is no violation, something else is.

#include <doctest/doctest.h>

#include <string>

#include "core/catalog.hpp"
#include "core/faults/fault_events.hpp"
#include "words/consensus/events.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

const Digest kOne = Digest::of("one"), kOther = Digest::of("other");
constexpr std::size_t kClient = 4;

/// Four replicas, of which the last one is faulty, and a client.
struct Stage {
  Roster roster;
  std::unique_ptr<Checker> checker;
  std::uint64_t next = 0;

  explicit Stage(std::string_view name, FaultClass fault = FaultClass::benign) {
    roster.add("replica", 4, "raft");
    roster.add("client", 1, "consensus_client");
    roster.mark(agent(3), fault);
    Diagnostics diagnostics;
    checker = CheckerCatalog::configure(name, Value(), diagnostics)
                  .make({.roster = roster, .seed = 1, .heal_at = kStartOfRun, .stop_at = kStartOfRun + 100s});
  }

  template <class Kind>
  void tell(std::size_t by, Kind record) {
    checker->observe({.time = Time(1ms * static_cast<std::int64_t>(++next)),
                      .agent = agent(by),
                      .number = next,
                      .kind = EventKind::emitted,
                      .type = &kRecordType<Kind>,
                      .record = share(std::move(record))});
  }
  void execute(std::size_t by, std::uint64_t slot, const Digest& value) {
    tell(by, Decided{.sequence = slot, .digest = value});
    tell(by, Executed{.sequence = slot,
                      .client = agent(kClient),
                      .request = value == kOne ? 1u : 2u,
                      .digest = value,
                      .request_digest = value,
                      .result = value});
  }
  void fault(const std::string& behaviour, const std::string& what) {
    FaultInjected event;
    event.behaviour = behaviour;
    event.what = what;
    tell(3, std::move(event));
  }
  void forget() { fault("crash_recover", "crashed"), fault("crash_recover", "recovered, state lost"); }

  Verdict verdict() { return checker->conclude({kStartOfRun + 100s, false}); }
};

}  // namespace

TEST_CASE("who has lost its memory may decide and execute the same again, and nothing else") {
  for (const char* name : {"agreement", "integrity", "total_order"}) {
    CAPTURE(name);
    Stage same(name), otherwise(name), liar(name, FaultClass::byzantine);
    for (Stage* stage : {&same, &otherwise, &liar}) {
      stage->execute(0, 1, kOne);
      stage->execute(3, 1, kOne);
      stage->forget();
    }
    same.execute(3, 1, kOne);
    CHECK_MESSAGE(same.verdict().holds, same.verdict().detail);
    CHECK(same.verdict().judged > Stage(name).verdict().judged);
    otherwise.execute(3, 1, kOther);
    CHECK_FALSE(otherwise.verdict().holds);
    CHECK(otherwise.verdict().subject.agents.front() == agent(3));
    // Who also lies is held to nothing.
    liar.execute(3, 1, kOther);
    liar.fault("equivocate", "equivocated");
    CHECK_MESSAGE(liar.verdict().holds, liar.verdict().detail);
  }
}

TEST_CASE("a client may believe those that only crash") {
  for (const bool lies : {false, true}) {
    CAPTURE(lies);
    Stage stage("belief", lies ? FaultClass::byzantine : FaultClass::benign);
    stage.tell(kClient, RequestIssued{.request = 1, .digest = kOne});
    stage.execute(3, 1, kOne);
    stage.forget();
    if (lies) stage.fault("omit", "not sent");
    stage.tell(kClient, RequestCompleted{.request = 1, .result = kOne});
    CHECK(stage.verdict().holds != lies);
  }
}

TEST_CASE("what crashed replicas execute must have been asked for") {
  Stage stage("validity");
  stage.execute(3, 1, kOther);
  stage.forget();
  CHECK_FALSE(stage.verdict().holds);
}
