// The option `mempool` of a consensus client, which makes its group the workers of Narwhal: Danezis, Kokoris-Kogias,
// Sonnino and Spiegelman, "Narwhal and Tusk", EuroSys 2022.
//
//   author                     other clients            replicas
//     |-- mempool_bundle ---------->|                      |
//     |<--------- mempool_receipt --|                      |
//     |-- request: digest, count and certificate --------->|    after a Byzantine quorum of receipts
//
// At least f + 1 of such a quorum are honest and have the body, so consensus need only order the digest. Every client's
// link carries the payload, and no leader's does. The replicas do not fetch the bodies. They do not verify the
// certificate either, so the request has only its size. There are no headers or certified rounds.
//
// A bundle is repeated only to members without a receipt, and only until it has its quorum (unanswered_copies.hpp).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/protocol.hpp"
#include "core/quorum.hpp"
#include "protocols/consensus/client/mempool_messages.hpp"
#include "protocols/consensus/client/unanswered_copies.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

/// The approximate size of a receipt.
inline constexpr std::uint64_t kMempoolReceiptBytes = 130;

/// The size of a combined signature and of the set of its signers.
constexpr std::uint32_t mempool_certificate_bytes(std::uint32_t members) {
  return 64 + (members + 7) / 8;
}

/// The timer runs while a copy awaits its receipt.
class Mempool {
 public:
  static constexpr TimerKey kRetryTimer{.name = 2};

  /// `members` are the clients of the agent's group. `pacing` is the client's own, whose period is its `retry`.
  /// It must outlive the mempool, and record the sends of each step.
  Mempool(AgentRange members, const RetransmitPacing& pacing);

  /// Stores a bundle of this client, and sends it to all other members.
  void spread(const View& view, MempoolBundle bundle, Outbox& out);
  /// Ignores all but the mempool's messages from its members.
  void on_message(const View& view, const Message& message, Outbox& out);
  /// Handles the timer, and a restart that has lost it.
  void on_timer(const View& view, Outbox& out);

  /// Returns the request for the oldest bundle once that has its quorum, and forgets the bundle. Later ones wait for
  /// it, because replicas skip a request that follows a later one of its session.
  std::optional<Request> take_certified();

 private:
  struct OwnBundle {
    MempoolBundle content;
    Digest digest;
    VoteSet receipts{};
  };

  void store(const View& view, AgentId author, const MempoolBundle& bundle, Outbox& out);
  void on_receipt(const View& view, AgentId from, const MempoolReceipt& receipt, Outbox& out);
  bool is_certified(const OwnBundle& bundle) const { return bundle.receipts.count() >= quorum_; }

  /// Returns the bundle of the member's oldest copy that still needs a receipt, or null. It drops the earlier copies.
  const OwnBundle* oldest_awaited(std::uint32_t rank);
  /// Repeats the member's copies that are due. Returns the time of the next one; kNever if there is none.
  Time repeat_overdue(const View& view, std::uint32_t rank, Outbox& out);
  Duration probe_wait(const UnansweredCopies& copies, std::uint64_t bytes) const;
  void wake_by(const View& view, Time due, Outbox& out);

  const AgentRange members_;
  const std::uint32_t quorum_;
  const RetransmitPacing& pacing_;
  std::map<std::uint64_t, OwnBundle> unsubmitted_;  ///< The key is the bundle's number.
  std::vector<UnansweredCopies> copies_;            ///< The index is the member's rank. It is empty before a bundle.
  Time timer_due_ = kNever;
};

}  // namespace conclave
