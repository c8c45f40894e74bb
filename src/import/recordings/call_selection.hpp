// Selects the measured calls that a scenario uses, requires their fields, and says what was left out.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "import/recordings/measured_calls.hpp"

namespace conclave {

/// Both are false for a call that was not answered.
bool has_token_counts(const MeasuredCall& call);
bool lacks_token_counts(const MeasuredCall& call);

/// Its functions throw TableError.
class CallSelection {
 public:
  /// Reads the calls. Borrows `table` and `report`.
  CallSelection(Table& table, const CallRequest& request, FileReport& report)
      : table_(table), report_(report), file_(read_measured_calls(table, request, report)) {}

  const std::vector<MeasuredCall>& calls() const { return file_.calls; }
  const MeasuredCalls& file() const { return file_; }
  /// The names that the selected calls have, in the order of the file.
  std::vector<std::string> model_names() const;

  /// Without a name, the file must have one model.
  void keep_model(const std::optional<std::string>& name);
  /// `advice` ends the note about the others.
  void keep_answered(std::string_view advice);
  /// For a column `status` that means something else.
  void count_all_as_answered();
  /// Spans of streamed calls often lack their usage. In other formats that is an error.
  void keep_counted();

  /// The error for a call that lacks the field.
  CellError missing(const MeasuredCall& call, std::size_t field) const;
  /// Of the call's field, or else of the call.
  Location place(const MeasuredCall& call, std::size_t field) const;
  /// Requires both counts.
  RecordedTokens tokens(const MeasuredCall& call) const;

 private:
  Table& table_;
  FileReport& report_;
  MeasuredCalls file_;
};

}  // namespace conclave
