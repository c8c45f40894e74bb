#include "words/auction/planned_abilities.hpp"

#include "core/component.hpp"
#include "core/component_names.hpp"

namespace conclave {

namespace {

ComponentFacts<MakeAbilities>& ability_makers() {
  static ComponentFacts<MakeAbilities> all;
  return all;
}

}  // namespace

bool declare_abilities(std::string_view protocol, MakeAbilities make) {
  return ability_makers().add(protocol, make);
}

std::vector<BidderAbility> planned_abilities(const RunFacts& facts, const Group& bidders) {
  const auto* make = ability_makers().find(ProtocolKind::kName, bidders.protocol);
  return make ? (*make)(facts, bidders) : std::vector<BidderAbility>();
}

}  // namespace conclave
