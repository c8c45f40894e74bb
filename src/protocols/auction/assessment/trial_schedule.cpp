#include "protocols/auction/assessment/trial_schedule.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

bool TrialSchedule::is_on_trial(std::uint64_t fulfilled) const {
  constexpr std::uint32_t kDoublingsMax = 40;
  const std::uint64_t wait = std::uint64_t{kContracts} << std::min(trials_, kDoublingsMax);
  return contracts_left_ > 0 || fulfilled >= latest_contract_ + wait;
}

void TrialSchedule::note_contract(bool is_kept, std::uint64_t fulfilled) {
  CONCLAVE_ASSERT(fulfilled >= latest_contract_);
  if (contracts_left_ == 0 && is_on_trial(fulfilled)) {
    trials_++;
    contracts_left_ = kContracts;
  }

  contracts_left_ = is_kept && contracts_left_ > 0 ? contracts_left_ - 1 : 0;
  latest_contract_ = fulfilled;
}

}  // namespace conclave
