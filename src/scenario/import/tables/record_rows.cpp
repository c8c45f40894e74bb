#include "scenario/import/tables/record_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/text/utf8.hpp"
#include "scenario/import/json_records.hpp"

namespace conclave {

namespace {

/// Distinct names that are remembered, that are listed as unread, and that can stand for columns.
constexpr std::size_t kMemberNamesMax = 20'000, kOtherMembersMax = 2000, kMemberColumnsMax = 100;
/// Cells of all rows, including those of absent members. A file of the largest size has fewer members.
constexpr std::size_t kRecordCellsMax = 4 * kSheetCellsMax;
constexpr std::size_t kMemberPathMax = 200;

/// An error can be an object, as services send it.
const Value* text_of_object(const std::string& title, const Value& object) {
  static const Value kUnnamed = Value::scalar("error");
  if (!title_has(title, {"error"})) return nullptr;
  for (const std::string_view name : {"code", "type", "message"})
    if (const Value* part = object.find(name); part && !part->text.empty()) return part;
  return &kUnnamed;
}

class RecordReceiver final : public JsonRecordReceiver {
 public:
  explicit RecordReceiver(std::span<const Column> columns) : rows_(columns, TableRows::Format::records) {}

  TableRows read(std::string_view text, FileReport& report) {
    read_json_records(text, *this);
    if (rows_.size() == 0) throw TableError("the file has no records");
    if (lists_.size() > 1)
      report.notes.push_back(
          fmt::format("the records of several lists are read: {}", listed_names({lists_.begin(), lists_.end()})));
    return rows_.take();
  }

  void take_record(const Value& record) override {
    if (!record.is_map()) throw CellError(record.at, fmt::format("found {}, expected an object", record.describe()));
    if (rows_.has_quantity(record)) return add_row(record);
    // If nothing is wanted, the error should name the members of the records, and not those of their wrapper.
    const auto is_wanted = [&](const Value::Entry& entry) { return rows_.is_wanted(entry.key); };
    if (add_lists(record, "", false)) return;
    if (rows_.size() > 0 || std::ranges::any_of(record.entries, is_wanted) || !add_lists(record, "", true))
      add_row(record);
  }
  bool take_element(std::string_view /*list*/, const Value& /*element*/) override { return false; }
  void skip_line(Location at) override {
    throw CellError(at, "found text that is no JSON object",
                    "expected an object for each row, in a list or on lines of their own");
  }

 private:
  void add_row(const Value& record) {
    rows_.begin_row(record.at);
    for (const Value::Entry& entry : record.entries) rows_.add(entry.key, entry.value, entry.at);
  }

  /// Returns false if the object has no list of records at any depth.
  bool add_lists(const Value& object, const std::string& prefix, bool any) {
    bool found = false;
    for (const Value::Entry& entry : object.entries) {
      const std::string path = cut_off(prefix + entry.key, kMemberPathMax);
      if (entry.value.is_map()) found = add_lists(entry.value, path + ".", any) || found;
      const std::vector<Value>& items = entry.value.items;
      if (std::ranges::none_of(items,
                               [&](const Value& item) { return any ? item.is_map() : rows_.has_quantity(item); }))
        continue;
      found = true;
      if (lists_.size() < kMemberColumnsMax) lists_.insert(path);
      for (const Value& item : items) add_row(item);
    }
    return found;
  }

  RecordRows rows_;
  std::set<std::string> lists_;
};

}  // namespace

RecordRows::Member RecordRows::member_called(const std::string& title) {
  if (const auto known = members_.find(title); known != members_.end()) return known->second;
  const std::vector<ColumnMatch> matches = match_title(columns_, title);
  const Member member{matches.empty() ? nullptr : &columns_[matches.front().column]};
  if (members_.size() < kMemberNamesMax) members_.emplace(title, member);
  return member;
}

void RecordRows::begin_row(Location at) {
  out_.rows.push_back({at.line, {}});
  out_.places.emplace_back();
  out_.row_places.push_back(at);
  if (out_.rows.size() > kSheetLinesMax)
    throw CellError(at, fmt::format("there are more than {} records", kSheetLinesMax));
}

void RecordRows::add(const std::string& title, const Value& value, Location at) {
  if (value.kind == Value::Kind::null) return;
  if (value.is_scalar()) return put(title, value.text, at, value.at, {});
  const Column* column = member_called(title).column;
  if (const Value* part = column && value.is_map() ? text_of_object(title, value) : nullptr)
    return put(title, part->text, at, value.at, {});
  if (column && value.is_list() && (column->kind != QuantityKind::text || column->chosen))
    throw CellError(value.at,
                    fmt::format("found {}, expected a number or a text as `{}`", value.describe(), column->name));
  if (!column && value.is_list()) put(title, "", at, value.at, {});
  if (title.size() >= kMemberPathMax) return;
  for (const Value::Entry& entry : value.entries) add(title + "." + entry.key, entry.value, entry.at);
}

void RecordRows::add_text(const std::string& title, const std::string& text, Location at, std::string_view unit) {
  put(title, text, at, at, unit);
}

void RecordRows::put(const std::string& title, const std::string& text, Location title_at, Location at,
                     std::string_view unit) {
  Member member = member_called(title);
  if (!member.cell) {
    std::vector<std::string>& titles = out_.header.cells;
    if (!member.column && out_.others.size() == kOtherMembersMax) return;
    if (member.column && titles.size() == kMemberColumnsMax)
      throw CellError(title_at, fmt::format("more than {} names can stand for a column", kMemberColumnsMax));
    member.cell = member.column ? titles.size() : out_.others.size();
    members_[title] = member;
    if (!member.column) return out_.others.push_back({title, cut_off(text, kMemberPathMax), title_at});
    titles.push_back(title);
    out_.units.cells.emplace_back(unit);
    out_.title_places.push_back(title_at);
  }
  if (!member.column) return;
  const std::size_t cell = *member.cell;
  std::vector<std::string>& cells = out_.rows.back().cells;
  if (cells.size() <= cell) {
    cells_ += out_.header.cells.size() - cells.size();
    if (cells_ > kRecordCellsMax)
      throw CellError(at, fmt::format("the records have more than {} cells", kRecordCellsMax));
    cells.resize(out_.header.cells.size());
    out_.places.back().resize(cells.size());
  }
  cells[cell] = text;
  out_.places.back()[cell] = at;
}

bool RecordRows::has_quantity(const Value& object, const std::string& prefix) {
  return prefix.size() < kMemberPathMax && std::ranges::any_of(object.entries, [&](const Value::Entry& entry) {
           if (entry.value.is_map()) return has_quantity(entry.value, prefix + entry.key + ".");
           const Column* column = entry.value.is_scalar() ? member_called(prefix + entry.key).column : nullptr;
           return column && column->kind != QuantityKind::text;
         });
}

TableRows read_record_rows(std::string_view text, std::span<const Column> columns, FileReport& report) {
  return RecordReceiver(columns).read(text, report);
}

}  // namespace conclave
