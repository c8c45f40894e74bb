// The part of a message that an agent has signed: the message itself, or a statement inside it, such as a proposal
// beside the requests that it orders. A Byzantine agent changes that statement and signs it again, wherever it is.
#pragma once

#include <optional>
#include <string_view>

#include "core/crypto.hpp"
#include "core/field_editor.hpp"

namespace conclave {

/// An editor of a message that also shows the fields of its author's own statement.
class StatementEditor : public FieldEditor {
 public:
  void own_signature(std::string_view, Signature& value) override {
    if (made) value = *made;
    signer = value.signer;
  }
  bool enters(const Record& inside) override { return &inside == statement; }

  const Record* statement = nullptr;  ///< the author's statement inside the message; nullptr if there is none
  std::optional<Signature> made;      ///< the signature to put under the statement
  AgentId signer = kNobody;           ///< the signer of the signature that the editor has seen last
};

/// Returns the signature that covers a record. Its signer is kNobody if there is none.
inline Signature signature_of(const Record& record) {
  struct Take final : FieldEditor {
    void own_signature(std::string_view, Signature& value) override { taken = value; }
    Signature taken;
  } take;
  static_cast<void>(record.type->edit(record, take));
  return take.taken;
}

/// The message, or the record in it, that `self` has signed; nullptr if there is none.
inline const Record* own_statement(const Record& message, AgentId self) {
  const AgentId signer = signature_of(message).signer;
  if (signer != kNobody) return signer == self ? &message : nullptr;

  struct Find final : FieldEditor {
    explicit Find(AgentId id) : author(id) {}
    bool enters(const Record& inside) override {
      if (!found && signature_of(inside).signer == author) found = &inside;
      return false;
    }
    const AgentId author;
    const Record* found = nullptr;
  } find(self);
  static_cast<void>(message.type->edit(message, find));
  return find.found;
}

/// Returns the message as `editor` changes it, with the author's statement signed again. Requires that the editor
/// always makes the same changes to the same fields.
template <class Editor>
RecordPtr restated(AgentId self, Crypto& crypto, const Record& message, Editor& editor) {
  const Record* statement = own_statement(message, self);
  if (!statement) return message.type->edit(message, editor);
  if (statement == &message) return crypto.sign_again(*message.type->edit(message, editor));

  const RecordPtr changed = crypto.sign_again(*statement->type->edit(*statement, editor));
  editor.statement = statement;
  editor.made = signature_of(*changed);
  return message.type->edit(message, editor);
}

}  // namespace conclave
