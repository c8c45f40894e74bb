#include "explorer/fault_kind.hpp"

namespace conclave {

std::optional<SearchedFault> fault_of(const Deviation& deviation) {
  using Act = Deviation::Act;
  if (deviation.act == Act::reseed) return std::nullopt;
  if (deviation.act == Act::skew) return SearchedFault::clock_faults;
  if (deviation.byzantine()) return SearchedFault::byzantine;
  if (deviation.of_disk()) return SearchedFault::disk_faults;
  if (deviation.act == Act::restart) return SearchedFault::restarts;
  if (deviation.act == Act::amnesia) return SearchedFault::lost_state;
  if (deviation.act == Act::crash) return SearchedFault::permanent_crashes;
  if (deviation.act == Act::kill) return SearchedFault::process_kills;
  if (deviation.act == Act::reset) return SearchedFault::connection_resets;
  if (deviation.act == Act::pause) return SearchedFault::pauses;
  if (deviation.act == Act::duplicate) return SearchedFault::duplicates;
  if (deviation.by > Duration::zero()) return SearchedFault::delays;
  if (deviation.act == Act::part) return SearchedFault::partitions;
  const bool complete = !deviation.kind && deviation.slot.any() && deviation.nth.any() && deviation.percent == 100;
  return complete ? SearchedFault::one_way_partitions : SearchedFault::losses;
}

}  // namespace conclave
