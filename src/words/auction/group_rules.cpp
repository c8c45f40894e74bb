// Checks the options of auctioneers against those of the bidders that they ask.

#include "core/group_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/text/wording.hpp"
#include "core/variants.hpp"
#include "words/auction/ability.hpp"
#include "words/auction/joined_columns.hpp"
#include "words/auction/rules.hpp"

namespace conclave {

namespace {

bool is_one_of(const std::vector<std::string>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::string_view option(const Value& options, std::string_view key) {
  const Value* value = options.is_map() ? options.find(key) : nullptr;
  if (!value) return {};
  return value->entries.size() == 1 ? value->entries[0].key : value->text;  // a component with options
}

/// The shipped component that the option names, or of which it names a copy.
std::string_view original_in(const Value& options, std::string_view key) {
  return original_of(option(options, key));
}

/// Whether the auctioneer asks that group for bids.
bool asks(const Value& auctioneer, std::string_view group) {
  const Value* asked = auctioneer.is_map() ? auctioneer.find("bidders") : nullptr;
  return asked && (asked->text == group || std::any_of(asked->items.begin(), asked->items.end(),
                                                       [&](const Value& each) { return each.text == group; }));
}

/// Returns true if a member has its own costs, or a place from which it travels to its tasks.
bool differs(const Value& member) {
  return std::any_of(member.entries.begin(), member.entries.end(), [](const Value::Entry& each) {
    return each.value.kind != Value::Kind::null && is_one_of({"cost", "cost_least", "cost_most", "x", "y"}, each.key);
  });
}

/// Returns the worth of the quality for a task, which is `usual` unless the task has worths of its own.
std::string_view quality_worth(const Value& task, std::string_view usual) {
  const Value* own = task.is_map() ? task.find("criteria") : nullptr;
  const auto has_worth = [](const Value::Entry& measure) { return !option(measure.value, "worth").empty(); };
  if (!own || std::ranges::none_of(own->entries, has_worth)) return usual;

  const Value* quality = own->find("quality");
  const std::string_view worth = quality ? option(*quality, "worth") : std::string_view();
  return worth.empty() ? "0" : worth;
}

/// Returns true if the quality of every task has a worth that grows with its root, so that bidders choose it.
bool is_quality_chosen(const Value& auctioneer) {
  const Value* criteria = auctioneer.find("criteria");
  const Value* tasks = auctioneer.find("tasks");
  if (!criteria || !tasks) return false;

  return std::ranges::any_of(criteria->items, [&](const Value& criterion) {
    const auto is_worthless = [&](const Value& task) { return quality_worth(task, option(criterion, "worth")) == "0"; };
    return option(criterion, "of") == "quality" && option(criterion, "curve") == "root" &&
           std::ranges::none_of(tasks->items, is_worthless);
  });
}

/// Returns the reason why no equilibrium is known for these bidders under these rules, or an empty text if one is
/// known. For `first_score`, that requires bidders that choose a quality whose worth grows with its root (Che 1993).
std::string why_no_equilibrium(const Value& auctioneer, const Value& bidder) {
  const std::string_view mechanism = original_in(auctioneer, "mechanism");
  // Asking for the true cost is the equilibrium.
  if (is_one_of({"second_price", "second_score", "vcg"}, mechanism)) return {};

  if (const Value* asked = auctioneer.find("bidders"); asked && asked->is_list())
    return "bidders of several groups, which differ";
  if (!option(auctioneer, "invite").empty()) return "calls that `invite` only some of the rivals";
  if (const Value* costs = bidder.find("costs"); costs && !costs->items.empty())
    return "costs that are given and not drawn";
  if (const Value* caller = bidder.find("caller"); caller && caller->is_map()) return "costs that come from a model";
  if (const Value* members = bidder.find("members");
      members && std::any_of(members->items.begin(), members->items.end(), differs))
    return "members whose costs are not drawn alike";

  if (mechanism != "first_score") return {};
  return is_quality_chosen(auctioneer)
             ? ""
             : "`first_score` without a quality whose worth grows with its root (`curve: root`)";
}

/// Returns no titles if the table is not given, or has no header.
std::vector<std::string> column_titles(const ConfiguredGroup& bidders, std::string_view key) {
  std::vector<std::string> titles;
  if (const Value* table = bidders.options.find(key); table && !table->items.empty())
    for (const Value& title : table->items[0].items) titles.push_back(title.text);
  return titles;
}

/// A task without a name takes the quality at its position if the title of its cost has no match.
void report_unmatched_titles(const ConfiguredGroup& auctioneer, const ConfiguredGroup& bidders,
                             Diagnostics& diagnostics) {
  const Value* tasks = auctioneer.options.find("tasks");
  const auto is_named = [](const Value& task) { return option(task, "name") != "task"; };
  if (tasks && !tasks->items.empty() && std::ranges::all_of(tasks->items, is_named)) return;

  const std::vector<std::string> costs = column_titles(bidders, "costs");
  const std::vector<std::string> qualities = column_titles(bidders, "qualities");
  if (qualities.empty()) return;

  const CostColumnIndex cost_index(costs), quality_index(qualities);
  std::optional<std::size_t> unmatched;
  bool is_reordered = false;
  for (std::size_t column = 0; column < costs.size(); column++) {
    const std::optional<std::size_t> match = joined_quality_column(costs, cost_index, column, qualities, quality_index);
    if (!match && !unmatched) unmatched = column;
    is_reordered = is_reordered || match.value_or(column) != column;
  }
  if (!unmatched) return;

  const std::string& title = costs[*unmatched];
  const std::string& taken = qualities[*unmatched % qualities.size()];
  const bool is_repeated = quality_index.find(qualities, title).has_value();
  const std::string text =
      fmt::format("`qualities` of `{}` has no {}title `{}`, so task {} gets the cost of `{}` and the quality of `{}`",
                  bidders.name, is_repeated ? "further " : "", title, *unmatched + 1, title, taken);

  const bool is_sold =
      auctioneer.requests.value_or(costs.size()) * std::stoull(std::string(option(auctioneer.options, "lot"))) >
      *unmatched;
  if (!is_sold) return;

  if (is_reordered || (taken != title && cost_index.find(costs, taken))) {
    diagnostics.error(bidders.place_of("qualities"), text, is_repeated ? "" : suggestion(title, qualities));
  } else {
    diagnostics.note("unmatched_column", text, {{"group", bidders.name}});
  }
}

/// Tasks with names of their own need a column each in a table with names. `key` is the table's option.
void check_columns(const ConfiguredGroup& auctioneer, const ConfiguredGroup& bidders, std::string_view key,
                   Diagnostics& diagnostics) {
  const std::vector<std::string> columns = column_titles(bidders, key);
  const Value* tasks = auctioneer.options.find("tasks");
  if (!tasks || columns.empty()) return;

  const CostColumnIndex column_index(columns);
  for (const Value& task : tasks->items) {
    if (diagnostics.count() >= kDiagnosticsMax) return;
    const std::string name(option(task, "name"));
    if (name == "task" || column_index.find(columns, name)) continue;
    diagnostics.error(bidders.place_of(key),
                      fmt::format("`{}` has no column for the task `{}` of `{}`", key, name, auctioneer.name),
                      suggestion(name, columns));
  }
}

/// The number of columns of a table that has rows. A row of values is a text with blanks between them.
std::uint64_t column_count(const Value& table) {
  return static_cast<std::uint64_t>(std::ranges::count(table.items.back().text, ' ')) + 1;
}

/// Without a header, tasks take the columns of `qualities` in turn. A name must get the same column every time.
void check_quality_positions(const ConfiguredGroup& auctioneer, const ConfiguredGroup& bidders,
                             Diagnostics& diagnostics) {
  const Value* table = bidders.options.find("qualities");
  const Value* tasks = auctioneer.options.find("tasks");
  if (!table || !tasks || table->items.empty() || table->items[0].is_list()) return;

  const std::uint64_t columns = column_count(*table);
  const std::uint64_t lot = std::stoull(std::string(option(auctioneer.options, "lot")));
  const std::uint64_t two_passes = 2 * tasks->items.size();  // If the second pass agrees with the first, all do.
  const std::uint64_t sold = std::min(two_passes, auctioneer.requests.value_or(two_passes)) * lot;

  std::map<std::string_view, std::uint64_t> first_columns;
  for (std::uint64_t i = 0; i < std::min(sold, two_passes); i++) {
    const std::string_view name = option(tasks->items[i % tasks->items.size()], "name");
    const std::uint64_t column = i % columns, first = first_columns.try_emplace(name, column).first->second;
    if (name == "task" || column == first) continue;
    return diagnostics.error(
        bidders.place_of("qualities"),
        fmt::format("`qualities` has no header, so the task `{}` of `{}` would get column {} and then column {}", name,
                    auctioneer.name, first + 1, column + 1),
        "add a header: a first row with the name of each column's task");
  }
}

/// A user's protocol that has only the name of the built-in one has other options.
bool runs_version_of(const ConfiguredGroup& group, std::string_view protocol) {
  return is_version_of(group.protocol, protocol) && ProtocolCatalog::built_in_name(group.protocol) == group.protocol;
}

/// Calls visit(auctioneer, bidders) for each group of bidders that is asked.
template <class Visit>
void each_asked(std::span<const ConfiguredGroup> groups, Visit&& visit) {
  for (const ConfiguredGroup& bidders : groups)
    for (const ConfiguredGroup& auctioneer : groups)
      if (runs_version_of(bidders, "bidder") && runs_version_of(auctioneer, "auctioneer") &&
          asks(auctioneer.options, bidders.name))
        visit(auctioneer, bidders);
}

/// Returns the title of a column among the first `sold` of `qualities` that none of the first `sold` tasks takes.
std::optional<std::string> skipped_quality_title(const ConfiguredGroup& bidders, std::size_t sold) {
  const std::vector<std::string> costs = column_titles(bidders, "costs");
  const std::vector<std::string> qualities = column_titles(bidders, "qualities");
  if (costs.empty() || qualities.size() < sold) return std::nullopt;

  const CostColumnIndex cost_index(costs), quality_index(qualities);
  std::vector<bool> is_taken(qualities.size());
  for (std::size_t task = 0; task < sold; task++)
    is_taken[joined_quality_column(costs, cost_index, task % costs.size(), qualities, quality_index).value_or(task)] =
        true;

  for (std::size_t column = 0; column < sold; column++)
    if (!is_taken[column]) return qualities[column];
  return std::nullopt;
}

/// A first column of row labels under an unknown title is read as values, which leaves a column over. Returns the
/// warning about that, or an empty text if the columns are used by name or all of them are used.
std::string unused_columns(const ConfiguredGroup& auctioneer, const ConfiguredGroup& bidders, std::string_view key) {
  const Value* table = bidders.options.find(key);
  const Value* tasks = auctioneer.options.find("tasks");
  if (!table || !tasks || table->items.empty() || !auctioneer.requests) return {};
  const auto named = [](const Value& task) { return option(task, "name") != "task"; };
  if (table->items[0].is_list() && std::any_of(tasks->items.begin(), tasks->items.end(), named)) return {};

  const std::uint64_t columns = column_count(*table);
  const std::uint64_t used =
      std::min(columns, *auctioneer.requests) * std::stoull(std::string(option(auctioneer.options, "lot")));
  if (used == 0 || used >= columns) return {};

  const std::optional<std::string> skipped = key == "qualities" ? skipped_quality_title(bidders, used) : std::nullopt;
  return fmt::format(
      "`{}` of `{}` has {} columns for {}, so {} unused; if the first column holds row labels, give it the title `id`, "
      "or write `columns: {{ agent: TITLE }}` beside its `file`",
      key, bidders.name, columns, counted(used, "task"),
      skipped ? fmt::format("`{}` is", *skipped) : "the last ones are");
}

bool in_equilibrium(const ConfiguredGroup& bidders) {
  return original_in(bidders.options, "strategy") == "equilibrium";
}

std::string option_path(const ConfiguredGroup& group, std::string_view name) {
  return fmt::format("agents.{}.{}.{}", group.name, group.protocol, name);
}

void check_equilibrium(const ConfiguredGroup& auctioneer, const ConfiguredGroup& bidders, Diagnostics& diagnostics) {
  const std::string why = why_no_equilibrium(auctioneer.options, bidders.options);
  if (!why.empty())
    diagnostics.error(bidders.place_of("strategy"),
                      fmt::format("no equilibrium is known for the rules of `{}`: {}", auctioneer.name, why),
                      "expected `strategy: truthful`");

  const std::string_view mechanism = original_in(auctioneer.options, "mechanism");
  if (is_one_of({"contract_net", "confirmed_contract_net", "bertsekas"}, mechanism))
    diagnostics.warn(
        "unsuitable_option",
        fmt::format("no equilibrium is known for `{}`: `{}` bids as in a first-price auction", mechanism, bidders.name),
        {{"option", option_path(bidders, "strategy")}});
}

/// The strategy `best_response` evaluates the mechanism with the published prices.
void check_strategy(const ConfiguredGroup& auctioneer, const ConfiguredGroup& bidders, Diagnostics& diagnostics) {
  const auto chosen = ParamType<NameIn<MechanismCatalog>>::read(*auctioneer.options.find("mechanism"), diagnostics);
  if (!chosen) return;
  const auto mechanism = make_by_name<MechanismCatalog>(chosen->published());

  const std::string_view strategy = original_in(bidders.options, "strategy");
  if (strategy == "best_response") {
    const bool fits = !mechanism->by_score() && !mechanism->in_rounds() && option(auctioneer.options, "lot") == "1";
    if (!fits || mechanism->publishes() != Disclosure::bids)
      diagnostics.error(
          bidders.place_of("strategy"),
          fmt::format("`best_response` cannot learn from the auctions of `{}`, which {}", auctioneer.name,
                      fits ? "do not publish their bids" : "do not sell one task by sealed price"),
          fmt::format("expected `mechanism: {{ {}: {{ publish: bids }} }}`", fits ? chosen->name : "second_price"));
  } else if (mechanism->in_rounds() && strategy != "truthful" && strategy != "equilibrium") {
    diagnostics.warn("unsuitable_option",
                     fmt::format("under `{}` the strategy `{}` of `{}` only chooses the tasks; its prices are unused",
                                 chosen->name, strategy, bidders.name),
                     {{"option", option_path(bidders, "strategy")}});
  }
}

void check_auction_groups(std::span<const ConfiguredGroup> groups, Diagnostics& diagnostics,
                          std::vector<std::string>&) {
  each_asked(groups, [&](const ConfiguredGroup& auctioneer, const ConfiguredGroup& bidders) {
    if (diagnostics.empty()) check_quality_positions(auctioneer, bidders, diagnostics);
    for (const std::string_view table : {"costs", "qualities"}) {
      check_columns(auctioneer, bidders, table, diagnostics);
      if (diagnostics.empty())
        if (std::string unused = unused_columns(auctioneer, bidders, table); !unused.empty())
          diagnostics.warn("unused_columns", std::move(unused), {{"group", bidders.name}});
    }
    if (diagnostics.empty()) report_unmatched_titles(auctioneer, bidders, diagnostics);
    if (diagnostics.empty()) check_strategy(auctioneer, bidders, diagnostics);
    if (in_equilibrium(bidders)) check_equilibrium(auctioneer, bidders, diagnostics);
  });
}

const bool registered = add_group_rule("auction", check_auction_groups);

}  // namespace

}  // namespace conclave
