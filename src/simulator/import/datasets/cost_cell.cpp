#include "simulator/import/datasets/cost_cell.hpp"

#include <fmt/format.h>

#include <optional>

#include "core/params.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

std::string read_cost_cell(const std::string& cell, const std::function<std::string()>& number, Location at,
                           std::string_view option, const TableMessages& messages) {
  if (is_missing(cell) || is_infinite(cell)) return "-";

  std::string problem;
  try {
    std::string text = number();
    Factor cost;
    const std::optional<UnitError> failed = parse(text, cost);
    if (!failed) return text;
    problem = text.starts_with('-') ? fmt::format("`{}` is negative", cell) : failed->problem;
  } catch (const CellError& error) {
    problem = error.problem;
  } catch (const TableError& error) {
    problem = error.what();
  }

  messages.diagnostics.error(at, problem,
                             fmt::format("expected {}, or `-` for a task that the agent cannot do",
                                         option == "costs" ? "a cost such as `2.5`" : "a number such as `0.5`"));
  return "-";
}

}  // namespace conclave
