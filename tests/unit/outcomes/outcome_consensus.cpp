// What the consensus family reports, as values.

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "core/catalog.hpp"
#include "words/consensus/events.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

using Json = nlohmann::json;

const Digest kAsked = Digest::of("asked"), kOne = Digest::of("one"), kOther = Digest::of("other");

struct Stage {
  Roster roster;
  std::unique_ptr<Outcome> outcome;

  Stage() {
    roster.add("replica", 4, "pbft");
    roster.add("client", 1, "consensus_client");
    roster.mark_faulty(agent(3));
    Diagnostics diagnostics;
    outcome = OutcomeCatalog::configure("consensus", Value(), diagnostics)
                  .make({.roster = roster, .seed = 1, .heal_at = kStartOfRun, .stop_at = kStartOfRun + 100s});
  }

  template <class Kind>
  void tell(std::size_t by, Duration at, Kind record) {
    outcome->observe({.time = Time(at),
                      .agent = agent(by),
                      .kind = EventKind::emitted,
                      .type = &kRecordType<Kind>,
                      .record = share(std::move(record))});
  }

  Json values() const { return outcome->value({kStartOfRun + 100s, false}); }
};

}  // namespace

TEST_CASE("a round that is decided tells its proposal, its latency and who is left behind") {
  Stage stage;
  stage.tell(4, 10ms, RequestIssued{.request = 1, .digest = kAsked});
  stage.tell(0, 12ms, Proposed{.view = 2, .sequence = 5, .digest = kOne});
  stage.tell(1, 14ms, Certified{.phase = "prepare", .view = 2, .sequence = 5, .digest = kOne});
  stage.tell(1, 17ms, Decided{.view = 2, .sequence = 5, .digest = kOne});
  stage.tell(1, 17ms, Executed{.sequence = 5, .client = agent(4), .request = 1, .request_digest = kAsked});
  stage.tell(0, 19ms, Decided{.view = 2, .sequence = 5, .digest = kOne});
  stage.tell(3, 20ms, Decided{.view = 2, .sequence = 5, .digest = kOther});  // its word is worth nothing
  const Json all = stage.values();
  CHECK(all["rounds_decided"] == 1);
  const Json& round = all["rounds"][0];
  CHECK(round["round_id"] == 5);
  CHECK(round["proposer"] == "replica[0]");
  CHECK(round["proposed_at_ns"] == 12'000'000);
  CHECK(round["participants"] == Json{"replica[0..1]"});
  CHECK(round["phases"] == Json{{"prepare", 1}});
  CHECK(round["requests"] == 1);
  CHECK(round["latency_ns"] == 7'000'000);  // from the request to the first honest decision
  CHECK(round["confidence"].get<double>() == doctest::Approx(2.0 / 3).scale(0));
  CHECK_FALSE(round.contains("decisions"));
}

TEST_CASE("two decisions for one slot are told with those who made them") {
  Stage stage;
  stage.tell(0, 1ms, Decided{.sequence = 1, .digest = kOne});
  stage.tell(2, 2ms, Decided{.sequence = 1, .digest = kOther});
  std::map<std::string, Json> by;
  const Json all = stage.values();
  for (const Json& each : all["rounds"][0]["decisions"]) by[each["decision"]] = each["by"];
  CHECK(by.size() == 2);
  CHECK(by[kOne.text()] == Json::array({"replica[0]"}));
  CHECK(by[kOther.text()] == Json::array({"replica[2]"}));
}

TEST_CASE("requests that stay open have their reason, in any characters") {
  Stage stage;
  stage.tell(4, 1ms, RequestIssued{.request = 1, .digest = kAsked});
  stage.tell(0, 2ms, ProposalRefused{.digest = kAsked, .reason = "\"groß\"\n"});
  const Json all = stage.values();
  CHECK(all["requests_open"] ==
        Json::array({{{"client", "client[0]"}, {"request", 1}, {"reason", "refused: \"groß\"\n"}}}));
  CHECK(all["requests_settled"].is_null());
  CHECK(all["recall"] == 0);
}

TEST_CASE("a run without consensus has no outcome of the family") {
  CHECK(Stage().outcome->value({kStartOfRun, false}).is_null());
}
