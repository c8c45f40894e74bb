// The content of a request that a client offers from its option `proposals`: a name, and facts that a context judges.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/digest.hpp"

namespace conclave {

struct ProposalFact {
  std::string name{};
  /// The value as the scenario writes it. A truth value is `true` or `false`.
  std::string text{};
  /// The value in `unit`, if it is a number or a quantity. A percentage is a share of 1.
  std::optional<double> number{};
  /// It is `s`, `B`, `bps`, `f` or `/s`, and empty for a plain number or a text.
  std::string_view unit{};
};

struct NamedProposal {
  std::string name{};
  /// The facts are in the order of the scenario, and their names are distinct.
  std::vector<ProposalFact> facts{};
  /// The digest of the name and the facts. It is the request's `subject`, so the client's signature covers them.
  Digest digest{};

  /// Returns null if the proposal lacks that fact.
  const ProposalFact* find(std::string_view fact) const {
    for (const ProposalFact& each : facts)
      if (each.name == fact) return &each;
    return nullptr;
  }
};

}  // namespace conclave
