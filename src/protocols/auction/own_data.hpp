// What a scenario can say of bidders and tasks one by one, in lists or in tables, instead of having it drawn.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/catalog.hpp"
#include "core/options/table_of.hpp"
#include "words/auction/ability.hpp"

namespace conclave {

/// A coordinate: a number that may be negative.
struct Coordinate {
  Millionths value = 0;
};
template <>
struct ParamType<Coordinate> {
  static std::string name() { return "signed number"; }
  static std::string schema() { return R"({"type":"number"})"; }
  static std::optional<Coordinate> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const Coordinate& coordinate);
};

/// Nothing if neither coordinate is given.
std::optional<Place> place_at(const std::optional<Coordinate>& x, const std::optional<Coordinate>& y);

/// A row of a table of costs: what each task costs one bidder, nothing where it cannot do it; or above these the names
/// of the tasks.
struct CostRow {
  std::vector<std::string> names;
  std::vector<std::optional<Millionths>> costs;
};
/// Written as a list, or as a text with blanks between the numbers and `-` for what cannot be done.
template <>
struct ParamType<CostRow> {
  static std::string name() { return "costs"; }
  static std::string schema() { return R"({"anyOf":[{"type":"array"},{"type":"string"},{"type":"number"}]})"; }
  static std::optional<CostRow> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const CostRow& row);
};

inline constexpr std::string_view kCostsMeaning =
    "fixed costs instead of sampled ones: one row per agent and one column per task, by position or by name; `-` for "
    "a task that the agent cannot do";

/// A row for each agent of the group, a column for each task, perhaps with the tasks' names above.
using CostTable = TableOf<CostRow>;

/// Reports rows that do not fit each other or the group. `written` has the table under `costs`.
void check_costs(const CostTable& table, const Deployment& deployment, const Value& written, Diagnostics& diagnostics);

/// Reports a task with a name of its own that a table with names has no column for.
void check_column(const CostTable& table, const std::string& task, const Value& written, Diagnostics& diagnostics);

/// The row of the agent number `rank` of its group, from 0.
KnownCosts costs_of(const CostTable& table, std::size_t rank);

/// A row of a table of qualities, which has the form of a table of costs.
struct QualityRow {
  CostRow cells;
};
template <>
struct ParamType<QualityRow> {
  static std::string name() { return "qualities"; }
  static std::string schema() { return ParamType<CostRow>::schema(); }
  static std::optional<QualityRow> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const QualityRow& row) { return ParamType<CostRow>::write(row.cells); }
};
using QualityTable = TableOf<QualityRow>;

/// Like check_costs(). `written` has the table under `qualities`.
void check_qualities(const QualityTable& table, const Deployment& deployment, const Value& written,
                     Diagnostics& diagnostics);

/// The row of the agent number `rank` of its group, from 0. Nothing if the table is empty.
std::optional<KnownQualities> qualities_of(const QualityTable& table, std::size_t rank);

/// Reports a list that is there and has not one entry for each agent of the group.
void check_one_each(std::size_t entries, std::string_view key, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);

}  // namespace conclave
