#include "simulator/scenario/files/agent_tables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "simulator/import/tables/sheet_matrix.hpp"

namespace conclave {

namespace {

RowLabels agent_names_as_labels(std::string_view group, std::size_t count) {
  std::vector<std::string> names;
  names.reserve(count);
  for (std::size_t rank = 0; rank < count; rank++) names.push_back(fmt::format("{}[{}]", group, rank));
  RowLabels labels;
  labels.add_column("agent", std::move(names));
  return labels;
}

/// Returns what a note has to say about the join, or an empty text. `reference` names the table or the agents with
/// which the labels were compared.
std::string apply_row_match(const RowMatch& match, LabelledTable& table, const std::string& reference,
                            Diagnostics& diagnostics) {
  if (match.kind == RowMatch::Kind::conflict) {
    diagnostics.error(table.rows[match.row].at,
                      fmt::format("the rows are not in the order of {}, and the label `{}` has no unique match there",
                                  reference, match.label),
                      match.unused.empty() ? "expected a different label for each agent, or the same order"
                                           : suggestion(match.label, match.unused));
    return {};
  }
  if (match.kind == RowMatch::Kind::unrelated)
    return fmt::format("the rows are joined with those of {} by position, because the label `{}` has no match there",
                       reference, match.label);
  if (std::ranges::is_sorted(match.order)) return {};

  std::vector<Value> rows;
  rows.reserve(match.order.size());
  for (const std::size_t row : match.order) rows.push_back(std::move(table.rows[row]));
  std::ranges::move(rows, table.rows.begin());
  table.labels.reorder(match.order);
  return fmt::format("the rows are put into the order of {}, by their labels", reference);
}

/// Gives one note on the table's join and on its guessed layout, unless there is nothing to say about either.
void note_reading(const LabelledTable& table, const std::string& join, Diagnostics& diagnostics) {
  const std::string& guess = table.labels.guess();
  if (join.empty() && guess.empty()) return;
  diagnostics.note("input_file",
                   fmt::format("{}: {}{}{}", table.file, join, join.empty() || guess.empty() ? "" : "; ", guess),
                   {{"file", table.file}});
}

void reject_unused_column(const LabelledTable& table, const LabelledTable& earlier, Diagnostics& diagnostics) {
  const std::optional<std::string> title = table.labels.unused_shared_column(earlier.labels);
  if (!title) return;

  diagnostics.error(
      table.rows.front().at,
      fmt::format("the rows could be joined with those of {} by position, but the column `{}` has the same numbers in "
                  "another order",
                  earlier.file, *title),
      "declare the labels of both tables with `columns: { agent: TITLE }`, or with `none` if a matrix has no labels");
}

void report_disagreeing_labels(const LabelledTable& table, const LabelledTable& earlier, Diagnostics& diagnostics) {
  const auto titles = table.labels.disagreeing_columns(earlier.labels);
  if (!titles) return;

  const auto& [first, second] = *titles;
  const std::string text = fmt::format("the columns `{}` and `{}` join the rows with those of {} in different ways",
                                       first, second, earlier.file);

  // A later column such as `tier` may well differ between sound tables.
  if (is_label_title(second) && !is_label_title(first)) {
    diagnostics.error(table.rows.front().at, text,
                      "name the one that identifies the agents with `columns: { agent: TITLE }`, or remove the other");
  } else {
    diagnostics.note("input_file",
                     fmt::format("{}: {}, and the former is used; remove the one that does not identify the agents",
                                 table.file, text),
                     {{"file", table.file}});
  }
}

}  // namespace

void join_agent_tables(std::span<LabelledTable> tables, std::string_view group, Diagnostics& diagnostics) {
  if (tables.empty()) return;
  const RowLabels agents = agent_names_as_labels(group, tables.front().rows.size());

  std::vector<LabelledTable*> ordered, remaining;
  for (LabelledTable& table : tables) {
    const RowMatch match = table.labels.match(agents);
    const bool names_agents = match.kind >= RowMatch::Kind::conflict;
    if (names_agents)
      note_reading(table, apply_row_match(match, table, fmt::format("the group `{}`", group), diagnostics),
                   diagnostics);
    std::vector<LabelledTable*>& list = names_agents ? ordered : remaining;
    list.push_back(&table);
  }

  for (LabelledTable* table : remaining) {
    RowMatch best;
    std::string reference;
    for (const LabelledTable* earlier : ordered) {
      RowMatch match = table->labels.match(earlier->labels);
      if (match.kind <= best.kind) continue;
      best = std::move(match);
      reference = earlier->file;
    }

    for (const LabelledTable* earlier : ordered) {
      if (best.kind < RowMatch::Kind::conflict) reject_unused_column(*table, *earlier, diagnostics);
      if (best.kind == RowMatch::Kind::matched) report_disagreeing_labels(*table, *earlier, diagnostics);
    }

    std::string join = apply_row_match(best, *table, reference, diagnostics);
    const auto may_have_labels = [](const LabelledTable* each) {
      return !each->labels.empty() || !each->labels.guess().empty();
    };
    const auto labelled = std::ranges::find_if(ordered, may_have_labels);
    if (best.kind == RowMatch::Kind::unlabelled && labelled != ordered.end() && may_have_labels(table))
      join = fmt::format("the rows are joined with those of {} by position", (*labelled)->file);
    note_reading(*table, join, diagnostics);
    ordered.push_back(table);
  }
}

}  // namespace conclave
