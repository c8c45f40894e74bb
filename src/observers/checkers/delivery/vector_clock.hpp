// The vector clocks of `causal_order`.
//
// Each agent and each message in flight has a clock with an entry for each author, so copying and joining them is most
// of the checker's cost. Entries are therefore only as wide as the largest of them needs: 1, 2 or 4 bytes.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <variant>
#include <vector>

namespace conclave {

struct ClockEntry {
  std::uint32_t entry;
  std::uint32_t number;
};

class ClockSnapshot;

/// An entry that was never set is 0.
class VectorClock {
 public:
  std::uint32_t at(std::uint32_t entry) const {
    return std::visit([entry](const auto& all) -> std::uint32_t { return entry < all.size() ? all[entry] : 0; },
                      numbers_);
  }
  void set(std::uint32_t entry, std::uint32_t number);
  /// Raises each entry to that of the other clock.
  void join(const ClockSnapshot& other);

 private:
  friend class ClockSnapshot;
  using Numbers = std::variant<std::vector<std::uint8_t>, std::vector<std::uint16_t>, std::vector<std::uint32_t>>;

  /// Converts the entries to this alternative of Numbers, unless they have it or a wider one.
  void widen(std::size_t alternative);

  Numbers numbers_;  ///< Its size is a whole number of the blocks in which clocks are joined.
};

/// An unchanging copy of a clock. A message to a crashed agent keeps it for ever, so a long clock whose entries are
/// mostly 0 is stored as a list of the others.
class ClockSnapshot {
 public:
  ClockSnapshot() = default;
  explicit ClockSnapshot(const VectorClock& clock);

  std::uint32_t at(std::uint32_t entry) const {
    if (nonzero_.empty()) return whole_.at(entry);
    const auto found = std::ranges::lower_bound(nonzero_, entry, {}, &ClockEntry::entry);
    return found != nonzero_.end() && found->entry == entry ? found->number : 0;
  }

 private:
  friend class VectorClock;

  VectorClock whole_;                ///< It is empty if `nonzero_` is not.
  std::vector<ClockEntry> nonzero_;  ///< The entries ascend.
};

}  // namespace conclave
