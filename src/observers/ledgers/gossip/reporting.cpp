// How gossip events appear in reports.

#include "core/reporting.hpp"

#include "core/work/work_path.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
    {"gossip_published", "publishes a {kind}"},
    {"gossip_received", "receives the message of {@id.origin} from {@from}, hop {hops}"},
    {"gossip_duplicate", "discards a duplicate of a message of {@id.origin}"},
    {"gossip_evicted", "evicts a message of {@id.origin} from its full buffer"},
    {"gossip_limit_reached", "reaches the limit {limit}"},
    {"gossip_rejected", "rejects an envelope from {@from}: {reason}"},
});

const bool gossip_stages_registered =
    add_work_path({.family = "gossip",
                   .thing = "",
                   .name = "the message of {1}",
                   .stages = {{"gossip_published", "", "id", "a peer to forward it"},
                              {"gossip_received", "*", "id", "", WorkStage::Mark::at_receiver}}});

}  // namespace
}  // namespace conclave
