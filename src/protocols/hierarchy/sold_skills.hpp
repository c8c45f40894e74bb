// The skills by which members inside the layer `auctioned` choose the terms of a sale.
#pragma once

#include <set>
#include <string>

#include "core/estimate.hpp"
#include "core/params.hpp"
#include "core/roster.hpp"
#include "core/variants.hpp"

namespace conclave {

/// Returns the names of the `tasks` of the members' auctioneer, or nothing if it has no choice between several.
inline std::set<std::string> sold_skills(const NetworkEstimate& estimate, const Group& members) {
  const Value* layer = version_options(estimate, members.name, "auctioned");
  const Value* auctioneer = layer ? layer->find("auctioneer") : nullptr;
  const Value* rows = auctioneer && auctioneer->is_map() ? auctioneer->find("tasks") : nullptr;
  if (!rows || rows->items.size() < 2) return {};

  std::set<std::string> names;
  for (const Value& row : rows->items)
    if (const Value* name = row.is_map() ? row.find("name") : nullptr) names.insert(name->text);
  return names;
}

}  // namespace conclave
