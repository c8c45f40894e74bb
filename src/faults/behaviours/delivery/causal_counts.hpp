// Changing what a message of the layer `causal` says about who has sent how many messages to whom.
#pragma once

#include <string_view>

#include "core/record.hpp"
#include "words/delivery/ordering_facts.hpp"

namespace conclave {

/// Adds to the counts of messages that reach some agent, or to all others.
struct CausalCountsEditor : FieldEditor {
  AgentId about = kNobody;     ///< messages to this agent, alone or among others; nobody: to anyone
  AgentId not_from = kNobody;  ///< but not from this one
  bool others = false;         ///< messages that do not reach `about` instead
  std::uint64_t by = 0;
  std::uint64_t changes = 0;

  void agent(std::string_view name, AgentId& value) override {
    if (name == "to") to_ = value;
    if (name == "from") from_ = value;
  }
  void number(std::string_view name, std::uint64_t& value) override {
    if (name == "receivers") receivers_ = static_cast<std::uint32_t>(value);
    const bool reaches = about == kNobody || AgentRange{to_, receivers_}.contains(about);
    if (name != "count" || to_ == kNobody || reaches == others || from_ == not_from) return;
    value += by;
    changes++;
  }
  bool enters(const Record& inside) override { return ordering_facts(inside).has_causal_counts; }

 private:
  AgentId to_ = kNobody;
  std::uint32_t receivers_ = 0;
  AgentId from_ = kNobody;
};

}  // namespace conclave
