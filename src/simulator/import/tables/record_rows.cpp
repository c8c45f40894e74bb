#include "simulator/import/tables/record_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/text/utf8.hpp"
#include "simulator/import/json_records.hpp"
#include "simulator/import/tables/list_overlap.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

namespace {

/// The most distinct names that are remembered, that are listed as unread, and that can stand for columns.
constexpr std::size_t kMemberNamesMax = 20'000, kOtherMembersMax = 2000, kMemberColumnsMax = 100;
/// The most cells of all rows, including those of absent members. A file of the largest size has fewer members.
constexpr std::size_t kRecordCellsMax = 4 * kSheetCellsMax;
constexpr std::size_t kMemberPathMax = 200;

/// Returns the text of an error that is an object, as services send it, or null for any other object.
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

  ParsedRows read(std::string_view text) {
    read_json_records(text, *this);
    if (rows_.size() == 0) throw TableError("the file has no records");

    if (lists_.size() <= 1) return {rows_.take()};

    const std::string choice = rows_.list_choice(*lists_.begin());
    return {rows_.take(), std::bind_front(report_lists, std::move(lists_), std::move(overlap_), choice)};
  }

  void take_record(const Value& record) override {
    if (!record.is_map()) throw CellError(record.at, fmt::format("found {}, expected an object", record.describe()));
    if (rows_.has_quantity(record)) return add_row(record);

    std::vector<RecordList> lists;
    collect_lists(record, "", lists);
    for (RecordList& list : lists) list.chosen_name = chosen_name_of(list);
    has_chosen_list_ =
        add_lists(lists, [](const RecordList& list) { return !list.chosen_name.empty(); }) || has_chosen_list_;

    const auto has_quantity = [&](const RecordList& list) {
      return std::ranges::any_of(list.records, [&](const Value& item) { return rows_.has_quantity(item); });
    };
    if (has_chosen_list_ || add_lists(lists, has_quantity)) return;

    // If nothing is wanted, the error should name the members of the records, and not those of their wrapper.
    const auto is_wanted = [&](const Value::Entry& entry) { return rows_.is_wanted(entry.key); };
    if (rows_.size() > 0 || std::ranges::any_of(record.entries, is_wanted) ||
        !add_lists(lists, [](const RecordList&) { return true; }))
      add_row(record);
  }
  bool take_element(std::string_view /*list*/, const Value& /*element*/) override { return false; }
  void skip_line(Location at) override {
    throw CellError(at, "found text that is no JSON object",
                    "expected an object for each row, in a list or on lines of their own");
  }

 private:
  struct RecordList {
    std::string path;
    std::span<const Value> records;
    std::string chosen_name{};  ///< the end of the path with which a chosen title begins, with its dot
  };

  static void collect_lists(const Value& object, const std::string& prefix, std::vector<RecordList>& lists) {
    for (const Value::Entry& entry : object.entries) {
      const std::string path = cut_off(prefix + entry.key, kMemberPathMax);
      if (entry.value.is_map()) collect_lists(entry.value, path + ".", lists);
      if (std::ranges::any_of(entry.value.items, &Value::is_map)) lists.push_back({path, entry.value.items});
    }
  }

  /// Returns an empty name if no chosen title leads through the list to a member of its records.
  std::string chosen_name_of(const RecordList& list) const {
    for (std::size_t begin = 0; begin < list.path.size(); begin++) {
      const std::string name = list.path.substr(begin);
      if ((begin > 0 && list.path[begin - 1] != '.') || !rows_.leads_to_choice(name)) continue;
      for (const Value& record : list.records)
        for (const Value::Entry& entry : record.entries)
          if (rows_.leads_to_choice(name + "." + entry.key)) return name + ".";
    }
    return {};
  }

  void add_row(const Value& record, const std::string& list_name = {}) {
    rows_.begin_row(record.at);
    for (const Value::Entry& entry : record.entries) {
      const bool is_chosen = !list_name.empty() && rows_.leads_to_choice(list_name + entry.key);
      rows_.add(is_chosen ? list_name + entry.key : entry.key, entry.value, entry.at);
    }
  }

  /// Returns false if no list is taken.
  bool add_lists(std::vector<RecordList> lists, const std::function<bool(const RecordList&)>& is_taken) {
    std::erase_if(lists, std::not_fn(is_taken));
    for (const RecordList& list : lists) {
      if (lists_.size() < kMemberColumnsMax) lists_.insert(list.path);
      for (const Value& record : list.records) {
        add_row(record, list.chosen_name);
        if (lists.size() > 1) overlap_.add(list.path, record);
      }
    }
    return !lists.empty();
  }

  static void report_lists(const std::set<std::string>& lists, const ListOverlap& overlap, const std::string& choice,
                           const TableRows& rows, FileReport& report) {
    const std::string advice = choice.empty() ? "" : fmt::format("; to read only one list, write `{}`", choice);
    const std::string names = listed_names({lists.begin(), lists.end()});
    const std::optional<ListOverlap::Repetition> repeated = overlap.find(rows.row_places);
    if (!repeated)
      return report.notes.push_back(fmt::format("the records of several lists are read: {}{}", names, advice));

    report.warnings.push_back(fmt::format(
        "the lists {} are joined, although they share members, so {} of the {} records {} an earlier one: `{}` "
        "is the `{}` in both `{}` and `{}`{}",
        names, repeated->records, rows.rows.size(), repeated->records == 1 ? "repeats" : "repeat",
        cut_off(repeated->identity, kMemberPathMax), repeated->title, repeated->first_list, repeated->second_list,
        advice));
  }

  RecordRows rows_;
  std::set<std::string> lists_;
  ListOverlap overlap_;
  bool has_chosen_list_ = false;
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

bool RecordRows::leads_to_choice(const std::string& title) const {
  return std::ranges::any_of(columns_, [&](const Column& column) {
    if (!column.chosen || !column.chosen->starts_with(title)) return false;
    const std::string name = split_title(*column.chosen).name;
    return *column.chosen == title || name == title || name.starts_with(title + ".");
  });
}

std::string RecordRows::list_choice(const std::string& list) {
  for (const std::string& title : out_.header.cells) {
    const Column* column = member_called(title).column;
    if (column == nullptr || column->kind == QuantityKind::text) continue;
    std::string option = column->option.empty() ? choice_option(column->name) : column->option;

    // A chosen title may already begin with the end of the list's path.
    const std::string path = "." + list + ".";
    std::size_t shared = column->chosen ? path.size() : 1;
    while (shared > 1 && !("." + title).starts_with(path.substr(path.size() - shared))) shared--;
    return option.replace(option.find("{}"), 2, path.substr(1) + title.substr(shared - 1));
  }
  return {};
}

ParsedRows read_record_rows(std::string_view text, std::span<const Column> columns) {
  return RecordReceiver(columns).read(text);
}

}  // namespace conclave
