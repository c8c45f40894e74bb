#include "simulator/run/results/work/owner_service.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

OwnerService::OwnerService(const WorkAccount& account, Time end, TimeWindow offers) {
  CONCLAVE_ASSERT(offers.from < offers.until);
  const auto slice_at = [&](Time at) {
    const double share = seconds(at - offers.from) / seconds(offers.until - offers.from);
    return std::min(static_cast<std::size_t>(share * kSlices), kSlices - 1);
  };

  account.each(end, [&](const WorkUnit& unit) {
    Owner& owner = owners_[unit.owner];
    if (offers.contains(unit.offered)) owner.offered.set(slice_at(unit.offered));
    if (!unit.served()) return;
    if (offers.contains(unit.ended)) owner.completed.set(slice_at(unit.ended));
    owner.last_served_offer = std::max(owner.last_served_offer, unit.offered);
  });

  for (auto& [id, owner] : owners_) owner.had_outage = shows_outage(owner);
}

bool OwnerService::shows_outage(const Owner& owner) {
  constexpr std::size_t kOffersLeast = 4;
  std::size_t offers = 0, length = 0;
  for (std::size_t slice = 0; slice < kSlices; slice++) {
    offers = owner.completed[slice] ? 0 : offers + (owner.offered[slice] ? 1 : 0);
    length = offers == 0 ? 0 : length + 1;
    if (offers >= kOffersLeast && 4 * length >= kSlices) return true;
  }
  return false;
}

bool OwnerService::has_served_since(const WorkUnit& unit) const {
  return owners_.at(unit.owner).last_served_offer >= unit.offered;
}

bool OwnerService::had_outage(AgentId owner) const {
  return owners_.at(owner).had_outage;
}

}  // namespace conclave
