// The `host_price` of a group: what one of its hosts costs for a period of time.
#pragma once

#include <optional>
#include <string_view>

#include "core/estimate.hpp"
#include "core/options/price_rate.hpp"
#include "core/roster.hpp"

namespace conclave {

inline constexpr const char* kHostPriceKey = "host_price";
/// The name under which NetworkEstimate::options() has the price. No component can have this name.
inline constexpr std::string_view kHostPriceOption = "group.host_price";

/// Returns nothing if the group has no price.
inline std::optional<PriceRate> host_price_of(const NetworkEstimate& estimate, const Group& group) {
  const Value* price = estimate.options(group.name, kHostPriceOption);
  Diagnostics reported_by_loader;
  return price ? ParamType<PriceRate>::read(*price, reported_by_loader) : std::nullopt;
}

}  // namespace conclave
