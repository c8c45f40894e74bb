#include "simulator/engine/network/cut_off_arrivals.hpp"

#include <algorithm>
#include <functional>

#include "core/assert.hpp"
#include "simulator/engine/network/inflow.hpp"

namespace conclave {

void CutOffArrivals::add(AgentId to, std::uint64_t bytes, Downlink::Presence presence) {
  CONCLAVE_ASSERT(presence.first_bit <= presence.last_bit);
  const std::scoped_lock lock(mutex_);
  copies_[to].push_back({presence.first_bit, presence.last_bit, bytes});
}

Duration CutOffArrivals::busy_time(AgentId to, const Downlink& link, const LinkRate& rate, Time until) const {
  const auto known = copies_.find(to);
  if (known == copies_.end()) return {};

  // The copy that began last has the least choice of idle time, so it comes first.
  std::vector<Copy> copies = known->second;
  std::ranges::sort(copies, std::greater());

  Downlink scratch = link;
  Duration busy{};
  for (const Copy& copy : copies) {
    if (copy.first_bit >= until) continue;
    const Duration fed = std::min(copy.last_bit, until) - copy.first_bit;
    const double share = copy.last_bit <= until ? 1 : seconds(fed) / seconds(copy.last_bit - copy.first_bit);
    const auto bytes = static_cast<std::uint64_t>(share * static_cast<double>(copy.bytes));

    // What has to queue lies after `until`.
    const Time queue_begins = std::max(until, scratch.free_at());
    const Inflow arrived(bytes, copy.first_bit, {fed}, LinkRate(SerialisationRate::instant()));
    const Inflow::Passed passed = arrived.pass(scratch, rate, until, until - kStartOfRun);
    busy += passed.busy - (passed.through - queue_begins);
  }
  return busy;
}

}  // namespace conclave
