// The keys of `outcome.consensus` and `outcome.broadcast`.

#include <vector>

#include "core/results/result_key_lists.hpp"
#include "observers/outcomes/outcome_keys.hpp"

namespace conclave {

namespace {

std::vector<ResultKeys> consensus_request_keys() {
  return {
      {"requests_offered", "requests from the workload"},
      {"requests_issued", "requests that a client has sent"},
      {"requests_completed", "requests whose client has accepted the result"},
      {"requests_refused", "requests that ended with a refusal by the validity predicate"},
      {"reads_completed", "completed reads"},
      {summary_keys("request_latency_ns"), "latency of requests, from the offer to the completion"},
      {summary_keys("read_latency_ns"), "latency of reads alone"},
      {summary_keys("write_latency_ns"), "latency of writes alone"},
      {summary_keys("client_wait_ns"), "the part of a request's latency before the client sent it"},
      {"requests_settled{from_ns until_ns requests per_second " + summary_keys("latency_ns") + "}",
       "throughput and latency in the second half of the time from the first offer to the last completion. They "
       "describe the steady state without a declared warm-up"},
      {"requests_open[]{client$ request reason$}", "the issued requests that got no answer, each with a reason"},
      {"proposals_offered proposals_decided proposals_refused",
       "named proposals of clients that were offered, decided and refused"},
  };
}

std::vector<ResultKeys> consensus_proposal_keys() {
  return {
      {"name$ client$ request",
       "each offer of a named proposal, and the request that carried it. This long list is never cut to fewer rows "
       "than the scenario has proposals"},
      {"status$",
       "`decided` if an honest replica has executed the proposal, `refused` if its client has accepted a refusal, and "
       "otherwise `open`"},
      {"consensus_reached", "whether the proposal was decided"},
      {"reason$", "why the proposal was not decided; otherwise null"},
      {"round_id", "the round that decided the proposal, or else the undecided round that proposed it"},
      {"participants[]$ confidence%",
       "those of the proposal's round; without one, the honest replicas that refused it, and their share"},
      {"byzantine_detected[]{agent$ type$}",
       "the accusations in the proposal's round; without one, those for an invalid block that held it. A replica "
       "accuses another only once of each offence, so a leader that pushes several invalid proposals need not appear "
       "in every row"},
  };
}

/// The keys of an entry of `byzantine_detected`.
std::vector<ResultKeys> consensus_accusation_keys() {
  return {
      {"agent$ type$ detected_by$ view sequence",
       "each accusation by an honest replica: the accused agent, the type of its offence, the detector, and the view "
       "and slot"},
      {"transferable", "whether a third party can verify the evidence with the public keys"},
      {"evidence[]{kind$ digest$}", "the messages that are the evidence"},
  };
}

std::vector<ResultKeys> consensus_round_keys() {
  return {
      {"round_id group$",
       "each slot, which the results call a round. Each group has its own slots, and only the reports of honest "
       "replicas count"},
      {"proposal$ proposer$ proposed_at_ns view",
       "the proposal of the decided value, with its leader, time and view. An undecided round describes its first "
       "proposal, and without one its `view` is null"},
      {"requests", "the requests in the round; null for an undecided round, unless the clients have named `proposals`"},
      {"participants[]$", "the honest replicas that have decided the round"},
      {"phases{NAME}", "honest replicas that saw a quorum in each phase"},
      {"votes{NAME}", "honest replicas that voted in each phase for the first proposal of an undecided round"},
      {"refused[]{reason$ replicas}", "the replicas that refused a proposal, by their reason"},
      {"consensus_reached", "whether an honest replica has decided the round"},
      {"decision$", "the digest of the decided value"},
      {"latency_ns",
       "time until the first honest replica decides. It begins at the sending of the round's oldest request, or at the "
       "proposal if it has none"},
      {"confidence%",
       "share of the honest replicas that have decided the value. It leaves out a replica that has crashed without "
       "deciding, and one that has skipped the round by state transfer has not decided it"},
      {"failed_in$ reason$", "the phase in which an undecided round failed, and why"},
      {"decisions[]{decision$ by[]$}",
       "each value with the replicas that decided it, if honest replicas decide differently"},
      {"skipped", "whether the round's leader in a DAG was skipped"},
  };
}

std::vector<ResultKeys> consensus_timer_keys() {
  return {
      {"option$ value_ns", "each leader timeout and retry timer that expired at an honest agent, and its length"},
      {"expiries", "expiries of the timer, summed over all agents"},
      {"stalls",
       "stalls in which the timer expired. A group stalls while requests are open and its replicas execute no new "
       "slot, or its clients get no result. Several timers can count the same stall"},
      {"waited_ns",
       "the sum of each stall up to the timer's last expiry in it, if the stall had lasted for half of the timer by "
       "then. The first expiry in a stall counts for at most the timer's length. An expiry need not have ended the "
       "stall, so this can exceed what a shorter timer would save"},
  };
}

std::vector<ResultKeys> consensus_stake_keys() {
  return {
      {"total", "the total weight P of a group's stake, in the last configuration in use"},
      {"quorum",
       "the least weight w of a quorum, for which 3w > 2P; a majority if the protocol tolerates only crashes"},
      {"tolerated",
       "the fault bound: the largest weight w with 3w < P, in a protocol that tolerates Byzantine replicas"},
      {"witness", "the least weight w that stands for f + 1 members, for which 3w > P"},
      {"faulty faulty_share%",
       "the weight that the scenario makes faulty before the run, without members that restart with their state"},
      {"byzantine byzantine_share%", "the Byzantine part of the faulty weight"},
      {"accused accused_share%", "the weight that honest replicas have accused"},
      {"weights[]", "the weights of the members, by rank; a long list"},
  };
}

}  // namespace

std::vector<ResultKeys> consensus_result_keys() {
  return joined_keys({
      consensus_request_keys(),
      keys_below("proposals[]{", consensus_proposal_keys()),
      {
          {"rounds_total rounds_decided rounds_listed",
           "all slots, those that an honest replica has decided, and those in the long list `rounds`"},
          {"highest_view", "the highest view of the run"},
          {"leader_slots{committed{total direct indirect} skipped{total direct indirect}}",
           "leaders of a DAG that were committed or skipped"},
          {summary_keys("round_latency_ns"),
           "latency of decided slots, from the sending of the oldest request, or from the proposal, to the decision. "
           "It measures the protocol, without the wait in the client and the replies"},
      },
      keys_below("rounds[]{", consensus_round_keys()),
      keys_below("rounds[]{byzantine_detected[]{", consensus_accusation_keys()),
      keys_below("timers[]{", consensus_timer_keys()),
      {
          {"execution{busiest$ busy_share%}",
           "with `execution`, the replica whose executor was busiest, and its share of busy time"},
          {"execution{lag_max}", "with `execution`, the most blocks by which ordering ran ahead"},
          {"accusations", "accusations of Byzantine replicas"},
          {"recall%", "share of accused agents among all faulty ones, crashed ones included"},
      },
      keys_below("byzantine_detected[]{", consensus_accusation_keys()),
      keys_below("stake{GROUP{", consensus_stake_keys()),
      {
          {"changes[]{group$ change added[]$ removed[]$ reweighted[]$ awaits[]$ total quorum at_ns slot latency_ns}",
           "each change of members"},
          definitions_key(),
      },
  });
}

std::vector<ResultKeys> broadcast_result_keys() {
  return {
      {"broadcasts deliveries complete",
       "reliable broadcasts that were started, their deliveries, and the complete ones. Unlike the work, they include "
       "Byzantine origins"},
      {"latency_median_ns latency_worst_ns", "latency of the broadcasts that were offered to honest origins"},
      definitions_key(),
  };
}

}  // namespace conclave
