// Finds the declaration of an option from a path as runs print it, such as `agents.replica.pbft.resend`. There is no
// scenario to look at, so the names of groups and the positions in lists are skipped.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

struct OptionAtPath {
  std::string owner;  ///< Such as "option of the protocol `pbft`".
  const ParamTable::Param* param;
};

/// The keys of a path, without the positions in lists and without the group after `agents`.
std::vector<std::string> keys_of_option_path(std::string_view path);

/// The options of components and sections, at any depth, whose own paths end in the most of these keys. The keys before
/// those must lead to a group, a fault or a check.
std::vector<OptionAtPath> options_at(std::span<const std::string> keys, std::span<const SectionInfo> sections);

}  // namespace conclave
