#include "protocols/auction/timing/timers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/groups/group_stack.hpp"
#include "core/offers.hpp"
#include "core/roster.hpp"
#include "core/text/wording.hpp"
#include "core/variants.hpp"
#include "protocols/auction/bidding/default_capacity.hpp"
#include "protocols/auction/selling/input_link.hpp"
#include "protocols/auction/timing/task_limits.hpp"
#include "words/auction/messages.hpp"
#include "words/consensus/commit_estimate.hpp"

namespace conclave {

namespace {

/// The size of an award, an answer, a start or a result.
constexpr MessageEstimate kContractMessage{.bytes = 60};
/// The size of a call for one task with the default criteria.
constexpr MessageEstimate kTypicalCall{.bytes = 600};

MessageEstimate call_size(const AuctioneerOptions& options) {
  CallForBids call;
  call.terms = options.terms();
  for (const TaskOptions& task : options.tasks) {
    if (task.criteria.entries.empty()) continue;
    AuctionTerms own = options.terms_of(task);
    if (own.criteria.size() > call.terms.criteria.size()) call.terms = std::move(own);
  }

  for (std::uint32_t i = 1; i <= options.lot; i++) call.tasks.push_back(options.task(i, Stream()));
  return {.bytes = call.encode().wire_bytes()};
}

MessageEstimate bid_size(std::uint32_t offers) {
  Bid bid;
  bid.offers.assign(offers, {.quality = 0, .performance = 0});
  return {.bytes = bid.encode().wire_bytes(), .signatures = 1};
}

MessageEstimate quote_size(std::uint32_t tasks) {
  PriceQuote quote;
  quote.prices.resize(tasks);
  quote.holders.resize(tasks);
  return {.bytes = quote.encode().wire_bytes()};
}

PathEstimate path_to_bidders(const AuctioneerOptions& options, const Deployment& deployment) {
  const std::vector<AgentRange> groups = options.asked(deployment.roster);
  const std::uint32_t spanned = index(groups.back().first) + groups.back().count - index(groups.front().first);
  PathEstimate path = deployment.estimate.between(deployment.group.agents, {groups.front().first, spanned});
  if (path.senders.count > 1) path = path.all_at_once();  // Auctioneers do not wait for each other.
  path.receivers.count = 0;
  for (const AgentRange group : groups) path.receivers.count += group.count;
  path.receivers.count = std::min(path.receivers.count, options.invite.value_or(path.receivers.count));
  return path;
}

/// The time until every bidder's reply to a broadcast is processed. Replies arrive while the broadcast still leaves.
Duration polling_time(const PathEstimate& path, MessageEstimate request, MessageEstimate reply) {
  const PathEstimate back = path.reversed();
  return std::max(path.broadcast(request) + back.message(reply), path.message(request) + back.fan_in(reply));
}

/// The time that a message of a contract may queue behind the messages of another auction.
Duration queueing_time(const PathEstimate& path, MessageEstimate call, MessageEstimate bid) {
  return path.senders.requests == 1 ? Duration() : polling_time(path, call, bid) - path.round_trip(call, bid);
}

/// Returns the longest queue at an auctioneer whose workload is an open loop. It is the largest amount by which the
/// work of the auctions in a window exceeds that window. Longer windows than those tried matter only in an overload,
/// which no timer suits.
Duration offered_queue(const NetworkEstimate& estimate, AgentRange auctioneers, const PathEstimate& path) {
  constexpr std::uint64_t kOtherInputs = 6;  // the request, timers, the answer and the result
  constexpr std::uint64_t kWindowAuctionsMax = 1024;
  const OfferedLoad* load = offered_load(estimate, auctioneers);
  if (!load || !load->open_loop()) return {};

  const AgentsEstimate own = estimate.of(auctioneers);
  const std::uint64_t bidders = path.receivers.count, bytes = bidders * kTypicalCall.bytes;
  const Duration processing = repeated(own.handling_of(bid_size(1).bytes) + own.verify, bidders + kOtherInputs);
  const Duration cost = std::max(
      {processing, own.transmission(bytes), AgentsEstimate{.bandwidth = path.shared.broadcast}.transmission(bytes)});

  Duration longest{};
  for (std::uint64_t auctions = 1; auctions <= kWindowAuctionsMax; auctions *= 2) {
    const Duration window = repeated(cost, auctions);
    longest =
        std::max(longest, repeated(cost, load->most_for_one_agent(std::min(window, load->time_until_end()))) - window);
  }
  return longest;
}

bool any_task_has_due(const AuctioneerOptions& options) {
  return std::any_of(options.tasks.begin(), options.tasks.end(),
                     [](const TaskOptions& task) { return task.due.has_value(); });
}

/// The longest delay that a `committed` layer adds between an award and the start of its work.
Duration contract_commit_delay(const Deployment& deployment) {
  return commit_delay(deployment, Award::kName) + commit_delay(deployment, AwardAnswer::kName) +
         commit_delay(deployment, ContractStart::kName);
}

/// An award that waits for replicas is also late while they replace a faulty leader. The next bidder's award would wait
/// just as long, so giving up sooner gains nothing. Tasks with `due` cannot afford this allowance.
Duration leader_change_allowance(const AuctioneerOptions& options, const Deployment& deployment) {
  constexpr Duration kLeaderChange = std::chrono::seconds(2);  // the longest plain default of the consensus protocols
  return contract_commit_delay(deployment) > Duration() && !any_task_has_due(options) ? kLeaderChange : Duration();
}

/// The time for which the published results of the previous auction may delay a call.
Duration publishing_time(const AuctioneerOptions& options, const PathEstimate& path) {
  const Disclosure disclosure = options.make_mechanism()->publishes();
  if (disclosure == Disclosure::none) return {};
  const std::uint64_t prices = disclosure == Disclosure::bids ? path.receivers.count : 0;
  const MessageEstimate results{.bytes = options.lot * (kContractMessage.bytes + prices * sizeof(Millionths))};
  return path.broadcast(results) - path.message(results);
}

/// The time until the first bid of every bidder is processed.
Duration first_bids_time(const AuctioneerOptions& options, const PathEstimate& path) {
  const std::uint32_t offers = options.make_mechanism()->in_rounds() ? 1 : options.lot;
  return polling_time(path, call_size(options), bid_size(offers)) + publishing_time(options, path);
}

/// The time until the answers to all awards of a lot have arrived.
Duration awards_time(const AuctioneerOptions& options, const PathEstimate& path) {
  return path.broadcast(kContractMessage, options.lot) + path.reversed().message(kContractMessage);
}

void derive_bidding(AuctioneerOptions& options, const PathEstimate& path, Duration queue, Duration thinking,
                    Derivation& derivation) {
  const std::string reason =
      fmt::format("the bids of {} take that long to arrive", counted(path.receivers.count, "bidder"));
  const bool in_rounds = options.make_mechanism()->in_rounds();
  const Duration first = first_bids_time(options, path);
  if (in_rounds) {
    const Duration round = polling_time(path, quote_size(options.lot), bid_size(1));
    derivation.at_least("round", options.round, 2 * (round + queue), round, reason);
  }

  const Duration plain = options.bidding_most();
  Duration window = plain;
  const Duration bidding = std::max(2 * (first + queue), in_rounds && thinking > options.round ? plain : Duration());
  derivation.at_least("bid_window", window, bidding + thinking, first, reason);
  if (options.shortest_window && options.may_adapt_window())
    derivation.at_least("bid_window", window, *options.shortest_window);
  // The plain window of bidding in rounds is no timer: it follows from `round` and the prices, and can be an hour.
  if (window != plain || !in_rounds) options.bid_window = window;

  const bool is_stated = derivation.given("bid_window") || (in_rounds && derivation.given("round"));
  if (options.may_adapt_window() && !is_stated && !options.shortest_window)
    options.shortest_window =
        rounded_up(std::max<Duration>(first + first / 4 + thinking, std::chrono::microseconds(1)));
}

void derive_contracts(AuctioneerOptions& options, const Deployment& deployment, const PathEstimate& path,
                      Duration queue, Derivation& derivation) {
  const Duration queueing = queueing_time(path, call_size(options), bid_size(options.lot)) + queue;
  const Duration round_trip = path.round_trip(kContractMessage, kContractMessage);
  const Duration all_awards = awards_time(options, path);
  const Duration consensus = contract_commit_delay(deployment) + leader_change_allowance(options, deployment);
  derivation.at_least("answer_within", options.answer_within, 2 * (all_awards + queueing + consensus),
                      options.acknowledge ? round_trip : Duration(), "an award and its answer take that long");

  const Duration results = path.reversed().fan_in(kContractMessage, options.lot);
  derivation.at_least("grace", options.grace,
                      2 * (results + queueing + commit_delay(deployment, ContractResult::kName)));
}

/// The longest computation that is lost if its result does not arrive.
Duration longest_work_with_result(const AuctioneerOptions& options, const TaskLimits& limits) {
  Duration longest{};
  for (const TaskOptions& task : options.tasks)
    if (task.result.bytes > 0) longest = std::max(longest, limits.slowest_promise(task.operations.flops));
  return longest;
}

/// The time for the data of all contracts whose transfers can overlap. Those are the tasks that are offered while one
/// task waits for its call, is computed and is transferred, unless the bidders can hold fewer.
Duration overlapping_transfers_time(const AuctioneerOptions& options, const Deployment& deployment,
                                    const PathEstimate& path, const TaskLimits& limits, std::uint64_t bytes) {
  const auto time_for = [&](std::uint64_t contracts) {
    return std::max(path.broadcast({.bytes = bytes}, contracts), path.reversed().fan_in({.bytes = bytes}, contracts));
  };
  const OfferedLoad* load = offered_load(deployment.estimate, deployment.group.agents);

  // If the load is unknown, the capacity would let idle bidders lengthen the time without a limit.
  if (!load || sells_work(deployment.estimate, deployment.group))
    return std::min(time_for(limits.capacity()), kPlainDataWithin / 2);

  Duration lifetime{};
  for (const TaskOptions& task : options.tasks)
    lifetime = std::max(lifetime, task.earliest + limits.within(task, task.operations.flops));

  // Longer transfers let more tasks arrive, so the number grows until it is consistent with its own time.
  std::uint64_t contracts = 1;
  while (true) {
    const std::uint64_t requests = load->most_for_one_agent(lifetime + 2 * time_for(contracts));
    const std::uint64_t open = std::min(std::min(requests, limits.capacity()) * options.lot, limits.capacity());
    if (open <= contracts) return time_for(contracts);
    contracts = open;
  }
}

/// The longest time for which a message waits while its receiver handles the inputs or results of tasks.
Duration wait_behind_data(const AuctioneerOptions& options, const Deployment& deployment, const PathEstimate& path) {
  if (path.senders.handling_per_mb + path.receivers.handling_per_mb == Duration()) return {};

  std::uint64_t input_bytes = 0, result_bytes = 0;
  for (const TaskOptions& task : options.tasks) {
    input_bytes = std::max(input_bytes, task.input.bytes);
    result_bytes = std::max(result_bytes, task.result.bytes);
  }

  const TaskLimits limits(options, deployment);
  const std::uint64_t offered = path.senders.requests > 0 ? path.senders.requests * options.lot : limits.capacity();
  return std::max(
      time_for_bytes(input_handling_per_mb(options, deployment, limits), input_bytes),
      repeated(time_for_bytes(path.senders.handling_per_mb, result_bytes), std::min(offered, limits.capacity())));
}

/// A transfer may share its link with those of other contracts. Its bidder also sends a cut result again, for
/// which the timeout leaves some time. A result is worth waiting for as long as it would take to compute it again.
void derive_transfers(AuctioneerOptions& options, const Deployment& deployment, const PathEstimate& path,
                      Derivation& derivation) {
  constexpr Duration kTimeForRepetitions = std::chrono::seconds(2);
  std::uint64_t bytes = 0;
  for (const TaskOptions& task : options.tasks) bytes = std::max({bytes, task.input.bytes, task.result.bytes});
  if (bytes == 0 && !sells_work(deployment.estimate, deployment.group)) return;

  // The estimate does not know the rate of a connection that loses segments.
  if (!derivation.given("data_within") && path.segment_loss.lasting == 0) {
    const TaskLimits limits(options, deployment);
    const Duration shared = overlapping_transfers_time(options, deployment, path, limits, bytes);
    const Duration recomputation = std::min(longest_work_with_result(options, limits), kPlainDataWithin);
    const Duration transfers = repeated(shared, 2), wanted = transfers + kTimeForRepetitions + recomputation;
    options.data_within = std::min(rounded_up(wanted), std::max(kPlainDataWithin, rounded_up(transfers)));
  }

  if (bytes == 0) return;
  const Duration lot =
      std::max(path.broadcast({.bytes = bytes}, options.lot), wait_behind_data(options, deployment, path));
  derivation.at_least("data_within", options.data_within, 2 * lot, path.message({.bytes = bytes}),
                      "the data of the largest task take that long");
}

/// A bid reserves capacity until the auction is awarded, so a long window can make all bidders decline the next call.
/// Without `busy_retries` its task fails.
void warn_of_overlap(const AuctioneerOptions& options, const Deployment& deployment, const PathEstimate& path,
                     Derivation& derivation) {
  const auto mechanism = options.make_mechanism();
  const AgentsEstimate& own = path.senders;
  if (options.busy_retries > 0 || options.close_early.value_or(options.shortest_window.has_value())) return;
  if (mechanism->confirms() || mechanism->in_rounds() || own.every == Duration() || any_task_has_due(options)) return;

  const Duration reserved = options.bidding_most() + (options.acknowledge ? path.round_trip() : Duration());
  const std::uint64_t open = std::min(own.requests / own.count, static_cast<std::uint64_t>(reserved / own.every) + 1);
  for (const std::string& group : options.bidders.names) {
    const Value* bidder = version_options(deployment.estimate, group, "bidder");
    if (!bidder || !bidder->find("members")->items.empty()) return;
    if (highest_capacity(bidder, deployment.estimate.of(deployment.roster.find(group)->agents)) >= open) return;
  }

  derivation.warn("bid_window", fmt::format("is {} and a request comes every {}, so a bidder needs `capacity: {}` to "
                                            "bid in every auction; a task that all bidders decline fails",
                                            text(options.bidding_most()), text(own.every), open));
}

/// A window that the user set may be meant to exclude slow bidders, so this is a note.
void report_thinking(const AuctioneerOptions& options, const Deployment& deployment, const PathEstimate& path,
                     Derivation& derivation) {
  const Duration longest = longest_thinking(options, deployment.estimate);
  const Duration window = options.bidding_most(), needed = rounded_up(longest + path.round_trip());
  if (longest == Duration() || window >= longest + path.round_trip()) return;

  const std::string problem = fmt::format(
      "is {}, but bidders think for up to {} (`thinking`), so bids will be late; all arrive within about {}",
      text(window), text(longest), text(needed));
  derivation.note("timer_too_short", "bid_window", problem, {{"value_ns", window}, {"needed_ns", needed}});
}

}  // namespace

void derive_timers(AuctioneerOptions& options, const Deployment& deployment, Derivation& derivation) {
  const AuctioneerOptions plain = options;
  const PathEstimate path = path_to_bidders(options, deployment);
  const Duration queue =
      offered_queue(deployment.estimate, deployment.group.agents, path) + wait_behind_data(options, deployment, path);
  derive_bidding(options, path, queue, longest_thinking(options, deployment.estimate), derivation);
  derive_contracts(options, deployment, path, queue, derivation);
  derive_transfers(options, deployment, path, derivation);

  warn_of_overlap(options, deployment, path, derivation);
  report_thinking(options, deployment, path, derivation);

  // A task's `due` is the user's value, so it takes precedence over derived timers.
  const Duration needed = options.bidding_most() + options.answer_within;
  const auto urgent = std::find_if(options.tasks.begin(), options.tasks.end(), [&](const TaskOptions& task) {
    return task.due && *task.due <= task.earliest + needed;
  });
  if (urgent == options.tasks.end()) return;

  derivation.warn("tasks", fmt::format("has the task `{}` with `due: {}`; it needs more than {}, because bidding and "
                                       "the award take that long on this network",
                                       urgent->name, text(*urgent->due), text(urgent->earliest + needed)));
  options.bid_window = options.make_mechanism()->in_rounds() ? plain.bid_window : plain.bidding_most();
  options.round = plain.round;
  options.answer_within = plain.answer_within;
}

SaleTimes sale_times(const AuctioneerOptions& options, const Deployment& deployment) {
  if (!any_task_has_due(options)) return {};
  const PathEstimate path = path_to_bidders(options, deployment);

  const Duration queue = offered_queue(deployment.estimate, deployment.group.agents, path);
  const Duration queueing = queueing_time(path, call_size(options), bid_size(options.lot)) + queue;
  const Duration start = path.message(kContractMessage) + contract_commit_delay(deployment);
  const Duration bidding = first_bids_time(options, path) + queue;
  const Duration handover = (options.acknowledge ? awards_time(options, path) : Duration()) + queueing + start;
  return {.bidding = bidding + bidding / 4 + longest_thinking(options, deployment.estimate),
          .handover = handover + handover / 4};
}

Duration longest_thinking(const AuctioneerOptions& options, const NetworkEstimate& estimate) {
  Duration longest{};
  for (const std::string& group : options.bidders.names)
    longest = std::max(longest,
                       option_in<Duration>(version_options(estimate, group, "bidder"), "thinking").value_or(longest));
  return longest;
}

void derive_timers(BidderOptions& options, const Deployment& deployment, Derivation& derivation) {
  const PathEstimate path = deployment.estimate.between(everyone(deployment), deployment.group.agents);
  Duration queue{};  // not for `margin`, which counts against a task's `within`; the auctioneer's `grace` covers it
  for (const Group& group : deployment.roster.groups()) {
    const Value* auctioneer = version_options(deployment.estimate, group.name, "auctioneer");
    if (!auctioneer) continue;

    PathEstimate to_invited = path;
    if (const auto invite = option_in<std::uint32_t>(auctioneer, "invite"))
      to_invited.receivers.count = std::min(path.receivers.count, *invite);
    queue = std::max(queue, offered_queue(deployment.estimate, group.agents, to_invited));
  }

  const Duration delays = queueing_time(path, kTypicalCall, bid_size(1)) + contract_commit_delay(deployment);
  const Duration start = path.message(kContractMessage);
  const Duration round_trip = path.round_trip(kContractMessage, kContractMessage);

  derivation.at_least("margin", options.margin, 2 * (start + delays), start,
                      "the start of a contract takes that long to arrive, which a short task cannot make up");
  derivation.at_least("patience", options.patience, 2 * (round_trip + delays + queue), round_trip,
                      "an answer and the start of its contract take that long");
}

}  // namespace conclave
