#include "scenario/edition.hpp"

namespace conclave {

CryptoSection default_crypto(int edition) {
  return {.signatures = edition >= 2 ? SignatureScheme::modelled : SignatureScheme::ed25519};
}

// Edition 1 adds no key to the resolved scenario, whose hash is stored with results.
void apply_edition(Draft& draft) {
  ScenarioSection& section = draft.section;
  Scenario& scenario = draft.scenario;
  scenario.edition = static_cast<int>(section.edition.value_or(1));
  const Value* crypto = draft.document.find("crypto");
  scenario.signatures_given = crypto && crypto->is_map() && crypto->find("signatures");
  if (!scenario.signatures_given) section.crypto.signatures = default_crypto(scenario.edition).signatures;
  if (scenario.edition >= 2) {
    if (!section.stop_after_work) section.stop_early = section.stop_early.value_or(true);
    const ResultsSection given = section.results.value_or(ResultsSection());
    section.results = {given.trace.value_or(TraceKept::small), given.lists.value_or(ListLength::brief)};
  }
  scenario.stop_early = section.stop_early.value_or(false);
  scenario.stop_after_work = section.stop_after_work;
  scenario.results = section.results.value_or(ResultsSection());
}

}  // namespace conclave
