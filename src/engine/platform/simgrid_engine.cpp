#include "engine/platform/simgrid_engine.hpp"

#include <xbt/log.h>

#include <algorithm>
#include <simgrid/s4u.hpp>
#include <utility>

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

std::unique_ptr<sg::Engine> engine_ahead;

}  // namespace

std::unique_ptr<sg::Engine> make_engine(const char* log, const std::vector<std::string>& settings) {
  if (engine_ahead) {
    xbt_log_control_set(log);
    for (const std::string& setting : settings) sg::Engine::set_config(setting);
    return std::move(engine_ahead);
  }
  std::vector<std::string> arguments{"conclave", std::string("--log=") + log};
  for (const std::string& setting : settings) arguments.push_back("--cfg=" + setting);
  std::vector<char*> argv(arguments.size() + 1);  // and a null
  std::transform(arguments.begin(), arguments.end(), argv.begin(),
                 [](std::string& argument) { return argument.data(); });
  int argc = static_cast<int>(arguments.size());
  return std::make_unique<sg::Engine>(&argc, argv.data());
}

void prepare_engine() {
  engine_ahead = make_engine(kOnlyCritical);
}

}  // namespace conclave
