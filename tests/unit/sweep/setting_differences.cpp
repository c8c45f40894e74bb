#include "sweep/settings/setting_differences.hpp"

#include <doctest/doctest.h>

namespace conclave {
namespace {

TEST_CASE("differing settings are named with choices first, then timers, then counts") {
  SettingDifferences differences;
  differences.add({{{"agents.a.x.batch", "1", "default"},
                    {"agents.a.x.timeout", "900ms", "default"},
                    {"agents.a.y.timeout", "", "default"},
                    {"agents.a.y.mode", "eager", "derived"},
                    {"agents.a.y.window", "1", "stated"},
                    {"agents.a.y.f", "1", "derived"}}});
  CHECK(differences.derived_note(false).empty());
  differences.add({{{"agents.a.x.batch", "1000", "derived"},
                    {"agents.a.x.timeout", "2100ms", "derived"},
                    {"agents.a.y.timeout", "1s", "derived"},
                    {"agents.a.y.mode", "lazy", "derived"},
                    {"agents.a.y.window", "2", "derived"},
                    {"agents.a.y.f", "2", "derived"}}});
  CHECK(differences.derived_note(false) ==
        "derived settings differ between the points: mode eager or lazy, x.timeout 900ms to 2.1s, y.timeout 1s or not "
        "set, batch 1 to 1000, f 1 to 2; `hold` fixes them, except f");
}

TEST_CASE("settings are compared across layers, but not across protocols") {
  SettingDifferences differences;
  const auto add = [&](const char* stack, const char* retry) {
    differences.add({{{"agents.a.stack", stack, "stated"}, {"agents.b.client.retry", retry, "derived"}}});
  };
  add("[x]", "1s");
  add("[y]", "9s");
  CHECK(differences.derived_note(false).empty());
  add("[layer, x]", "2s");
  CHECK(differences.derived_note(false).find("retry 1s to 2s;") != std::string::npos);
}

TEST_CASE("shared hosts are reported only if the number of agents varies") {
  SettingDifferences differences;
  differences.add({{}, 8, 2});
  differences.add({{}, 8, 4});
  CHECK(differences.hosts_note().empty());
  differences.add({{}, 4, 1});
  CHECK(differences.hosts_note().starts_with("agents share hosts at 2 of 3 points, up to 4 on one host"));
}

}  // namespace
}  // namespace conclave
