// The history of each task in the groups that run continuous CBBA. Its checker and its outcome share it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/event.hpp"
#include "observe/fault_timeline.hpp"
#include "words/auction/bundle_stream.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class BundleStreamLog {
 public:
  struct Win {
    EventPlace won;
    std::uint32_t attempt = 0;
    Millionths worth = 0;
    Time left = kNever;
  };
  struct Task {
    std::vector<Win> wins;
    Time begun = kNever;  ///< The start of its first execution.
    std::uint32_t executions = 0;
    Time done = kNever;
    AgentId done_by = kNobody;
    Millionths done_worth = 0;
    Time refused = kNever;
    Time changed;                    ///< When it was last learnt of, released or reopened.
    std::vector<EventPlace> wanted;  ///< The events in which agents gave it a positive score, until it is done.
  };
  struct GroupLog {
    AgentRange agents;
    BundleNumbering numbering;
    std::shared_ptr<const BundleStreamBegun> rules;
    Time begun;
    std::map<std::uint64_t, Task> tasks;  ///< The tasks that some agent has known, by their numbers.
  };

  /// Borrows the roster.
  explicit BundleStreamLog(const Roster& roster) : roster_(&roster) {}

  /// Requires an emitted event. Returns true if its agent belongs to such a group.
  bool observe(const Event& event);
  static bool reads_record(const RecordType& kind) {
    return is_kind_among<BundleStreamBegun, BundlesBegun, BundleTaskValued, BundleTaskRefused, BundleTaskWon,
                         BundleTaskReopened, TaskBegun, TaskLeft>(kind);
  }
  /// The key is the first agent of each group.
  const std::map<AgentId, GroupLog>& groups() const { return groups_; }

 private:
  static void on_begun(const Event& event, const BundlesBegun& begun, GroupLog& group);
  static void on_valued(const Event& event, Millionths score, Task& task);
  static void on_left(const Event& event, const TaskLeft& left, Task& task);

  const Roster* roster_;
  std::map<AgentId, GroupLog> groups_;
};

/// Returns each win of an attempt that already has a winner, paired with the earlier win. That one is a truthful
/// agent's if possible.
///
/// A winner can go down before the others have seen its claim, and they then cannot know that theirs is a further
/// attempt. Such a win is no rival. With `quorum` a majority has seen the claim, so only the same agent can win again.
std::vector<std::pair<EventPlace, EventPlace>> rival_wins(const BundleStreamLog::Task& task,
                                                          const BundleStreamLog::GroupLog& group, const Roster& roster,
                                                          const FaultTimeline& faults);

}  // namespace conclave
