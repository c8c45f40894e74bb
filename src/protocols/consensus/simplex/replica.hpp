// A replica of Simplex: its state and its handlers. simplex.cpp explains the protocol and lists the files.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/derivation.hpp"
#include "core/protocol.hpp"
#include "core/stake.hpp"
#include "core/verifying_absorber.hpp"
#include "protocols/consensus/accusations.hpp"
#include "protocols/consensus/announcements.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/persistence.hpp"
#include "protocols/consensus/reconnection_watch.hpp"
#include "protocols/consensus/service.hpp"
#include "protocols/consensus/simplex/block_fetch.hpp"
#include "protocols/consensus/simplex/chain.hpp"
#include "protocols/consensus/simplex/messages.hpp"
#include "protocols/consensus/simplex/options.hpp"
#include "protocols/consensus/simplex/round.hpp"
#include "protocols/consensus/state_transfer.hpp"
#include "protocols/consensus/transport_adaptation.hpp"

namespace conclave {

class Simplex final : public Protocol, public VerifyingAbsorber, public ReconnectionListener {
 public:
  using Options = SimplexOptions;

  Simplex(const Options& options, const Deployment& deployment);
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation);
  void step(const View& view, const Input& input, Outbox& out) override;
  void on_reconnected(const View&, Outbox& out) override { reconnection_.on_reconnected(chain_.root().height, out); }
  std::uint32_t tally_of(const Message& message) const override;
  std::size_t absorb(std::span<const Ballot> run) override;
  std::uint32_t verifications(std::uint32_t tally) const override;

  enum Timer : std::uint32_t {
    kViewTimer,
    kResendTimer,
    kFetchTimer,
    kTransferTimer,
    kParentTimer,
    kReconnectionTimer
  };

 private:
  static constexpr std::uint64_t kVoteBytes = 120;
  /// Proposals and votes for views further ahead are dropped, which bounds what a Byzantine replica can make it keep.
  static constexpr std::uint64_t kViewsAheadMax = 16;
  static constexpr std::size_t kCertificatesPerMessageMax = 64;

  /// The block that a leader extends. It must wait if a later view has no known certificate.
  struct Parent {
    SimplexBlockName block;
    RecordPtr certificate;
    std::uint64_t missing_view = 0;
  };

  /// The numbers under which the votes and certificates for a proposal are batched.
  struct Tallies {
    SimplexBlockName block;
    std::uint32_t notarizes, finalizes, notarizations, finalizations;
    SimplexProposalPtr proposal;
  };

  // options.cpp
  static MessageEstimate certificate_estimate(const Options& options, const Stake& stake);

  // simplex.cpp
  void hear(const View& view, const Message& message, Outbox& out);
  void on_request(const View& view, AgentId from, const ClientRequestPtr& request, Outbox& out);
  void enter(std::uint64_t number, Outbox& out);
  void keep_time(Outbox& out);
  void on_timeout(const View& view, Outbox& out);
  void skip_absent_leader(const View& view, Outbox& out);
  Duration patience() const;
  void note_late_message(SimplexRound& round);
  bool may_skip(std::uint64_t number) const;
  Parent parent_to_extend() const;
  bool needs_empty_block(const SimplexBlockName& parent) const;
  bool waits_for_parent(const SimplexBlockName& parent, const Batch& batch, Outbox& out);
  void propose(const View& view, Outbox& out);
  void on_proposal(const View& view, AgentId from, const SimplexProposalPtr& proposal, Outbox& out);
  std::string fault_of(const View& view, const SimplexBlockPtr& block, Outbox& out);
  void keep_proposal(const View& view, const SimplexProposalPtr& proposal, Outbox& out);
  bool conflicts(const SimplexBlockName& parent) const;
  std::uint64_t missing_view(const SimplexBlock& block) const;
  void notarize(const View& view, Outbox& out);
  void nullify(const View& view, Outbox& out);
  void finalize(const View& view, SimplexRound& round, Outbox& out);
  template <SimplexPhase Phase>
  void cast(const View& view, SimplexVoting<Phase>& voting, const SimplexBlockName& block, Outbox& out);
  bool send_statements(const View& view, Outbox& out);
  bool hear_vote(const View& view, AgentId from, const RecordPtr& record, Outbox& out);
  template <SimplexPhase Phase>
  void on_vote(const View& view, AgentId from, const SimplexVotePtr<Phase>& vote, Outbox& out);
  bool hear_certificate(const View& view, AgentId from, const RecordPtr& record, Outbox& out);
  void hear_certificates(const View& view, AgentId from, const std::vector<RecordPtr>& certificates, Outbox& out);
  template <SimplexPhase Phase>
  void on_certificate(const View& view, const SimplexCertificatePtr<Phase>& certificate, Outbox& out);
  void close_views(const SimplexBlockName& finalized);
  void execute(const View& view, Outbox& out);

  AgentId leader(std::uint64_t number) const { return replicas_[options_.leader(number, stake_)]; }
  const SimplexRound* round_of(std::uint64_t number) const {
    const auto found = rounds_.find(number);
    return found == rounds_.end() ? nullptr : &found->second;
  }
  /// True if votes and certificates of this phase and view can tell the replica nothing new.
  template <SimplexPhase Phase>
  bool is_settled(std::uint64_t number) const {
    const SimplexRound* round = round_of(number);
    return number <= finalized_.view || (round && SimplexRound::voting<Phase>(*round).certificate);
  }

  // batching.cpp
  void open_books(const SimplexProposal& proposal) const;
  void remember_books(const SimplexProposalPtr& proposal);
  void enter_in_book(std::uint32_t rank, const RecordPtr& record) const;
  bool absorb_one(Ballot ballot);
  template <SimplexPhase Phase>
  bool absorb_vote(const SimplexBlockName& block, const BookOf<SimplexVote<Phase>>& book, AgentId from);

  // retransmission.cpp
  void resend(const View& view, Outbox& out);
  std::vector<RecordPtr> open_votes() const;
  std::vector<RecordPtr> latest_certificates(std::uint64_t above_finalized, std::uint64_t above_view) const;
  SimplexStatus status() const;
  void ask_peers(const View& view, SimplexStatus status, bool again, Outbox& out);
  void ask_for_certificates(const View& view, std::uint64_t missing, Outbox& out);
  void on_status(const View& view, AgentId from, const SimplexStatus& status, Outbox& out);
  void resend_proposal(const View& view, AgentId to, Outbox& out);
  void rejoin(const View& view, Outbox& out);
  void on_reconnection_timer(const View& view, Outbox& out);
  AgentId next_peer(const View& view);

  // catch_up.cpp
  void keep_fetching(const View& view, bool at_once, Outbox& out);
  void fetch(const View& view, AgentId from, Outbox& out);
  void on_fetch_timer(const View& view, Outbox& out);
  void on_fetch(const View& view, AgentId from, const SimplexFetch& fetch, Outbox& out) const;
  void on_blocks(const View& view, AgentId from, const SimplexBlocks& answer, Outbox& out);
  void install(const View& view, const StateSnapshot& snapshot, Outbox& out);

  // persistence.cpp
  void compact_log(const View& view, bool transferred, Outbox& out) const;
  void recover(const View& view, Outbox& out);
  void restore(const View& view, const RecordPtr& record, Outbox& out);

  const Options options_;
  const AgentRange replicas_;
  const Stake stake_;
  const std::uint64_t quorum_;
  const std::shared_ptr<const DataContext> context_;
  RetransmitPacing pacing_;
  TransportAdaptation adaptation_;
  ReconnectionWatch reconnection_{TimerKey{.name = kReconnectionTimer}};
  /// The order in which the other replicas are asked, counted from the next rank.
  const PeerRotation rotation_;
  /// The round trip between the two most distant replicas.
  const Duration round_trip_;
  const Duration resend_;

  std::uint64_t view_ = 1;
  /// The highest finalized block that this replica knows of, whether or not it has the block.
  SimplexBlockName finalized_;
  /// The highest finalization that this replica holds. After a snapshot it can be older than `finalized_`.
  SimplexCertificatePtr<SimplexPhase::finalize> finalization_;
  /// The messages that this replica has received and sent in each view after that of `finalized_`. All of
  /// these views are kept, because any of their nullifications can be needed.
  std::map<std::uint64_t, SimplexRound> rounds_;
  SimplexChain chain_;
  Service service_;
  /// This replica's proposals and votes of the current step that have not been sent yet.
  std::vector<RecordPtr> statements_;
  /// The effects of the current step's executions.
  Outbox answers_;
  Accusations accusations_;

  // Timers.
  /// The view for which the timers run, or 0 while no request waits.
  std::uint64_t timed_view_ = 0;
  /// The number of times that `backoff` multiplies the timeout.
  std::uint64_t backoffs_ = 0;
  /// The expiries of the resend timer since it was started for the current view.
  std::uint64_t resends_ = 0;
  /// The view for which the parent timer was last set.
  std::uint64_t parent_awaited_in_ = 0;
  bool parent_overdue_ = false;
  AbsentLeaders absent_;

  // Retransmission and catching up.
  std::uint64_t peers_asked_ = 0;
  /// The view whose certificate this replica has last asked for during the current view, or 0.
  std::uint64_t asked_for_view_ = 0;
  /// A status that arrives before this time may have been sent before this replica's proposal arrived.
  Time proposal_in_flight_until_{};
  Time proposed_at_{};
  /// The time at which this replica last sent or repeated its votes.
  Time stated_at_{};
  RecentAnswers recent_answers_;
  RequestRelay relay_;
  SimplexBlockFetch block_fetch_;
  StateTransfer transfer_;

  /// The tallies of the latest proposals, the newest first.
  std::vector<Tallies> batched_;
  UnsyncedVotes unsynced_;
};

}  // namespace conclave
