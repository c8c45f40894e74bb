#include "protocols/delivery/multicaster.hpp"

#include <algorithm>
#include <utility>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "protocols/delivery/total/own_copies.hpp"

namespace conclave {

Multicaster::Multicaster(const Deployment& deployment)
    : has_total_order_(layer_with(deployment.estimate, deployment.group, StackRole::total_order) != nullptr) {}

void Multicaster::send(AgentId self, std::vector<AgentId> to, RecordPtr body, Outbox& out) const {
  if (has_total_order_ && std::ranges::binary_search(to, self)) {
    announce_own_copy(self, body, out);
    out.multicast(std::move(to), std::move(body));
    return;
  }

  if (std::erase(to, self) > 0) out.send(self, body);
  if (!to.empty()) out.multicast(std::move(to), std::move(body));
}

}  // namespace conclave
