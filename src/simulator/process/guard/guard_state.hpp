// The memory through which a guarded process and its supervisor communicate. The supervisor can be a thread of an
// ancestor, so it reads and writes this memory by its address.
#pragma once

#include <array>
#include <climits>
#include <cstddef>
#include <cstdint>

namespace conclave {

/// A process announces its GuardState by calling unlinkat() with this invalid descriptor and the state's address. If a
/// supervisor can read and write the state, the call succeeds.
inline constexpr int kGuardAnnouncement = -20'051;

struct GuardState {
  static constexpr std::uint64_t kMark = 0x636f'6e63'6c61'7665;
  /// The findings that wait to be taken. Further calls are still refused, and the first refusal has failed the run.
  static constexpr std::size_t kFindingsMax = 32;

  struct Rules {
    std::uint64_t mark = 0;  ///< kMark, which tells the state from the memory of another program
    bool is_in_step = false;
    bool is_in_component = false;
    bool guards_components = false;
    bool is_importing = false;
    bool refuses_changes = true;
    std::uint64_t findings_made = 0;   ///< only the supervisor writes it
    std::uint64_t findings_taken = 0;  ///< only the process writes it
    std::array<char, PATH_MAX> own_folder{};

    /// Whether the main thread runs the guarded code of a component that is no application.
    bool is_in_guarded_component() const { return is_in_component && guards_components && !is_in_step; }
  };
  struct Finding {
    bool is_refused = false;
    std::array<char, 1024> action{};  ///< a longer text is cut
    std::array<char, 1024> path{};
  };

  Rules rules;
  std::array<Finding, kFindingsMax> findings{};  ///< a ring
};

}  // namespace conclave
