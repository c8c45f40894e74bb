// The metric catalogue's entries for the built-in outcomes. A key that is missing here is rejected in `expect` and in
// sweeps; tests/cli/results/catalogue_test.py compares them with the results of all shipped scenarios.

#include <fmt/format.h>

#include <string>
#include <vector>

#include "core/main_figures.hpp"
#include "core/results/metric_catalogue.hpp"
#include "core/results/named_counts.hpp"

namespace conclave {

namespace {

std::vector<ResultKeys> consensus_result_keys() {
  const std::string detected =
      "byzantine_detected[]{agent$ type$ detected_by$ view sequence transferable evidence[]{kind$ digest$}}";
  return {
      {"requests_offered requests_issued requests_completed requests_refused reads_completed", "requests of clients"},
      {"proposals_offered proposals_decided proposals_refused", "named proposals of clients"},
      {"proposals[]{name$ client$ request status$ consensus_reached reason$ round_id participants[]$ confidence% "
       "byzantine_detected[]{agent$ type$}}",
       "each offered proposal"},
      {summary_keys("request_latency_ns") + " " + summary_keys("read_latency_ns") + " " +
           summary_keys("write_latency_ns"),
       "latency of all requests, of reads and of writes"},
      {summary_keys("client_wait_ns") + " client_waits_unmeasured", "wait of requests in their client"},
      {"requests_settled{from_ns until_ns requests per_second " + summary_keys("latency_ns") + "}",
       "rate and latency in the steady state"},
      {"requests_open[]{client$ request reason$}", "requests that were open at the end"},
      {"rounds_total rounds_decided rounds_listed highest_view", "slots and views"},
      {"leader_slots{committed{total direct indirect} skipped{total direct indirect}} rounds[]{skipped}",
       "leaders of a DAG that were committed or skipped"},
      {summary_keys("round_latency_ns"), "time from a slot's oldest request, or its proposal, to its decision"},
      {"rounds[]{round_id group$ proposal$ proposer$ proposed_at_ns view requests participants[]$ phases{NAME} "
       "votes{NAME} refused[]{reason$ replicas} consensus_reached decision$ latency_ns confidence% failed_in$ reason$ "
       "decisions[]{decision$ by[]$} " +
           detected + "}",
       "each slot"},
      {"timers[]{option$ value_ns expiries stalls waited_ns}", "time spent waiting for each timer"},
      {"execution{busiest$ busy_share% lag_max}",
       "with `execution`: the busiest executor, and the most unfinished blocks beside which a replica ordered"},
      {"accusations recall% " + detected, "detection of Byzantine replicas"},
      {"stake{GROUP{total quorum tolerated witness faulty faulty_share% byzantine byzantine_share% accused "
       "accused_share% "
       "weights[]}}",
       "stake of a group, and its thresholds"},
      {"changes[]{group$ change added[]$ removed[]$ reweighted[]$ awaits[]$ total quorum at_ns slot latency_ns}",
       "each change of members"},
      {"definitions{NAME$}", "how these figures are counted"},
  };
}

std::vector<ResultKeys> broadcast_result_keys() {
  return {
      {"broadcasts deliveries complete", "reliable broadcasts"},
      {"latency_median_ns latency_worst_ns", "latency of broadcasts"},
      {"definitions{NAME$}", "how these figures are counted"},
  };
}

std::vector<ResultKeys> auction_result_keys() {
  const std::string criteria = "{cost~ quality~ performance~ reliability~ innovation~ completion~}";
  return {
      {"auctions_total tasks done failed open awards", "auctions, their tasks and awards"},
      {"withdrawn", "tasks that their seller no longer wanted"},
      {"busy_ns executions[]{auctioneer$ task member$ started_ns ended_ns end$ cores busy_ns}",
       "the bidders' executions"},
      {"phantoms executed_twice missed cut_off bids_late", "anomalies of awards and bids"},
      {"paid cost kept~ earned{AGENT~}", "payments, costs and earnings"},
      {"welfare~ optimum optimum_is_bound optimum_of_bids shortfall gap", "welfare against its upper bound"},
      {"waste{accusations repeated_calls fallback_awards repeated_executions unpaid_executions unpaid_ns idle_bidders "
       "makespan_ns makespan_lower_bound_ns work_lower_bound_ns}",
       "wasted work and time"},
      {"contract_ends{REASON}", "contracts, by how they ended"},
      {"time_to_award_median_ns", "median time to an award"},
      {"auctions[]{auction_id auctioneer$ mechanism$ scoring$ opened_at_ns deadline_ns asked bids_taken bids_late cost "
       "kept~ welfare~ optimum optimum_of_bids shortfall gap weights" +
           criteria + " worths" + criteria + "}",
       "each auction"},
      {"auctions[]{tasks[]{task name$ requirements{operations input_bytes result_bytes reserve quality_least "
       "within_ns} "
       "awards winner$ score~ payment reason$ risk risk_factors{failure% quality_shortfall~ performance_shortfall~} "
       "work[]{bidder$ from_ns begun_ns to_ns executed} status$ paid closed_at_ns why$ able}}",
       "each task of an auction"},
      {"auctions[]{bids[]{task bidder$ price promised_quality promised_performance risk score~ infeasible$ "
       "assessment{contracts on_trial quality_calibration performance_calibration reliability% failure% risk} "
       "measured" +
           criteria + " scores" + criteria + "}}",
       "each bid of an auction"},
      {"definitions{NAME$}", "how these figures are counted"},
  };
}

std::vector<ResultKeys> bundles_result_keys() {
  return {
      {"tasks taken taken_twice done reallocated repeated_executions", "tasks of CBBA"},
      {"busy_ns executions[]{task member$ started_ns ended_ns end$ cores busy_ns}", "the executions that compute"},
      {"agents agreed rounds", "agreement on the bundles"},
      {"value done_value optimum gap% done_gap%", "value against the optimal assignment"},
      {"bundles[]{agent$ agreed tasks[] work[]{task from_ns to_ns executed} rounds}", "each agent's bundle"},
  };
}

std::vector<ResultKeys> hierarchy_result_keys() {
  const std::string event = "name$ epoch{term revision}";
  return {
      {"jobs[]{job owner$ completed failed turnaround_ns latency_ns accepted{" + event +
           " job completed failed sound}}",
       "each job"},
      {"jobs[]{complexity{name$ job tasks edges work_flops span_flops width cut_bytes failure_cost uncertainty}}",
       "a job's task graph"},
      {"jobs[]{predicted{" + event + " job makespan lower upper messages load_mean load_max no_upper$ assumes$}}",
       "the root's prediction for a job"},
      {"jobs[]{measured{makespan_ns load_mean load_max messages lower_bound_ns} tasks[]{task name$ worker$ started_ns "
       "finished_ns}}",
       "a job's execution"},
      {"structure{" + event + " structure$ members managers levels span reason$ quicker$}", "the reporting structure"},
      {"structure{teams[]{manager reports[]}}",
       "the teams at the end, by ranks in the group, as in the option `chart`"},
      {"assigned assignment_efficiency% unassigned_agents[]$ assignments[]{role$ position agent$ suitability "
       "confidence "
       "expected adaptations[]{skill has needs slowdown}} unassigned_roles[]{" +
           event + " role$ count criticality reason$ fallback$}",
       "assignment of roles"},
      {"profiles[]{agent$ abilities[] capacity[] remaining[] roles_max roles_left busy_ns idle_ns} "
       "observed_abilities[]{name$ agent skill claimed observed}",
       "each member"},
      {"busy_ns executions[]{job task member$ started_ns ended_ns end$ cores busy_ns}", "each execution of a task"},
      {"job_ends{offered completed failed cancelled expired refused open}", "the jobs, by how they ended"},
      {"deadlines{jobs met met_share% met_per_s}", "jobs that had a deadline, and those that completed by then"},
      {"jobs_stopped_by_failure", "failed jobs that `on_failure: stop_job` has ended"},
      {"staffing{members available predicted_ns deadline_ns members_most unmet_choices}",
       "the first choice under `staffing: fewest`, the largest staff, and the choices at which no size met a deadline"},
      {"pool{starts worker_ns}", "starts of workers under `elastic`, and the sum of the times for which they were on"},
      {"coordination{NAME$}", "the settings that decide how the members coordinate, with derived values"},
      {"designs places_taken places_shared_ns stale_refused reorganisations hand_over{messages bytes downtime_ns}",
       "changes of the structure"},
      {"role_changes", "times that a worker took another role under `switch_roles`"},
      {"suspicions elections leaders_elected accusations[]{agent$ offence$ times}", "failure detection and elections"},
      {"fallbacks_executed results_lost escalations tasks_exchanged", "recovery and exchange of tasks"},
      {"tasks_moved", "tasks that left the worker or branch for which they were scheduled, under `rebalance`"},
      {"waste{accusations false_accusations repeated_executions repeated_ns unplaced_members fallbacks job makespan_ns "
       "makespan_lower_bound_ns dropped_ns recalled_ns crashed_ns}",
       "wasted work and time"},
      {"load_distribution{workers idle busy_share% busy_mean_ns busy_median_ns busy_least_ns busy_most_ns}",
       "load of the workers"},
      {"changes{created reviews failed_attempts rejections preemptions stopped_by_limit}", "changes of running jobs"},
      {"definitions{NAME$}", "how these figures are counted"},
  };
}

/// The outcome follows one organisation, so it would take the members of another for unplaced.
std::vector<std::string> summed_hierarchy_keys() {
  return {"jobs",
          "assigned",
          "assignments",
          "unassigned_roles",
          "unassigned_agents",
          "profiles",
          "places_shared_ns",
          "reorganisations",
          "hand_over.messages",
          "hand_over.bytes",
          "hand_over.downtime_ns",
          "waste.unplaced_members"};
}

std::vector<ResultKeys> delivery_result_keys() {
  const std::string moments = "{count mean variance}";
  return {
      {"messages sent delivered duplicates retransmissions", "messages and their copies"},
      {"confirmed given_up given_up_but_delivered dead_lettered expired unsettled", "how copies ended"},
      {"refused", "messages that a layer rejected as invalid; `violations.beyond_window` counts those without room"},
      {"violations{NAME}", "protocol violations that receivers noticed"},
      {"held skipped held_wait_ns" + moments, "buffering by ordering layers"},
      {"buffer_high_water{NAME}", "peak occupancy of each buffer"},
      {"latency_ns{median p90 p99 worst quantiles_within$ moments" + moments + "} complete_ns" + moments,
       "latency of copies, and of whole messages"},
      {"attempts{count mean variance distribution[]{attempts copies}}", "transmissions per copy"},
      {"retry_schedules{NAME{timer$ timeout_ns least_ns factor cap_ns jitter$ attempts deadline_ns budget "
       "first_waits_ns[]}}",
       "each group's retry schedule, with derived values"},
      {"durable{accepted not_accepted lost repeated}",
       "copies that durable layers stored, and that restarts lost or repeated"},
      {"asked{STATUS}", "answers to status queries"},
      {"rules[]{messages sent transmissions delivered " + summary_keys("latency_ns") + "}",
       "the messages that each rule of `messages` selected"},
      {"over_time{interval_ns written_per_s[] received_per_s[] repeated_per_s[] given_up_per_s[] in_flight[]}",
       "time series"},
      {"definitions{NAME$}", "how these figures are counted"},
  };
}

std::vector<ResultKeys> gossip_result_keys() {
  const std::string times = "{count least mean median p95 p99 worst}";
  return {
      {"messages complete coverage% coverage_least% receivers{live reached down caught_up}",
       "publications and their coverage"},
      {"time_to_50_ns" + times + " time_to_90_ns" + times + " time_to_99_ns" + times + " time_to_100_ns" + times,
       "time to reach a percentage of the receivers"},
      {"latency_ns" + times + " hops{mean most receipts[]}", "latency and hops of receipts"},
      {"receipts duplicates duplicates_per_receipt redundancy rejected evicted limits_reached{NAME}",
       "receipts and their redundancy"},
      {"payload_copies payload_bytes control_messages control_bytes control_by_kind{NAME{messages bytes}}",
       "payload and control traffic"},
      {"coverage_over_time[]{after_ns coverage%}", "coverage against the time since the offer"},
      {"by_message[]{origin$ kind$ published_ns live reached coverage% time_to_50_ns time_to_90_ns time_to_99_ns "
       "time_to_100_ns last_receipt_ns hops_most duplicates redundancy payload_copies payload_bytes}",
       "each publication"},
      {"definitions{NAME$}", "how these figures are counted"},
  };
}

std::vector<ResultKeys> coded_result_keys() {
  std::string times, summaries;
  for (const char* whole : {"members", "stake"}) {
    for (const int percent : {50, 67, 90, 100}) {
      const std::string key = fmt::format(" time_to_{}_{}_ns", percent, whole);
      times += key;
      summaries += summary_keys(key);
    }
  }
  return {
      {"broadcasts complete byzantine_broadcasts deliveries rejections limits_reached{NAME}", "coded broadcasts"},
      {summaries, "time to reach a percentage of the members or of the stake"},
      {"upload_bytes{mean max max_member$} by_member[]{member$ upload_bytes}", "upload of the members"},
      {"dispersal{messages fragments bytes} relay{messages fragments bytes} repair{messages fragments bytes requests "
       "request_bytes deliveries}",
       "traffic of each phase"},
      {"useless_fragments{invalid stale surplus}", "fragments that were not used"},
      {"by_broadcast[]{origin$ kind$ dispersed_ns payload_bytes slices reached" + times + "}", "each broadcast"},
  };
}

std::vector<ResultKeys> overlay_result_keys() {
  return {
      {"GROUP{members edges degree{min mean max} components largest_component distance{mean max sampled}}",
       "a group's overlay graph"},
  };
}

std::vector<ResultKeys> movement_result_keys() {
  return {
      {"period_ns distance{total mean max} agents[]{agent$ distance}", "the period, and the distance travelled in it"},
      {"transmissions copies out_of_range", "send calls, and their receivers in and out of range"},
      {"degree connected_pairs% samples[]{time_ns degree connected_pairs%}",
       "agents in range, and the share of pairs that a path connects"},
  };
}

std::vector<ResultKeys> membership_result_keys() {
  const std::string times = "{count mean median max}";
  return {
      {"members failures detected", "members and their failures"},
      {"first_suspicion_ns" + times + " first_declaration_ns" + times + " all_informed_ns" + times + " rejoin_ns" +
           times,
       "detection and rejoin times"},
      {"false_suspicions false_deaths refutations live_listed_dead_at_end", "false positives"},
      {"probes failed_probes messages bytes messages_per_member_period bytes_per_member_period",
       "traffic of the failure detector"},
      {"detections[]{member$ down_at_ns first_suspicion_ns first_declaration_ns all_informed_ns restart_ns}",
       "each failure"},
      {"series[]{until_ns down listed_dead false_suspicions false_deaths messages_per_s bytes_per_s}", "time series"},
  };
}

std::vector<ResultKeys> maelstrom_result_keys() {
  return {
      {"operations ok fail info final_reads{started ok}", "operations, by their result"},
      {"messages between_servers messages_per_operation between_servers_per_operation",
       "all messages, and those between servers"},
      {"stable_latency_ns{min p50 p95 p99 max}", "time until a value is in all later reads"},
      {"definitions{NAME$}", "how these figures are counted"},
  };
}

std::vector<ResultKeys> models_result_keys() {
  const std::string reasons =
      "total requests tokens input_tokens output_tokens concurrency error too_large spending_limit invalid unknown_key "
      "budget";
  const std::string usage =
      "cost abandoned_cost tokens{input cached output} cache_written_tokens calls{sent replied failed timed_out "
      "cancelled open retries fallbacks admitted billed truncated abandoned} refusals{" +
      reasons + "}";
  return {
      {usage + " spending_limit", "cost, tokens and calls of all providers"},
      {"placeholders", "replies without a stated length; with any, costs and latencies are null"},
      {"tasks{begun completed failed open unattributed_cost " + summary_keys("latency_ns") + " " +
           summary_keys("cost") + "}",
       "tasks that call models"},
      {"conversations{begun completed failed cancelled open} failures{timeout " + reasons + "}",
       "conversations, and why they failed"},
      {summary_keys("latency_ns") + " " + summary_keys("waiting_ns") + " " + summary_keys("call_latency_ns"),
       "latency of conversations, their wait, and latency of calls"},
      {"answers{results distinct_tasks correct accepted_wrong undecided unfinished accuracy% accuracy_low% "
       "accuracy_high% "
       "accuracy_of_accepted% single_agent_accuracy% cost_per_correct reviews{accepted_right accepted_wrong "
       "rejected_right rejected_wrong} by_model[]{model$ kind$ answers right input_accuracy%} definitions{NAME$}}",
       "correctness of results"},
      {"purposes{NAME{conversations cost tokens{input cached output}}}", "usage by purpose"},
      {"providers{GROUP{" + usage + " models{MODEL{" + usage + " " + summary_keys("call_latency_ns") + "}}}}",
       "usage by provider and model"},
  };
}

std::vector<ResultKeys> voting_result_keys() {
  return {
      {"polls decided undecided{split_vote tie too_few_votes no_tally} open", "polls, by their result"},
      {"votes{counted abstained missed_deadline not_needed}", "votes of all polls"},
      {"unanimous unanimous_wrong agreed_by_replicas agreed_by_replicas_wrong", "agreement among voters and replicas"},
      {summary_keys("latency"), "latency of polls, in nanoseconds"},
      {"definitions{NAME$}", "how these figures are counted"},
  };
}

const bool registered = declare_outcome_keys({
    {"consensus", {"requests", "transactions", "member_changes"}, &consensus_result_keys, {"offered_requests"}},
    {"broadcast", {"broadcasts"}, &broadcast_result_keys},
    {"auction", {"auctioned_tasks"}, &auction_result_keys},
    {"bundles", {"bundle_tasks"}, &bundles_result_keys, {"bundles"}},
    {"hierarchy", {"jobs", "job_tasks"}, &hierarchy_result_keys, {"tasks"}, {}, summed_hierarchy_keys()},
    {"delivery", {"messages"}, &delivery_result_keys},
    {"gossip", {"gossip_messages"}, &gossip_result_keys, {"gossip_receipts"}},
    {"coded", {}, &coded_result_keys},
    {"overlay", {}, &overlay_result_keys},
    {"movement", {}, &movement_result_keys},
    {"membership", {"detections", "rejoins"}, &membership_result_keys, {"suspicions"}},
    {"maelstrom", {"operations"}, &maelstrom_result_keys},
    {"models", {"model_requests"}, &models_result_keys, {"conversations"}, "cost"},
    {"voting", {"polls"}, &voting_result_keys},
});

const bool has_declared_count_maps = declare_count_maps({
    {"outcome.auction.contract_ends", "fulfilled, declined, unanswered, failed, late, below specification, called off"},
    {"outcome.delivery.violations", "duplicate, regression, stale_epoch, equivocation, beyond_window"},
    {"outcome.delivery.asked", "in_flight, delivered, dead_lettered, expired, unknown"},
    {"outcome.delivery.buffer_high_water",
     "unacknowledged, held in sequence, held by key, held for causes, held for requirements, held in total order"},
    {.path = "outcome.gossip.control_by_kind", .members = "messages, bytes"},
    {"outcome.gossip.limits_reached",
     "ihave_ids, requests, advertisers, answers, idontwants, send_queue, outbound_queue, outbound_timeout, "
     "validation_queue"},
    {"outcome.coded.limits_reached", "repair_attempts, buffer"},
});

/// The main figures of each family, beside those of its work and of the traffic. Its summary must show them too.
const bool has_declared_family_figures =
    declare_main_figures("auction", {{"welfare", BetterIf::higher}, {"paid", BetterIf::lower, "payments"}}) &&
    declare_main_figures("bundles", {{"done_value", BetterIf::higher, "value of completed tasks"}}) &&
    declare_main_figures("gossip", {{.key = "coverage", .better = BetterIf::higher, .share = true},
                                    {"latency_ns.mean", BetterIf::lower, "mean latency of receipts"},
                                    {"latency_ns.p99", BetterIf::lower, "99th percentile latency of receipts"}}) &&
    declare_main_figures("membership", {{"false_deaths", BetterIf::lower}}) &&
    declare_main_figures("models",
                         {{"cost", BetterIf::lower, "cost of model calls"},
                          {.key = "answers.accuracy", .better = BetterIf::higher, .label = "accuracy", .share = true}});

}  // namespace

}  // namespace conclave
