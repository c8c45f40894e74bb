// The keys of `outcome.auction` and `outcome.bundles`.

#include <string>
#include <vector>

#include "core/results/result_key_lists.hpp"
#include "observers/outcomes/outcome_keys.hpp"

namespace conclave {

namespace {

/// Returns an object with one signed number for each criterion.
std::string keys_by_criterion(const std::string& key) {
  return key + "{cost~ quality~ performance~ reliability~ innovation~ completion~}";
}

std::vector<ResultKeys> auction_total_keys() {
  return {
      {"auctions_total", "number of auctions"},
      {"tasks done failed open",
       "the tasks that had a call, in total and by their state. The run's `work` also counts those lost "
       "with an auctioneer"},
      {"awards", "awards of tasks to bidders"},
      {"withdrawn", "tasks that their seller took back; they have no part in the optimum"},
      {"busy_ns", "total core time of the bidders' executions, which is the hosts' `computing_ns`"},
      {"executions[]{auctioneer$ task member$ started_ns ended_ns end$ cores busy_ns}",
       "each execution by a bidder, as in `outcome.hierarchy.executions`"},
      {"phantoms", "finished executions that were not paid, of tasks that are done or have failed"},
      {"executed_twice", "tasks that were finished twice"},
      {"cut_off", "auctions that were cut off before prices were agreed"},
      {"missed",
       "tasks that failed, even without a call, although a bidder would have gained; `able` of a task counts those "
       "bidders"},
      {"bids_late", "bids of honest bidders that arrived after `bid_window`"},
      {"paid", "the sum of all payments"},
      {"cost", "the true cost of all finished executions"},
      {"kept~",
       "the value of the done tasks minus the payments. A task's value is its `reserve`; if `quasi_linear` gives "
       "quality or performance a `worth`, it is the worth of what was delivered"},
      {"earned{AGENT~}", "each bidder's profit"},
      {"welfare~", "the welfare, which is `kept` plus all of `earned`"},
      {"optimum",
       "the upper bound of the welfare. It gives each offered task, even one without a call, to the bidder that gains "
       "most and meets its requirements when idle"},
      {"optimum_is_bound", "whether the optimum ignores the bidders' capacity, because several lots are solved apart"},
      {"optimum_of_bids", "whether the optimum covers only the bidders that have bid, as with calls of models"},
      {"shortfall", "the optimum minus the welfare"},
      {"gap",
       "the missed share of the optimum, which exceeds 1 after a net loss. A negative welfare with an optimum of zero "
       "has no gap"},
      {"contract_ends{REASON}", "contracts, by how they ended"},
      {"time_to_award_median_ns", "median time to an award"},
  };
}

std::vector<ResultKeys> auction_waste_keys() {
  return {
      {"accusations", "accusations of two different bids or, with `compare`, two different speeds"},
      {"repeated_calls", "times that a task was put off to another auction"},
      {"fallback_awards", "awards that passed a task to another bidder"},
      {"repeated_executions", "executions of a task after its first"},
      {"unpaid_executions unpaid_ns", "executions that were not paid, and the core time that they used"},
      {"idle_bidders", "bidders that never held a task"},
      {"makespan_ns", "time from the first call to the last result, for the tasks that were computed and done"},
      {"makespan_lower_bound_ns",
       "the time that all bidders together need for the tasks of the makespan, or that the fastest needs for one after "
       "its first call. A bidder has the highest speed that it has declared or shown, and as many cores as it has used "
       "at once"},
      {"work_lower_bound_ns", "the lower bound of the makespan if all tasks had been called at once"},
  };
}

std::vector<ResultKeys> auction_task_keys() {
  return {
      {"task name$ requirements{operations input_bytes result_bytes reserve quality_least within_ns}",
       "each task of an auction, with its requirements"},
      {"awards", "awards of the task"},
      {"winner$ score~ payment reason$",
       "the task's winner, the score of its bid, the payment that it was promised, and why it won"},
      {"risk risk_factors{failure% quality_shortfall~ performance_shortfall~}",
       "the loss that the auctioneer expects from the winner in the worst cases, and the factors of that risk"},
      {"work[]{bidder$ from_ns begun_ns to_ns executed}",
       "the holders of the task (`from_ns` to `to_ns`), the start of computing (`begun_ns`), and whether it was "
       "executed"},
      {"status$ paid closed_at_ns", "the task's state at the end, its payment, and when it was closed"},
      {"why$", "why the task has no winner"},
      {"able", "the bidders that would have gained from a missed task"},
  };
}

std::vector<ResultKeys> auction_bid_keys() {
  return {
      {"task bidder$ price", "each bid of an auction, with its price"},
      {"promised_quality promised_performance", "the quality that the bid promised, and its speed in Mf per second"},
      {"risk", "the loss that the auctioneer expects from the bidder in the worst cases"},
      {"score~ infeasible$", "the score of the bid, or why it is infeasible"},
      {"assessment{contracts on_trial quality_calibration performance_calibration reliability% failure% risk}",
       "the auctioneer's assessment of the bidder from past contracts"},
      {keys_by_criterion("measured") + " " + keys_by_criterion("scores"),
       "the bid's measure for each criterion, and the part of its score that each contributes"},
  };
}

}  // namespace

std::vector<ResultKeys> auction_result_keys() {
  const std::vector<ResultKeys> auction{
      {"auction_id auctioneer$ mechanism$ scoring$ opened_at_ns deadline_ns asked bids_taken bids_late",
       "each auction; a long list"},
      {"cost kept~ welfare~ optimum optimum_of_bids shortfall gap",
       "one auction's figures, defined like those of the whole outcome"},
      {keys_by_criterion("weights") + " " + keys_by_criterion("worths"), "the weight or the worth of each criterion"},
  };
  return joined_keys({
      auction_total_keys(),
      keys_below("waste{", auction_waste_keys()),
      keys_below("auctions[]{", auction),
      keys_below("auctions[]{tasks[]{", auction_task_keys()),
      keys_below("auctions[]{bids[]{", auction_bid_keys()),
      {definitions_key()},
  });
}

std::vector<ResultKeys> bundles_result_keys() {
  return {
      {"tasks taken", "tasks of CBBA, and those that an agent has taken"},
      {"taken_twice", "holders of a task beyond its first"},
      {"done", "completed tasks"},
      {"reallocated", "under continuous allocation, the wins of a task after its first"},
      {"repeated_executions", "under continuous allocation, the executions of a task after its first"},
      {"busy_ns executions[]{task member$ started_ns ended_ns end$ cores busy_ns}",
       "the executions that compute, as in `outcome.hierarchy.executions`, and their total core time"},
      {"agents agreed rounds", "agreement on the bundles; continuous allocation has no rounds"},
      {"value done_value", "the value of the tasks that were taken, and of those that were completed"},
      {"optimum",
       "the value of the optimal assignment. It is absent for continuous allocation, for over a million pairs of agent "
       "and task, and for journeys with over 12 tasks or a capacity above 4"},
      {"gap% done_gap%", "the share of the optimum that the agreement missed, and that the completed work missed"},
      {"bundles[]{agent$ agreed tasks[] work[]{task from_ns to_ns executed} rounds}",
       "each agent's bundle, and the times of its work"},
  };
}

}  // namespace conclave
