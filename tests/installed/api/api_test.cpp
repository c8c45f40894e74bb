// Uses the C++ API from a doctest program with its own `main`, its own protocol and its own reporting.

#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "core/catalog.hpp"
#include "core/protocol.hpp"
#include "core/reporting.hpp"
#include "core/work_events.hpp"
#include "run/experiment.hpp"
#include "words/consensus/data_context.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

struct OrderPlaced : RecordOf<OrderPlaced> {
  static constexpr std::string_view kName = "order_placed";
  std::uint64_t order = 0;
  static void fields(auto& self, auto& field) { field("order", self.order); }
};

struct OwnFacts final : DataContext {
  std::string refusal(const RequestFacts&) const override { return "the user's own reason"; }
};
const bool own_facts_registered =
    DataContextCatalog::add<OwnFacts>({.name = "facts", .family = "consensus", .summary = "refuses everything"});

class Shop final : public Protocol {
 public:
  void step(const View&, const Input& input, Outbox& out) override {
    if (const auto* request = std::get_if<Request>(&input)) {
      if (request->number == 100) std::abort();
      out.emit(OrderPlaced{.order = request->number});
    }
  }
};

/// Each loaf waits for the timer of a round that it has not caused.
class Bakery final : public Protocol {
 public:
  void step(const View&, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) {
      out.set_timer({}, 1s);
    } else if (std::holds_alternative<Request>(input)) {
      out.emit(WorkUnitStarted{.kind = "loaves", .number = 1, .request = 1});
      out.emit(WorkUnitReached{.kind = "loaves", .number = 1, .stage = "the oven", .executes = true});
      out.compute({}, 100'000'000);
    } else if (std::holds_alternative<WorkFinished>(input)) {
      out.emit(WorkUnitReached{.kind = "loaves", .number = 1, .stage = "the next round"});
    } else if (std::holds_alternative<TimerFired>(input)) {
      out.emit(WorkUnitEnded{.kind = "loaves", .number = 1});
    }
  }
};
const bool bakery_registered =
    ProtocolCatalog::add<Bakery>({.name = "bakery", .family = "any", .summary = "bakes", .uses_host = true});

bool track_orders(const Event& event, const Roster&, WorkLog& log) {
  const auto* placed = event.record->as<OrderPlaced>();
  if (placed) log.begin("orders", {placed->order});
  return placed != nullptr;
}

class OpenOrders final : public WarningSource {
 public:
  void observe(const Event& event) override { count_ += event.record->as<OrderPlaced>() ? 1 : 0; }
  std::vector<std::string> warnings(const RunFacts&) const override {
    if (count_ == 0) return {};
    return {std::to_string(count_) + " orders are open"};
  }

 private:
  int count_ = 0;
};

const bool registered = ProtocolCatalog::add<Shop>({.name = "shop", .family = "any", .summary = "places orders"}) &&
                        add_work_tracker(track_orders) && add_warning_source<OpenOrders>("open_orders", "any");

const char* const kShop = R"(
title: a shop
seed: 1
platform: { star: { hosts: 1, latency: 1ms } }
agents: [{ group: shop, count: 1, stack: [shop], workload: { requests: 3, every: 1s } }]
stop_at: 1000s
over_time: { every: 10s }
)";

Experiment pbft() {
  return Experiment::from_file("scenarios/consensus/pbft_4.yaml").set("agents.client.workload.requests", "5");
}

std::string error_of(const Experiment& experiment) {
  try {
    experiment.run();
  } catch (const ExperimentError& error) {
    return error.what();
  }
  return "no error";
}

bool contains(const std::string& text, const char* part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("one process runs many scenarios and gets reproducible results") {
  const Experiment base = pbft();
  const ExperimentResult first = base.run();
  CHECK(first.passed);
  CHECK(first.check("agreement").passed);
  CHECK(first.outcome.at("consensus").at("requests_completed") == 5);
  // Per request: 1 request, 3 pre-prepares, 9 prepares, 12 commits and 4 replies.
  CHECK(first.metrics.at("messages_sent") == 5 * 29);
  CHECK(base.seed(8).run().fingerprint != first.fingerprint);
  CHECK(base.run().fingerprint == first.fingerprint);
}

TEST_CASE("a failed check is a result") {
  const ExperimentResult result = pbft().set("faults", "[{behaviour: silent, agents: 'replica[0..1]'}]").run();
  CHECK_FALSE(result.passed);
  CHECK_FALSE(result.check("progress").passed);
  CHECK_THROWS_AS(result.check("progres"), ExperimentError);
}

TEST_CASE("bad input and crashes and timeouts are exceptions") {
  CHECK(pbft().validate().empty());
  CHECK(contains(pbft().set("stpo_at", "1s").validate(), "stop_at"));
  CHECK(contains(error_of(pbft().set("stpo_at", "1s")), "stop_at"));
  CHECK(contains(error_of(Experiment::from_file("missing.yaml")), "missing.yaml"));
  CHECK(contains(error_of(Experiment::from_text(kShop).set("agents.shop.workload.requests", "100")), "signal 6"));
  const Experiment endless = pbft().set("agents.client.workload.requests", "1000000000").set("stop_at", "2000h");
  CHECK(contains(error_of(endless.time_limit(100ms)), "exceeded its time limit"));
}

TEST_CASE("a user's events get time series and warnings") {
  const ExperimentResult result = Experiment::from_text(kShop).run();
  CHECK(result.all.at("over_time").at("orders").at("begun") == 3);
  CHECK(result.warnings == std::vector<std::string>{"3 orders are open"});
  CHECK(result.advisories.at(0).at("kind") == "other");
}

TEST_CASE("a user's protocol can mark the stages of its work") {
  const char* const bakery = R"(
agents: [{ group: bakery, stack: [bakery], workload: { requests: 1, start: 200ms } }]
stop_at: 2s
)";
  const ExperimentResult result = Experiment::from_text(bakery).run();
  const auto& parts = result.all.at("work_timing").at("loaves").at("waits").at("mean_ns");
  CHECK(parts.at("computation") == 100'000'000);
  CHECK(parts.at("timer") == 700'000'000);
}

TEST_CASE("a user's context keeps a name that a later release has built in") {
  const Experiment refusing =
      pbft().set("agents.replica.pbft.context", "facts").set("agents.client.consensus_client.accept_refusals", "false");
  CHECK(contains(refusing.run().all.dump(), "the user's own reason"));
}

TEST_CASE("a run folder is written on request") {
  const ExperimentResult result = pbft().record_to("api_run").run();
  CHECK(std::filesystem::exists("api_run/trace.jsonl"));
  CHECK(nlohmann::json::parse(std::ifstream("api_run/verdict.json")).at("fingerprint") == result.fingerprint);
  std::filesystem::remove_all("api_run");
}
