// The messages of Simplex. Blocks and votes are signed. A certificate proves that a quorum has cast one vote.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/containers/memo.hpp"
#include "core/crypto.hpp"
#include "core/digest.hpp"
#include "core/quorum_proof.hpp"
#include "core/record.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/vote_book.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/evidence.hpp"
#include "words/consensus/nullification.hpp"

namespace conclave {

/// The genesis block is {0, 0, zero}. Heights have no gaps, but views do.
struct SimplexBlockName {
  std::uint64_t view = 0;
  std::uint64_t height = 0;
  Digest digest;
  auto operator<=>(const SimplexBlockName&) const = default;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("height", self.height);
    field("digest", self.digest);
  }
};

/// A block, which the leader of its view signs.
struct SimplexBlock : RecordOf<SimplexBlock> {
  static constexpr std::string_view kName = "simplex_block";
  std::uint64_t view = 0;
  std::uint64_t parent_view = 0;
  std::uint64_t height = 0;
  Digest parent_digest;
  BatchPtr batch;
  Signature signature;
  /// The two memos cache what follows from the fields, and are not encoded.
  Memo<Digest> digest_memo{};
  Memo<RecordPtr> decided_memo{};
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("parent_view", self.parent_view);
    field("height", self.height);
    field("parent_digest", self.parent_digest);
    field("batch", self.batch);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::proposal, "propose", view, height}; }
  /// The checks that need only the block. name() and parent() require them.
  bool well_formed() const { return batch && batch->complete() && parent_view < view && height > 0; }
  SimplexBlockName parent() const { return {parent_view, height - 1, parent_digest}; }
  SimplexBlockName name() const {
    return {view, height, digest_memo.get([this] {
              Encoding header;
              codec::Encoder encoder(header, false);
              for (const std::uint64_t number : {view, parent_view, height}) encoder.put(number);
              encoder.put(parent_digest);
              encoder.put(batch->digest());
              return Digest::of(header.bytes);
            })};
  }
  /// The event of the block's decision, which all replicas share.
  RecordPtr decided() const {
    return decided_memo.get(
        [this]() -> RecordPtr { return share(Decided{.view = view, .sequence = height, .digest = name().digest}); });
  }
  Pledge pledge() const { return {"simplex block", view, view, well_formed() ? name().digest : Digest{}}; }
  bool forbidden(AgentId signer, Court& court) const;
};
using SimplexBlockPtr = std::shared_ptr<const SimplexBlock>;

enum class SimplexPhase : std::uint8_t { notarize, finalize, nullify };

struct SimplexPhaseNames {
  std::string_view phase, vote, certificate;
};
constexpr SimplexPhaseNames names_of(SimplexPhase phase) {
  constexpr std::array<SimplexPhaseNames, 3> kNames{{{kNotarizePhase, "simplex_notarize", "simplex_notarization"},
                                                     {kFinalizePhase, "simplex_finalize", "simplex_finalization"},
                                                     {kNullifyPhase, "simplex_nullify", "simplex_nullification"}}};
  return kNames[static_cast<std::size_t>(phase)];
}

/// notarize(v, b), finalize(v, b) or nullify(v). The last names no block, so its height and digest are zero.
template <SimplexPhase Phase>
struct SimplexVote : RecordOf<SimplexVote<Phase>> {
  static constexpr std::string_view kName = names_of(Phase).vote;
  SimplexBlockName block;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.block.view);
    if constexpr (Phase != SimplexPhase::nullify) {
      field("height", self.block.height);
      field("digest", self.block.digest);
    }
    field("signature", self.signature);
  }
  Meaning meaning() const {
    if (Phase == SimplexPhase::nullify) return {MessageRole::view_change, kNullifyPhase, block.view};
    return {MessageRole::vote, names_of(Phase).phase, block.view, block.height};
  }
  /// finalize(v) and nullify(v) share a domain, so that they contradict each other.
  Pledge pledge() const {
    const std::string_view domain =
        Phase == SimplexPhase::notarize ? "simplex notarize" : "simplex finalize or nullify";
    return {domain, block.view, block.view, Phase == SimplexPhase::nullify ? Digest{} : content()};
  }
  Voted event() const {
    return {.phase = std::string(names_of(Phase).phase),
            .view = block.view,
            .sequence = block.height,
            .digest = block.digest};
  }

 private:
  /// The digest of the vote's content. It is never zero, and differs between heights.
  Digest content() const {
    return Digest::of(std::to_string(block.height) + std::string(block.digest.bytes.begin(), block.digest.bytes.end()));
  }
};
template <SimplexPhase Phase>
using SimplexVotePtr = std::shared_ptr<const SimplexVote<Phase>>;
using SimplexNotarize = SimplexVote<SimplexPhase::notarize>;
using SimplexFinalize = SimplexVote<SimplexPhase::finalize>;
using SimplexNullify = SimplexVote<SimplexPhase::nullify>;

/// A notarization, a finalization or a nullification.
template <SimplexPhase Phase>
struct SimplexCertificate : RecordOf<SimplexCertificate<Phase>> {
  static constexpr std::string_view kName = names_of(Phase).certificate;
  SimplexBlockName block;
  QuorumProof proof;
  static void fields(auto& self, auto& field) {
    field("view", self.block.view);
    if constexpr (Phase != SimplexPhase::nullify) {
      field("height", self.block.height);
      field("digest", self.block.digest);
    }
    field("proof", self.proof);
  }
  /// A certificate carries votes, so the faults that select them select it too.
  Meaning meaning() const { return statement().meaning(); }
  SimplexVote<Phase> statement() const { return {.block = block}; }
  Pledge pledge() const { return statement().pledge(); }
  /// True if all the voters that it names have signed. They need not be a quorum.
  bool authentic(Crypto& crypto, AgentRange group) const { return crypto.verify(*this, statement(), group, proof); }
  bool names_voter(std::uint32_t rank) const {
    return rank / 64 < proof.voters.size() && (proof.voters[rank / 64] >> (rank % 64) & 1);
  }
  bool signed_by(AgentId signer, Court& court) const {
    const AgentRange group = court.roster().group_of(signer).agents;
    return names_voter(group.rank(signer)) && authentic(court.crypto(), group);
  }
  Certified event(AgentRange group) const {
    return {.phase = std::string(names_of(Phase).phase),
            .view = block.view,
            .sequence = block.height,
            .digest = block.digest,
            .group_first = group.first,
            .voters = proof.voters};
  }
};
template <SimplexPhase Phase>
using SimplexCertificatePtr = std::shared_ptr<const SimplexCertificate<Phase>>;
using SimplexNotarization = SimplexCertificate<SimplexPhase::notarize>;
using SimplexFinalization = SimplexCertificate<SimplexPhase::finalize>;
using SimplexNullification = SimplexCertificate<SimplexPhase::nullify>;

/// The pointer to a record whose kind dispatch() has found.
template <class Kind>
std::shared_ptr<const Kind> shared_as(const RecordPtr& record, const Kind& kind) {
  return {record, &kind};
}

/// A block with the certificate of its parent and, if it skips views, the nullification of the last of them.
struct SimplexProposal : RecordOf<SimplexProposal> {
  static constexpr std::string_view kName = "simplex_proposal";
  SimplexBlockPtr block;
  std::vector<RecordPtr> certificates;
  /// The books and the tallies serve vote batching (batching.cpp), and are not encoded.
  BookOf<SimplexNotarize> notarizes;
  BookOf<SimplexFinalize> finalizes;
  Memo<std::uint32_t> notarization_tally{}, finalization_tally{};
  static void fields(auto& self, auto& field) {
    field("block", self.block);
    field("certificates", self.certificates);
  }
  Meaning meaning() const { return block ? block->meaning() : Meaning{MessageRole::proposal}; }
};
using SimplexProposalPtr = std::shared_ptr<const SimplexProposal>;

/// The sender makes no progress, and asks for the messages that it lacks.
struct SimplexStatus : RecordOf<SimplexStatus> {
  static constexpr std::string_view kName = "simplex_status";
  std::uint64_t view = 0;
  std::uint64_t finalized_view = 0;
  /// The highest earlier view whose certificate the sender needs, or 0.
  std::uint64_t missing_view = 0;
  bool has_proposal = false;
  /// The sender's highest finalization, and the certificate that began its view.
  std::vector<RecordPtr> certificates;
  /// A request that the sender waits for, or null.
  ClientRequestPtr request;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("finalized_view", self.finalized_view);
    field("missing_view", self.missing_view);
    field("has_proposal", self.has_proposal);
    field("certificates", self.certificates);
    field("request", self.request);
  }
  Meaning meaning() const { return {MessageRole::none, {}, view}; }
  const Record* forwarded_at(std::size_t at) const {
    return at < certificates.size() ? certificates[at].get() : nullptr;
  }
};

/// The answer to a status.
struct SimplexCertificates : RecordOf<SimplexCertificates> {
  static constexpr std::string_view kName = "simplex_certificates";
  /// The sender's current view.
  std::uint64_t view = 0;
  std::vector<RecordPtr> certificates;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("certificates", self.certificates);
  }
  Meaning meaning() const { return {MessageRole::new_view, {}, view}; }
  const Record* forwarded_at(std::size_t at) const {
    return at < certificates.size() ? certificates[at].get() : nullptr;
  }
};

/// The sender lacks a finalized block, and its ancestors above a height.
struct SimplexFetch : RecordOf<SimplexFetch> {
  static constexpr std::string_view kName = "simplex_fetch";
  SimplexBlockName block;
  std::uint64_t above = 0;
  static void fields(auto& self, auto& field) {
    field("block", self.block);
    field("above", self.above);
  }
};

/// The answer to a fetch: the block and then its ancestors, as many as fit. Empty if the sender cannot help.
struct SimplexBlocks : RecordOf<SimplexBlocks> {
  static constexpr std::string_view kName = "simplex_blocks";
  std::vector<SimplexBlockPtr> blocks;
  static void fields(auto& self, auto& field) { field("blocks", self.blocks); }
  const Record* forwarded_at(std::size_t at) const { return at < blocks.size() ? blocks[at].get() : nullptr; }
};

}  // namespace conclave
