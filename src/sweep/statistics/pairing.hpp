// Finds out whether the points of a sweep face the same random jobs, costs and operations for equal seeds.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/roster.hpp"
#include "sweep/design/design.hpp"

namespace conclave {

/// Points are not paired if an agent of the same name has other random streams at one of them. With streams by number,
/// that happens when an earlier group changes its size.
class PairingCheck {
 public:
  /// Whether the point has a group size that add() should see. Two values of each parameter are enough.
  bool wants(const Point& point) const;
  void add(const Point& point, const Roster& roster);
  /// The note for the user; empty if the points seen so far are paired.
  const std::string& note() const { return note_; }

 private:
  std::map<std::string, std::uint64_t> keys_;           ///< The random key of each group's first agent.
  std::map<std::string, std::set<std::string>> sizes_;  ///< The key is a path.
  std::string note_;
};

}  // namespace conclave
