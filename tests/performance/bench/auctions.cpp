// The row of very many auctions at once.

#include "performance/bench/bench.hpp"
#include "performance/bench/play.hpp"

namespace conclave::bench {

namespace {

Measurement many_auctions() {
  return play(
             "platform: { star: { hosts: 101, latency: 500us, spread: 100ns } }\n"
             "crypto: { signatures: modelled }\n"
             "agents:\n"
             "  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { bid_window: 1s },\n"
             "      workload: { requests: 1000, every: 1us } }\n"
             "  - { group: bidder, count: 100, stack: [bidder], bidder: { capacity: 1000 } }\n"
             "checks: [auction_holders, auction_progress, auction_bids, auction_awards, auction_payments]\n")
      .messages();
}

}  // namespace

std::vector<Row> auction_rows() {
  return {{.title = "1 000 auctions at once, 100 bidders in each",
           .counts = "messages",
           .cases = {{"conclave", many_auctions}},
           .targets = {within_milliseconds(5000)},
           .repeats = 3}};
}

}  // namespace conclave::bench
