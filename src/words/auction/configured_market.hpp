// What the options of a group say about its part in a market. Copies of the components count like their originals.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "core/estimate.hpp"
#include "core/roster.hpp"
#include "core/variants.hpp"

namespace conclave {

/// Returns an option of the group's auctioneer, also of one inside the layer `auctioned`. Returns null if it has no
/// such option.
inline const Value* auctioneer_option(const NetworkEstimate& estimate, const Group& group, std::string_view key) {
  const Value* options = version_options(estimate, group.name, "auctioneer");
  if (const Value* layer = version_options(estimate, group.name, "auctioned"))
    for (const Value::Entry& option : layer->entries)
      if (is_version_of(option.key, "auctioneer")) options = &option.value;
  return options && options->is_map() ? options->find(key) : nullptr;
}

/// Whether the group's auctioneer has `records: per_task`.
inline bool keeps_records_by_task(const NetworkEstimate& estimate, const Group& group) {
  const Value* records = auctioneer_option(estimate, group, "records");
  return records && records->text == "per_task";
}

/// Whether a task of the group's auctioneer has its own `criteria`.
inline bool has_task_criteria(const NetworkEstimate& estimate, const Group& group) {
  const Value* tasks = auctioneer_option(estimate, group, "tasks");
  return tasks && std::ranges::any_of(tasks->items, [](const Value& task) {
           const Value* criteria = task.is_map() ? task.find("criteria") : nullptr;
           return criteria && criteria->is_map();
         });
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
