#include "protocols/hierarchy/root/detail/staff.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

Profiles Staff::without_spares(const Profiles& profiles) const {
  Profiles staff;
  for (const auto& entry : profiles)
    if (!is_spare(entry.first)) staff.insert(staff.end(), entry);
  return staff;
}

Staff::Trial Staff::grow(Forecast& forecast, std::size_t least) {
  CONCLAVE_ASSERT(keeps_spares_ && least > 0);
  const auto [size, trial] = find_size(forecast, least);
  CONCLAVE_ASSERT(least <= size && size <= forecast.available());
  for (std::size_t position = 0; position < size; position++) members_.insert(forecast.member_at(position));
  return trial;
}

/// The makespan need not fall with each further member, because some become managers. So the search tries the sizes one
/// by one from the least that has the computing power. Only far above that does it take longer steps, and then bisects.
std::pair<std::size_t, Staff::Trial> Staff::find_size(Forecast& forecast, std::size_t least) {
  constexpr std::size_t kSingleSteps = 16;
  const std::size_t all = forecast.available();
  std::size_t size = std::max(least, forecast.least_size_by_power()), missed = size - 1;
  Trial found = forecast.try_size(size);
  for (std::size_t tries = 1, step = 1; !found.meets_deadlines && size < all; tries++) {
    if (tries > kSingleSteps) step *= 2;
    missed = std::exchange(size, std::min(all, size + step));
    found = forecast.try_size(size);
  }

  while (found.meets_deadlines && size - missed > 1) {
    const std::size_t middle = missed + (size - missed) / 2;
    const Trial trial = forecast.try_size(middle);
    if (trial.meets_deadlines) {
      size = middle;
      found = trial;
    } else {
      missed = middle;
    }
  }
  return {size, found};
}

}  // namespace conclave
