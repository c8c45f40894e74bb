// Lets two concurrent runs find out that their events differ, so that neither needs to trace the rest.
//
// Whenever its number of events has doubled, each run appends their hash to a file. It also reads the other's file now
// and then, but never waits for it. So the point at which a run learns of the difference depends on the machine.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <vector>

#include "core/hash.hpp"
#include "simulator/trace/ladder.hpp"

namespace conclave {

class DivergenceWatch {
 public:
  /// The watch looks after so many events. A difference is reported at least so many events after it.
  static constexpr std::uint64_t kEventsPerLook = 4096;

  /// The files are put beside the folders of the two runs. If that fails, no difference is found.
  DivergenceWatch(const std::filesystem::path& own_run, const std::filesystem::path& other_run);

  /// Call it after each event of the ladder. Returns true if the two runs are known to differ.
  bool has_diverged(const Ladder& ladder) { return ladder.events % kEventsPerLook == 0 && look(ladder); }

  /// True if the watch of either run can have reported a difference. Call it after both runs.
  static bool may_have_reported(const std::filesystem::path& one_run, const std::filesystem::path& other_run);

 private:
  bool look(const Ladder& ladder);

  std::ofstream own_file_;
  std::ifstream other_file_;
  std::vector<Hash128> own_hashes_;
  std::size_t compared_ = 0;  ///< The number of hashes that have been read from the other file.
};

}  // namespace conclave
