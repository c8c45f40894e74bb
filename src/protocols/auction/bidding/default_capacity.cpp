#include "protocols/auction/bidding/default_capacity.hpp"

#include <algorithm>
#include <vector>

#include "core/groups/group_stack.hpp"

namespace conclave {

void derive_capacity(BidderOptions& options, const Deployment& deployment, const Derivation& derivation) {
  if (options.caller) return;  // A conversation needs no core.

  std::vector<std::uint32_t> cores;
  for (const AgentId id : deployment.group.agents)
    cores.push_back(options.cores.value_or(std::max(1U, deployment.estimate.of({id, 1}).own_cores)));
  if (cores.empty()) return;
  const auto [fewest, most] = std::ranges::minmax(cores);

  // The engine fills in `cores` only together with `speed`.
  if (options.speed && fewest > 1) options.cores = fewest;
  if (derivation.given("capacity")) return;

  options.capacity = fewest;
  if (fewest == most || options.speed || derivation.given("members")) return;
  options.members.resize(cores.size());
  for (std::size_t rank = 0; rank < cores.size(); rank++) options.members[rank].capacity = cores[rank];
}

std::uint32_t highest_capacity(const Value* options, const AgentsEstimate& hosts) {
  const std::uint32_t capacity = option_in<std::uint32_t>(options, "capacity").value_or(1);
  if (!options || capacity > 1) return capacity;
  if (const Value* caller = options->find("caller"); caller && caller->is_map()) return capacity;
  return option_in<std::uint32_t>(options, "cores").value_or(std::max(1U, hosts.own_cores));
}

}  // namespace conclave
