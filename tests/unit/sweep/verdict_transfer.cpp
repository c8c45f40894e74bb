// What a run's process hands over: all of it arrives, and nothing that is cut off passes for a whole.

#include <doctest/doctest.h>

#include "core/random.hpp"
#include "simulator/process/transfer.hpp"
#include "simulator/run/results/verdicts/run_verdict.hpp"

namespace conclave {
namespace {

RunVerdict sample_verdict() {
  return {.status = RunStatus::failed,
          .seed = 7,
          .fingerprint = std::string(300, 'x'),
          .decisions_fingerprint = std::string("a\0b\n", 4),
          .checks = {{"agreement", "two values", CheckState::violated, "violation", {agent(2)}, {{"slot", 1}}},
                     {"progress", "no request", CheckState::vacuous}},
          .advisories = {{AdvisoryLevel::note, "saturated", "the backlog grew", "saturated requests"}},
          .expectations = {{"verdict", {"expected pass"}}},
          .drawn = {"loss"}};
}

}  // namespace

TEST_CASE("a run's verdict arrives as it was sent") {
  const RunVerdict sent = sample_verdict();
  RunVerdict got;
  REQUIRE(read_transferred(to_transferred(sent), got));
  CHECK((got.status == sent.status));
  CHECK(got.seed == sent.seed);
  CHECK(got.fingerprint == sent.fingerprint);
  CHECK(got.decisions_fingerprint == sent.decisions_fingerprint);
  CHECK((got.checks == sent.checks));
  CHECK(got.advisories.at(0).topic == "saturated requests");
  CHECK(got.expectations.at(0).problems.at(0) == "expected pass");
  CHECK((got.drawn == sent.drawn));
}

TEST_CASE("a verdict without its beginning or its end is none") {
  const std::string whole = to_transferred(sample_verdict());
  for (std::size_t i = 1; i <= whole.size(); i++) {
    RunVerdict got;
    CHECK_FALSE(read_transferred(whole.substr(i), got));
    CHECK_FALSE(read_transferred(whole.substr(0, whole.size() - i), got));
  }
}

TEST_CASE("any bytes can be read as a verdict") {
  Random random{Stream(1, "bytes")};
  for (int i = 0; i < 2000; i++) {
    std::string bytes = to_transferred(sample_verdict());
    for (int changes = 0; changes < 3; changes++) bytes[random.below(bytes.size())] = static_cast<char>(random.next());
    if (RunVerdict got; read_transferred(bytes, got)) CHECK(to_transferred(got) == bytes);
  }
}

}  // namespace conclave
