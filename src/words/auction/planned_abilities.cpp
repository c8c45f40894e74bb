#include "words/auction/planned_abilities.hpp"

#include <map>

namespace conclave {

namespace {

std::map<std::string_view, MakeAbilities>& ability_makers() {
  static std::map<std::string_view, MakeAbilities> all;
  return all;
}

}  // namespace

bool declare_abilities(std::string_view protocol, MakeAbilities make) {
  return ability_makers().emplace(protocol, make).second;
}

std::vector<BidderAbility> planned_abilities(const RunFacts& facts, const Group& bidders) {
  const auto maker = ability_makers().find(bidders.protocol);
  return maker == ability_makers().end() ? std::vector<BidderAbility>() : maker->second(facts, bidders);
}

}  // namespace conclave
