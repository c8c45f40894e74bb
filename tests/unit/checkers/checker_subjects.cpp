// What a verdict is about, as programs read it: who, which slot, and the events that show it.

#include <doctest/doctest.h>

#include "core/catalog.hpp"
#include "words/consensus/events.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

struct Stage {
  Roster roster;
  std::unique_ptr<Checker> checker;
  std::uint64_t next = 0;  ///< event number

  explicit Stage(std::string_view name) {
    roster.add("replica", 4, "pbft");
    roster.add("client", 1, "consensus_client");
    Diagnostics diagnostics;
    checker = CheckerCatalog::configure(name, Value(), diagnostics)
                  .make({.roster = roster, .seed = 1, .heal_at = kStartOfRun, .stop_at = kStartOfRun + 100s});
  }

  template <class Kind>
  void tell(std::size_t by, Time at, Kind record) {
    checker->observe({.time = at,
                      .agent = agent(by),
                      .number = next++,
                      .kind = EventKind::emitted,
                      .type = &kRecordType<Kind>,
                      .record = share(std::move(record))});
  }

  Verdict verdict() { return checker->conclude({kStartOfRun + 100s, false}); }
};

const Digest kOne = Digest::of("one"), kOther = Digest::of("other");

}  // namespace

TEST_CASE("two values for one slot are about both replicas, the slot, and the two decisions") {
  Stage stage("agreement");
  stage.tell(0, kStartOfRun + 1s, Decided{.sequence = 6, .digest = kOne});
  stage.tell(0, kStartOfRun + 2s, Decided{.sequence = 7, .digest = kOne});
  stage.tell(3, kStartOfRun + 3s, Decided{.sequence = 7, .digest = kOther});
  stage.tell(2, kStartOfRun + 4s, Decided{.sequence = 6, .digest = kOther});  // the first violation is told
  const Verdict verdict = stage.verdict();
  CHECK_FALSE(verdict.holds);
  CHECK(verdict.judged == 3);
  CHECK(verdict.subject.agents == std::vector{agent(3), agent(0)});
  CHECK(verdict.subject.things == Things{{"slot", 7}});
  REQUIRE(verdict.subject.events.size() == 2);
  CHECK(verdict.subject.events[0].number == 1);
  CHECK(verdict.subject.events[1].number == 2);
  CHECK(verdict.subject.events[1].time == kStartOfRun + 3s);
}

TEST_CASE("a request that never completes is about its client and where it was issued") {
  Stage stage("progress");
  stage.tell(4, kStartOfRun + 1s, RequestIssued{.request = 1});
  stage.tell(4, kStartOfRun + 2s, RequestIssued{.request = 2});
  stage.tell(4, kStartOfRun + 3s, RequestCompleted{.request = 1});
  const Verdict verdict = stage.verdict();
  CHECK_FALSE(verdict.holds);
  CHECK(verdict.judged == 2);
  CHECK(verdict.subject.agents == std::vector{agent(4)});
  CHECK(verdict.subject.things == Things{{"request", 2}});
  REQUIRE(verdict.subject.events.size() == 1);
  CHECK(verdict.subject.events[0].number == 1);
}

TEST_CASE("a verdict that holds says how much it judged, and is about nothing") {
  Stage stage("agreement");
  for (const std::size_t replica : {0, 1, 2}) stage.tell(replica, kStartOfRun, Decided{.sequence = 1, .digest = kOne});
  const Verdict verdict = stage.verdict();
  CHECK(verdict.holds);
  CHECK(verdict.judged == 3);
  CHECK(verdict.subject.agents.empty());
  CHECK(verdict.subject.events.empty());
}

TEST_CASE("every built-in checker counts its cases, also if there are none") {
  for (const std::string& name : CheckerCatalog::names()) {
    if (name == "released_count" || name == "test_checker") continue;  // other tests register them
    CHECK_MESSAGE(Stage(name).verdict().judged.has_value(), name);
  }
}
