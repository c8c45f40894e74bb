// Reset: the streams on the selected links break at one instant, as when a proxy restarts or a firewall drops its
// table. Both processes continue, and may connect again at once.
//
// The rule selects links, but no messages. It resets a connection if it selects either direction and that sender's host
// is on.

#include "core/component.hpp"
#include "core/hosting/host_sockets.hpp"
#include "core/link_rule.hpp"

namespace conclave {
namespace {

class ResetStreams final : public EachCopy<ResetStreams>, public StreamResetRule {
 public:
  void befall(const Envelope&, const Stream&, Fate&) const {}
};

const bool registered = LinkCatalog::add<ResetStreams>(
    {.name = "reset",
     .family = "any",
     .summary = "resets the established connections of Python's streams and sockets at one instant",
     .about = "At the time `at`, both ends of each connection on the selected links get ConnectionResetError. New "
              "connections succeed at once, and other messages are not affected. This tests the code that follows a "
              "disconnect, such as a request that is repeated although the server has executed it.",
     .example = "- { link: reset, at: 5s }"});

}  // namespace
}  // namespace conclave
