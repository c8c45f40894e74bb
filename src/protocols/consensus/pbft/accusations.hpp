// Who lies, and what proves it.
//
//   what is seen                                               offence                    a third party can verify it
//   two proposals, prepares, commits, checkpoints, VIEW-
//     CHANGEs or NEW-VIEWs of one place that differ             equivocation               yes, from the two
//   a prepare and a commit, or a proposal and a commit,
//     of one slot and view that differ                          inconsistent attestation   yes, from the two
//   a proposal by one who does not lead its view                bad view                   yes, from it
//   a proposal for slot 0                                       bad sequence               yes, from it
//   a request in a proposal that its client has not signed      invalid proposal           yes, from both
//   a request in a proposal that the data context refuses       invalid proposal           only with the same context
//   a batch that is not the proposed one                        invalid proposal           no: who put them together?
//   a VIEW-CHANGE or NEW-VIEW whose proofs prove nothing        invalid certificate        yes, from it
//   a short NEW-VIEW that its view changes do not justify       invalid certificate        yes, from it and them
//   a state or checkpoint without a proof                       invalid certificate        no
//   another replica's statement, sent as one's own              replay                     no
//   a signature that does not fit                               invalid signature          no
//
// Commits with MACs convince nobody but their receiver.
//
// Where a third party cannot verify, the accuser knows from the network who has sent it. Nobody honest is accused: the
// network can lose, double, delay and reorder messages, and an honest replica keeps its promises over restarts. That is
// also why an old message of one's own, sent again, is no offence (the network doubles messages too), and why a vote
// for another digest than the accepted one is none (its voter may have believed the same liar).
#pragma once

#include <memory>

#include "protocols/consensus/pbft/replica.hpp"

namespace conclave {

/// True if the sender has signed the statement; accuses it otherwise.
template <class Kind>
bool Pbft::authentic(const View& view, AgentId from, const Kind& statement, const RecordPtr& body, Outbox& out) {
  if (view.crypto.verify(statement, from)) return true;
  const AgentId signer = statement.signature.signer;
  const bool replayed = signer != from && view.crypto.verify(statement, signer);
  accuse_sender(replayed ? Offence::replay : Offence::invalid_signature, from, statement.pledge(), body, out);
  return false;
}

/// Accuses the signer of two statements that contradict each other.
template <class First, class Second>
void Pbft::accuse_of_two(AgentId accused, const std::shared_ptr<const First>& first,
                         const std::shared_ptr<const Second>& second, Outbox& out) {
  constexpr bool same_kind = std::is_same_v<First, Second>;
  constexpr bool with_commit = std::is_same_v<First, PbftCommit> || std::is_same_v<Second, PbftCommit>;
  accuse(same_kind ? Offence::equivocation : Offence::inconsistent_attestation, accused, first->pledge(),
         {first, second}, !(with_commit && macs_), out);
}

/// Holds a vote, whose signature is good, against what its voter has said of the slot before.
template <class Vote>
void Pbft::compare(AgentId voter, const Vote& vote, const RecordPtr& body, const PbftSlot& slot, Outbox& out) {
  const std::uint32_t rank = group_.replicas.rank(voter);
  const auto contradicts = [&](const auto& before) {
    accuse_of_two(voter, before, std::static_pointer_cast<const Vote>(body), out);
  };
  if (slot.prepares.contradict(rank, vote.digest)) contradicts(slot.prepares.of(rank));
  if (slot.commits.contradict(rank, vote.digest)) contradicts(slot.commits.of(rank));
  if (voter == primary() && slot.proposal && slot.proposal->digest != vote.digest) contradicts(slot.proposal);
}

}  // namespace conclave
