// The scheduler of members whose options name none. The members and the results both take it from here.
#pragma once

#include <string_view>

namespace conclave {

/// `structure` is the value of the option of that name.
constexpr std::string_view default_scheduler(std::string_view structure) {
  return structure == "heft" ? "heft" : "adaptive";
}

}  // namespace conclave
