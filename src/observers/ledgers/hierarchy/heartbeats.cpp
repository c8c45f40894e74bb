// The heartbeats of a hierarchy.

#include "observers/ledgers/heartbeat_kinds.hpp"

namespace conclave {
namespace {

const bool registered = add_heartbeat_kind({"hierarchy", "hierarchy_beat", "heartbeat"});

}  // namespace
}  // namespace conclave
