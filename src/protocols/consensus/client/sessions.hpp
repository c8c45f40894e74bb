// The requests of one client: the open ones, each in a session of its own, and the ones that wait for a session.
//
// An embedded client, such as that of `committed`, emits `request_queued` for a request that has to wait.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/protocol.hpp"
#include "protocols/consensus/client/reply_quorum.hpp"
#include "protocols/consensus/client/request_attempt.hpp"
#include "protocols/consensus/client_messages.hpp"

namespace conclave {

struct OpenRequest {
  Request wanted{};
  /// The signed request or query, which every copy repeats.
  RecordPtr message{};
  /// True for a read that need not be ordered.
  bool is_query = false;
  RequestAttempt attempt{};
  ReplyVotes replies{};
};

/// A session is either idle or awaits the replies to one number.
class ClientSessions {
 public:
  explicit ClientSessions(std::uint32_t most) : most_(most) {}

  /// Queues a request of the workload.
  void offer(const Request& wanted) {
    asked_for_ -= asked_for_ > 0;
    waiting_.push_back(wanted);
  }
  /// Opens a session for the oldest waiting request, if the limit allows one. The caller must then call issue().
  /// Idle sessions come first, because replicas remember a reply for each session that was ever used.
  OpenRequest* open_next() {
    if (waiting_.empty() || open() >= most_) return nullptr;
    if (idle_.empty()) {
      idle_.push_back(used());
      sessions_.emplace_back();
    }

    const std::uint32_t rank = idle_.back();
    CONCLAVE_ASSERT(!sessions_[rank]);
    sessions_[rank] = OpenRequest{.wanted = waiting_.front(), .attempt = {.session = rank}};
    idle_.pop_back();
    waiting_.pop_front();
    return find(rank);
  }
  /// The open session now awaits the replies to this message, and forgets those to an earlier one.
  void issue(std::uint32_t rank, RecordPtr message, std::uint64_t number, bool is_query, Time now) {
    OpenRequest& request = at(rank);
    CONCLAVE_ASSERT(!request.message || (request.is_query && !is_query));
    request = {.wanted = request.wanted,
               .message = std::move(message),
               .is_query = is_query,
               .attempt = {.session = rank,
                           .number = number,
                           .bytes = request.wanted.payload_bytes + kRequestOverheadBytes,
                           .issued_at = now,
                           .sent_at = now}};
  }
  void close(std::uint32_t rank) {
    CONCLAVE_ASSERT(find(rank));
    sessions_[rank].reset();
    idle_.push_back(rank);
  }

  /// The number of further requests that would fill all sessions. They count as asked for until they are offered.
  std::uint32_t ask_for_requests() {
    const std::size_t taken = open() + waiting_.size() + asked_for_;
    const auto count = static_cast<std::uint32_t>(taken < most_ ? most_ - taken : 0);
    asked_for_ += count;
    return count;
  }
  /// The workload's answers have been lost with the host.
  void on_restart() { asked_for_ = 0; }

  /// Returns the session's request, or null if it is idle or has never been used. The pointer is valid until
  /// open_next() or close().
  OpenRequest* find(std::uint32_t rank) { return rank < used() && sessions_[rank] ? &*sessions_[rank] : nullptr; }
  /// Requires an open session.
  OpenRequest& at(std::uint32_t rank) {
    OpenRequest* request = find(rank);
    CONCLAVE_ASSERT(request);
    return *request;
  }
  /// The number of sessions that have ever been open.
  std::uint32_t used() const { return static_cast<std::uint32_t>(sessions_.size()); }
  std::size_t open() const { return sessions_.size() - idle_.size(); }
  bool has_waiting() const { return !waiting_.empty(); }

 private:
  std::uint32_t most_;
  /// The number of requests that an unpaced workload has been asked for and has not offered yet.
  std::uint32_t asked_for_ = 0;
  std::deque<Request> waiting_;
  /// The index is the session's rank.
  std::vector<std::optional<OpenRequest>> sessions_;
  /// The ranks of the idle sessions. The last one is used next.
  std::vector<std::uint32_t> idle_;
};

}  // namespace conclave
