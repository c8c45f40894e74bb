// Tables of costs or qualities in which each row is one pair of an agent and a task.

#include <fmt/format.h>

#include <map>
#include <utility>
#include <vector>

#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/datasets/cost_cell.hpp"
#include "simulator/import/tables/table.hpp"
#include "simulator/import/tables/table_options.hpp"

namespace conclave {

namespace {

enum PairColumn : std::uint8_t { kPairAgent, kPairTask, kPairValue };

/// The distinct agents or tasks of a table, in the order of their first rows.
class PairAxis {
 public:
  /// Returns the position of the name, and adds it if it is new.
  std::size_t position(const std::string& name, Location at) {
    const auto [known, is_new] = positions_.try_emplace(label_key(name), names_.size());
    if (is_new) {
      names_.push_back(name);
      places_.push_back(at);
    }
    return known->second;
  }

  const std::vector<std::string>& names() const { return names_; }
  Location place(std::size_t position) const { return places_[position]; }

 private:
  std::map<std::string, std::size_t> positions_;
  std::vector<std::string> names_;
  std::vector<Location> places_;
};

class PairRows {
 public:
  /// Borrows all its arguments.
  PairRows(Table& table, const TableMessages& messages, std::string_view option)
      : table_(table), messages_(messages), option_(option) {
    for (std::size_t row = 0; row < table_.size(); row++) add_row(row);

    if (agents_.names().size() * tasks_.names().size() > kSheetCellsMax)
      throw TableError(fmt::format("{} agents and {} tasks make more than {} pairs", agents_.names().size(),
                                   tasks_.names().size(), kSheetCellsMax));
  }

  const std::vector<std::string>& agents() const { return agents_.names(); }

  Value matrix() const {
    Value list = Value::list();
    Value titles = Value::list({}, messages_.place(tasks_.place(0)));
    for (std::size_t task = 0; task < tasks_.names().size(); task++)
      titles.items.push_back(Value::scalar(tasks_.names()[task], true, messages_.place(tasks_.place(task))));
    list.items.push_back(std::move(titles));

    for (std::size_t agent = 0; agent < agents().size(); agent++) {
      std::string text;
      for (std::size_t task = 0; task < tasks_.names().size(); task++) {
        const auto pair = pairs_.find({agent, task});
        if (task > 0) text += ' ';
        text += pair == pairs_.end() ? "-" : pair->second.value;
      }
      list.items.push_back(Value::scalar(std::move(text), false, messages_.place(agents_.place(agent))));
    }
    return list;
  }

  void note_missing_pairs() const {
    const std::size_t tasks = tasks_.names().size(), all = agents().size() * tasks;
    if (pairs_.size() == all) return;

    std::size_t first = 0;
    while (pairs_.contains({first / tasks, first % tasks})) first++;
    messages_.report.notes.push_back(
        fmt::format("the table has no row for {} of {}, so the agent cannot do that task; the first is `{}` and `{}`",
                    all - pairs_.size(), counted(all, "pair"), agents()[first / tasks], tasks_.names()[first % tasks]));
  }

 private:
  struct Pair {
    std::string value;
    std::uint32_t line = 0;
  };

  std::size_t position_on(PairAxis& axis, std::size_t row, PairColumn column) {
    const Table::Cell cell = table_.cell(row, column);
    if (!cell.text || cell.text->empty()) throw table_.missing(row, column, "the pair");
    return axis.position(*cell.text, cell.at);
  }

  void add_row(std::size_t row) {
    const std::size_t agent = position_on(agents_, row, kPairAgent);
    const std::size_t task = position_on(tasks_, row, kPairTask);
    const Table::Cell cell = table_.cell(row, kPairValue);
    const auto number = [&] { return table_.quantity(cell); };
    std::string value = "-";
    if (cell.text) value = read_cost_cell(*cell.text, number, messages_.place(cell.at), option_, messages_);

    const Location at = table_.place(row);
    const auto [pair, is_new] = pairs_.try_emplace({agent, task}, Pair{std::move(value), at.line});
    if (!is_new)
      throw CellError(at,
                      fmt::format("line {} already has the pair of `{}` and `{}`", pair->second.line, agents()[agent],
                                  tasks_.names()[task]),
                      "expected one row for each pair; `where` can select among the rows");
  }

  Table& table_;
  const TableMessages& messages_;
  const std::string_view option_;
  PairAxis agents_;
  PairAxis tasks_;
  std::map<std::pair<std::size_t, std::size_t>, Pair> pairs_;  ///< The key has the positions of the agent and the task.
};

Value read_pairs(std::string_view text, const PairColumns& titles, const TableMessages& messages,
                 std::string_view option, RowLabels& labels) {
  const auto declared = [](const std::string& name, QuantityKind kind, const std::string& title) {
    return Column{.name = name, .kind = kind, .chosen = title, .option = choice_option(name)};
  };
  const std::vector<Column> columns{declared("agent", QuantityKind::text, titles.agent),
                                    declared("task", QuantityKind::text, titles.task),
                                    declared(value_column_of(option), QuantityKind::number, titles.value)};

  const std::string decoded = decoded_text(text);
  const TableRows rows = read_rows(decoded, columns, messages.report, titles.where);
  Table table(rows, columns, messages.report, {.surplus = TableRules::SurplusText::warn});
  for (std::size_t column = 0; column < columns.size(); column++) table.require(column);
  if (table.size() == 0) throw TableError("there are no rows below the header");

  const PairRows pairs(table, messages, option);
  pairs.note_missing_pairs();
  table.report_columns();
  labels.declare_column(table.find(kPairAgent)->title, pairs.agents());
  return pairs.matrix();
}

}  // namespace

Value read_pair_table(std::string_view text, const PairColumns& titles, const TableMessages& messages,
                      std::string_view option, RowLabels& labels) {
  const Value list = reporting_position(messages, [&] { return read_pairs(text, titles, messages, option, labels); });
  return list.is_list() ? list : Value::list();
}

}  // namespace conclave
