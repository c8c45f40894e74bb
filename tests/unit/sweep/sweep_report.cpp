// What a run's process hands over: all of it arrives, and nothing that is cut off passes for a whole.

#include <doctest/doctest.h>

#include <limits>

#include "core/random.hpp"
#include "sweep/run_report.hpp"

namespace conclave {
namespace {

RunReport sample_report() {
  return {.run = {.status = std::string(kRunOk),
                  .verdict = "fail",
                  .fingerprint = "0123",
                  .decisions_fingerprint = std::string("a\0b\n", 4),
                  .metrics = {{"latency", "ms", 0.1}, {"", "", std::numeric_limits<double>::infinity()}},
                  .resolved = std::string(300, 'x'),
                  .failed_checks = {{"agreement", "two values"}, {"progress", ""}},
                  .warnings = {"a fault never struck"},
                  .inputs = {{"logic.py", "4567"}}},
          .missing = {{"latncy", "did you mean `latency`?"}, {"none", ""}}};
}

}  // namespace

TEST_CASE("a run's report arrives as it was sent") {
  const RunReport sent = sample_report();
  const std::optional<RunReport> got = RunReport::read(sent.bytes());
  REQUIRE(got);
  CHECK(got->run.status == sent.run.status);
  CHECK(got->run.reason.empty());
  CHECK(got->run.verdict == sent.run.verdict);
  CHECK(got->run.fingerprint == sent.run.fingerprint);
  CHECK(got->run.decisions_fingerprint == sent.run.decisions_fingerprint);
  CHECK(got->run.resolved == sent.run.resolved);
  CHECK(got->run.metrics == sent.run.metrics);
  CHECK(got->run.failed_checks == sent.run.failed_checks);
  CHECK(got->run.warnings == sent.run.warnings);
  CHECK(got->run.inputs == sent.run.inputs);
  CHECK(got->missing == sent.missing);
}

TEST_CASE("a report without its beginning or its end is none") {
  const std::string whole = sample_report().bytes();
  for (std::size_t i = 1; i <= whole.size(); i++) {
    CHECK_FALSE(RunReport::read(whole.substr(i)));
    CHECK_FALSE(RunReport::read(whole.substr(0, whole.size() - i)));
  }
}

TEST_CASE("any bytes can be read as a report") {
  Random random{Stream(1, "bytes")};
  for (int i = 0; i < 2000; i++) {
    std::string bytes = sample_report().bytes();
    for (int changes = 0; changes < 3; changes++) bytes[random.below(bytes.size())] = static_cast<char>(random.next());
    if (const auto report = RunReport::read(bytes)) CHECK(report->bytes().size() <= bytes.size());
  }
}

}  // namespace conclave
