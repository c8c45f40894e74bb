#include "simulator/engine/platform/simgrid_engine.hpp"

#include <xbt/log.h>

#include <algorithm>
#include <optional>
#include <simgrid/s4u.hpp>
#include <utility>

#include "simulator/engine/platform/simgrid_clock.hpp"
#include "simulator/engine/system/process_reuse.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

std::unique_ptr<sg::Engine> engine_ahead;
/// SimGrid takes only the settings of a process's first engine.
std::optional<std::vector<std::string>> first_engine_settings;

std::unique_ptr<sg::Engine> engine_with(const char* log, const std::vector<std::string>& settings) {
  if (engine_ahead) {
    set_simgrid_log(log);
    for (const std::string& setting : settings) sg::Engine::set_config(setting);
    return std::move(engine_ahead);
  }

  std::vector<std::string> arguments{"conclave", std::string("--log=") + log};
  for (const std::string& setting : settings) arguments.push_back("--cfg=" + setting);
  std::vector<char*> argv(arguments.size() + 1);  // The last entry stays null.
  std::transform(arguments.begin(), arguments.end(), argv.begin(),
                 [](std::string& argument) { return argument.data(); });
  int argc = static_cast<int>(arguments.size());
  return std::make_unique<sg::Engine>(&argc, argv.data());
}

}  // namespace

std::unique_ptr<sg::Engine> make_engine(const char* log, const std::vector<std::string>& settings) {
  if (!first_engine_settings) first_engine_settings = settings;
  if (settings != *first_engine_settings) require_own_process();
  reset_simgrid_clock();
  return engine_with(log, settings);
}

void set_simgrid_log(const char* log) {
  xbt_log_control_set(log);
}

void prepare_engine() {
  engine_ahead = engine_with(kOnlyCritical, {});
}

}  // namespace conclave
