// The messages of Tendermint. Proposals and votes are signed, so that anyone may pass them on.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/choices.hpp"
#include "core/containers/memo.hpp"
#include "core/digest.hpp"
#include "core/hash.hpp"
#include "core/optional_part.hpp"
#include "core/quorum_proof.hpp"
#include "core/record.hpp"
#include "core/signature.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/vote_book.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/evidence.hpp"

namespace conclave {

struct TendermintVote;

/// What a height decides: the requests of one block.
struct TendermintValue : RecordOf<TendermintValue> {
  static constexpr std::string_view kName = "tendermint_value";
  std::uint64_t height = 0;
  BatchPtr batch;
  std::optional<std::uint32_t> stage{};  ///< to which the members change; see reconfiguration.cpp
  static void fields(auto& self, auto& field) {
    field("height", self.height);
    field("batch", self.batch);
    optional_part(field, "stage", self.stage);
  }
  /// True if it has requests or a stage, and all requests are there.
  bool complete() const { return batch && batch->complete() && (stage || !batch->requests.empty()); }
  /// The paper's id(v). Requires that the requests are there.
  Digest digest() const {
    Encoding content;
    codec::Encoder encoder(content, false);
    encoder.put(height);
    encoder.put(batch->digest());
    if (stage) encoder.put(*stage);
    return Digest::of(content.bytes);
  }
};
using TendermintValuePtr = std::shared_ptr<const TendermintValue>;

/// <PROPOSAL, h, round, v, validRound>; without a valid round it is the paper's -1.
struct TendermintProposal : RecordOf<TendermintProposal> {
  static constexpr std::string_view kName = "tendermint_proposal";
  std::uint64_t height = 0;
  std::uint32_t round = 0;
  std::optional<std::uint32_t> valid_round;
  TendermintValuePtr value;
  Signature signature;
  BookOf<TendermintVote> prevotes, precommits;  ///< where the votes for it are written down
  static void fields(auto& self, auto& field) {
    field("height", self.height);
    field("round", self.round);
    field("valid_round", self.valid_round);
    field("value", self.value);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::proposal, "propose", round, height}; }
  /// What can be told from the proposal alone.
  bool well_formed() const {
    return value && value->complete() && value->height == height && (!valid_round || *valid_round < round);
  }
  Pledge pledge() const { return {"tendermint proposal", round, height, well_formed() ? value->digest() : Digest{}}; }
  bool forbidden(AgentId signer, Court& court) const;
};
using TendermintProposalPtr = std::shared_ptr<const TendermintProposal>;

enum class TendermintPhase : std::uint8_t { prevote, precommit };
template <>
struct Choices<TendermintPhase> {
  static constexpr std::pair<TendermintPhase, std::string_view> kNames[] = {{TendermintPhase::prevote, "prevote"},
                                                                            {TendermintPhase::precommit, "precommit"}};
};

constexpr std::string_view name(TendermintPhase phase) {
  return phase == TendermintPhase::prevote ? "prevote" : "precommit";
}

/// <PREVOTE, h, round, id(v)> or <PRECOMMIT, h, round, id(v)>; without a value it is a vote for nil.
struct TendermintVote : RecordOf<TendermintVote> {
  static constexpr std::string_view kName = "tendermint_vote";
  TendermintPhase phase{};
  std::uint64_t height = 0;
  std::uint32_t round = 0;
  std::optional<Digest> value;
  Signature signature;
  BookMark<TendermintVote> mark;
  static void fields(auto& self, auto& field) {
    field("phase", self.phase);
    field("height", self.height);
    field("round", self.round);
    field("value", self.value);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::vote, conclave::name(phase), round, height}; }
  Pledge pledge() const { return {conclave::name(phase), round, height, value.value_or(Digest{})}; }
  Voted event() const {
    return {.phase = std::string(conclave::name(phase)),
            .view = round,
            .sequence = height,
            .digest = value.value_or(Digest{})};
  }
};
using TendermintVotePtr = std::shared_ptr<const TendermintVote>;

/// Who has voted for what in a phase of a round, as far as the sender has heard.
struct TendermintHeldVotes {
  TendermintPhase phase{};
  std::optional<Digest> value;
  std::vector<std::uint64_t> voters;  ///< as VoteSet::words()
  static void fields(auto& self, auto& field) {
    field("phase", self.phase);
    field("value", self.value);
    field("voters", self.voters);
  }
};

/// What the sender has heard of one round.
struct TendermintHeld {
  std::uint32_t round = 0;
  std::vector<Digest> values;  ///< whose proposals it has
  std::vector<TendermintHeldVotes> votes;
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("values", self.values);
    field("votes", self.votes);
  }
};

/// Where the sender is stuck and what it has: whoever has more sends it. `request` is what it waits for.
struct TendermintStatus : RecordOf<TendermintStatus> {
  static constexpr std::string_view kName = "tendermint_status";
  std::uint64_t height = 0;
  std::vector<TendermintHeld> held;
  ClientRequestPtr request;
  Memo<Hash128> hash_memo{};
  static void fields(auto& self, auto& field) {
    field("height", self.height);
    field("held", self.held);
    field("request", self.request);
  }
  /// A hash of all fields, which is computed once for all receivers.
  Hash128 content_hash() const {
    return hash_memo.get([this] { return hash128(encode().bytes); });
  }
};

/// The sender has large proposals or decisions that the receiver lacks at this height.
struct TendermintNotice : RecordOf<TendermintNotice> {
  static constexpr std::string_view kName = "tendermint_notice";
  std::uint64_t height = 0;
  static void fields(auto& self, auto& field) { field("height", self.height); }
};

/// As a status, but to one peer, which answers with content of any size.
struct TendermintFetch : RecordOf<TendermintFetch> {
  static constexpr std::string_view kName = "tendermint_fetch";
  std::uint64_t height = 0;
  std::vector<TendermintHeld> held;
  static void fields(auto& self, auto& field) {
    field("height", self.height);
    field("held", self.held);
  }
};

/// Proposals and votes of whomever that the receiver lacks.
struct TendermintGossip : RecordOf<TendermintGossip> {
  static constexpr std::string_view kName = "tendermint_gossip";
  std::vector<TendermintProposalPtr> proposals;
  std::vector<TendermintVotePtr> votes;
  static void fields(auto& self, auto& field) {
    field("proposals", self.proposals);
    field("votes", self.votes);
  }
  const Record* forwarded_at(std::size_t at) const {
    if (at < proposals.size()) return proposals[at].get();
    return at - proposals.size() < votes.size() ? votes[at - proposals.size()].get() : nullptr;
  }
};

/// A decided value, with the proof that a quorum precommitted it in a round.
struct TendermintDecision : RecordOf<TendermintDecision> {
  static constexpr std::string_view kName = "tendermint_decision";
  std::uint32_t round = 0;
  TendermintValuePtr value;
  QuorumProof proof;
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("value", self.value);
    field("proof", self.proof);
  }
  /// The proof consists of the precommits.
  Meaning meaning() const {
    return {MessageRole::vote, "precommit", round, value ? std::optional(value->height) : std::nullopt};
  }
  /// What it binds each of its voters to. Requires the value.
  Pledge pledge() const { return {"precommit", round, value->height, value->digest()}; }
  bool signed_by(AgentId signer, Court& court) const;
};
using TendermintDecisionPtr = std::shared_ptr<const TendermintDecision>;

/// Decisions in the order of their heights, for one who has fallen behind.
struct TendermintDecisions : RecordOf<TendermintDecisions> {
  static constexpr std::string_view kName = "tendermint_decisions";
  std::vector<TendermintDecisionPtr> decisions;
  static void fields(auto& self, auto& field) { field("decisions", self.decisions); }
  const Record* forwarded_at(std::size_t at) const { return at < decisions.size() ? decisions[at].get() : nullptr; }
};

}  // namespace conclave
