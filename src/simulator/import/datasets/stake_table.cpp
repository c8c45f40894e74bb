#include "simulator/import/datasets/stake_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "simulator/import/parse_cache.hpp"
#include "simulator/import/tables/sheet_matrix.hpp"
#include "simulator/import/tables/table.hpp"

namespace conclave {

namespace {

constexpr long kWeightDigitsMax = 16;  // the number of digits of kWrittenStakeMax

/// Converts cells to amounts. All must have the same unit, or none.
class AmountReader {
 public:
  /// `text` is the cell with a plain decimal number. Throws TableError, without a position.
  StakeAmount read(const std::string& cell, const std::string& text) {
    if (is_missing(cell)) throw TableError("the amount of stake is missing; write 0 for a member without stake");
    const std::optional<WrittenNumber> number = scan_number(cell);
    if (!number || number->suffix.find_first_of("0123456789") != std::string::npos)
      throw TableError(fmt::format("`{}` is not an amount of stake; expected a plain number", cell));
    if (text.starts_with('-')) throw TableError(fmt::format("the amount of stake `{}` is negative", cell));

    const std::string plain = text.substr(0, text.size() - number->suffix.size());
    if (plain != "0") require_same_unit(cell, number->suffix);
    const std::size_t point = std::min(plain.find('.'), plain.size());
    StakeAmount amount{plain.substr(0, point), plain.substr(std::min(point + 1, plain.size()))};
    amount.whole.erase(0, amount.whole.find_first_not_of('0'));
    return amount;
  }

 private:
  void require_same_unit(const std::string& cell, const std::string& unit) {
    if (first_cell_.empty()) {
      first_cell_ = cell;
      unit_ = unit;
    }
    if (unit != unit_)
      throw TableError(fmt::format("`{}` and `{}` have different units; write plain numbers", first_cell_, cell));
  }

  std::string first_cell_;
  std::string unit_;
};

bool is_amount(const std::string& cell) {
  const std::optional<WrittenNumber> number = scan_number(cell);
  return (number && number->suffix.find_first_of("0123456789") == std::string::npos) || is_currency_amount(cell);
}

/// Returns the only column of amounts in a table without a usual title. Throws TableError if there are none or several,
/// or if it holds something else.
std::size_t only_column_of_amounts(const TableRows& rows, FileReport& report) {
  const SheetRow &header = rows.header, &first = rows.rows.front();
  std::vector<long> votes(std::max(header.cells.size(), first.cells.size()));
  std::vector<std::string> labels, titles;
  for (const SheetRow& row : rows.rows) {
    labels.push_back(row.cell(0));
    for (std::size_t i = 0; i < std::min(votes.size(), row.cells.size()); i++)
      if (!is_missing(row.cells[i])) votes[i] += is_amount(row.cells[i]) ? 1 : -1;
  }

  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < votes.size(); i++) {
    if (votes[i] > 0 || is_number(first.cell(i))) {
      found.push_back(i);
      titles.push_back(header.title(i));
    }
  }
  if (found.empty() || is_amount(header.cell(found[0])))
    throw TableError("there is no row with a number below a title such as `stake`");

  const auto plain = static_cast<std::size_t>(std::ranges::find_if(first.cells, is_number) - first.cells.begin());
  const bool titled = std::ranges::count_if(first.cells, is_number) == 1 &&
                      title_has(header.cell(plain), {"stake", "staked", "amount", "balance", "bonded", "delegated"});
  if (found.size() > 1 && !titled)
    throw TableError("several columns hold numbers, so set `column` to a title or a number: " +
                     listed_names(titles, 40));
  const std::size_t column = titled ? plain : found[0];

  if (title_has(header.cell(column),
                {"rank", "index", "id", "no", "nr", "position", "commission", "fee", "apr", "apy", "uptime"}) ||
      (!titled && column == 0 && first.width() > 1 &&
       (counts_up(labels) || (header.filled() > 0 && header.cell(0).empty()))))
    throw TableError(
        fmt::format("no column has a title such as `stake`, and `{}` is a rank, an index or a rate; set `column` to a "
                    "title or a number",
                    header.title(column)));

  if (first.width() > 1 || header.filled() > 0)
    report.notes.push_back(
        fmt::format("no column is called `stake`, so `{}` is read; set `column` to confirm it", header.title(column)));
  return column;
}

/// A list of validators often includes those that cannot vote.
void note_mixed_status(const TableRows& rows, const Column& status, FileReport& report) {
  for (std::size_t i = 0; i < rows.header.cells.size(); i++) {
    const std::string& title = rows.header.cells[i];
    if (match_title({&status, 1}, title).empty() || std::ranges::count(report.unused, title) == 0) continue;
    std::set<std::string> values;
    for (const SheetRow& row : rows.rows) values.insert(row.cell(i));
    if (values.size() > 1)
      report.notes.push_back(
          fmt::format("rows count as members whatever their `{0}` ({1}); select them with `where: {{ {0}: VALUE }}`",
                      title, listed_names({values.begin(), values.end()})));
  }
}

std::vector<StakeRow> read_stake_rows(std::string_view text, const std::optional<std::string>& chosen,
                                      const std::optional<std::string>& place_column, const TableMessages& messages,
                                      const RowFilter& where) {
  std::vector<Column> columns{{.name = "stake",
                               .kind = QuantityKind::amount,
                               .titles = {"stake", "weight", "power", "voting_power"},
                               .fallbacks = {"activated_stake", "active_stake", "effective_balance", "tokens"},
                               .chosen = chosen,
                               .option = choice_option("stake"),
                               .nested = true}};
  if (place_column)
    columns.push_back({.name = "host", .chosen = place_column, .option = choice_option("host"), .nested = true});
  const Column status{.titles = {"status", "state", "jailed", "active", "is_active", "delinquent", "slashed"},
                      .nested = true};

  const std::string plain = decoded_text(text);
  std::vector<Column> kept = columns;
  if (holds_json(plain)) kept.push_back(status);
  const TableRows rows = read_rows(plain, kept, messages.report, where);
  if (rows.rows.empty()) throw TableError("there is no row with a number");

  if (!chosen && rows.is_sheet() && !rows.has(columns[0]))
    columns[0].chosen = std::to_string(only_column_of_amounts(rows, messages.report) + 1);
  Table table(rows, columns, messages.report);
  if (const Table::Source* place = place_column ? table.find(1) : nullptr) {
    // A title that is chosen for the places is not offered to the stake.
    const Table::Source* stake = table.find(0);
    if (stake ? stake->index == place->index : rows.has(columns[0]))
      throw CellError(place->at, fmt::format("`host_column: {}` names the column with the stake", *place_column),
                      "expected a column with the name of a host or region for each member");
  }
  for (std::size_t column = 0; column < columns.size(); column++) table.require(column);

  AmountReader reader;
  std::vector<StakeRow> members;
  for (std::size_t row = 0; row < table.size(); row++) {
    const Table::Cell cell = table.cell(row, 0);
    try {
      const StakeAmount amount = cell.text ? reader.read(*cell.text, table.quantity(cell)) : reader.read("", "");
      const Table::Cell place = place_column ? table.cell(row, 1) : Table::Cell{};
      if (place_column && (!place.text || place.text->empty())) throw table.missing(row, 1, "the member");
      members.push_back({amount, place.text ? *place.text : "", place.at});
    } catch (const CellError& error) {
      messages.error(error);
    } catch (const TableError& error) {
      messages.error({cell.at, error.what()});
    }
  }

  table.report_columns();
  note_mixed_status(rows, status, messages.report);
  return members;
}

/// The amount times ten to the power, rounded. Requires a result below 10^18.
std::uint64_t amount_times(const StakeAmount& amount, long exponent) {
  const std::string digits = amount.whole + amount.fraction;
  const long kept = static_cast<long>(amount.whole.size()) + exponent;
  const auto digit = [&](long place) {
    const auto at = static_cast<std::size_t>(place);
    return place >= 0 && at < digits.size() ? static_cast<std::uint64_t>(digits[at] - '0') : 0;
  };
  std::uint64_t value = 0;
  for (long place = 0; place < kept; place++) value = value * 10 + digit(place);
  return value + (digit(kept) >= 5 ? 1 : 0);
}

}  // namespace

bool StakeAmount::operator<(const StakeAmount& other) const {
  if (whole.size() != other.whole.size()) return whole.size() < other.whole.size();
  return std::tie(whole, fraction) < std::tie(other.whole, other.fraction);
}

std::vector<StakeAmount> read_stake_list(const Value& list, Diagnostics& diagnostics) {
  FileReport no_warnings;  // only numbers with commas cause any
  SheetNumbers numbers(',', no_warnings);
  AmountReader reader;
  std::vector<StakeAmount> amounts;
  for (const Value& item : list.items) {
    if (!item.is_scalar() || item.text.find(',') != std::string::npos) {
      params_detail::wrong_type(item, "an amount of stake, such as `34` or `1.5`", diagnostics);
      continue;
    }
    try {
      amounts.push_back(reader.read(item.text, numbers.quantity(item.text, item.at.line, QuantityKind::amount, {})));
    } catch (const TableError& error) {
      diagnostics.error(item.at, error.what());
    }
  }
  return amounts;
}

std::vector<StakeRow> read_stake_table(std::string_view text, const std::optional<std::string>& column,
                                       const std::optional<std::string>& place_column, const TableMessages& messages,
                                       const RowFilter& where) {
  return parse_once(ParseKey("stake", text, column, place_column, where), messages, [&](const TableMessages& own) {
    return reporting_position(own, [&] { return read_stake_rows(text, column, place_column, own, where); });
  });
}

ScaledStake scaled_stake(const std::vector<StakeAmount>& amounts) {
  if (amounts.empty()) return {};
  long decimals = 0;
  for (const StakeAmount& amount : amounts) decimals = std::max(decimals, static_cast<long>(amount.fraction.size()));
  const StakeAmount& largest = *std::max_element(amounts.begin(), amounts.end());
  const long magnitude = !largest.whole.empty()     ? static_cast<long>(largest.whole.size())
                         : largest.fraction.empty() ? 0
                                                    : -static_cast<long>(largest.fraction.find_first_not_of('0'));

  ScaledStake scaled{.weights = {}, .exponent = std::min(decimals, kWeightDigitsMax - magnitude)};
  for (;; scaled.exponent--) {
    scaled.weights.clear();
    std::uint64_t total = 0;
    for (std::size_t i = 0; i < amounts.size() && total <= kWrittenStakeMax; i++)
      total += scaled.weights.emplace_back(amount_times(amounts[i], scaled.exponent));
    if (total <= kWrittenStakeMax) break;
  }

  for (std::size_t i = 0; i < amounts.size(); i++) {
    const std::size_t last = (amounts[i].whole + amounts[i].fraction).find_last_not_of('0');
    if (last == std::string::npos) continue;
    scaled.rounded |= static_cast<long>(last) >= static_cast<long>(amounts[i].whole.size()) + scaled.exponent;
    scaled.vanished += scaled.weights[i] == 0;
  }
  return scaled;
}

std::uint64_t read_weight(const Value& written, long exponent, Diagnostics& diagnostics) {
  const std::vector<StakeAmount> amounts = read_stake_list(Value::list({written}), diagnostics);
  if (amounts.empty()) return 0;
  const StakeAmount& amount = amounts.front();
  const std::size_t zeros = (amount.whole + amount.fraction).find_first_not_of('0');
  if (zeros == std::string::npos) return 0;

  const long digits = static_cast<long>(amount.whole.size()) - static_cast<long>(zeros) + exponent;
  if (digits > kWeightDigitsMax) {
    diagnostics.error(written.at, fmt::format("the amount {} is too large for the group's `stake`", written.text),
                      fmt::format("expected less than 1e{}", kWeightDigitsMax - exponent));
    return 0;
  }

  constexpr long kRoundedDigitsMin = 10;  // rounding then changes a weight by less than a billionth
  const auto last = static_cast<long>((amount.whole + amount.fraction).find_last_not_of('0'));
  if (last >= static_cast<long>(amount.whole.size()) + exponent && digits < kRoundedDigitsMin)
    diagnostics.error(written.at, fmt::format("the amount {} is more precise than the group's `stake`", written.text),
                      exponent == 0 ? "expected an integer" : fmt::format("expected a multiple of 1e{}", -exponent));
  return amount_times(amount, exponent);
}

}  // namespace conclave
