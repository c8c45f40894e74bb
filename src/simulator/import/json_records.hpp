// Reads JSON documents that follow each other, as in JSON lines, and keeps the line and column of every value. The
// receiver takes objects out as they end, so memory is bounded by the largest record, not by the largest document.
#pragma once

#include <cstddef>
#include <string_view>

#include "core/value.hpp"

namespace conclave {

/// These limits apply to the values that the receiver has not taken.
inline constexpr std::size_t kJsonDepthMax = 100;
inline constexpr std::size_t kJsonValuesMax = 2'000'000;

class JsonRecordReceiver {
 public:
  /// Takes a document, or an element of a document that is a list. Numbers and `true` are scalars without quotes.
  virtual void take_record(const Value& record) = 0;
  /// Takes an object in a list that is the member `list` of another object. It is dropped from that list if the result
  /// is true.
  virtual bool take_element(std::string_view list, const Value& element) = 0;
  /// Learns of text between documents, which is skipped up to the end of its line. Comments are not reported.
  virtual void skip_line(Location at) = 0;

 protected:
  ~JsonRecordReceiver() = default;
};

/// The offset of the first character from `at` on that is no space, and in no comment line (`//`, `#`) or Markdown
/// fence.
std::size_t skip_json_comments(std::string_view text, std::size_t at);

/// Whether an object, or a list of objects, begins at the start of the text.
bool begins_json_document(std::string_view text);

/// Throws CellError for bad syntax and beyond a limit.
void read_json_records(std::string_view text, JsonRecordReceiver& receiver);

}  // namespace conclave
