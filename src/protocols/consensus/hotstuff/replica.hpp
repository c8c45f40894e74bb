// A replica of chained HotStuff: its state, and the handlers that the chapters define. See hotstuff.cpp for the map.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/derivation.hpp"
#include "core/protocol.hpp"
#include "protocols/consensus/accusations.hpp"
#include "protocols/consensus/announcements.hpp"
#include "protocols/consensus/hotstuff/detail/lock.hpp"
#include "protocols/consensus/hotstuff/detail/own_votes.hpp"
#include "protocols/consensus/hotstuff/messages.hpp"
#include "protocols/consensus/hotstuff/options.hpp"
#include "protocols/consensus/hotstuff/pacemaker.hpp"
#include "protocols/consensus/hotstuff/short_proposal.hpp"
#include "protocols/consensus/hotstuff/tree.hpp"
#include "protocols/consensus/hotstuff/votes.hpp"
#include "protocols/consensus/leaders.hpp"
#include "protocols/consensus/persistence.hpp"
#include "protocols/consensus/service.hpp"
#include "protocols/consensus/state_transfer.hpp"
#include "protocols/consensus/reconnection_watch.hpp"
#include "protocols/consensus/transport_adaptation.hpp"
#include "words/consensus/data_context.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

struct HotStuffStoredState;

class HotStuff final : public Protocol, public ReconnectionListener {
 public:
  using Options = HotStuffOptions;

  HotStuff(const Options& options, const Deployment& deployment);
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation);
  void step(const View& view, const Input& input, Outbox& out) override;
  void on_reconnected(const View&, Outbox& out) override { reconnection_.on_reconnected(tree_.root().height, out); }

  enum Timer : std::uint32_t { kViewTimer, kFetchTimer, kAwaitTimer, kResendTimer, kTransferTimer, kReconnectionTimer };

 private:
  /// A block that is being asked for.
  struct Fetch {
    BlockName wanted;
    AgentId asked;
    std::uint32_t asked_count;
    std::uint64_t received = 0;  ///< height up to which `asked` need not send blocks
  };

  /// This replica's latest proposal, kept for retransmission.
  struct SentProposal {
    RecordPtr message;
    std::uint64_t bytes = 0;
    Time in_flight_until{};  ///< a status that arrives earlier may have been sent before the proposal arrived
    Time sent_at{};
  };

  // hotstuff.cpp
  void hear(const View& view, const Message& message, Outbox& out);
  void on_request(const View& view, AgentId from, const ClientRequestPtr& request, Outbox& out);
  bool leads_with_work(const View& view) const;
  /// The requests in the uncommitted blocks up to this one.
  std::set<RequestName> under_way(const BlockName& tip) const;
  void propose(const View& view, Outbox& out);
  void on_proposal(const View& view, AgentId from, const HotStuffProposal& proposal, Outbox& out);
  void accept(const View& view, const BlockName& name, const HotStuffBlockPtr& block, Outbox& out);
  void add_block(const View& view, const BlockName& name, const HotStuffBlockPtr& block, Outbox& out);
  void send_vote(const View& view, Outbox& out);
  void send_answers(const View& view, Outbox& out);
  bool sound(const View& view, const BlockName& name, const HotStuffBlockPtr& block, Outbox& out);
  void refuse(const View& view, const HotStuffBlock& block, const BlockName& name, std::string reason, Outbox& out);
  void on_vote(const View& view, AgentId from, const std::shared_ptr<const HotStuffVote>& vote, Outbox& out);
  std::uint64_t weight_of(const HotStuffCertificate& certificate) const;
  bool learn(const View& view, const HotStuffCertificatePtr& certificate, AgentId from, Outbox& out);
  void adopt(const View& view, const HotStuffCertificatePtr& certificate, AgentId from, Outbox& out);
  void update(const View& view, const HotStuffCertificate& certificate, AgentId from, Outbox& out);
  void commit(const View& view, const BlockName& name, std::uint64_t known_by, Outbox& out);
  bool is_only_proposal(AgentId from, const BlockName& name, const HotStuffBlockPtr& block, Outbox& out);
  void accuse(AgentId accused, Offence offence, const HotStuffBlock& block, std::vector<RecordPtr> evidence,
              bool transferable, Outbox& out);
  AgentId leader(const View& view, std::uint64_t number) const { return view.peers[pacemaker_.leader(number)]; }

  // views.cpp
  void keep_time(Outbox& out);
  void allow_for_slow_proposal(const View& view, Outbox& out) const;
  void enter(const View& view, std::uint64_t number, const HotStuffTimeoutCertificatePtr& after, Outbox& out);
  void announce_view(const View& view, Outbox& out) const;
  void enter_after(const View& view, AgentId from, const HotStuffTimeoutCertificatePtr& after, Outbox& out);
  AgentId awaited_leader(const View& view) const;
  bool skip_absent_leader(const View& view, Outbox& out);
  void give_up(const View& view, Outbox& out);
  void on_new_view(const View& view, AgentId from, const HotStuffNewView& news, Outbox& out);
  bool is_from_lagging_replica(const View& view, const HotStuffTimeout& timeout) const;
  void count_timeout(const View& view, AgentId from, const std::shared_ptr<const HotStuffTimeout>& timeout,
                     Outbox& out);

  // retransmission.cpp
  void broadcast_proposal(const View& view, const HotStuffBlockPtr& block, Outbox& out);
  bool has_proposal(std::uint64_t number) const;
  void resend(const View& view, Outbox& out);
  void on_status(const View& view, AgentId from, const HotStuffStatus& status, Outbox& out);
  void rejoin(const View& view, Outbox& out) const;
  void on_reconnection_timer(const View& view, Outbox& out);
  void on_rejoin(const View& view, AgentId from, const HotStuffRejoin& rejoin, Outbox& out);

  // recovery.cpp
  void on_short_proposal(const View& view, AgentId from, const std::shared_ptr<const HotStuffShortProposal>& proposal,
                         Outbox& out);
  void complete_awaited(const View& view, Outbox& out);
  void fetch(const View& view, const BlockName& wanted, AgentId from, Outbox& out);
  std::uint64_t height_of_large_blocks() const;
  void ask(Outbox& out);
  void ask_next(const View& view, Outbox& out);
  void on_fetch(const View& view, AgentId from, const HotStuffFetch& fetch, Outbox& out) const;
  void on_blocks(const View& view, AgentId from, const HotStuffBlocks& answer, Outbox& out);
  void on_late_proposal(const View& view, AgentId from, const HotStuffBlockPtr& block, Outbox& out);
  void end_fetch(const View& view, AgentId from, Outbox& out);
  void keep_orphan(const HotStuffBlockPtr& block);
  HotStuffBlockPtr adopt_orphans(const View& view, AgentId from, Outbox& out);
  void install(const View& view, const StateSnapshot& snapshot, AgentId from, Outbox& out);

  // persistence.cpp
  RecordPtr stored_state() const;
  bool follows_own_vote() const;
  void store_proposal(const View& view, const HotStuffBlock& block, Outbox& out);
  void store_vote(const View& view, Outbox& out);
  void store_commit(const View& view, std::uint64_t root, Outbox& out);
  void compact_log(const View& view, bool transferred, Outbox& out) const;
  void recover(const View& view, Outbox& out);
  void restore(const View& view, const RecordPtr& record, Outbox& out);
  void restore_state(const View& view, const HotStuffStoredState& state, Outbox& out);

  const std::uint32_t n_;
  const std::uint32_t f_;
  const Stake stake_;
  const std::uint64_t quorum_;  ///< a weight
  const std::size_t batch_max_;
  const ProofForm form_;
  const bool proposals_short_;
  const std::shared_ptr<const DataContext> context_;
  RetransmitPacing pacing_;
  TransportAdaptation adaptation_;
  ReconnectionWatch reconnection_{TimerKey{.name = kReconnectionTimer}};
  const Duration round_trip_;  ///< between the two most distant replicas
  const Duration resend_;      ///< time in a view until the first retransmission

  // Safety.
  HotStuffTree tree_;
  HotStuffOwnVotes own_votes_;
  HotStuffLock lock_;

  // Progress.
  HotStuffPacemaker pacemaker_;
  HotStuffCertificatePtr high_ = genesis_certificate();  ///< the paper's qc_high
  std::uint64_t certified_ = 0;                          ///< highest view whose certificate has been announced
  std::uint64_t proposed_ = 0;                           ///< highest view in which it has proposed
  std::uint64_t untold_ = 0;  ///< view of the certificate that committed a request, until a block carries it
  HotStuffVotes votes_;
  std::shared_ptr<const HotStuffTimeout> timeout_said_;  ///< for the current view
  std::uint64_t timeouts_sent_ = 0;                      ///< how often
  bool timer_running_ = false;
  Time entered_at_{};  ///< the current view
  AbsentLeaders absent_;
  Service service_;
  Outbox answers_;  ///< what the execution of this step wants

  // Retransmission within a view.
  SentProposal sent_proposal_;
  Time stated_at_{};  ///< when it last sent a vote, a status or a timeout
  RecentAnswers recent_answers_;

  // Those who are behind, and those who lie.
  std::optional<Fetch> fetch_;
  std::optional<HotStuffAwaited> awaited_;
  std::vector<HotStuffBlockPtr> orphans_;    ///< proposals whose ancestors are being fetched, by view
  std::vector<HotStuffBlockPtr> proposals_;  ///< by view
  Accusations accusations_;
  StateTransfer transfer_;
  RequestRelay relay_;

  // With a disk.
  std::uint64_t reserved_ = 0;    ///< up to this view, its disk says that it may have proposed
  std::uint64_t empty_view_ = 0;  ///< in which it may have proposed an empty block before a restart
  UnsyncedVotes unsynced_;
};

}  // namespace conclave
