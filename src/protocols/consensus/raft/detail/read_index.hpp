// The reads that a Raft replica has not answered yet, and the leader checks that allow a leader to answer them (section
// 6.4 of the thesis). reads.cpp explains the protocol and sends its messages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <utility>

#include "core/assert.hpp"
#include "core/quorum.hpp"
#include "core/time.hpp"
#include "protocols/consensus/client_messages.hpp"

namespace conclave {

/// Guarantees that a queued read is confirmed only by a check that began after it was queued, and that the lease counts
/// from the time at which a confirmed check was sent. Checks are numbered from 1 in each term, and confirmed in order.
class RaftReadIndex {
 public:
  using QueryPtr = std::shared_ptr<const ClientQuery>;

  /// With this many checks unconfirmed, further reads share the check that follows the next confirmation or heartbeat.
  static constexpr std::size_t kChecksInFlightMax = 8;
  /// With this many checks unconfirmed, heartbeats repeat the latest one.
  static constexpr std::size_t kChecksKeptMax = 1024;

  /// Each confirmed check grants a lease of the length `lease`.
  RaftReadIndex(std::uint32_t replicas, Duration lease) : replicas_(replicas), lease_(lease) {}

  /// The replica has become the leader. Its open reads stay, but nothing of an earlier term can confirm them.
  void begin_term(Time now) {
    queue_.clear();
    checks_.clear();
    confirmed_ = 0;
    lease_until_ = now;
  }

  // Reads.

  /// True if this read, or a later one of its session, is open.
  bool is_open(const ClientQuery& query) const {
    const auto known = open_.find(session_of(query));
    return known != open_.end() && known->second->number >= query.number;
  }
  /// Keeps a read until the replica knows a leader.
  void keep(const QueryPtr& query) { open_[session_of(*query)] = query; }
  /// Keeps a read at the leader, and lets it wait for the next check.
  void enqueue(const QueryPtr& query) {
    keep(query);
    queue_.push_back({query, latest_check() + 1});
  }
  bool has_confirmed_read() const { return !queue_.empty() && queue_.front().check <= confirmed_; }
  /// Closes the oldest queued read and returns it.
  QueryPtr take_confirmed_read() {
    CONCLAVE_ASSERT(has_confirmed_read());
    QueryPtr query = std::move(queue_.front().query);
    queue_.pop_front();
    const auto open = open_.find(session_of(*query));
    if (open != open_.end() && open->second == query) open_.erase(open);
    return query;
  }
  /// Forgets all reads, and returns the latest one of each session.
  std::map<ClientSession, QueryPtr> take_open_reads() {
    queue_.clear();
    return std::exchange(open_, {});
  }

  // Leader checks.

  std::uint64_t latest_check() const { return confirmed_ + checks_.size(); }
  bool has_check_in_flight() const { return !checks_.empty(); }
  bool has_unconfirmed_read() const { return !queue_.empty() && queue_.back().check > confirmed_; }
  /// True if a read waits for a check that has not begun, and few enough checks are in flight.
  bool wants_check() const {
    return !queue_.empty() && queue_.back().check > latest_check() && checks_.size() < kChecksInFlightMax;
  }
  /// Returns the number of the check to send.
  std::uint64_t begin_check(Time now) {
    if (checks_.size() < kChecksKeptMax) checks_.push_back({.sent = now});
    return latest_check();
  }
  /// The replica of this rank has acknowledged a check, which stands for all earlier ones too. Confirms the checks
  /// whose acknowledgements, a VoteSet, satisfy `is_quorum`.
  template <class IsQuorum>
  void acknowledge(std::uint32_t rank, std::uint64_t number, const IsQuorum& is_quorum) {
    CONCLAVE_ASSERT(number <= latest_check());

    // If the replica is counted for a check already, it is counted for all earlier ones.
    while (number > confirmed_ && checks_[number - confirmed_ - 1].acknowledged.add(rank, replicas_)) number--;

    for (; !checks_.empty() && is_quorum(checks_.front().acknowledged); confirmed_++) {
      lease_until_ = checks_.front().sent + lease_;
      checks_.pop_front();
    }
  }
  bool lease_holds(Time now) const { return now < lease_until_; }

 private:
  struct Check {
    Time sent{};
    VoteSet acknowledged{};
  };
  struct QueuedRead {
    QueryPtr query;
    /// The first check that is sent after the read arrived.
    std::uint64_t check = 0;
  };

  static ClientSession session_of(const ClientQuery& query) { return ClientSession::of(query.client, query.number); }

  std::uint32_t replicas_;
  Duration lease_;
  /// The latest unanswered read of each session.
  std::map<ClientSession, QueryPtr> open_;
  /// The reads that wait at a leader, in the order of their arrival.
  std::deque<QueuedRead> queue_;
  /// The number of the latest check that a quorum has acknowledged.
  std::uint64_t confirmed_ = 0;
  /// The checks after `confirmed_`, in the order of their numbers.
  std::deque<Check> checks_;
  Time lease_until_{};
};

}  // namespace conclave
