// Turns JSON records into the rows of a table. A member's path is its title: `usage.prompt_tokens`.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/import/tables/table_rows.hpp"

namespace conclave {

/// Keeps only the members that can stand for a declared column, and the names of others. Its functions throw CellError.
class RecordRows {
 public:
  /// Borrows `columns`.
  RecordRows(std::span<const Column> columns, TableRows::Format format) : columns_(columns) { out_.format = format; }

  void begin_row(Location at);
  /// Adds a value to the current row, or the members of an object. `at` is the place of the title.
  void add(const std::string& title, const Value& value, Location at);
  /// `unit` is that of plain numbers under this title.
  void add_text(const std::string& title, const std::string& text, Location at, std::string_view unit = {});
  /// Whether the object has a member, outside lists, that stands for a column of numbers.
  bool has_quantity(const Value& object, const std::string& prefix = {});
  bool is_wanted(const std::string& title) { return member_called(title).column != nullptr; }
  /// Whether the user has chosen this title, or the path of a member below it, for a column.
  bool leads_to_choice(const std::string& title) const;
  /// The option that chooses the first column of numbers from this list.
  std::string list_choice(const std::string& list);
  /// Removes the rows for which `removed` is true.
  void remove_rows(const std::vector<bool>& removed) { out_.remove(removed); }

  std::size_t size() const { return out_.rows.size(); }
  TableRows take() { return std::move(out_); }

 private:
  struct Member {
    const Column* column = nullptr;  ///< the first column for which the member can stand
    std::optional<std::size_t> cell{};
  };

  Member member_called(const std::string& title);
  void put(const std::string& title, const std::string& text, Location title_at, Location at, std::string_view unit);

  std::span<const Column> columns_;
  std::map<std::string, Member> members_;
  std::size_t cells_ = 0;
  TableRows out_;
};

struct ParsedRows {
  TableRows rows;
  /// Reports that several lists of records were joined, given the rows that are kept. It is empty for other files.
  std::function<void(const TableRows& kept, FileReport& report)> report_lists{};
};

/// The records are the documents of the text, or the elements of one that is a list. A document that only wraps lists
/// of records, as the reply of a web service does, stands for their elements. A chosen title of the form `LIST.TITLE`
/// selects one of these lists. Throws TableError.
ParsedRows read_record_rows(std::string_view text, std::span<const Column> columns);

}  // namespace conclave
