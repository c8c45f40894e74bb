// Where Conclave keeps what it remembers about a user between commands.
#pragma once

#include <filesystem>

namespace conclave {

/// `conclave` in $XDG_STATE_HOME, or else in ~/.local/state. It need not exist. Empty if the user has no home.
std::filesystem::path state_folder();

}  // namespace conclave
