// Selects one mutant when the program starts.
#pragma once

#include <cstdlib>
#include <string_view>

inline bool mutated(std::string_view name) {
  static const char* const chosen = std::getenv("CONCLAVE_MUTANT");
  return chosen != nullptr && name == chosen;
}
