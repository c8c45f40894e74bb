// How auction events appear in reports and time series.

#include "core/reporting.hpp"

#include "words/auction/events.hpp"

namespace conclave {

namespace {

bool track_auction_work(const Event& event, const Roster&, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t agent = index(event.agent);
  if (const auto* opened = record.as<AuctionOpened>()) {
    for (const AuctionTask& task : opened->tasks) log.begin("auctioned_tasks", {agent, task.number});
  } else if (const auto* closed = record.as<TaskClosed>()) {
    log.end("auctioned_tasks", {agent, closed->task}, closed->done);
  } else if (record.as<BundlesBegun>()) {
    log.begin("bundles", {agent});
  } else if (record.as<BundleAgreed>()) {
    log.end("bundles", {agent});
  } else {
    return false;
  }
  return true;
}

bool register_auction_reporting() {
  add_work_tracker(track_auction_work);
  return add_phrases({
      {"auction_opened", "opens auction {auction}"},
      {"bid_placed", "bids {#price} for task {task}"},
      {"bid_refused", "rejects the bid of {@bidder}: {reason}"},
      {"bid_scored", "gives the bid of {@bidder} for task {task} a score of {#score}"},
      {"bid_taken", "accepts the bid of {@bidder}"},
      {"bidder_ability", "determines its task costs"},
      {"bidder_paid", "pays {@bidder} {#amount} for task {task}"},
      {"bundle_agreed", "claims tasks {tasks}"},
      {"bundles_begun", "starts to bid for a bundle of up to {capacity} tasks"},
      {"capability_assessed", "estimates the capability of {@bidder} from past contracts"},
      {"contract_ended", "ends the contract with {@bidder} for task {task}"},
      {"prices_agreed", "ends auction {auction} with agreed prices after {rounds} rounds"},
      {"prices_cut_off", "ends auction {auction} at its deadline after {rounds} rounds"},
      {"task_awarded", "awards task {task} to {@bidder} for {#payment}"},
      {"task_begun", "begins to work on task {task}"},
      {"task_closed", "closes task {task}"},
      {"task_held", "holds task {task}"},
      {"task_left", "no longer holds task {task}: {reason}"},
      {"task_put_off", "postpones task {task}: {reason}"},
  });
}

const bool registered = register_auction_reporting();

}  // namespace

}  // namespace conclave
