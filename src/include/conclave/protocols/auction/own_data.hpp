// The properties of single bidders and tasks that a scenario states in lists or tables, instead of sampling them.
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

/// Returns nothing if neither coordinate is given.
std::optional<Place> place_at(const std::optional<Coordinate>& x, const std::optional<Coordinate>& y);

/// A row of a table of costs. It holds either the names of the tasks, or one bidder's cost of each task. A cost is
/// absent if the bidder cannot do that task.
struct CostRow {
  std::vector<std::string> names;
  std::vector<std::optional<Millionths>> costs;
};
/// A row is written as a list, or as a text with blanks between the numbers. `-` marks a task that cannot be done.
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

/// The table has a row for each agent of the group and a column for each task. A first row may name the tasks.
using CostTable = TableOf<CostRow>;

/// Reports rows that do not fit each other or the group. `written` has the table under `costs`.
void check_costs(const CostTable& table, const Deployment& deployment, const Value& written, Diagnostics& diagnostics);

/// Reports a named task for which a table with a header has no column.
void check_column(const CostTable& table, const std::string& task, const Value& written, Diagnostics& diagnostics);

/// Returns the row of the agent with this rank in its group.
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

/// Makes the checks of check_costs(). `written` has the table under `qualities`.
void check_qualities(const QualityTable& table, const Deployment& deployment, const Value& written,
                     Diagnostics& diagnostics);

/// Returns the row of the agent with this rank in its group, or nothing if the table is empty.
std::optional<KnownQualities> qualities_of(const QualityTable& table, std::size_t rank);

/// Reports a list that is not empty, unless it has one entry for each agent of the group.
void check_one_each(std::size_t entries, std::string_view key, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);

}  // namespace conclave
