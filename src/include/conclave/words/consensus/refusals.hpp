// The answer of a replica to a request that its context rejects, and the client's events about proposals and refusals.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/digest.hpp"
#include "core/record.hpp"
#include "core/signature.hpp"

namespace conclave {

/// The digest binds the refusal to the bytes that the replica has judged, so the refusal of an altered copy does not
/// count.
struct ConsensusRefusal : RecordOf<ConsensusRefusal> {
  static constexpr std::string_view kName = "consensus_refusal";
  /// The number of the request on the wire, which includes its session.
  std::uint64_t number = 0;
  Digest request_digest;
  std::string reason;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("number", self.number);
    field("request_digest", self.request_digest);
    field("reason", self.reason);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::reply}; }
};

/// The request that the client issues next, in the same step, carries this proposal.
struct ProposalAttached : RecordOf<ProposalAttached> {
  static constexpr std::string_view kName = "proposal_attached";
  std::uint64_t request = 0;
  std::string proposal;
  std::uint32_t operation_bytes = 0;
  static void fields(auto& self, auto& field) {
    field("request", self.request);
    field("proposal", self.proposal);
    field("operation_bytes", self.operation_bytes);
  }
};

/// A client has ended its request, because enough replicas have refused it for this reason.
struct RefusalAccepted : RecordOf<RefusalAccepted> {
  static constexpr std::string_view kName = "refusal_accepted";
  static constexpr bool kDecision = true;
  std::uint64_t request = 0;
  Digest request_digest;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("request", self.request);
    field("request_digest", self.request_digest);
    field("reason", self.reason);
  }
};

}  // namespace conclave
