// The script of a job: all tasks that it will have, with the actual work and the end of every attempt.
//
// The owner samples it before it submits the job. Each random number is addressed by the task's ancestry and its
// attempt, so nothing in a script depends on the hierarchy, on the order of execution or on faults. A root's ledger
// reveals the script task by task (root/ledger.hpp).
//
// The end of an attempt with model calls is not known in advance. The script then has every attempt and review that the
// task may need, and the ledger skips those that the results make unnecessary.
//
// Workers could instead decide an attempt's end and report new tasks in their results. But a task may be executed
// twice, so two executions could disagree, and the roots would need consensus on the numbers of tasks. If the root
// numbered attempts as they arise, a new root could not match earlier results to tasks. The price of a script is that,
// without calls, the end of an attempt cannot depend on its worker or on the time. A script costs no bytes in an offer,
// because it stands for what executions bring about.
//
// Two executions with calls can disagree, but any choice of results is a valid path through the script. The report
// lists the skipped tasks, so the owner can still verify the sum. Nobody learns what a lost execution has cost, so the
// root cannot keep a job's budget or divide it among the orders. Every call names the job's account and limit instead.
//
// A random number also depends on the seed, the owner's name and the request. The `lognormal` ratio of `variation` is
// exp(sigma Z - sigma^2 / 2) for a standard normal Z, and a `pareto` ratio has the minimum (alpha - 1) / alpha. Each
// review, further attempt and created task has its own number, after those of the written tasks, and `created_most`
// counts them breadth first.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "core/options/recording.hpp"
#include "core/roster.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "words/hierarchy/job_model.hpp"

namespace conclave {

/// The request that a job serves, which gives the tasks with calls their keys.
struct JobRequest {
  /// The owner's rank in its group.
  std::uint32_t source = 0;
  std::uint64_t number = 0;
  /// The recorded token counts that the workload replays. They apply to the job's first task.
  std::optional<RecordedTokens> tokens{};
};

/// The value of `created_most` for a job with this number of written tasks.
std::uint32_t creation_limit(const JobSection& section, std::size_t written);

/// Requires a section that check_job() accepts. `model` may be null. Throws UserError for an invalid answer of the
/// model.
HierarchyJob script_job(std::uint64_t id, const JobSection& section, const Stream& draws, const Roster& roster,
                        JobModel* model, const JobRequest& request = {});

/// True if any task of the script calls a model.
bool has_calls(const HierarchyJob& job);

/// Returns null if no task of the script depends on another.
std::shared_ptr<const JobGraph> graph_of_job(const HierarchyJob& job);

/// True if the job has tasks with calls, and the reviewer's model judges each of them.
bool models_review_all(const HierarchyJob& job);

/// The totals that the report of a job should have. A task counts once, however many attempts it has had.
struct JobTally {
  std::uint64_t tasks = 0;
  /// The sum of the true results of all attempts that have been executed and have not failed.
  std::uint64_t sum = 0;
};
/// Both lists are sorted.
JobTally tally(const HierarchyJob& job, const std::vector<std::uint32_t>& failed,
               const std::vector<std::uint32_t>& skipped = {});

}  // namespace conclave
