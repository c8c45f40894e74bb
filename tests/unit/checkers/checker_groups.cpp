// Two clusters in one run are two clusters, and each protocol is held to its own quorum.

#include <doctest/doctest.h>

#include "core/catalog.hpp"
#include "core/quorum.hpp"
#include "words/consensus/events.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

const Digest kOne = Digest::of("one"), kOther = Digest::of("other");

/// Replicas 0 to 5 and 6 to 11, and a client of each.
struct Stage {
  Roster roster;
  std::unique_ptr<Checker> checker;

  Stage(std::string_view name, const std::string& protocol) {
    roster.add("first", 6, protocol);
    roster.add("second", 6, protocol);
    roster.add("client", 2, "consensus_client");
    Diagnostics diagnostics;
    checker = CheckerCatalog::configure(name, Value(), diagnostics)
                  .make({.roster = roster, .seed = 1, .heal_at = kStartOfRun, .stop_at = kStartOfRun + 100s});
  }

  template <class Kind>
  void tell(std::size_t by, Duration at, Kind record) {
    checker->observe({.time = Time(at),
                      .agent = agent(by),
                      .kind = EventKind::emitted,
                      .type = &kRecordType<Kind>,
                      .record = share(std::move(record))});
  }
  void execute(std::size_t by, Duration at, std::size_t client, std::uint64_t request, const Digest& result) {
    tell(by, at, Decided{.sequence = request});
    tell(by, at, Executed{.sequence = request, .client = agent(client), .request = request, .result = result});
  }
  Verdict verdict() { return checker->conclude({kStartOfRun + 100s, false}); }
};

/// Whether a certificate of so many votes passes.
bool suffices(const std::string& protocol, std::uint32_t votes) {
  Stage stage("certificates", protocol);
  VoteSet voters;
  for (std::uint32_t rank = 0; rank < votes; rank++) {
    stage.tell(rank, 1s, Voted{.phase = "vote", .sequence = 1, .digest = kOne});
    voters.add(rank, 6);
  }
  stage.tell(
      0, 2s,
      Certified{.phase = "vote", .sequence = 1, .digest = kOne, .group_first = agent(0), .voters = voters.words()});
  return stage.verdict().holds;
}

}  // namespace

TEST_CASE("what one group has answered makes no state of another one old") {
  Stage stage("belief", "pbft");
  stage.execute(6, 1s, 13, 1, kOther);
  for (const std::uint64_t request : {1, 2, 3}) {
    const Digest result = Digest::of(std::to_string(request));
    stage.tell(12, 1s, RequestIssued{.request = request});
    stage.execute(0, 2s, 12, request, result);
    stage.tell(12, 3s, RequestCompleted{.request = request, .result = result});
  }
  stage.tell(13, 4s, RequestIssued{.request = 2, .read_only = true});
  stage.tell(13, 5s, RequestCompleted{.request = 2, .result = kOther});
  CHECK(stage.verdict().holds);
  stage.tell(12, 6s, RequestIssued{.request = 4, .read_only = true});
  stage.tell(12, 7s, RequestCompleted{.request = 4, .result = Digest::of("2")});  // the third write had been answered
  const Verdict verdict = stage.verdict();
  CHECK_FALSE(verdict.holds);
  CHECK(verdict.subject.things == Things{{"request", 4}});
}

TEST_CASE("six replicas of HotStuff and Tendermint need five votes, of PBFT four") {
  CHECK(suffices("pbft", 4));
  for (const char* protocol : {"hotstuff", "tendermint"}) {
    CAPTURE(protocol);
    CHECK_FALSE(suffices(protocol, 4));
    CHECK(suffices(protocol, 5));
  }
}
