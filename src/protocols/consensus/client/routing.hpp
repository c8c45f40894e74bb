// Chooses the replicas that receive the first copy of a request, and those that receive a retry.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "core/member_plan.hpp"
#include "core/outbox.hpp"
#include "protocols/consensus/client/options.hpp"
#include "protocols/consensus/client/replica_choice.hpp"
#include "protocols/consensus/client/replica_queues.hpp"
#include "protocols/consensus/client/request_attempt.hpp"

namespace conclave {

class RequestRouting {
 public:
  struct Rules {
    AgentRange replicas;
    Asked ask = Asked::leader;
    std::uint32_t first_leader = 0;
    /// The plan of members, or null if the members are fixed.
    std::shared_ptr<const MemberPlan> plan{};
    bool only_leader_replies = false;
  };

  /// Requires a `choice` exactly if `ask` is `nearest` or `spread`. Only such a client can have `queues`.
  explicit RequestRouting(Rules rules, std::optional<ReplicaChoice> choice = {},
                          std::optional<ReplicaQueues> queues = {});

  /// The receivers of a first copy, which the attempt then records. `plan_time` is the true time. While the client
  /// `is_stalled`, it replaces a leader that the plan excludes by a member.
  Recipients first_copy(RequestAttempt& attempt, Time plan_time, bool is_stalled);
  /// The latest copy has timed out. The client avoids its replica for a while if it `suspects` that one.
  void leave_replica(RequestAttempt& attempt, Time now, bool suspects);
  /// The maximum number of replicas that the next retry goes to. A client that chooses its replicas sends to 1, 4, 16
  /// and so on.
  std::uint64_t fan_out(const RequestAttempt& attempt) const;
  /// The receivers of the next retry, or nothing if it goes to all. Requires leave_replica().
  std::optional<Recipients> retry(RequestAttempt& attempt, Time plan_time);

  /// The replica with this rank has sent any reply.
  void on_reply(std::uint32_t replica, Time now);
  /// The request has completed with a reply from this view.
  void on_result(const RequestAttempt& attempt, std::uint64_t view, Time now);
  /// The request has ended with a refusal.
  void on_refused(const RequestAttempt& attempt) {
    if (queues_ && attempt.chosen) queues_->refused(*attempt.chosen);
  }

  bool asks_all() const { return rules_.ask == Asked::all; }
  CopyPosition position(const RequestAttempt& attempt, Time now) const;

 private:
  Recipients choose_replica(RequestAttempt& attempt, Time plan_time);

  Rules rules_;
  std::uint64_t view_ = 0;
  std::optional<ReplicaChoice> choice_;
  /// The queues are tracked under load, if every replica proposes.
  std::optional<ReplicaQueues> queues_;
};

}  // namespace conclave
