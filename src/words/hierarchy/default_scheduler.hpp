// The schedulers that both the members and the results have to know by name.
#pragma once

#include <string_view>

namespace conclave {

/// The members implement this scheduler's rule themselves, and their predictions leave it out.
inline constexpr std::string_view kBackfillScheduler = "backfill";

/// The scheduler of members whose options name none. `structure` is the value of the option of that name.
constexpr std::string_view default_scheduler(std::string_view structure) {
  return structure == "heft" ? "heft" : "adaptive";
}

}  // namespace conclave
