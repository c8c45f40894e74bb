#include "words/gossip/messages.hpp"

#include <utility>
#include <vector>

namespace conclave {
namespace {

std::vector<std::pair<std::uint32_t, GossipControl>>& control_kinds() {
  static std::vector<std::pair<std::uint32_t, GossipControl>> kinds;
  return kinds;
}

const bool registered = declare_gossip_control<GossipIHave>(GossipControl::advertisement) &&
                        declare_gossip_control<GossipIWant>() &&
                        declare_gossip_control<GossipPoll>(GossipControl::advertisement);

}  // namespace

bool declare_gossip_control(std::uint32_t tag, GossipControl purpose) {
  control_kinds().emplace_back(tag, purpose);
  return true;
}

GossipControl gossip_control(const RecordType& kind) {
  for (const auto& [tag, purpose] : control_kinds())
    if (tag == kind.tag) return purpose;
  return GossipControl::none;
}

}  // namespace conclave
