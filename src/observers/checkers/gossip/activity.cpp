#include "observers/checkers/gossip/activity.hpp"

#include "words/coded/messages.hpp"

namespace conclave {

const GossipId* id_of_fragments(const Record& message) {
  const CodedFragments* coded = fragments_in(message);
  return coded && coded->header ? &coded->header->id : nullptr;
}

}  // namespace conclave
