// The option `proposals` of a client.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/params.hpp"
#include "words/consensus/named_proposal.hpp"

namespace conclave {

inline constexpr std::string_view kProposalsOption = "proposals";
inline constexpr std::string_view kAcceptRefusalsOption = "accept_refusals";

/// Interprets a value. A quoted number without a unit, such as the version "1.10", is a text.
ProposalFact proposal_fact(std::string name, std::string_view text, bool quoted = false);

/// An immutable list, whose copies share their content.
class ProposalList {
 public:
  bool empty() const { return all().empty(); }
  std::span<const NamedProposal> all() const;
  /// The proposal of the request with this number from 1. The list repeats. Requires that it is not empty.
  const NamedProposal& of_request(std::uint64_t number) const;
  /// Returns null if no proposal has this digest.
  const NamedProposal* find(const Digest& digest) const;

 private:
  friend struct ParamType<ProposalList>;
  struct Content;
  std::shared_ptr<const Content> content_;
};

template <>
struct ParamType<ProposalList> {
  static std::string name();
  static std::string schema();
  static std::optional<ProposalList> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const ProposalList& list);
};

template <>
struct SectionOf<ProposalList> {
  static const ParamTable* table();
};

}  // namespace conclave
