// Writes tables for a paper. No text of a cell or caption is ever taken as markup.
#pragma once

#include <string>

#include "tools/sweep/tables/text_table.hpp"

namespace conclave {

/// Returns pipe tables, followed by their caption. Both functions require at least one table.
std::string markdown_tables(const CaptionedTables& tables);

/// Returns `table*` environments, which span all columns of a page and need only the package `booktabs`. The first has
/// the label `tab:NAME`.
std::string latex_tables(const CaptionedTables& tables, const std::string& name);

}  // namespace conclave
