// Finds the rule of `messages` that applies to a message, and reads the fields that this rule names.
//
// As in faults, a rule also selects the content of an `ask` and of its answer.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/messages/message_rule.hpp"
#include "core/messages/record_path.hpp"

namespace conclave {

/// The keys `kinds` and `when` of one rule. They select as those of a fault do, but `when.fields` can name any
/// RecordPath.
class MessageSelector {
 public:
  /// Throws UserError if a kind is not declared any more.
  explicit MessageSelector(const MessageRule& rule);

  bool selects(const Record& message) const;
  /// Reads a field of a selected message. If several of its envelopes have the field, a listed kind goes first, and
  /// otherwise the innermost one.
  std::optional<Value> read(const Record& message, const RecordPath& path) const;
  /// True if the rule lists no kinds, and this message's kind does not have the field.
  bool passes_over(const Record& message, const RecordPath& path) const;

 private:
  bool meets_conditions(const Record& part) const;

  std::vector<const RecordType*> kinds_;  ///< the list is empty if the rule selects all kinds
  std::optional<Moment> when_;
  std::vector<std::pair<RecordPath, std::string>> fields_;  ///< each field of `when` with its wanted value
};

}  // namespace conclave
