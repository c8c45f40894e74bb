// The metric catalogue's entries for the built-in outcomes. A key that they lack is rejected in `expect` and in
// sweeps; tests/cli/results/catalogue_test.py compares them with the results of all shipped scenarios.

#include "observers/outcomes/outcome_keys.hpp"

#include <string>
#include <vector>

#include "core/main_figures.hpp"
#include "core/results/metric_catalogue.hpp"
#include "core/results/named_counts.hpp"

namespace conclave {

namespace {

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

const bool registered = declare_outcome_keys({
    {"consensus", {"requests", "transactions", "member_changes"}, &consensus_result_keys},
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
