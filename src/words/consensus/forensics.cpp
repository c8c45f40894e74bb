#include "words/consensus/forensics.hpp"

#include "core/component.hpp"
#include "core/component_names.hpp"

namespace conclave {

namespace {

ComponentFacts<MakeInvestigation>& investigations() {
  static ComponentFacts<MakeInvestigation> by_protocol;
  return by_protocol;
}

}  // namespace

void Statements::note(AgentId signer, const Pledge& pledge, const RecordPtr& statement) {
  if (pledge.sequence <= forgotten_) return;
  const auto [first, fresh] =
      places_[{pledge.sequence, pledge.view, pledge.domain}].try_emplace(signer, Said{pledge.content, statement});
  if (fresh || first->second.content == pledge.content) return;
  contradicted_.try_emplace(signer,
                            accusation_of(signer, Offence::equivocation, pledge, first->second.statement, statement));
}

void Statements::accuse(std::map<AgentId, Accused>& accused) const {
  accused.insert(contradicted_.begin(), contradicted_.end());
}

Accused accusation_of(AgentId accused, Offence offence, const Pledge& where, RecordPtr first, RecordPtr second) {
  Accused accusation;
  accusation.accused = accused;
  accusation.offence = offence;
  accusation.view = where.view;
  accusation.sequence = where.sequence;
  accusation.transferable = true;
  accusation.evidence = {std::move(first), std::move(second)};
  return accusation;
}

std::vector<Accused> in_order(const std::map<AgentId, Accused>& accused) {
  std::vector<Accused> all;
  all.reserve(accused.size());
  for (const auto& [agent, accusation] : accused) all.push_back(accusation);
  return all;
}

bool declare_forensics(std::string_view protocol, MakeInvestigation make) {
  return investigations().add(protocol, make);
}

std::unique_ptr<Investigation> investigation(std::string_view protocol, Court& court, AgentRange replicas) {
  const auto* make = investigations().find(ProtocolKind::kName, protocol);
  return make ? (*make)(court, replicas) : nullptr;
}

}  // namespace conclave
