// The keys of `outcome.gossip`.

#include <string>
#include <vector>

#include "observers/outcomes/outcome_keys.hpp"

namespace conclave {

std::vector<ResultKeys> gossip_result_keys() {
  const std::string times = "{count least mean median p95 p99 worst}";
  return {
      {"messages complete", "messages of honest origins, and those that reached all live receivers"},
      {"coverage% coverage_least%",
       "share of the live receivers that was reached, overall and for the worst message. Unlike the checker, it does "
       "not excuse peers behind a partition"},
      {"receivers{live reached}",
       "live receivers, and those that were reached, summed over the messages. The receivers are the honest peers "
       "other than the origin. One is live if it stayed up from the publication until its receipt, and a missed one if "
       "it stayed up for twice as long as the message was spreading"},
      {"receivers{down caught_up}",
       "receivers that were down, and those of them that were reached later, summed over the messages"},
      {"time_to_50_ns" + times + " time_to_90_ns" + times + " time_to_99_ns" + times + " time_to_100_ns" + times,
       "time from the offer until a percentage of the live receivers is reached, over the messages that reached this "
       "coverage"},
      {"latency_ns" + times, "latency of all receipts by live receivers, from the offer"},
      {"hops{mean most receipts[]}", "hops of the receipts; the list counts those with 1, 2, … hops"},
      {"receipts duplicates duplicates_per_receipt", "first and further copies that any agent received"},
      {"redundancy", "payload copies sent per receipt, minus 1"},
      {"rejected", "malformed or forged envelopes"},
      {"evicted", "messages dropped from full buffers"},
      {"limits_reached{NAME}",
       "how often peers reported each limit of GossipSub; a peer reports one at most once per heartbeat"},
      {"payload_copies payload_bytes", "envelopes sent, with all headers"},
      {"control_messages control_bytes control_by_kind{NAME{messages bytes}}",
       "the layer's messages other than envelopes"},
      {"coverage_over_time[]{after_ns coverage%}", "coverage at about 100 times after the offer"},
      {"by_message[]{origin$ kind$ published_ns live reached coverage% time_to_50_ns time_to_90_ns time_to_99_ns "
       "time_to_100_ns last_receipt_ns hops_most duplicates redundancy payload_copies payload_bytes}",
       "each message, as a long list. Its times start at the offer, but `last_receipt_ns` counts from `published_ns`"},
      definitions_key(),
  };
}

}  // namespace conclave
