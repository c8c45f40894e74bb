// What a search knows between its steps: enough to go on with it later, in another process.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "explorer/schedule_runner.hpp"

namespace conclave {

struct SearchState {
  /// A schedule whose play was unlike all before.
  struct Entry {
    Schedule schedule;
    std::uint64_t kind = 0;     ///< of play
    std::uint32_t fitness = 0;  ///< of the execution
    std::uint64_t chosen = 0;   ///< times that something was added to it
  };

  std::uint64_t schedules = 0;  ///< that were played
  std::uint64_t single = 0;     ///< those of them with one deviation
  bool all_single = false;
  std::uint64_t generation = 0;
  std::array<std::uint64_t, kSituations> situations{};  ///< plays that came to each
  std::vector<Entry> entries;                           ///< in the order in which they were found
};

/// `search` says which search it is: the scenario, the program, the seed.
std::string write_state(const SearchState& state, const std::string& search);
/// Throws std::runtime_error if it is of another search, or no state at all.
SearchState read_state(const std::string& text, const std::string& search);

}  // namespace conclave
