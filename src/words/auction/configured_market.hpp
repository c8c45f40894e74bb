// What the options of a group say about its part in a market. Copies of the components count like their originals.
#pragma once

#include <string>

#include "core/estimate.hpp"
#include "core/roster.hpp"
#include "core/variants.hpp"

namespace conclave {

/// Whether the group's auctioneer, also one inside the layer `auctioned`, has `records: per_task`.
inline bool keeps_records_by_task(const NetworkEstimate& estimate, const Group& group) {
  const Value* options = version_options(estimate, group.name, "auctioneer");
  if (const Value* layer = version_options(estimate, group.name, "auctioned"))
    for (const Value::Entry& option : layer->entries)
      if (is_version_of(option.key, "auctioneer")) options = &option.value;
  const Value* records = options && options->is_map() ? options->find("records") : nullptr;
  return records && records->text == "per_task";
}

/// Whether the group's bids assume that all of its members bid.
inline bool assumes_all_rivals_bid(const NetworkEstimate& estimate, const Group& group) {
  const Value* options = estimate.options(group.name, group.protocol);
  const Value* strategy = options && is_version_of(group.protocol, "bidder") ? options->find("strategy") : nullptr;
  if (!strategy) return false;
  const std::string& name = strategy->entries.empty() ? strategy->text : strategy->entries.front().key;
  return is_version_of(name, "equilibrium");
}

}  // namespace conclave
