// The rule against which the awards of an auction are checked.
#pragma once

#include "core/component.hpp"
#include "words/auction/published_name.hpp"
#include "words/auction/rules.hpp"

namespace conclave {

inline AwardRule award_rule_of(const AuctionTerms& terms) {
  return traits_of(MechanismKind::kName, plain_name(terms.mechanism)).award_rule;
}

}  // namespace conclave
