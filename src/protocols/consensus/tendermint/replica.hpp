// A replica of Tendermint: its state, and the handlers that the chapters define. See tendermint.cpp for the map.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/derivation.hpp"
#include "core/protocol.hpp"
#include "core/verifying_absorber.hpp"
#include "protocols/consensus/accusations.hpp"
#include "protocols/consensus/announcements.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/persistence.hpp"
#include "protocols/consensus/service.hpp"
#include "protocols/consensus/state_transfer.hpp"
#include "protocols/consensus/tendermint/detail/lock.hpp"
#include "protocols/consensus/tendermint/detail/round_changes.hpp"
#include "protocols/consensus/tendermint/detail/round_state.hpp"
#include "protocols/consensus/tendermint/messages.hpp"
#include "protocols/consensus/tendermint/options.hpp"
#include "protocols/consensus/tendermint/persistence.hpp"
#include "protocols/consensus/tendermint/round.hpp"
#include "protocols/consensus/tendermint/validators.hpp"
#include "protocols/consensus/reconnection_watch.hpp"
#include "protocols/consensus/transport_adaptation.hpp"
#include "words/consensus/data_context.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

class Tendermint final : public Protocol, public VerifyingAbsorber, public ReconnectionListener {
 public:
  using Options = TendermintOptions;

  Tendermint(const Options& options, const Deployment& deployment);
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation);
  void step(const View& view, const Input& input, Outbox& out) override;
  void on_reconnected(const View&, Outbox& out) override { reconnection_.on_reconnected(height_ - 1, out); }
  std::uint32_t tally_of(const Message& message) const override;
  std::size_t absorb(std::span<const Ballot> run) override;
  std::uint32_t verifications(std::uint32_t tally) const override { return is_too_late(tally) ? 0 : 1; }

  enum Timer : std::uint32_t { kPropose, kPrevote, kPrecommit, kAsk, kTransfer, kCommitPause, kChange, kReconnection };

 private:
  using Step = TendermintRoundState::Step;

  /// Messages for heights and rounds further ahead than this are not kept: whoever lies may send no more.
  static constexpr std::uint64_t kHeightsAheadMax = 8;
  static constexpr std::uint32_t kRoundsAheadMax = 16;

  // tendermint.cpp
  void hear(const View& view, const Message& message, Outbox& out);
  void on_request(const View& view, AgentId from, const ClientRequestPtr& request, Outbox& out);
  void on_restart(const View& view, Outbox& out);
  bool too_far_ahead(std::uint64_t height, std::uint32_t round) const;
  TendermintRound* place(const View& view, std::uint64_t height, std::uint32_t round, AgentId signer);
  void on_proposal(const View& view, AgentId from, const TendermintProposalPtr& proposal, Outbox& out);
  std::string fault_of(const View& view, const TendermintProposalPtr& proposal, Outbox& out);
  void on_vote(const View& view, AgentId from, const TendermintVotePtr& vote, Outbox& out);
  /// Votes of one number, and where they can simply be counted: null if they cannot.
  struct Count {
    std::uint32_t tally = 0;
    TendermintTally* votes = nullptr;
    TendermintRound* round = nullptr;
    TendermintTally::Ballot* ballot = nullptr;
  };
  Count count_of(std::uint32_t tally);
  bool is_too_late(std::uint32_t tally) const { return tally == too_late_ || tally == late_prevotes_; }
  AgentId proposer(const View& view, std::uint64_t height, std::uint32_t round) const {
    return view.peers[validators_ ? validators_->proposer(height, round) : options_.proposer(height, round, stake_)];
  }
  const Stake& stake_at(std::uint64_t height) const { return validators_ ? validators_->stake(height) : stake_; }
  bool only_follows(const View& view) const { return validators_ && stake_.weight(view.peers.rank(view.self)) == 0; }
  /// True if a height is needed.
  bool has_work() const { return service_.waiting() || wanted_stage(); }
  TendermintRound& current() { return rounds_[round_.number()]; }
  template <class Statement>
  // NOLINTNEXTLINE(performance-unnecessary-value-param): `evidence` is moved
  void accuse(AgentId accused, Offence offence, const Statement& statement, std::vector<RecordPtr> evidence,
              bool transferable, Outbox& out) {
    accusations_.accuse(accused, offence, statement.round, statement.height, std::move(evidence), transferable, out);
  }

  // algorithm.cpp
  void start_round(const View& view, std::uint32_t round, Outbox& out);
  void announce_round(const View& view, Outbox& out) const;
  bool begin_round(const View& view, Outbox& out);
  void propose(const View& view, Outbox& out);
  Duration patience(std::optional<Duration> of_phase) const;
  void vote(const View& view, TendermintPhase phase, std::optional<Digest> value, Outbox& out);
  bool apply_a_rule(const View& view, Outbox& out);
  bool prevote_proposal(const View& view, Outbox& out);
  bool handle_polka(const View& view, Outbox& out);
  bool precommit_nil(const View& view, Outbox& out);
  bool skip_absent_proposer(const View& view, Outbox& out);
  bool wait_for_votes(Outbox& out);
  bool decide_precommitted(const View& view, Outbox& out);
  void decide(const View& view, TendermintPast past, const Digest& digest, Outbox& out);
  void start_height(const View& view, std::uint64_t height, Outbox& out);
  bool skip_ahead(const View& view, Outbox& out);
  std::uint32_t furthest_witnessed() const;
  void on_timer(const View& view, Timer timer, Outbox& out);
  void certify(const View& view, TendermintPhase phase, std::uint32_t round, const TendermintTally::Ballot& ballot,
               Outbox& out) const;
  void refuse(const View& view, const TendermintRound::Proposed& proposed, std::string reason, Outbox& out) const;

  // gossip.cpp
  void keep_asking(Outbox& out);
  void ask(const View& view, Outbox& out);
  RecordPtr status();
  bool lacks_decided_value() const;
  std::uint64_t gossip_bytes() const;
  void on_status(const View& view, AgentId from, const TendermintStatus& status, Outbox& out);
  void answer(const View& view, AgentId to, std::uint64_t height, const std::vector<TendermintHeld>& held, bool fetched,
              Outbox& out);
  void on_notice(const View& view, AgentId from, const TendermintNotice& notice, Outbox& out);
  void send_decisions(const View& view, AgentId to, std::uint64_t height, bool fetched, Outbox& out);
  const TendermintDecisionPtr& proven(const View& view, TendermintPast& past) const;
  void on_decisions(const View& view, AgentId from, const TendermintDecisions& answer, Outbox& out);
  void install(const View& view, const StateSnapshot& snapshot, AgentId from, Outbox& out);

  // persistence.cpp
  void collect_unstored(TendermintStoredStep& step);
  void store_step(const View& view, TendermintStoredStep step, Outbox& out);
  void store_decision(const View& view, const Digest& digest, Outbox& out);
  void recover(const View& view, Outbox& out);
  bool restore_step(const View& view, const TendermintStoredStep& step, Outbox& out);
  bool restore_height(const View& view, const RecordPtr& record, Outbox& out);
  void restore_valid_value();

  // reconfiguration.cpp
  void await_change(const View& view, Outbox& out);
  std::optional<PlanStage> wanted_stage() const;
  bool is_planned(const TendermintValue& value) const;
  void decide_change(const TendermintValue& value, Outbox& out);
  void restore_changes(const StateSnapshot& snapshot);
  void add_change(std::uint64_t height);
  void apply_validators(Outbox& out);

  const AgentRange replicas_;
  const std::uint32_t n_;
  const std::uint32_t f_;
  const std::unique_ptr<TendermintValidators> validators_;  ///< null without a plan of members
  Stake stake_;                                             ///< of the current height, like both thresholds
  std::uint64_t quorum_;                                    ///< a weight: more than two thirds, whatever f is
  std::uint64_t witness_;                                   ///< the weight that includes an honest replica
  const Options options_;
  /// With `execution`, even a pause of 0 is a timer, so that the next block has the requests that arrive meanwhile.
  const bool pauses_;
  const std::shared_ptr<const DataContext> context_;
  RetransmitPacing pacing_;
  TransportAdaptation adaptation_;
  ReconnectionWatch reconnection_{TimerKey{.name = kReconnection}};
  const PeerRotation rotation_;  ///< of the other replicas, counted from the next rank

  // The paper's variables, line 1. Locks and valid values are of the current height.
  std::uint64_t height_ = 1;
  TendermintRoundState round_;
  TendermintLock lock_;
  bool pausing_ = false;  ///< `timeout_commit` has not passed since the last decision

  TendermintRounds rounds_;                          ///< what was heard of this height
  std::map<std::uint64_t, TendermintRounds> later_;  ///< and of some beyond
  std::vector<std::uint32_t> furthest_;              ///< by rank: the furthest round of this height heard of it
  std::uint32_t furthest_of_all_ = 0;
  TendermintRoundChanges round_changes_;
  std::uint32_t too_late_ = 0;       ///< what the last decision's precommits are counted under
  std::uint32_t late_prevotes_ = 0;  ///< the tally of its prevotes
  Service service_;
  AbsentLeaders absent_;

  bool asking_ = false;  ///< the timer kAsk is pending
  bool behind_ = false;  ///< somebody is at a later height
  std::uint64_t next_asked_ = 0;
  std::uint64_t gossip_attempts_ = 0;               ///< times that it has asked at this height
  std::shared_ptr<const TendermintStatus> status_;  ///< the latest one
  Time asked_at_{};
  Time stated_at_{};  ///< when it last sent a proposal or a vote of its own
  RecentAnswers answers_;
  std::deque<TendermintPast> history_;  ///< the last heights
  Accusations accusations_;
  StateTransfer transfer_;
  RequestRelay relay_;
  SourceChoice source_;  ///< of large proposals and decisions

  // With a plan of members.
  PlanStage stage_ = 0;  ///< of the current height
  PlanStage due_stage_ = 0;

  // With a disk.
  TendermintStoredMessages stored_;
  UnsyncedVotes unsynced_;
};

}  // namespace conclave
