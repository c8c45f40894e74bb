// How hierarchy events appear in reports.

#include "core/reporting.hpp"

#include "core/work/work_path.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
    {"assignment_certified", "assigns the roles ({method})"},
    {"attempt_failed", "ends attempt {attempt} with task {task}: {cause}"},
    {"escalated", "escalates its work to its manager"},
    {"estimate_exceeded", "has needed {~excess} more than estimated for task {task}"},
    {"hierarchy_job_abandoned", "stops the job, because one of its tasks has failed"},
    {"hierarchy_pool_changed", "has its worker {@worker} {state}"},
    {"hierarchy_staff_chosen", "uses {members} of {available|member}, and expects the open work to take {~makespan}"},
    {"hierarchy_task_lost_worker", "counts the loss of {@worker} against task {task}"},
    {"job_accepted", "receives the result of its job: {completed|task} done, {failed} failed"},
    {"job_due", "wants the result of its job within {~within}"},
    {"job_finished", "has settled all tasks of its job"},
    {"job_started", "begins the job"},
    {"job_stopped", "no longer waits for its job, which is {reason}"},
    {"job_submitted", "submits a job of {tasks|task}"},
    {"leader_elected", "leads term {epoch.term}"},
    {"makespan_bounded", "finds that the job needed at least {~lower}"},
    {"member_declined", "has no role for {@member}"},
    {"member_joined", "takes position {position} in term {epoch.term} (manager: {@manager})"},
    {"performance_predicted", "expects the job to take {~makespan}"},
    {"place_left", "leaves its position: {reason}"},
    {"reorganised", "changes its organisation: {reason}"},
    {"result_lost", "has lost the result of task {task}, which is executed again"},
    {"role_assigned", "gives the role {role} to {@holder}"},
    {"role_changed", "takes the role {role} for task {task}"},
    {"structure_designed", "designs a structure of {members|member}: {structure}"},
    {"structure_ready", "has heard from all {members|member}"},
    {"suspected", "suspects {@suspect} after {~silence} of silence"},
    {"task_analysed", "analyses a job of {tasks|task}"},
    {"task_created", "adds task {task} after task {by} ({cause}, attempt {attempt})"},
    {"task_finished", "has done task {task} in {~elapsed}"},
    {"task_preempted", "preempts task {task}"},
    {"task_resumed", "resumes task {task}"},
    {"task_settled", "settles task {task}, done by {@worker}"},
    {"task_started", "begins task {task}"},
    {"task_stopped", "stops task {task}, which was recalled"},
    {"task_unplaceable", "has no worker that can run task {task}"},
    {"work_restarted", "restarts the work of incident {incident}"},
    {"work_stopped", "stops the work of {@report}"},
});

const bool hierarchy_stages_registered =
    add_work_path({.family = "hierarchy",
                   .thing = "job",
                   .name = "job {0} of {1}",
                   .stages = {{"job_submitted", "*", "job", "a root to start it"},
                              {"job_started", "*", "job", "a free worker", WorkStage::Mark::record, true},
                              {"task_started", "*", "job", "the results of its tasks"},
                              {"job_finished", "*", "job", "its result to reach the owner"},
                              {"job_accepted", "*", "job"}},
                   .needs_kind = true});

}  // namespace
}  // namespace conclave
