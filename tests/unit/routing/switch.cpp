// A test program that links this file gives every observer all events of its kinds if CONCLAVE_NO_ROUTING is set.

#include <cstdlib>

#include "core/results/observer_list.hpp"

namespace conclave {
namespace {

const bool registered = (set_event_routing(std::getenv("CONCLAVE_NO_ROUTING") == nullptr), true);

}  // namespace
}  // namespace conclave
