#include <doctest/doctest.h>

#include "tools/sweep/design/where.hpp"

namespace conclave {
namespace {

const std::vector<std::string> kPaths{"agents.replica.count", "network.loss", "platform.latency", "crypto.latency"};

bool holds(std::string_view text, const RunRecord& run = {.seed = 12, .status = "ok", .verdict = "fail"}) {
  const Point point{{{"agents.replica.count", "10"}, {"network.loss", "0.5%"}, {"platform.latency", "2ms"}}};
  std::string problem;
  const auto where = Where::parse(text, kPaths, problem);
  REQUIRE_MESSAGE(where.has_value(), problem);
  return where->has(point, run);
}

std::string problem(std::string_view text) {
  std::string said;
  CHECK_FALSE(Where::parse(text, kPaths, said).has_value());
  return said;
}

}  // namespace

TEST_CASE("conditions compare quantities by size and texts by letters") {
  CHECK(holds("agents.replica.count = 10"));
  CHECK(holds("count >= 9"));  // as numbers: 10 is more than 9
  CHECK_FALSE(holds("count < 9"));
  CHECK(holds("platform.latency <= 2000us and loss > 0.4%"));
  CHECK_FALSE(holds("platform.latency <= 2000us and loss > 0.6%"));
  CHECK(holds("status = ok and verdict != pass"));
  CHECK(holds("seed==12 and point<1"));
}

TEST_CASE("a parameter that a point does not have fulfils no condition") {
  CHECK_FALSE(holds("crypto.latency != 1ms"));
}

TEST_CASE("a value that no run can have is an error") {
  CHECK(problem("verdict = failed").find("`fail`") != std::string::npos);
  CHECK(problem("status != timed_out").find("did you mean `timed out`?") != std::string::npos);
  CHECK(problem("seed = x").find("expected a number") != std::string::npos);
}

TEST_CASE("large seeds are compared exactly") {
  CHECK(holds("seed = 9007199254740993", {.seed = 9007199254740993}));
  CHECK_FALSE(holds("seed = 9007199254740993", {.seed = 9007199254740992}));
}

TEST_CASE("a condition that cannot be understood is told") {
  for (const char* text : {"count", "count >", "count > 4 and", ""})
    CHECK_MESSAGE(problem(text).find("no condition") != std::string::npos, text);
  CHECK(problem("cuont = 3").find("did you mean") == std::string::npos);
  CHECK(problem("network.los = 3").find("did you mean `network.loss`?") != std::string::npos);
  CHECK(problem("latency = 1ms").find("more than one") != std::string::npos);
}

}  // namespace conclave
