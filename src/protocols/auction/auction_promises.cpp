// What the protocols of auctions promise, and which groups an auctioneer can address.

#include "core/addressed_groups.hpp"
#include "core/promises.hpp"

namespace conclave {
namespace {

bool is_bidder_protocol(const ComponentInfo& protocol) {
  return protocol.name == "bidder";
}

/// CBBA knows its listed tasks from the start.
Duration time_of_listed_tasks(const Value&, std::uint32_t) {
  return {};
}

const bool registered =
    declare_promises("auctioneer", {.checks = "auction_holders, auction_progress, auction_bids, auction_awards, "
                                              "auction_payments, auction_epsilon if mechanism is bertsekas and faults "
                                              "is not given and outages is not given",
                                    .timers = "bid_window, answer_within, call_again, busy_wait"}) &&
    declare_promises("auctioned",
                     {.checks = "auction_holders, auction_progress, auction_bids, auction_awards, auction_payments",
                      .timers = "backoff, auctioneer.bid_window, auctioneer.call_again"}) &&
    declare_promises("bidder", {.timers = "thinking, patience"}) &&
    declare_promises("cbba", {.checks = "auction_holders, cbba_bundles",
                              .timers = "round, heartbeat",
                              .creates_work_until = time_of_listed_tasks}) &&
    declare_address_option({"bidders", "bidder", is_bidder_protocol});

}  // namespace
}  // namespace conclave
