#include "tools/cli/explain/result_topics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "core/results/metric_catalogue.hpp"

namespace conclave {

namespace {

std::vector<ResultTopic> common_topics() {
  return {
      {{},
       {"failover", "failover time", "downtime"},
       "The longest time in which work waited and none completed, such as the time from a leader's crash until the "
       "next completion. The later gap leaves out the start of the run, which can include a first election.",
       {"performance.longest_gap_ns", "work_timing.KIND.longest_gap_ns", "work_timing.KIND.later_gap_ns"}},
      {{},
       {"queue length", "queue depth", "backlog"},
       "The mean number of units of work that are open, which needs `over_time` in the scenario, and the growth of "
       "that number per second. The queues of a host's link and inboxes are given as their total waiting time.",
       {"over_time.KIND.open", "work_timing.KIND.backlog_growth_per_s", "metrics.hosts[].waited_ns"}},
  };
}

std::vector<ResultTopic> consensus_topics() {
  constexpr std::string_view kOutcome = "consensus";
  return {
      {kOutcome,
       {"consensus reached"},
       "Consensus is reached in a slot, which the results call a round, when the first honest replica decides it.",
       {"rounds_decided", "rounds_total", "rounds[].consensus_reached"}},
      {kOutcome,
       {"decision", "decided value"},
       "The digest of the value that was decided in each slot.",
       {"rounds[].decision"}},
      {kOutcome,
       {"proposal refused", "refused proposal"},
       "The reason that the replicas gave for refusing each of the clients' named proposals.",
       {"proposals[].reason", "proposals[].name"}},
      {kOutcome,
       {"participating agents", "participants"},
       "The honest replicas that have decided each slot, as ranges of agents.",
       {"rounds[].participants"}},
      {kOutcome,
       {"byzantine agents detected", "byzantine agents", "byzantine detected", "byzantine"},
       "The replicas that honest ones have accused, and the type of each offence.",
       {"byzantine_detected[].agent", "byzantine_detected[].type"}},
      {kOutcome,
       {"confidence"},
       "The share of the honest replicas that have decided a slot's value, from 0 to 1.",
       {"rounds[].confidence"}},
  };
}

std::vector<ResultTopic> auction_topics() {
  constexpr std::string_view kOutcome = "auction";
  return {
      {kOutcome,
       {"winner"},
       "The bidder that won each task, and the auctioneer's reason.",
       {"auctions[].tasks[].winner", "auctions[].tasks[].reason"}},
      {kOutcome,
       {"winning bid"},
       "The score of the winning bid and the payment that it was promised. The winner's own price is among the bids.",
       {"auctions[].tasks[].score", "auctions[].tasks[].payment", "auctions[].bids[].price"}},
      {kOutcome,
       {"promise"},
       "The quality that each bid promised, and its speed in Mf per second.",
       {"auctions[].bids[].promised_quality", "auctions[].bids[].promised_performance"}},
      {kOutcome,
       {"evaluation scores", "scores"},
       "The score of each bid, and the part that each criterion contributes.",
       {"auctions[].bids[].score", "auctions[].bids[].scores"}},
      {kOutcome,
       {"risk assessment", "risk", "capability assessment"},
       "The loss that the auctioneer expects from the winner in the worst cases, the factors of that risk, and its "
       "assessment of each bidder from past contracts.",
       {"auctions[].tasks[].risk", "auctions[].tasks[].risk_factors", "auctions[].bids[].assessment"}},
      {kOutcome,
       {"welfare"},
       "The value of the completed tasks minus the true cost of all finished executions, its upper bound, and the "
       "share of that which was missed.",
       {"welfare", "optimum", "gap"}},
      {kOutcome, {"revenue"}, "The sum of the payments that the bidders received from the auctioneers.", {"paid"}},
      {kOutcome,
       {"makespan"},
       "The time from the first call for bids to the last result, and its lower bound.",
       {"waste.makespan_ns", "waste.makespan_lower_bound_ns"}},
  };
}

std::vector<ResultTopic> hierarchy_topics() {
  constexpr std::string_view kOutcome = "hierarchy";
  return {
      {kOutcome,
       {"structure", "hierarchy structure"},
       "The levels of the tree, the number of subordinates per manager, and the root's reason for choosing them.",
       {"structure.levels", "structure.span", "structure.reason"}},
      {kOutcome,
       {"role assignments"},
       "Each role with its holder at the end of the run. The holder's suitability is in thousandths.",
       {"assignments[].role", "assignments[].agent", "assignments[].suitability"}},
      {kOutcome,
       {"unassigned agents", "unassigned roles"},
       "The members without a role, and the roles without a holder, at the end of the run.",
       {"unassigned_agents", "unassigned_roles"}},
      {kOutcome,
       {"coordination protocols", "coordination"},
       "The scheduler, the election, the failure detector and the other settings by which the members coordinate, "
       "including derived values.",
       {"coordination"}},
      {kOutcome,
       {"expected performance", "predicted performance"},
       "The makespan, messages and load that the root predicted for each job, and those that were measured. Times are "
       "in nanoseconds, and loads in thousandths.",
       {"jobs[].predicted", "jobs[].measured"}},
      {kOutcome,
       {"makespan"},
       "The time from the beginning of each job to its end, its lower bound, and the root's prediction.",
       {"jobs[].measured.makespan_ns", "jobs[].measured.lower_bound_ns", "jobs[].predicted.makespan"}},
      {kOutcome,
       {"assignment efficiency"},
       "The share of the places that are filled, weighted by the criticality of the role and the suitability of its "
       "holder, from 0 to 1.",
       {"assignment_efficiency"}},
      {kOutcome,
       {"load distribution"},
       "How evenly the workers were loaded, and the busy time of each member.",
       {"load_distribution", "profiles[].busy_ns"}},
  };
}

std::vector<ResultTopic> delivery_topics() {
  constexpr std::string_view kOutcome = "delivery";
  return {
      {kOutcome,
       {"delivery tokens", "tokens", "token"},
       "A reliable layer gives each copy of a message a token. These count the copies by their fate, and the answers "
       "that senders got when they asked for the state of a token.",
       {"delivered", "given_up", "unsettled", "asked"}},
      {kOutcome,
       {"acknowledgements", "acknowledgments", "acks"},
       "The copies whose acknowledgement was passed on to the sender's protocol, which needs `confirm: true`, and "
       "those that arrived but were given up without one.",
       {"confirmed", "given_up_but_delivered"}},
      {kOutcome,
       {"retry schedule"},
       "Each group's timeout, backoff and limits, including derived values, and the retransmissions that followed.",
       {"retry_schedules", "retransmissions", "attempts.distribution"}},
      {kOutcome,
       {"ordering violations", "sequence violations"},
       "The messages that arrived before their turn and waited, and those whose number was repeated or impossible, by "
       "class. A delivery in the wrong order fails a checker such as `fifo_order` instead.",
       {"held", "violations"}},
  };
}

}  // namespace

std::string as_topic_term(std::string_view name) {
  std::string term(name);
  for (char& letter : term) {
    if (letter == '_' || letter == '-') letter = ' ';
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  return term;
}

std::string ResultTopic::path_of(std::string_view key) const {
  return outcome.empty() ? std::string(key) : fmt::format("outcome.{}.{}", outcome, key);
}

const std::vector<ResultTopic>& result_topics() {
  static const std::vector<ResultTopic> topics = [] {
    std::vector<ResultTopic> all;
    for (const auto family : {&common_topics, &consensus_topics, &auction_topics, &hierarchy_topics, &delivery_topics})
      std::ranges::copy(family(), std::back_inserter(all));
    return all;
  }();
  return topics;
}

std::vector<const ResultTopic*> result_topics_named(std::string_view name) {
  const std::string term = as_topic_term(name);
  const ResultLookup result = look_up_result(name);

  std::vector<const ResultTopic*> found;
  for (const ResultTopic& topic : result_topics()) {
    const auto is_named = [&](std::string_view key) {
      return result.problem.empty() && topic.path_of(key) == result.pattern;
    };
    if (std::ranges::count(topic.terms, term) > 0 || std::ranges::any_of(topic.keys, is_named)) found.push_back(&topic);
  }
  return found;
}

}  // namespace conclave
