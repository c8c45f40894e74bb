// The heartbeats of a Raft leader, also within a delivery layer that orders by Raft.

#include "observers/ledgers/heartbeat_kinds.hpp"

namespace conclave {
namespace {

const bool registered = add_heartbeat_kind({"consensus", "append_entries", "heartbeat", "heartbeat", true}) &&
                        add_heartbeat_kind({"delivery", "append_entries", "heartbeat", "heartbeat", true});

}  // namespace
}  // namespace conclave
