#include "simulator/process/state_folder.hpp"

#include <cstdlib>

namespace conclave {

std::filesystem::path state_folder() {
  // A relative path could lead into a folder that somebody else has prepared.
  if (const char* state = std::getenv("XDG_STATE_HOME"); state && state[0] == '/')
    return std::filesystem::path(state) / "conclave";
  if (const char* home = std::getenv("HOME"); home && home[0] == '/')
    return std::filesystem::path(home) / ".local/state/conclave";
  return {};
}

}  // namespace conclave
