// Checks at load time that a condition agrees with the values of its fact in their type and their unit.
#pragma once

#include <span>
#include <string_view>

#include "core/diagnostics.hpp"
#include "protocols/consensus/proposals/fact_condition.hpp"

namespace conclave {

/// The value of a fact in one proposal. It borrows from that proposal.
struct OfferedFact {
  std::string_view proposal;
  const ProposalFact* fact;
  /// True if the title of its column makes it a percentage.
  bool has_percent_title;
};

/// Reports at most one error. Requires at least one value.
void check_condition_fit(const FactCondition& condition, std::span<const OfferedFact> values, Location at,
                         Diagnostics& diagnostics);

}  // namespace conclave
