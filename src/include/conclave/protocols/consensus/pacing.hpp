// The retransmission policy of the consensus protocols and their client.
//
//   - A message is not repeated while the transport still holds it for that peer.
//   - A retry timer starts when the messages sent before it have left the link.
//   - A replica whose link or connection is congested gives no answer; the requester asks again.
//   - An answer is limited in bytes, and is not repeated for requests that arrive together.
//   - Small messages are repeated freely. Large ones come from few senders and back off.
//
// Every limit is a share of the protocol's own retry period. `retransmit: eager` switches all of them off.
//
// Repeating messages only on an empty queue would be simpler. But the queue of a busy replica is never empty, so a peer
// that has missed a message would wait forever.
//
// A delivery layer queues messages itself, so a protocol inside it does not see the backlog of its link.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/protocol.hpp"

namespace conclave {

enum class RetransmitMode { paced, eager };
template <>
struct Choices<RetransmitMode> {
  static constexpr std::pair<RetransmitMode, std::string_view> kNames[] = {{RetransmitMode::paced, "paced"},
                                                                           {RetransmitMode::eager, "eager"}};
};

/// Bytes that may still be added to a message or an answer. The first item always fits, whatever its size.
class ByteBudget {
 public:
  static constexpr std::uint64_t kUnlimited = std::numeric_limits<std::uint64_t>::max();

  explicit ByteBudget(std::uint64_t bytes = kUnlimited) : left_(bytes) {}
  explicit ByteBudget(const std::optional<ByteCount>& limit) : left_(limit ? limit->bytes : kUnlimited) {}

  /// Deducts an item and returns true if it fits.
  bool take(std::uint64_t bytes) {
    if (!first_ && bytes > left_) return false;
    first_ = false;
    left_ -= std::min(left_, bytes);
    taken_ += bytes;
    return true;
  }
  std::uint64_t taken() const { return taken_; }

 private:
  std::uint64_t left_;
  std::uint64_t taken_ = 0;
  bool first_ = true;
};

/// Returns `timeout` multiplied by `factor` for each failure, but at most kLongestDuration. Requires a factor of at
/// least 1.
Duration grown_timeout(Duration timeout, Factor factor, std::uint64_t failures);
/// The sum of the timeouts after 1 to `failures` failures, of which none exceeds `most`. It is at most
/// kLongestDuration.
Duration sum_of_grown_timeouts(Duration timeout, Factor factor, std::uint64_t failures, Duration most);

/// An agent's latest sends. Links and connections are FIFO, so the sizes tell which of them are still queued.
class SendHistory {
 public:
  /// Call it at the end of every step. A step without a send leaves no trace, so votes can still be batched.
  void record(const View& view, const Outbox& out);
  /// True if the transport still holds a message for `peer` from a step at or before `sent_at`. Without TCP, a
  /// message counts until all messages of its step have left the `link`.
  bool queued(const View& view, AgentId peer, Time sent_at, Bandwidth link) const;

 private:
  /// The minimum number of sends that are kept. Under TCP, forgetting one only makes earlier ones count as queued for
  /// longer.
  static constexpr std::size_t kSendsKept = 64;

  struct Sent {
    Time at;
    /// The time at which the messages of earlier steps have left the link.
    Time link_free;
    Send send;
  };
  std::vector<Sent> sends_;
};

class RetransmitPacing {
 public:
  /// `period` is the time between two retries of the protocol. `replicas` is the group that orders requests.
  RetransmitPacing(RetransmitMode mode, Duration period, const Deployment& deployment, const Group& replicas);

  bool paced() const { return paced_; }
  Duration period() const { return period_; }
  /// Paces for this rate from now on if it is below the usual one. Zero restores the usual rate.
  void limit_rate(Bandwidth rate);
  /// Sets a retry timer, which starts when this agent's link has sent everything.
  void set_timer(TimerKey key, Duration after, Outbox& out) const;
  /// The time for which this many bytes occupy the link.
  Duration transmission(std::uint64_t bytes) const;
  /// True if one copy per replica takes at most 2% of the period.
  bool small(std::uint64_t bytes) const { return bytes <= small_bytes_; }
  /// True if the link needs more than half a period for its backlog and `more_bytes`.
  bool congested(const View& view, std::uint64_t more_bytes = 0) const;
  /// Like congested(), but for the messages to one peer, which under TCP also wait for their connection.
  bool congested_to(const View& view, AgentId peer) const { return paced_ && view.backlog_to(peer) > period_ / 2; }
  /// Notes the messages of a step for queued(). Call it at the end of every step.
  void record(const View& view, const Outbox& out) {
    if (paced_) history_.record(view, out);
  }
  /// True if what was sent to `peer` at or before `sent_at` must not be repeated yet, because it is still queued.
  bool queued(const View& view, AgentId peer, Time sent_at) const {
    return paced_ && history_.queued(view, peer, sent_at, bandwidth_);
  }
  /// Sends a message of the step at `sent_at` again, to those of `peers` for whom it is no longer queued.
  void broadcast_again(const View& view, AgentRange peers, const RecordPtr& message, Time sent_at, Outbox& out) const;
  /// The bytes of an answer to a request for retransmission: half a period of the link or the TCP connection.
  std::uint64_t answer_bytes() const { return answer_bytes_; }
  /// The wait after `attempts` unsuccessful retries that each cause `bytes` of traffic. It doubles with each attempt
  /// until retries take no more than 10% of the link.
  Duration backoff(std::uint64_t attempts, std::uint64_t bytes) const;
  /// True if the retry with this number, counted from 1, repeats a payload that is not essential to it. A payload above
  /// one packet goes only with the 1st, 2nd, 4th and so on.
  bool repeats(std::uint64_t attempt, std::uint64_t bytes) const {
    return fits_packet(bytes) || std::has_single_bit(attempt);
  }
  /// True if repeating this many bytes costs no additional packet.
  bool fits_packet(std::uint64_t bytes) const { return !paced_ || bytes <= kPacketBytes; }
  /// True if this replica passes on a request that all replicas may have. All do if their copies take at most 10% of
  /// the period; otherwise a random share of them does, at least two on average. Even fewer do if the copies of many
  /// clients' retries would take more than 10% of the leader's processor.
  bool relays(const View& view, std::uint64_t request_bytes) const;
  /// Requests that the offered load keeps outstanding at once.
  std::uint64_t sessions() const { return sessions_; }
  /// Requests that the clients of the replicas can have outstanding at once.
  std::uint64_t sessions_max() const { return sessions_max_; }

 private:
  static constexpr std::uint64_t kPacketBytes = 1500;

  bool paced_;
  std::uint32_t replicas_;
  Duration period_;
  Bandwidth usual_bandwidth_{0};
  /// The rate that shared links leave to a replica if all of them retransmit at once. 0 means unlimited.
  Bandwidth share_{0};
  Bandwidth bandwidth_{0};
  std::uint64_t sessions_ = 1;
  std::uint64_t sessions_max_ = 1;
  std::uint64_t small_bytes_ = 0;
  std::uint64_t answer_bytes_ = 0;
  /// The bytes that one TCP connection carries in half a period.
  std::uint64_t connection_bytes_ = ByteBudget::kUnlimited;
  /// The leader's processor lets a replica pass on one in this many requests.
  std::uint64_t relay_one_in_ = 1;
  SendHistory history_;
};

/// A token bucket for the requests that a follower passes on. Most are copies of retries that the leader has received
/// too, so those of all followers get 10% of its processor. There is no limit if clients choose followers on purpose.
class RelayBudget {
 public:
  /// The copies that all followers pass on at once occupy the leader for about `burst`.
  RelayBudget(RetransmitMode mode, Duration burst, const Deployment& deployment);
  /// Deducts one request and returns true if it fits.
  bool take(Time now);

 private:
  /// The time in which a replica earns the right to pass on one request, or zero if there is no limit.
  Duration interval_{};
  Duration credit_;
  /// The time at which all requests that have been passed on will have been earned.
  Time earned_at_{};
};

/// The last answer above one packet that each peer was given. A reliable layer can hold back a peer's retries during a
/// partition and deliver them all at once. Only the first of them is answered.
class RecentAnswers {
 public:
  /// Records an answer. `position` is the progress that the peer has reported.
  void note(const View& view, AgentId peer, std::uint64_t position, std::uint64_t bytes,
            const RetransmitPacing& pacing);
  /// True if the peer was given an answer for this position that left less than half a period ago.
  bool covers(const View& view, AgentId peer, std::uint64_t position) const;
  /// True if a request must go unanswered: the way to the peer is congested, or an answer for this position is
  /// recent or still queued. `pacing` must be the one that records the sends.
  bool withholds(const View& view, AgentId peer, std::uint64_t position, const RetransmitPacing& pacing) const;

 private:
  struct Answer {
    std::uint64_t position = 0;
    Time until{};
    Time sent_at{};
  };
  std::map<AgentId, Answer> answers_;
};

/// The period of a protocol whose `resend` is the first of several attempts within its leader's `timeout`.
Duration retry_period(Duration timeout, std::optional<Duration> resend, const Deployment& deployment);

/// An order of `count` peers in which successive ones are far apart. Neighbours in rank often share a region, a side of
/// a partition or a fault, so a few successive peers of this order are a better sample than a few neighbours.
class PeerRotation {
 public:
  explicit PeerRotation(std::uint32_t count);
  /// The peer at this position, from 0 to count - 1. Any `count` successive positions give every peer once.
  std::uint32_t at(std::uint64_t position) const {
    return static_cast<std::uint32_t>(position % count_ * stride_ % count_);
  }

 private:
  std::uint64_t count_;
  std::uint64_t stride_;
};

}  // namespace conclave
