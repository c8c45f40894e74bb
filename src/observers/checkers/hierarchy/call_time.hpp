// The time that the workers of hierarchies spend in conversations with models. It depends on the providers' limits and
// failures, which no root can foresee, so the default bounds of `completion` and `prediction` leave it out. A caller's
// timeout and retries bound each conversation.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/roster.hpp"
#include "observe/fault_timeline.hpp"
#include "words/models/events.hpp"

namespace conclave {

class CallTime {
 public:
  /// Borrows both. `faults` must have observed each event before this object does.
  CallTime(const Roster& roster, const FaultTimeline& faults) : roster_(roster), faults_(faults) {}

  static bool reads_record(const RecordType& kind);
  void observe(const Event& event);

  /// Returns for how long at least one live member has had a conversation. `now` is not before the latest event.
  Duration total(Time now) const;
  /// Returns the value of total() when a member last had a conversation for any job that was submitted by `latest`. So
  /// later jobs cannot increase it for ever.
  Duration total_until_jobs_end(Time latest, Time now) const;
  /// Returns when the job's latest conversation ended or, before that, when the job was submitted.
  Time last_activity(std::uint64_t job) const;

 private:
  using ConversationKey = std::pair<std::uint64_t, std::uint64_t>;  ///< session and number

  struct JobTimes {
    Time submitted;
    Time last_activity;
  };
  struct OpenConversations {
    std::map<ConversationKey, std::uint64_t> jobs;
    /// The conversations, ordered by the submission of their jobs.
    std::set<std::pair<Time, ConversationKey>> by_submission;
  };
  struct Mark {
    Time submitted;  ///< When a job was submitted.
    Duration total;  ///< The total when one of that job's conversations ended.
  };

  void on_record(const Event& event);
  void on_began(AgentId member, ConversationKey conversation);
  void on_call_received(AgentId caller, CallId call);
  void open(AgentId member, ConversationKey conversation, std::uint64_t job);
  void close(AgentId member, ConversationKey conversation);
  void mark(Time submitted);
  Time first_live(Time latest) const;

  const Roster& roster_;
  const FaultTimeline& faults_;
  std::map<std::uint64_t, JobTimes> jobs_;
  std::map<AgentId, std::uint64_t> started_;  ///< the job of each member's latest task
  std::map<AgentId, OpenConversations> open_;
  /// A Byzantine member may only pretend to call, so its conversation counts once a provider has received a call.
  std::map<std::pair<AgentId, ConversationKey>, std::uint64_t> unconfirmed_;  ///< The values are the jobs.
  std::map<std::pair<AgentId, CallId>, ConversationKey> unconfirmed_calls_;
  std::vector<Mark> marks_;  ///< The marks ascend in both fields.
  Time last_;
  Duration total_{};
};

}  // namespace conclave
