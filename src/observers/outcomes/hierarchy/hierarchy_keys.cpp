// The keys of `outcome.hierarchy`.

#include <string>
#include <vector>

#include "core/results/result_key_lists.hpp"
#include "observers/outcomes/outcome_keys.hpp"

namespace conclave {

namespace {

/// Returns the keys of an object that copies an event of an epoch.
std::string epoch_event_keys(const std::string& key, const std::string& fields) {
  return key + "{name$ epoch{term revision} " + fields + "}";
}

std::vector<ResultKeys> hierarchy_job_keys() {
  return {
      {"job owner$ completed failed", "each job, with its owner"},
      {"turnaround_ns", "time from the owner's submission of the job until the owner has the result"},
      {"latency_ns", "time from the workload's request until the owner has the result, also for a job that has failed"},
      {epoch_event_keys("accepted", "job completed failed sound"), "the result that the owner has accepted"},
      {"complexity{name$ job tasks edges work_flops span_flops width cut_bytes failure_cost uncertainty}",
       "a job's task graph, from the event `task_analysed`"},
      {epoch_event_keys("predicted", "job makespan"),
       "the root's prediction of a job's makespan in nanoseconds, from the event `performance_predicted`"},
      {"predicted{lower}",
       "the lower bound max(T1 / P, T∞) in nanoseconds, for the estimated work T1 and the critical path T∞ of the "
       "written tasks, and the present workers"},
      {"predicted{upper}",
       "an upper bound of the makespan in nanoseconds, which extends Graham's bound. It assumes that hosts are as fast "
       "as declared, that no other traffic uses the links, and that every estimate is at the top of its `uncertainty`"},
      {"predicted{messages load_mean load_max}", "the predicted messages, and the predicted loads in thousandths"},
      {"predicted{no_upper$}", "why the job has no upper bound; the trace then has an `upper` of 0"},
      {"predicted{assumes$}", "the assumptions that may explain a missed prediction"},
      {"measured{makespan_ns}", "time from the root's beginning of the job to its end"},
      {"measured{load_mean load_max}", "the loads of the workers during the job, in thousandths"},
      {"measured{messages}", "the messages that name this job; a multicast counts once for each receiver"},
      {"measured{lower_bound_ns}",
       "a lower bound of the makespan for any organisation, from the actual work and all registered members. It "
       "ignores queueing"},
      {"tasks[]{task name$ worker$ started_ns finished_ns}", "the worker and the times of each named task"},
  };
}

std::vector<ResultKeys> hierarchy_role_keys() {
  return {
      {epoch_event_keys("structure", "structure$ members managers levels span reason$ quicker$"),
       "the reporting structure, from the event `structure_designed`"},
      {"structure{teams[]{manager reports[]}}",
       "the teams at the end, by ranks in the group, as in the option `chart`"},
      {"assigned", "assignments of roles at the end of the run"},
      {"assignment_efficiency%",
       "share of the last design's places that are filled, weighted by criticality and suitability. A role that a "
       "later job needs and no member can take counts as an empty place"},
      {"unassigned_agents[]$", "the members without a role at the end of the run"},
      {"assignments[]{role$ position agent$}",
       "each role that the root gave, with its holder at the end of the run, from the events `role_assigned` and "
       "`assignment_certified`"},
      {"assignments[]{suitability}", "min(ability, `needs`) / `needs`, in thousandths"},
      {"assignments[]{confidence}",
       "(finished tasks + 1) / (finished tasks + 2), for the member's tasks in the whole run, in thousandths"},
      {"assignments[]{expected}",
       "the suitability times the speed of the worker's host, over that of the group's fastest worker, in thousandths; "
       "for managers and sellers only the suitability"},
      {"assignments[]{adaptations[]{skill has needs slowdown}}",
       "the skills in which the holder falls short of the role"},
      {epoch_event_keys("unassigned_roles[]", "role$ count criticality reason$ fallback$"),
       "the roles without a holder at the end of the run, from the event `role_unassigned`"},
      {"profiles[]{agent$ abilities[] capacity[] roles_max}", "each member, from the event `profile_declared`"},
      {"profiles[]{remaining[] roles_left}", "the member's remaining capacity, by resource and in roles"},
      {"profiles[]{busy_ns}", "the sum of `busy_ns` of the member's executions"},
      {"profiles[]{idle_ns}",
       "the time in the period of the work in which the member could work and ran no task; it leaves out crashes and "
       "pauses"},
      {"observed_abilities[]{name$ agent skill claimed observed}",
       "abilities as members claimed them, and as observed"},
  };
}

std::vector<ResultKeys> hierarchy_course_keys() {
  return {
      {"busy_ns", "the sum of `busy_ns` of all executions"},
      {"executions[]{job task member$ started_ns ended_ns cores}", "each execution of a task"},
      {"executions[]{end$}",
       "`finished`, `crashed`, `running`, or withdrawn after (`dropped`) or before (`recalled`) another execution "
       "finished. A withdrawn task stops at once"},
      {"executions[]{busy_ns}",
       "the execution's operations over one core's speed; for calls and sold work, its time multiplied by its `cores`"},
      {"job_ends{offered completed failed cancelled expired refused open}", "the jobs, by how they ended"},
      {"deadlines{jobs met met_share% met_per_s}", "jobs that had a deadline, and those that completed by then"},
      {"jobs_stopped_by_failure", "failed jobs that `on_failure: stop_job` has ended"},
      {"staffing{members available predicted_ns deadline_ns members_most unmet_choices}",
       "the first choice under `staffing: fewest`, the largest staff, and the choices at which no size met a deadline"},
      {"pool{starts worker_ns}", "starts of workers under `elastic`, and the sum of the times for which they were on"},
      {"paid",
       "the members' `host_price` times `pool.worker_ns` under `elastic`, and otherwise times the period of the work "
       "for each member that has had a place; members that share a host pay it once"},
      {"paid_hosts", "the hosts that `paid` includes"},
      {"coordination{NAME$}", "the settings that decide how the members coordinate, with derived values"},
      {"designs places_shared_ns stale_refused reorganisations", "changes of the structure"},
      {"places_taken", "places that members have taken, from the events `member_joined` and `structure_ready`"},
      {"hand_over{messages bytes downtime_ns}",
       "traffic and downtime of hand-overs; a multicast counts once for each receiver"},
      {"role_changes", "times that a worker took another role under `switch_roles`"},
      {"suspicions elections leaders_elected accusations[]{agent$ offence$ times}", "failure detection and elections"},
      {"fallbacks_executed results_lost escalations tasks_exchanged", "recovery and exchange of tasks"},
      {"tasks_moved", "tasks that left the worker or branch for which they were scheduled, under `rebalance`"},
      {"load_distribution{workers idle busy_mean_ns busy_median_ns busy_least_ns busy_most_ns}", "load of the workers"},
      {"load_distribution{busy_share%}",
       "share of the workers' usable cores that tasks held in the period of the work; it leaves out crashes and "
       "pauses"},
      {"changes{created reviews failed_attempts rejections preemptions stopped_by_limit}", "changes of running jobs"},
  };
}

std::vector<ResultKeys> hierarchy_waste_keys() {
  return {
      {"accusations false_accusations", "all accusations, and those of honest members"},
      {"repeated_executions", "starts of a task after its first"},
      {"repeated_ns", "busy time of ended executions, except the first to finish each task"},
      {"dropped_ns recalled_ns crashed_ns",
       "the parts of `repeated_ns` by the `end` of the execution, beside copies that finished"},
      {"unplaced_members", "live members without a role at the end"},
      {"fallbacks", "executions by a member that does not hold the role"},
      {"job makespan_ns makespan_lower_bound_ns", "the job whose makespan is the largest multiple of its lower bound"},
  };
}

}  // namespace

std::vector<ResultKeys> hierarchy_result_keys() {
  return joined_keys({
      keys_below("jobs[]{", hierarchy_job_keys()),
      hierarchy_role_keys(),
      hierarchy_course_keys(),
      keys_below("waste{", hierarchy_waste_keys()),
      {definitions_key()},
  });
}

}  // namespace conclave
