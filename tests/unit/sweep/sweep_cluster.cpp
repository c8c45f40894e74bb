// The parts with which a shard writes its journal, and the units of rates.

#include <doctest/doctest.h>

#include "core/text/base64.hpp"
#include "tools/sweep/design/unit_conversion.hpp"
#include "tools/sweep/running/held_runs.hpp"

namespace conclave {

TEST_CASE("held runs are released in their order, each after its delay") {
  const HeldRuns::Moment start;
  HeldRuns held;
  held.hold({.key = "first"}, start);
  held.hold({.key = "second"}, start + HeldRuns::kDelay / 2);

  std::vector<RunRecord> batch;
  held.release(start + HeldRuns::kDelay / 2, batch);
  CHECK(batch.empty());
  held.release(start + HeldRuns::kDelay, batch);
  CHECK(batch.size() == 1);
  CHECK_FALSE(held.empty());

  held.release(start + 2 * HeldRuns::kDelay, batch);
  REQUIRE(batch.size() == 2);
  CHECK(batch.back().key == "second");
  CHECK(held.empty());
}

TEST_CASE("Base64 pads its text, and returns every byte") {
  CHECK(to_base64("a") == "YQ==");
  CHECK(to_base64("ab") == "YWI=");
  CHECK(to_base64("\xfb\xff\xfe") == "+//+");

  std::string bytes;
  for (int byte = 0; byte <= 256; byte++) {
    CHECK(from_base64(to_base64(bytes)) == bytes);
    bytes += static_cast<char>(byte);
  }
}

TEST_CASE("rates convert between bytes and bits, and between their spellings") {
  CHECK(unit_factor("B/s", "Mbps") == 125'000);
  CHECK(unit_factor("B/s", "Mbit/s") == 125'000);
  CHECK(unit_factor("Mb/sec", "MB/s") == 8);
  CHECK(unit_factor("ops/min", "TPS") == 60);
  CHECK(unit_factor("1", "TPS") == 1);
  CHECK_FALSE(unit_factor("1/s", "Mbps"));
  CHECK_FALSE(unit_factor("B", "Mbps"));
}

}  // namespace conclave
