// Joins the tables of a component that have one row for each agent, by the labels of their rows.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/diagnostics.hpp"
#include "simulator/import/tables/row_labels.hpp"

namespace conclave {

struct LabelledTable {
  std::string file;       ///< The file's name as the scenario writes it.
  std::span<Value> rows;  ///< The borrowed rows, without a header.
  RowLabels labels;
};

/// Puts the rows into the order of the agents. A row with a label such as `bidder[2]` belongs to that agent of the
/// `group`. Otherwise a table follows the first one that has the same labels. Reports labels that differ, and layouts
/// that are guessed. Requires one row for each agent in every table.
void join_agent_tables(std::span<LabelledTable> tables, std::string_view group, Diagnostics& diagnostics);

}  // namespace conclave
