// Selects the measured calls that a scenario uses, requires their fields, and says what was left out.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/import/recordings/measured_calls.hpp"

namespace conclave {

/// Both functions return false for a call that was not answered.
bool has_token_counts(const MeasuredCall& call);
bool lacks_token_counts(const MeasuredCall& call);

/// The calls that are still selected. Its functions throw TableError.
class CallSelection {
 public:
  /// Reads the calls. Borrows `table` and `report`.
  CallSelection(Table& table, const CallRequest& request, FileReport& report)
      : table_(table), report_(report), file_(read_measured_calls(table, request, report)) {}

  const std::vector<MeasuredCall>& calls() const { return file_.calls; }
  const MeasuredCalls& file() const { return file_; }
  /// The names that the selected calls have, in the order of the file.
  std::vector<std::string> model_names() const;

  /// Keeps the calls of this model. Without a name, the file must have only one model.
  void keep_model(const std::optional<std::string>& name);
  /// Keeps the answered calls. `advice` ends the note about the others.
  void keep_answered(std::string_view advice);
  /// Ignores the errors and statuses, for a file whose column `status` means something else.
  void count_all_as_answered();
  /// Leaves out the spans without token counts, which streamed calls often lack. In other formats that is an error.
  void keep_counted();

  /// The error for a call that lacks the field.
  CellError missing(const MeasuredCall& call, std::size_t field) const;
  /// Returns the place of the call's field, or else that of the call.
  Location place(const MeasuredCall& call, std::size_t field) const;
  /// Returns the call's token counts, and throws CellError if it lacks the input or the output.
  RecordedTokens tokens(const MeasuredCall& call) const;

 private:
  Table& table_;
  FileReport& report_;
  MeasuredCalls file_;
};

}  // namespace conclave
