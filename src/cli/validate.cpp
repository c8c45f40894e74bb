// conclave validate FILE…: everything that is wrong with scenarios, without running them.

#include <fmt/core.h>

#include <memory>

#include "cli/commands.hpp"
#include "cli/style.hpp"
#include "run/given_scenario.hpp"

namespace conclave {

namespace {

int validate(const std::vector<std::string>& files) {
  const Style style(colour_allowed(stdout));
  int exit_code = kExitOk;
  for (const std::string& file : files) {
    const Loaded loaded = GivenScenario(file).load();
    if (loaded.scenario) {
      fmt::print("{}: {}\n", file, style.green("ok"));
    } else {
      fmt::print(stderr, "{}", loaded.errors);
      exit_code = kExitUsage;
    }
  }
  return exit_code;
}

}  // namespace

void add_validate(const Command& app) {
  auto files = std::make_shared<std::vector<std::string>>();
  const Command command = app.add("validate", "look for errors in scenarios without running them");
  command.option("FILE", *files, "scenarios in YAML").shipped().required();
  command.runs([files] { return validate(*files); });
}

}  // namespace conclave
