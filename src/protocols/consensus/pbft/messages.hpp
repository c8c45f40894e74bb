// The messages of PBFT, sections 4.2 to 4.4 of the paper. What is signed is signed by its sender over all its fields.
// The paper's C and P, sets of signed messages that all say the same, travel as what is said once and a QuorumProof.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "core/containers/memo.hpp"
#include "core/digest.hpp"
#include "core/quorum_proof.hpp"
#include "core/record.hpp"
#include "core/signature.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/service.hpp"
#include "protocols/consensus/vote_book.hpp"
#include "words/consensus/evidence.hpp"

namespace conclave {

struct PbftPrepare;
struct PbftCommit;

// The normal case.

/// <PRE-PREPARE, v, n, d>, what the primary signs: it proposes the batch with digest d for sequence number n.
struct PbftProposal : RecordOf<PbftProposal> {
  static constexpr std::string_view kName = "proposal";
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  Digest digest;
  Signature signature;
  BookOf<PbftPrepare> prepares;  ///< where the votes for it are written down
  BookOf<PbftCommit> commits;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("sequence", self.sequence);
    field("digest", self.digest);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::proposal, "pre-prepare", view, sequence}; }
  Pledge pledge() const { return {"pbft slot", view, sequence, digest}; }
  bool forbidden(AgentId signer, Court& court) const;
};
using PbftProposalPtr = std::shared_ptr<const PbftProposal>;

/// <<PRE-PREPARE, v, n, d>, m>: a proposal and the batch that it names. Anyone may pass it on.
struct PbftPrePrepare : RecordOf<PbftPrePrepare> {
  static constexpr std::string_view kName = "pre_prepare";
  PbftProposalPtr proposal;
  BatchPtr batch;
  static void fields(auto& self, auto& field) {
    field("proposal", self.proposal);
    field("batch", self.batch);
  }
  Meaning meaning() const { return proposal ? proposal->meaning() : Meaning{MessageRole::proposal}; }
  Pledge pledge() const { return proposal->pledge(); }
  bool signed_by(AgentId signer, Court& court) const;
  bool forbidden(AgentId signer, Court& court) const;
};

/// <PREPARE, v, n, d, i>: a backup has accepted the proposal.
struct PbftPrepare : RecordOf<PbftPrepare> {
  static constexpr std::string_view kName = "prepare";
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  Digest digest;
  Signature signature;
  BookMark<PbftPrepare> mark;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("sequence", self.sequence);
    field("digest", self.digest);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::vote, "prepare", view, sequence}; }
  Pledge pledge() const { return {"pbft slot", view, sequence, digest}; }
};

/// <COMMIT, v, n, d, i>: a replica is prepared.
struct PbftCommit : RecordOf<PbftCommit> {
  static constexpr std::string_view kName = "commit";
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  Digest digest;
  Signature signature;
  BookMark<PbftCommit> mark;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("sequence", self.sequence);
    field("digest", self.digest);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::vote, "commit", view, sequence}; }
  Pledge pledge() const { return {"pbft slot", view, sequence, digest}; }
};

/// A commit with an authenticator instead of a signature: a MAC for each replica. Who receives it knows who has sent
/// it, and cannot show that to anyone. No certificate holds commits, so nobody needs to.
struct PbftMacCommit : RecordOf<PbftMacCommit> {
  static constexpr std::string_view kName = "mac_commit";
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  Digest digest;
  Filler macs;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("sequence", self.sequence);
    field("digest", self.digest);
    field("macs", self.macs);
  }
  Meaning meaning() const { return {MessageRole::vote, "commit", view, sequence}; }
};

/// The batch of a slot, for a replica that has seen votes for it and not the batch.
struct PbftContent : RecordOf<PbftContent> {
  static constexpr std::string_view kName = "content";
  std::uint64_t sequence = 0;
  BatchPtr batch;
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("batch", self.batch);
  }
};

// Checkpoints.

/// <CHECKPOINT, n, d, i>: after slot n, the digest of the replica's state is d.
struct PbftCheckpoint : RecordOf<PbftCheckpoint> {
  static constexpr std::string_view kName = "checkpoint";
  std::uint64_t sequence = 0;
  Digest digest;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("digest", self.digest);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::none, "checkpoint", {}, sequence}; }
  Pledge pledge() const { return {"pbft checkpoint", 0, sequence, digest}; }
};

/// A stable checkpoint and its proof: a quorum has signed it. The paper's C.
struct PbftStable : RecordOf<PbftStable> {
  static constexpr std::string_view kName = "stable_checkpoint";
  std::uint64_t sequence = 0;
  Digest digest;
  QuorumProof proof;
  static void fields(auto& self, auto& field) {
    field("sequence", self.sequence);
    field("digest", self.digest);
    field("proof", self.proof);
  }
};
using PbftStablePtr = std::shared_ptr<const PbftStable>;

/// The sender wants the state of the receiver's stable checkpoint, if that is beyond what it has executed.
struct PbftFetch : RecordOf<PbftFetch> {
  static constexpr std::string_view kName = "fetch";
  std::uint64_t executed = 0;
  static void fields(auto& self, auto& field) { field("executed", self.executed); }
};

/// The state of a stable checkpoint.
struct PbftState : RecordOf<PbftState> {
  static constexpr std::string_view kName = "state";
  PbftStablePtr stable;
  ServiceStatePtr state;
  Filler content;  ///< what the service would have to send besides
  static void fields(auto& self, auto& field) {
    field("stable", self.stable);
    field("state", self.state);
    field("content", self.content);
  }
};

// View changes.

/// The digest and the size of a record that can be megabytes long, computed once for all its receivers.
class PbftEncodingMemo {
 public:
  struct Summary {
    Digest digest;
    std::uint64_t bytes = 0;
  };
  /// Requires that `record` holds this memo.
  Summary of(const Record& record) const {
    return memo_.get([&record] {
      const Encoding encoding = record.encode();
      return Summary{Digest::of(encoding.bytes), encoding.wire_bytes()};
    });
  }

 private:
  Memo<Summary> memo_;
};

/// A certificate that a slot was prepared: the primary's proposal and 2f prepares of backups. A member of the paper's
/// P.
struct PbftPrepared : RecordOf<PbftPrepared> {
  static constexpr std::string_view kName = "prepared";
  PbftProposalPtr proposal;
  QuorumProof prepares;
  static void fields(auto& self, auto& field) {
    field("proposal", self.proposal);
    field("prepares", self.prepares);
  }
  /// What it binds each of its voters to. Requires the proposal.
  Pledge pledge() const { return proposal->pledge(); }
  bool signed_by(AgentId signer, Court& court) const;
};
using PbftPreparedPtr = std::shared_ptr<const PbftPrepared>;

/// <VIEW-CHANGE, v, n, C, P, i>: the sender has given up on all views before v. `stable` is null for the state at the
/// start; `prepared` is in the order of sequence numbers.
struct PbftViewChange : RecordOf<PbftViewChange> {
  static constexpr std::string_view kName = "view_change";
  std::uint64_t view = 0;
  PbftStablePtr stable;
  std::vector<PbftPreparedPtr> prepared;
  Signature signature;
  PbftEncodingMemo encoding{};
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("stable", self.stable);
    field("prepared", self.prepared);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::view_change, "view-change", view}; }
  std::uint64_t stable_sequence() const { return stable ? stable->sequence : 0; }
  Digest digest() const { return encoding.of(*this).digest; }
  std::uint64_t bytes() const { return encoding.of(*this).bytes; }
  Pledge pledge() const { return {"pbft view change", view, 0, digest()}; }
  bool forbidden(AgentId signer, Court& court) const;
  bool denies(const Record& earlier) const;
};
using PbftViewChangePtr = std::shared_ptr<const PbftViewChange>;

/// <NEW-VIEW, v, V, O>: the primary of view v has a quorum that wants it, V, and proposes again what may have been
/// decided before, O. Anyone may pass it on.
struct PbftNewView : RecordOf<PbftNewView> {
  static constexpr std::string_view kName = "new_view";
  std::uint64_t view = 0;
  std::vector<PbftViewChangePtr> view_changes;
  std::vector<PbftProposalPtr> proposals;
  Signature signature;
  PbftEncodingMemo encoding{};
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("view_changes", self.view_changes);
    field("proposals", self.proposals);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::new_view, "new-view", view}; }
  std::uint64_t bytes() const { return encoding.of(*this).bytes; }
  Pledge pledge() const { return {"pbft new view", view, 0, encoding.of(*this).digest}; }
  bool forbidden(AgentId signer, Court& court) const;
};
using PbftNewViewPtr = std::shared_ptr<const PbftNewView>;

/// Identifies one VIEW-CHANGE.
struct PbftViewChangeName {
  AgentId signer = kNobody;
  Digest digest;
  static void fields(auto& self, auto& field) {
    field("signer", self.signer);
    field("digest", self.digest);
  }
};

/// A NEW-VIEW that names the members of V instead of carrying them, in ascending order of their signers.
struct PbftShortNewView : RecordOf<PbftShortNewView> {
  static constexpr std::string_view kName = "short_new_view";
  std::uint64_t view = 0;
  std::vector<PbftViewChangeName> view_changes;
  std::vector<PbftProposalPtr> proposals;
  Signature signature;
  PbftEncodingMemo encoding{};
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("view_changes", self.view_changes);
    field("proposals", self.proposals);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::new_view, "new-view", view}; }
  std::uint64_t bytes() const { return encoding.of(*this).bytes; }
  Pledge pledge() const { return {"pbft new view", view, 0, encoding.of(*this).digest}; }
  bool forbidden(AgentId signer, Court& court) const;
};
using PbftShortNewViewPtr = std::shared_ptr<const PbftShortNewView>;

/// The evidence against a short NEW-VIEW, which is never sent. The primary has signed the digests of its view changes,
/// so they bind it as if it had carried them. One invalid view change suffices, but wrong proposals need all of them.
struct PbftNewViewEvidence : RecordOf<PbftNewViewEvidence> {
  static constexpr std::string_view kName = "new_view_evidence";
  PbftShortNewViewPtr news;
  std::vector<PbftViewChangePtr> view_changes;  ///< They are in the order of their names.
  static void fields(auto& self, auto& field) {
    field("news", self.news);
    field("view_changes", self.view_changes);
  }
  /// Requires the NEW-VIEW.
  Pledge pledge() const { return news->pledge(); }
  bool signed_by(AgentId signer, Court& court) const;
  bool forbidden(AgentId signer, Court& court) const;
};

// Recovery.

/// Sent instead of repeating a large VIEW-CHANGE: the sender has one for this view. A replica that lacks it fetches it.
struct PbftViewChangeNotice : RecordOf<PbftViewChangeNotice> {
  static constexpr std::string_view kName = "view_change_notice";
  std::uint64_t view = 0;
  static void fields(auto& self, auto& field) { field("view", self.view); }
};

/// Asks for the named VIEW-CHANGEs, or without names for the receiver's own.
struct PbftViewChangeFetch : RecordOf<PbftViewChangeFetch> {
  static constexpr std::string_view kName = "view_change_fetch";
  std::vector<PbftViewChangeName> names;
  static void fields(auto& self, auto& field) { field("names", self.names); }
};

/// The answer to a fetch by names.
struct PbftViewChanges : RecordOf<PbftViewChanges> {
  static constexpr std::string_view kName = "view_changes";
  std::vector<PbftViewChangePtr> view_changes;
  static void fields(auto& self, auto& field) { field("view_changes", self.view_changes); }
  const Record* forwarded_at(std::size_t at) const {
    return at < view_changes.size() ? view_changes[at].get() : nullptr;
  }
};

/// The digests that the sender has executed in consecutive slots, for a replica that lags or has left its view.
struct PbftDecisions : RecordOf<PbftDecisions> {
  static constexpr std::string_view kName = "decisions";
  std::uint64_t first = 0;  ///< the slot of the first digest
  std::vector<Digest> digests;
  Signature signature;
  /// The commit that each digest replaces, in the sender's view. These are not encoded, and only faults read them.
  std::vector<PbftMacCommit> commits{};
  static void fields(auto& self, auto& field) {
    field("first", self.first);
    field("digests", self.digests);
    field("signature", self.signature);
  }
  const Record* forwarded_at(std::size_t at) const { return at < commits.size() ? &commits[at] : nullptr; }
};

/// Where the sender stands, for it makes no progress: whoever has what it lacks should send it again.
struct PbftStatus : RecordOf<PbftStatus> {
  static constexpr std::string_view kName = "status";
  /// A slot whose digest the sender knows and whose batch it does not.
  struct Missing {
    std::uint64_t sequence = 0;
    Digest digest;
    static void fields(auto& self, auto& field) {
      field("sequence", self.sequence);
      field("digest", self.digest);
    }
  };
  std::uint64_t view = 0;
  bool active = false;  ///< not waiting for the new view
  std::uint64_t stable = 0;
  std::uint64_t executed = 0;
  std::uint64_t highest = 0;  ///< slot of which it has heard
  std::uint64_t attempt = 0;  ///< moves on those who send what everyone has
  std::vector<Missing> missing;
  // Each of these sets has a bit for each slot after `executed`, and refers to `view`.
  std::uint32_t prepared = 0;   ///< The sender has enough prepares for these slots.
  std::uint32_t committed = 0;  ///< The sender has enough commits for these slots.
  std::uint32_t complete = 0;   ///< The sender has decided these slots, and has their batches.
  /// True if the slot is in `slots`, which is one of the sets above.
  bool lists(std::uint32_t slots, std::uint64_t sequence) const {
    return sequence > executed && sequence - executed <= 32 && (slots >> (sequence - executed - 1) & 1U) != 0;
  }
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("active", self.active);
    field("stable", self.stable);
    field("executed", self.executed);
    field("highest", self.highest);
    field("attempt", self.attempt);
    field("missing", self.missing);
    field("prepared", self.prepared);
    field("committed", self.committed);
    field("complete", self.complete);
  }
};

/// The position of a replica that has reconnected. A peer that is further answers with its own.
struct PbftProbe : RecordOf<PbftProbe> {
  static constexpr std::string_view kName = "pbft_probe";
  std::uint64_t view = 0;
  std::uint64_t executed = 0;
  bool is_answer = false;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("executed", self.executed);
    field("is_answer", self.is_answer);
  }
  bool is_ahead_of(const PbftProbe& other) const { return view > other.view || executed > other.executed; }
};

// Catching up.

/// Asks for the digests of the slots after `executed`, and for the checkpoint that moves the sender's window there.
struct PbftDecisionFetch : RecordOf<PbftDecisionFetch> {
  static constexpr std::string_view kName = "decision_fetch";
  std::uint64_t stable = 0;
  std::uint64_t executed = 0;
  static void fields(auto& self, auto& field) {
    field("stable", self.stable);
    field("executed", self.executed);
  }
};

/// Asks one peer for batches.
struct PbftBatchFetch : RecordOf<PbftBatchFetch> {
  static constexpr std::string_view kName = "batch_fetch";
  std::vector<PbftStatus::Missing> missing;
  static void fields(auto& self, auto& field) { field("missing", self.missing); }
};

/// The first of those batches. It is empty if the sender lacks them or is congested.
struct PbftBatches : RecordOf<PbftBatches> {
  static constexpr std::string_view kName = "batches";
  std::vector<std::shared_ptr<const PbftContent>> contents;
  static void fields(auto& self, auto& field) { field("contents", self.contents); }
};

}  // namespace conclave
