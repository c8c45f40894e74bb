// Finds the values that `hold` replaces although they follow from what a sweep compares: a point's stacks and stated
// options.
//
// The point's stacks and options are derived in the environment of its reference. The environment is then equal, so
// each value that still differs from the held one follows from them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tools/sweep/campaign.hpp"

namespace conclave {

class HoldWarnings {
 public:
  /// The values that `hold` gives to a point, by their paths.
  using HeldValues = std::map<std::string, std::string>;

  /// Borrows the campaign.
  explicit HoldWarnings(const Campaign& campaign) : campaign_(campaign) {}

  /// Requires that both points are valid.
  void add(std::size_t point, std::size_t reference, const HeldValues& held);
  std::vector<std::string> texts() const;

 private:
  const Campaign& campaign_;
  std::set<std::pair<std::size_t, std::string>> seen_;  ///< Each entry is a reference and a difference from it.
  std::set<std::string> warned_;                        ///< These differences have a warning.
  std::vector<std::string> texts_;
  std::size_t examined_ = 0;
  std::size_t unexamined_ = 0;
};

}  // namespace conclave
