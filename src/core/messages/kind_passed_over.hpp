// The event by which a warning learns that a rule of `messages` cannot apply to a kind.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// A rule without `kinds` has not selected a message, because its kind lacks a field that the rule reads. No later rule
/// has selected it either. A sender emits the event once for each rule and kind.
struct KindPassedOver : RecordOf<KindPassedOver> {
  static constexpr std::string_view kName = "kind_passed_over";
  std::uint32_t rule = 0;  ///< the rule's position in `messages`
  std::string message;     ///< the name of the message's kind
  std::string key;         ///< the key of the rule that names the field
  RecordPtr lacking{};     ///< the message itself; not encoded
  static void fields(auto& self, auto& field) {
    field("rule", self.rule);
    field("message", self.message);
    field("key", self.key);
  }
};

}  // namespace conclave
