// The events that all consensus protocols emit, and that their checkers and their outcome read.
//
// `Proposed` gives the rounds of the outcome. `Voted` and `Certified` serve `certificates` and searches. `Decided`
// serves `agreement`, `integrity`, and the rounds with their latency. `Executed`, which `Service` emits, serves
// `validity`, `integrity`, `total_order` and `belief`. `RequestIssued` and `RequestCompleted`, which the client emits,
// serve `progress` and the latency. `Accused` serves `accountability`. A replica that has read its disk after a restart
// emits `LogRecovered` (recovery.hpp) for `durability`. `ViewEntered`, `PhaseTimedOut`, `ProposalRefused` and
// `Checkpointed` are for readers of the trace.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/choices.hpp"
#include "core/digest.hpp"
#include "core/ids.hpp"
#include "core/optional_part.hpp"
#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// A client has asked the group to execute an operation. Later events identify the request by this digest.
struct RequestIssued : RecordOf<RequestIssued> {
  static constexpr std::string_view kName = "request_issued";
  /// The client's own number for the request, from 1.
  std::uint64_t request = 0;
  Digest digest;
  /// True if the request changes no state, so that it need not be ordered.
  bool read_only = false;
  static void fields(auto& self, auto& field) {
    field("request", self.request);
    field("digest", self.digest);
    field("read_only", self.read_only);
  }
};

/// A leader has proposed a value for a slot.
struct Proposed : RecordOf<Proposed> {
  static constexpr std::string_view kName = "proposed";
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  Digest digest;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("sequence", self.sequence);
    field("digest", self.digest);
  }
};

/// A replica refuses to vote for a proposal, for a reason such as `digest mismatch` or `outside the watermarks`.
struct ProposalRefused : RecordOf<ProposalRefused> {
  static constexpr std::string_view kName = "proposal_refused";
  AgentId proposer = kNobody;
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  Digest digest;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("proposer", self.proposer);
    field("view", self.view);
    field("sequence", self.sequence);
    field("digest", self.digest);
    field("reason", self.reason);
  }
};

/// A replica has voted in a phase of a slot, such as `prepare`, `commit` or `prevote`. A proposal may count as a vote.
struct Voted : RecordOf<Voted> {
  static constexpr std::string_view kName = "voted";
  std::string phase;
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  Digest digest;
  static void fields(auto& self, auto& field) {
    field("phase", self.phase);
    field("view", self.view);
    field("sequence", self.sequence);
    field("digest", self.digest);
  }
};

/// A replica has seen a quorum vote for one digest in a phase.
struct Certified : RecordOf<Certified> {
  static constexpr std::string_view kName = "certified";
  std::string phase;
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  Digest digest;
  /// The first agent of the group that has voted.
  AgentId group_first = kNobody;
  /// The voters in the form of VoteSet::words(): bit r is the agent of rank r in the group.
  std::vector<std::uint64_t> voters;
  static void fields(auto& self, auto& field) {
    field("phase", self.phase);
    field("view", self.view);
    field("sequence", self.sequence);
    field("digest", self.digest);
    field("group_first", self.group_first);
    field("voters", self.voters);
  }
};

/// A replica's timeout for a phase has expired.
struct PhaseTimedOut : RecordOf<PhaseTimedOut> {
  static constexpr std::string_view kName = "phase_timed_out";
  std::string phase;
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  static void fields(auto& self, auto& field) {
    field("phase", self.phase);
    field("view", self.view);
    field("sequence", self.sequence);
  }
};

/// A replica has entered a view, term or round. `leader` is kNobody if there is no leader yet.
struct ViewEntered : RecordOf<ViewEntered> {
  static constexpr std::string_view kName = "view_entered";
  std::uint64_t view = 0;
  AgentId leader = kNobody;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("leader", self.leader);
  }
};

/// A replica's state up to and including `sequence` is stable, so it may discard the log before it.
struct Checkpointed : RecordOf<Checkpointed> {
  static constexpr std::string_view kName = "checkpointed";
  std::uint64_t sequence = 0;
  Digest state;
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("state", self.state);
  }
};

/// Ways to break a consensus protocol.
enum class Offence : std::uint8_t {
  invalid_signature,         ///< a signature that does not verify
  inconsistent_attestation,  ///< a vote for a value that was not proposed
  equivocation,              ///< two different statements where one is allowed
  replay,                    ///< an old statement, sent again where it is no longer valid
  bad_view,                  ///< a statement for an impossible view, or from an agent that does not lead it
  bad_sequence,              ///< a slot outside the permitted range
  invalid_proposal,          ///< a proposal that violates the validity predicate (DataContext)
  invalid_certificate,       ///< a certificate that does not verify
};
template <>
struct Choices<Offence> {
  static constexpr std::pair<Offence, std::string_view> kNames[] = {
      {Offence::invalid_signature, "invalid_signature"},
      {Offence::inconsistent_attestation, "inconsistent_attestation"},
      {Offence::equivocation, "equivocation"},
      {Offence::replay, "replay"},
      {Offence::bad_view, "bad_view"},
      {Offence::bad_sequence, "bad_sequence"},
      {Offence::invalid_proposal, "invalid_proposal"},
      {Offence::invalid_certificate, "invalid_certificate"}};
};

inline constexpr std::string_view kOffenceNames[] = {
    "invalid signature", "inconsistent attestation", "equivocation",       "replay", "bad view",
    "bad sequence",      "invalid proposal",         "invalid certificate"};

/// A replica accuses another of an offence, with the accused's signed statements as evidence. If it is `transferable`,
/// any holder of the public keys can verify the offence from the evidence alone. Otherwise it convinces only the
/// accuser, which knows the sender from the network.
struct Accused : RecordOf<Accused> {
  static constexpr std::string_view kName = "accused";
  AgentId accused = kNobody;
  Offence offence{};
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  bool transferable = false;
  std::vector<RecordPtr> evidence;
  static void fields(auto& self, auto& field) {
    field("accused", self.accused);
    field("offence", self.offence);
    field("view", self.view);
    field("sequence", self.sequence);
    field("transferable", self.transferable);
    field("evidence", self.evidence);
  }
};

/// A replica knows that a slot's value can never change.
struct Decided : RecordOf<Decided> {
  static constexpr std::string_view kName = "decided";
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  Digest digest;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("sequence", self.sequence);
    field("digest", self.digest);
  }
};

/// A replica has applied a request to its state. A slot holds a batch of requests, which are executed in order.
/// `digest` is that of the slot, `request_digest` that of the request, and `result` is the reply to the client. The
/// decision fingerprint uses this event rather than `Decided`, because it follows the order of slots and names no view.
struct Executed : RecordOf<Executed> {
  static constexpr std::string_view kName = "executed";
  static constexpr bool kDecision = true;
  std::uint64_t sequence = 0;
  AgentId client = kNobody;
  std::uint64_t request = 0;
  Digest digest;
  Digest request_digest;
  Digest result;
  /// The request's field of this name, by which `execution` multiplies its time. It is absent for one transaction.
  std::optional<std::uint32_t> transactions{};
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("client", self.client);
    field("request", self.request);
    field("digest", self.digest);
    field("request_digest", self.request_digest);
    field("result", self.result);
    optional_part(field, "transactions", self.transactions);
  }
};

/// A client has accepted the answer to its request.
struct RequestCompleted : RecordOf<RequestCompleted> {
  static constexpr std::string_view kName = "request_completed";
  static constexpr bool kDecision = true;
  std::uint64_t request = 0;
  Digest result;
  static void fields(auto& self, auto& field) {
    field("request", self.request);
    field("result", self.result);
  }
};

/// Set in the number of an unordered read on the wire, so that a late answer is not taken for that of an ordered
/// request. Events carry the number without it.
inline constexpr std::uint64_t kUnorderedReadBit = std::uint64_t{1} << 47;

/// A leader has answered a read from its state after slot `sequence`.
struct ReadServed : RecordOf<ReadServed> {
  static constexpr std::string_view kName = "read_served";
  AgentId client = kNobody;
  std::uint64_t request = 0;
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  /// How the leader knew that it still led: `read_index` or `lease`.
  std::string basis;
  static void fields(auto& self, auto& field) {
    field("client", self.client);
    field("request", self.request);
    field("view", self.view);
    field("sequence", self.sequence);
    field("basis", self.basis);
  }
};

}  // namespace conclave
