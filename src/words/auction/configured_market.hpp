// What the options of a group say about its part in a market. Copies of the components count like their originals.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/estimate.hpp"
#include "core/groups/group_stack.hpp"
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

/// The number of contracts that the bidders of the group's auctioneer can hold together. A bidder of a user's protocol
/// counts with one.
inline std::uint64_t invited_capacity(const NetworkEstimate& estimate, const Roster& roster, const Group& group) {
  const Value* invited = auctioneer_option(estimate, group, "bidders");
  if (!invited) return 0;

  std::uint64_t total = 0;
  for (const Value& name : invited->is_list() ? invited->items : std::vector{*invited}) {
    const Group* bidders = roster.find(name.text);
    if (!bidders) continue;
    const Value* options = version_options(estimate, name.text, "bidder");
    const Value* members = options ? options->find("members") : nullptr;
    const std::uint32_t usual = option_in<std::uint32_t>(options, "capacity").value_or(1);
    for (std::size_t rank = 0; rank < bidders->agents.count; rank++) {
      const Value* own = members && rank < members->items.size() ? &members->items[rank] : nullptr;
      total += option_in<std::uint32_t>(own, "capacity").value_or(usual);
    }
  }
  return total;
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
