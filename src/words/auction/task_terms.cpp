#include "words/auction/task_terms.hpp"

#include "core/component.hpp"
#include "core/component_names.hpp"

namespace conclave {

namespace {

ComponentFacts<MakeTaskTerms>& task_terms_makers() {
  static ComponentFacts<MakeTaskTerms> all;
  return all;
}

}  // namespace

bool declare_task_terms(std::string_view protocol, MakeTaskTerms make) {
  return task_terms_makers().add(protocol, make);
}

std::vector<AuctionTerms> task_terms(const RunFacts& facts, const Group& auctioneers) {
  const auto* make = task_terms_makers().find(ProtocolKind::kName, auctioneers.protocol);
  return make ? (*make)(facts, auctioneers) : std::vector<AuctionTerms>();
}

}  // namespace conclave
