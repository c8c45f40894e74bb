#include "observers/ledgers/older_work.hpp"

#include <algorithm>
#include <iterator>

namespace conclave {

Time OlderWork::served_until(Time offered, Time ended) {
  if (!completions_) {
    std::vector<OfferAndEnd>& all = completions_.emplace();
    units_(end_, [&all](const WorkUnit& unit) {
      if (unit.served()) all.emplace_back(unit.offered, unit.ended);
    });

    std::ranges::sort(all);
    std::size_t kept = 0;
    for (const OfferAndEnd& each : all)
      if (kept == 0 || each.second > all[kept - 1].second) all[kept++] = each;
    all.resize(kept);
  }

  const auto own = std::ranges::lower_bound(*completions_, OfferAndEnd(offered, ended));
  return own == completions_->begin() ? kStartOfRun : std::prev(own)->second;
}

Time OlderWork::deadline(const WorkUnit& unit, Time due, Duration within, const FaultTimeline& faults,
                         AgentId partner) {
  if (unit.ended <= due) return due;
  const Time moved = work_deadline(unit, within, served_until(unit.offered, unit.ended), faults, partner);
  has_excused_ = has_excused_ || (moved > due && due <= end_);
  return std::max(due, moved);
}

}  // namespace conclave
