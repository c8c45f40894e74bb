// The phrases and stages with which reports show the events of auctions.

#include "core/reporting.hpp"

#include "core/work/work_path.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
    {"auction_opened", "opens auction {auction}"},
    {"bid_placed", "bids {#price} for task {task}"},
    {"bid_refused", "rejects the bid of {@bidder}: {reason}"},
    {"bid_scored", "gives the bid of {@bidder} for task {task} a score of {#score}"},
    {"bid_taken", "accepts the bid of {@bidder}"},
    {"bidder_ability", "determines its task costs"},
    {"bidder_paid", "pays {@bidder} {#amount} for task {task}"},
    {"bidding_shortened", "stops waiting for the silent bidders of auction {auction}"},
    {"bundle_agreed", "claims tasks {tasks}"},
    {"bundle_stream_begun", "starts to allocate tasks continuously"},
    {"bundle_task_refused", "refuses task {task}, because too many are unfinished"},
    {"bundle_task_reopened", "reopens task {task} of {@holder} for bids"},
    {"bundle_task_valued", "learns of task {task}, with a score of {#score}"},
    {"bundle_task_won", "wins task {task}"},
    {"bundles_begun", "starts to bid for a bundle of up to {capacity|task}"},
    {"capability_assessed", "estimates the capability of {@bidder} from past contracts"},
    {"contract_ended", "ends the contract with {@bidder} for task {task}"},
    {"prices_agreed", "ends auction {auction} with agreed prices after {rounds|round}"},
    {"prices_cut_off", "ends auction {auction} at its deadline after {rounds|round}"},
    {"task_awarded", "awards task {task} to {@bidder} for {#payment}"},
    {"task_begun", "begins to work on task {task}"},
    {"task_closed", "closes task {task}"},
    {"task_held", "holds task {task}"},
    {"task_left", "no longer holds task {task}: {reason}"},
    {"task_queued", "queues task {task} behind others that wait for bidders"},
    {"task_put_off", "postpones task {task}: {reason}"},
});

const bool auction_stages_registered =
    add_work_path({.family = "auction",
                   .thing = "task",
                   .name = "task {0} of {1}",
                   .stages = {{"auction_opened", "", "tasks", "a feasible bid", WorkStage::Mark::each_attempt},
                              {"task_awarded", "", "task", "its winner to accept it", WorkStage::Mark::each_attempt},
                              {"task_held", "auctioneer", "task", "its winner's result"},
                              {"task_closed", "", "task"}},
                   .needs_kind = true}) &&
    add_work_path({.family = "auction",
                   .thing = "",
                   .name = "the bundle of {1}",
                   .stages = {{"bundles_begun", "", "", "agreement with its neighbours"}, {"bundle_agreed", "", ""}},
                   .needs_kind = true});

}  // namespace
}  // namespace conclave
