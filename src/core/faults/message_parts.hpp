// The parts of a message: its content, and the envelopes around that (Record::enclosed()). Code that alters fields
// works on the content and puts it back, so a fault does the same whether a protocol sends, asks, or has layers.
//
// Placing behaviours inside all layers instead would not open `ask`, and no fault could name a layer's messages.
//
// A message is left alone if another agent has signed an envelope around it. A named field is looked for from the
// inside out, beginning with any kind that `kinds` lists, and a path such as `body.value` from the outside in. The
// names are not checked for Maelstrom nodes and Python protocols. Raft, `sequencer` and `atomic_broadcast` do not
// tolerate corruption, but they discard a message whose client or author does not exist.
//
// The messages that relay others are Tendermint's gossip and decisions, the fetched blocks of HotStuff, Simplex and
// Mysticeti, Simplex's relayed certificates, and PBFT's fetched view changes. PBFT's `decisions` count as a commit for
// each of their slots, in their sender's view. The certificates inside a proposal or a view change belong to that step.
#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "core/assert.hpp"
#include "core/faults/own_statement.hpp"
#include "core/field_access.hpp"

namespace conclave {

/// The field that holds the envelope's body. It is empty if the body does not travel as a field, as in a fragment of
/// an erasure code. Write to it only if the envelope is not shared.
inline FieldReference body_field(const Record& envelope) {
  FieldReference found;
  const Record* body = envelope.enclosed();
  if (!body) return found;

  FieldCallback find([&](std::string_view, FieldReference field) {
    const auto get_record = field.type->shape.get_record;
    if (!found.type && get_record && get_record(field.address).get() == body) found = field;
  });
  envelope.type->show(const_cast<Record&>(envelope), find);
  return found;
}

/// Returns the content first, then each envelope from the inside out. The last part is the message itself.
inline std::vector<const Record*> parts_of(const Record& message) {
  std::vector<const Record*> parts{&message};
  while (body_field(*parts.back()).type) parts.push_back(parts.back()->enclosed());
  std::ranges::reverse(parts);
  return parts;
}

/// Moves the parts of these kinds to the front. A fault that names an envelope's kind means that envelope's fields.
inline void prefer_kinds(std::vector<const Record*>& parts, const std::vector<const RecordType*>& kinds) {
  std::stable_partition(parts.begin(), parts.end(),
                        [&](const Record* part) { return std::ranges::count(kinds, part->type) > 0; });
}

/// A copy of the envelope with another body, and with the old signature. Requires a body_field().
inline RecordPtr with_enclosed(const Record& envelope, const RecordPtr& body) {
  const std::shared_ptr<Record> copy = envelope.type->make(&envelope);
  const FieldReference field = body_field(*copy);
  CONCLAVE_ASSERT(field.type != nullptr);
  field.type->shape.set_record(field.address, body);
  return copy;
}

/// The message with `replacement` in the place of `part`, which must be among its parts_of(). The envelopes that `self`
/// has signed are signed again. Returns nullptr if another agent has signed one, or if `replacement` is null.
inline RecordPtr with_part(const Record& message, const Record& part, RecordPtr replacement, Crypto& crypto,
                           AgentId self) {
  if (&message == &part || !replacement) return replacement;
  const AgentId signer = signature_of(message).signer;
  if (signer != kNobody && signer != self) return nullptr;

  const RecordPtr body = with_part(*message.enclosed(), part, std::move(replacement), crypto, self);
  if (!body) return nullptr;
  const RecordPtr changed = with_enclosed(message, body);
  return signer == self ? crypto.sign_again(*changed) : changed;
}

}  // namespace conclave
