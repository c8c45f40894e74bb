#include "tools/sweep/settings/setting_differences.hpp"

#include <doctest/doctest.h>

namespace conclave {
namespace {

SweepPlan plan_of_sizes(std::size_t points) {
  SweepPlan plan;
  plan.paths = {"agents.a.count"};
  for (std::size_t size = 1; size <= points; size++)
    plan.points.push_back({{{"agents.a.count", std::to_string(size)}}});
  return plan;
}

TEST_CASE("the advised reference has the longest timers, and the configuration of its points") {
  HoldAdvice advice;
  const auto add = [&](std::size_t point, const char* mode, const char* timeout) {
    advice.add(point, {{{"agents.a.x.mode", mode, "stated"}, {"agents.a.x.timeout", timeout, "derived"}}});
  };
  add(0, "eager", "2s");
  add(1, "eager", "900ms");
  CHECK(advice.choose(plan_of_sizes(2)).value_or(HoldAdvice::Choice()).condition == "count = 1");

  add(2, "lazy", "1s");
  CHECK(!advice.choose(plan_of_sizes(3)));
}

TEST_CASE("differing settings are named with choices first, then timers, then counts") {
  SettingDifferences differences;
  differences.add(0, {{{"agents.a.x.batch", "1", "default"},
                       {"agents.a.x.timeout", "900ms", "default"},
                       {"agents.a.y.timeout", "", "default"},
                       {"agents.a.y.mode", "eager", "derived"},
                       {"agents.a.y.window", "1", "stated"},
                       {"agents.a.y.f", "1", "derived"}}});
  CHECK(differences.derived_note(plan_of_sizes(3)).empty());
  differences.add(1, {{{"agents.a.x.batch", "1000", "derived"},
                       {"agents.a.x.timeout", "2100ms", "derived"},
                       {"agents.a.y.timeout", "1s", "derived"},
                       {"agents.a.y.mode", "lazy", "derived"},
                       {"agents.a.y.window", "2", "derived"},
                       {"agents.a.y.f", "2", "derived"}}});
  CHECK(differences.derived_note(plan_of_sizes(3)) ==
        "derived settings differ between the points: mode eager or lazy, x.timeout 900ms to 2.1s, y.timeout 1s or not "
        "set, batch 1 to 1000, f 1 to 2; these points have different stacks or stated options");
}

TEST_CASE("settings are compared across layers, but not across protocols") {
  SettingDifferences differences;
  std::size_t points = 0;
  const auto add = [&](const char* stack, const char* retry) {
    differences.add(points++, {{{"agents.a.stack", stack, "stated"}, {"agents.b.client.retry", retry, "derived"}}});
  };
  add("[x]", "1s");
  add("[y]", "9s");
  CHECK(differences.derived_note(plan_of_sizes(3)).empty());
  add("[layer, x]", "2s");
  CHECK(differences.derived_note(plan_of_sizes(3)).find("retry 1s to 2s;") != std::string::npos);
}

TEST_CASE("shared hosts are reported only if the number of agents varies") {
  SettingDifferences differences;
  differences.add(0, {{}, 8, 2});
  differences.add(1, {{}, 8, 4});
  CHECK(differences.hosts_note().empty());
  differences.add(2, {{}, 4, 1});
  CHECK(differences.hosts_note().starts_with("agents share hosts at 2 of 3 points, up to 4 on one host"));
}

}  // namespace
}  // namespace conclave
