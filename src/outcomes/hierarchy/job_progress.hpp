// Counts the jobs and tasks of a hierarchy from the moment the workload offers them, and explains unfinished ones.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "observe/fault_timeline.hpp"
#include "observe/offer_schedule.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {

class JobProgress {
 public:
  static constexpr EventKinds kInterests = FaultTimeline::kInterests | EventKinds{EventKind::requested};

  explicit JobProgress(const RunFacts& facts) : roster_(facts.roster), faults_(facts.roster), backlog_(facts) {}

  void observe(const Event& event);

  /// A job with a failed task counts as failed.
  WorkCount jobs(Time end) const;
  /// The tasks of a job that its owner never submitted are unknown, and are not counted.
  WorkCount tasks() const;
  /// From the workload's request until the owner has the result.
  std::optional<Duration> latency(std::uint64_t job) const;
  std::vector<Duration> latencies() const;
  std::uint64_t results_lost() const { return results_lost_; }
  std::vector<std::string> causes(const RunEnd& end) const;

 private:
  struct Task {
    enum class State : std::uint8_t { open, completed, failed } state = State::open;
    bool started = false;
  };
  struct Job {
    AgentId owner = kNobody;
    Time offered;
    bool submitted = false;
    std::vector<Task> tasks{};
    std::optional<Time> began{};
    Duration predicted{};
    bool finished = false;  ///< at a root
    std::optional<Time> accepted{};
    std::uint64_t failed = 0;  ///< tasks, in the accepted report
  };

  /// The jobs that the workload offered and this agent never took up.
  std::uint64_t unseen(AgentId id, Time end) const;
  void note_job_event(const Event& event);
  void note_organisation_event(const Event& event);
  Task* find_task(std::uint64_t job, std::uint32_t task);
  void explain_failures(std::vector<std::string>& causes) const;
  void explain_open_jobs(const RunEnd& end, std::vector<std::string>& causes) const;
  void explain_organisation(const RunEnd& end, std::vector<std::string>& causes) const;

  const Roster& roster_;
  FaultTimeline faults_;
  OfferBacklog backlog_;
  std::map<AgentId, std::uint64_t> taken_up_;  ///< requests, by owner
  std::map<std::uint64_t, Job> jobs_;
  std::map<std::string, std::uint64_t> failures_;  ///< by reason
  std::map<std::string, std::string> vacancies_;   ///< by role that has had no holder: the reason
  std::map<AgentId, bool> placed_;                 ///< by member
  std::uint64_t suspicions_ = 0;
  std::uint64_t live_suspects_ = 0;
  std::uint64_t results_lost_ = 0;
  std::uint64_t open_jobs_ = 0;  ///< that a root has begun and not finished
  std::uint64_t open_jobs_most_ = 0;
  bool designed_ = false;
  AgentId root_ = kNobody;
  std::optional<Time> electing_since_;
  Time last_result_;
};

}  // namespace conclave
