// An estimate with a relay layer changes the paths, and nothing else.

#include <doctest/doctest.h>

#include "core/clock_tolerance.hpp"
#include "core/estimates/relay_estimate.hpp"
#include "core/roster.hpp"

namespace conclave {
namespace {

class FloodWithClocks final : public NetworkEstimate {
 public:
  const Value* options(std::string_view /*group*/, std::string_view component) const override {
    return component == "flood" ? &options_ : nullptr;
  }
  ClockBounds clock_bounds(AgentId /*id*/) const override { return {.offset = std::chrono::seconds(1)}; }
  bool perfect_clocks() const override { return false; }

 private:
  Value options_;
};

TEST_CASE("agents inside a relay layer allow for the declared offsets of clocks") {
  Roster roster;
  const AgentRange peers = roster.add("peer", 2, "hierarchy_member");
  const auto direct = std::make_shared<const FloodWithClocks>();
  const auto relayed = with_relays(direct, roster);
  REQUIRE(relayed != direct);
  CHECK(ClockTolerance(*relayed).latest_wall(peers[0], kStartOfRun, peers[1]) == kStartOfRun + std::chrono::seconds(2));
}

}  // namespace
}  // namespace conclave
