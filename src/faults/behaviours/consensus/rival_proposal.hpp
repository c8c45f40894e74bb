// A second value for a leader that has only one request to propose. It cannot invent a request, because clients sign
// them. But it can list one twice: that batch has another digest, and replicas execute each request once anyway.
#pragma once

#include <memory>
#include <string_view>

#include "core/faults/own_statement.hpp"
#include "core/field_access.hpp"

namespace conclave {

/// Appends the last element of a list again, if that element is a request. Returns false otherwise.
inline bool repeat_last_request(FieldReference list) {
  RecordPtr last;
  FieldCallback read([&](std::string_view, FieldReference element) {
    if (element.type->shape.get_record) last = element.type->shape.get_record(element.address);
  });
  list.type->shape.show(list.address, read);
  if (!last || last->meaning().role != MessageRole::request) return false;

  FieldCallback write(
      [&](std::string_view, FieldReference element) { element.type->shape.set_record(element.address, last); });
  list.type->shape.append(list.address, write);
  return true;
}

/// Returns a copy of the proposal whose first list of requests repeats one. The parts that `self` has signed are signed
/// again. Returns nullptr if there is no such list outside the statements of other agents. The protocol may reject the
/// copy, for example if the proposal also names the digest of its batch.
inline RecordPtr with_repeated_request(const Record& proposal, Crypto& crypto, AgentId self) {
  const AgentId signer = signature_of(proposal).signer;
  if (signer != kNobody && signer != self) return nullptr;

  const std::shared_ptr<Record> copy = proposal.type->make(&proposal);
  bool changed = false;
  FieldCallback change([&](std::string_view, FieldReference field) {
    const codec::FieldShape& shape = field.type->shape;
    if (changed) return;
    if (shape.kind == codec::FieldKind::list) changed = repeat_last_request(field);
    if (const RecordPtr part = shape.get_record ? shape.get_record(field.address) : nullptr)
      if (const RecordPtr rival = with_repeated_request(*part, crypto, self))
        changed = shape.set_record(field.address, rival);
  });
  proposal.type->show(*copy, change);

  if (!changed) return nullptr;
  return signer == self ? crypto.sign_again(*copy) : copy;
}

}  // namespace conclave
