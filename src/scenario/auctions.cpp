// What auctioneers and the bidders that they ask cannot tell each by themselves.

#include "scenario/auctions.hpp"

#include <fmt/core.h>

#include <algorithm>

namespace conclave {

namespace {

std::string_view option(const Value& options, std::string_view key) {
  const Value* value = options.is_map() ? options.find(key) : nullptr;
  return value ? std::string_view(value->text) : std::string_view();
}

/// Whether the auctioneer asks that group for bids.
bool asks(const Value& auctioneer, std::string_view group) {
  const Value* asked = auctioneer.is_map() ? auctioneer.find("bidders") : nullptr;
  return asked && (asked->text == group || std::any_of(asked->items.begin(), asked->items.end(),
                                                       [&](const Value& each) { return each.text == group; }));
}

/// Whether a member has costs of its own, or a way to its tasks.
bool differs(const Value& member) {
  return std::any_of(member.entries.begin(), member.entries.end(), [](const Value::Entry& each) {
    return each.value.kind != Value::Kind::null && contains({"cost", "cost_least", "cost_most", "x", "y"}, each.key);
  });
}

/// Why nobody knows what pays best for these bidders under these rules; empty if that is known. Of score auctions it is
/// only where bidders choose their quality and its worth grows with the root (Che 1993).
std::string why_no_equilibrium(const Value& auctioneer, const Value& bidder) {
  const std::string_view mechanism = option(auctioneer, "mechanism");
  if (contains({"second_price", "second_score", "vcg"}, mechanism)) return {};  // it is to be honest
  if (const Value* asked = auctioneer.find("bidders"); asked && asked->is_list())
    return "bidders of several groups, which differ";
  if (const Value* costs = bidder.find("costs"); costs && !costs->items.empty())
    return "costs that are given and not drawn";
  if (const Value* members = bidder.find("members");
      members && std::any_of(members->items.begin(), members->items.end(), differs))
    return "members whose costs are not drawn alike";
  if (mechanism != "first_score") return {};
  const Value* criteria = auctioneer.find("criteria");
  const bool chosen =
      criteria && std::any_of(criteria->items.begin(), criteria->items.end(), [](const Value& criterion) {
        return option(criterion, "of") == "quality" && option(criterion, "curve") == "root" &&
               option(criterion, "worth") != "0";
      });
  return chosen ? "" : "`first_score` without a quality whose worth grows with its root (`curve: root`)";
}

/// The place of an option in the scenario, or that of all groups.
Location written_at(const Value& entries, const GroupSection& group, std::string_view key) {
  const auto entry = std::find_if(entries.items.begin(), entries.items.end(),
                                  [&](const Value& each) { return option(each, "group") == group.name; });
  const Value* written = entry == entries.items.end() ? nullptr : entry->find(group.protocol.name);
  return written && written->is_map() ? place_of(*written, key) : entries.at;
}

/// Tasks with names of their own need a column each among costs with names.
void check_columns(const Value& entries, const GroupSection& auctioneer, const GroupSection& bidders, Draft& draft) {
  const Value* costs = bidders.protocol.options.find("costs");
  const Value* tasks = auctioneer.protocol.options.find("tasks");
  if (!costs || !tasks || costs->items.empty() || !costs->items[0].is_list()) return;
  std::vector<std::string> columns;
  for (const Value& name : costs->items[0].items) columns.push_back(name.text);
  for (const Value& task : tasks->items) {
    const std::string name(option(task, "name"));
    if (name == "task" || contains(columns, name)) continue;
    draft.diagnostics.error(written_at(entries, bidders, "costs"),
                            fmt::format("`costs` has no column for the task `{}` of `{}`", name, auctioneer.name),
                            suggestion(name, columns));
  }
}

/// Calls visit(auctioneer, bidders) for each group of bidders that is asked.
template <class Visit>
void each_asked(const std::vector<GroupSection>& groups, Visit&& visit) {
  for (const GroupSection& bidders : groups)
    for (const GroupSection& auctioneer : groups)
      if (bidders.protocol.name == "bidder" && auctioneer.protocol.name == "auctioneer" &&
          asks(auctioneer.protocol.options, bidders.name))
        visit(auctioneer, bidders);
}

/// A first column of row labels under an unknown title is read as costs, which leaves a column over. Empty if the
/// columns are used by name, or all of them are used.
std::string unused_columns(const GroupSection& auctioneer, const GroupSection& bidders) {
  const Value* costs = bidders.protocol.options.find("costs");
  const Value* tasks = auctioneer.protocol.options.find("tasks");
  if (!costs || !tasks || costs->items.empty() || !auctioneer.workload) return {};
  const auto named = [](const Value& task) { return option(task, "name") != "task"; };
  if (costs->items[0].is_list() && std::any_of(tasks->items.begin(), tasks->items.end(), named)) return {};
  const std::string& row = costs->items.back().text;
  const auto columns = static_cast<std::uint64_t>(std::count(row.begin(), row.end(), ' ')) + 1;
  const std::uint64_t used = std::min(columns, auctioneer.workload->requests) *
                             std::stoull(std::string(option(auctioneer.protocol.options, "lot")));
  if (used == 0 || used >= columns) return {};
  return fmt::format(
      "`costs` of `{}` has {} columns for {} tasks, so the last ones are unused; if the first column "
      "holds row labels, give it the title `id`",
      bidders.name, columns, used);
}

bool in_equilibrium(const GroupSection& bidders) {
  return option(bidders.protocol.options, "strategy") == "equilibrium";
}

}  // namespace

void check_auctions(const Value& entries, Draft& draft) {
  each_asked(draft.scenario.groups, [&](const GroupSection& auctioneer, const GroupSection& bidders) {
    check_columns(entries, auctioneer, bidders, draft);
    if (!in_equilibrium(bidders)) return;
    const std::string why = why_no_equilibrium(auctioneer.protocol.options, bidders.protocol.options);
    if (!why.empty())
      draft.diagnostics.error(written_at(entries, bidders, "strategy"),
                              fmt::format("no equilibrium is known for the rules of `{}`: {}", auctioneer.name, why),
                              "expected `strategy: truthful`");
  });
}

std::vector<std::string> auction_warnings(const Scenario& scenario) {
  std::vector<std::string> warnings;
  each_asked(scenario.groups, [&](const GroupSection& auctioneer, const GroupSection& bidders) {
    if (std::string unused = unused_columns(auctioneer, bidders); !unused.empty())
      warnings.push_back(std::move(unused));
    const std::string_view mechanism = option(auctioneer.protocol.options, "mechanism");
    if (in_equilibrium(bidders) && contains({"contract_net", "confirmed_contract_net", "bertsekas"}, mechanism))
      warnings.push_back(fmt::format("no equilibrium is known for `{}`: `{}` bids as in a first-price auction",
                                     mechanism, bidders.name));
  });
  return warnings;
}

}  // namespace conclave
