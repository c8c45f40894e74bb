#include "simulator/import/json_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "core/text/utf8.hpp"
#include "simulator/import/file_report.hpp"

namespace conclave {

namespace {

constexpr std::string_view kJsonSpace = " \t\n\r";

/// Gives the parser its characters, and shows how far it has read, which the library does not tell.
struct ObservedPosition {
  using iterator_category = std::input_iterator_tag;
  using value_type = char;
  using difference_type = std::ptrdiff_t;
  using pointer = const char*;
  using reference = const char&;

  const char* at = nullptr;
  const char** reached = nullptr;

  reference operator*() const { return *at; }
  ObservedPosition& operator++() {
    *reached = ++at;
    return *this;
  }
  bool operator==(const ObservedPosition& other) const { return at == other.at; }
};

/// Converts ascending offsets to lines and columns.
class TextCursor {
 public:
  explicit TextCursor(std::string_view text) : text_(text) {}

  Location place(std::size_t offset) {
    for (; offset_ < std::min(offset, text_.size()); offset_++) {
      if (text_[offset_] == '\n')
        at_ = {at_.line + 1, 1};
      else if ((static_cast<unsigned char>(text_[offset_]) & 0xc0) != 0x80)  // not a continuation of UTF-8
        at_.column++;
    }
    return at_;
  }

 private:
  std::string_view text_;
  std::size_t offset_ = 0;
  Location at_{1, 1};
};

/// The handler of nlohmann::json::sax_parse().
class JsonRecordParser {
 public:
  using Json = nlohmann::json;

  JsonRecordParser(std::string_view text, JsonRecordReceiver& receiver)
      : text_(text), receiver_(receiver), cursor_(text), reached_(text.data()) {}

  void read() {
    for (std::size_t at = skip_json_comments(text_, 0); at < text_.size(); at = skip_json_comments(text_, offset())) {
      reached_ = text_.data() + at;
      token_end_ = at;
      if (begins_json_document(text_.substr(at))) {
        Json::sax_parse(ObservedPosition{reached_, &reached_}, ObservedPosition{text_.data() + text_.size(), &reached_},
                        this, Json::input_format_t::json, false);
      } else {
        receiver_.skip_line(cursor_.place(at));
        reached_ = text_.data() + std::min(text_.find('\n', at), text_.size());
      }
    }
  }

  bool null() { return add(Value()); }
  bool boolean(bool value) { return add(Value::scalar(value ? "true" : "false")); }
  bool number_integer(Json::number_integer_t value) { return add(Value::scalar(std::to_string(value))); }
  bool number_unsigned(Json::number_unsigned_t value) { return add(Value::scalar(std::to_string(value))); }
  bool number_float(Json::number_float_t /*value*/, const std::string& written) { return add(Value::scalar(written)); }
  bool string(std::string& value) { return add(Value::scalar(std::move(value), true)); }
  static bool binary(Json::binary_t& /*value*/) { return false; }
  bool start_object(std::size_t /*size*/) { return open(Value::map()); }
  bool start_array(std::size_t /*size*/) { return open(Value::list()); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }
  bool key(std::string& name) {
    open_.back().value.entries.push_back({std::move(name), token_place(), Value()});
    return true;
  }

  bool parse_error(std::size_t /*position*/, const std::string& /*token*/, const Json::exception& error) {
    // The library's message has the form "[json.exception.parse_error.101] parse error at line 1, column 2: syntax
    // error while parsing value - ...".
    std::string_view what = error.what();
    const std::size_t dash = what.find(" - ");
    what.remove_prefix(dash == what.npos ? what.find("] ") + 2 : dash + 3);
    const std::string problem(what.substr(0, what.find("; last read")));
    throw CellError(cursor_.place(offset() - 1), "this is not valid JSON: " + cut_off(problem, 200),
                    offset() == text_.size() ? "the file may be cut off" : "");
  }

 private:
  struct OpenValue {
    Value value;
    std::size_t values_before;
  };

  std::size_t offset() const { return static_cast<std::size_t>(reached_ - text_.data()); }

  /// Returns the place of the token that was just read.
  Location token_place() {
    const std::size_t begin = text_.find_first_not_of(" \t\n\r,:", token_end_);
    token_end_ = offset();
    return cursor_.place(begin);
  }

  void note_value(Value& value) {
    value.at = token_place();
    if (++values_ > kJsonValuesMax)
      throw CellError(value.at, fmt::format("a record has more than {} values", kJsonValuesMax));
  }

  bool add(Value value) {
    const std::size_t values_before = values_;
    note_value(value);
    return attach(std::move(value), values_before);
  }

  bool open(Value value) {
    const std::size_t values_before = values_;
    note_value(value);
    if (open_.size() == kJsonDepthMax)
      throw CellError(value.at, fmt::format("values are nested more than {} deep", kJsonDepthMax));
    open_.push_back({std::move(value), values_before});
    return true;
  }

  bool close() {
    token_end_ = offset();
    OpenValue closed = std::move(open_.back());
    open_.pop_back();

    if (open_.empty() && closed.value.is_list()) {
      values_ = 0;  // its elements have been taken
      return true;
    }
    return attach(std::move(closed.value), closed.values_before);
  }

  bool attach(Value value, std::size_t values_before) {
    if (open_.empty() || (open_.size() == 1 && open_[0].value.is_list())) {
      receiver_.take_record(value);
      values_ = values_before;
      return true;
    }

    Value& parent = open_.back().value;
    if (parent.is_map()) {
      parent.entries.back().value = std::move(value);
      return true;
    }

    const Value& owner = open_[open_.size() - 2].value;
    if (value.is_map() && owner.is_map() && receiver_.take_element(owner.entries.back().key, value))
      values_ = values_before;
    else
      parent.items.push_back(std::move(value));
    return true;
  }

  const std::string_view text_;
  JsonRecordReceiver& receiver_;
  TextCursor cursor_;
  const char* reached_;
  std::size_t token_end_ = 0;
  std::vector<OpenValue> open_;
  std::size_t values_ = 0;
};

}  // namespace

std::size_t skip_json_comments(std::string_view text, std::size_t at) {
  while ((at = text.find_first_not_of(kJsonSpace, at)) != text.npos) {
    const std::string_view rest = text.substr(at);
    if (!rest.starts_with("//") && !rest.starts_with('#') && !rest.starts_with("```")) return at;
    at = text.find('\n', at);
  }
  return text.size();
}

bool begins_json_document(std::string_view text) {
  const std::size_t second = text.find_first_not_of(kJsonSpace, 1);
  if (second == text.npos) return false;
  return (text[0] == '{' && (text[second] == '"' || text[second] == '}')) ||
         (text[0] == '[' && (text[second] == '{' || text[second] == ']'));
}

void read_json_records(std::string_view text, JsonRecordReceiver& receiver) {
  if (static_cast<std::size_t>(std::ranges::count(text, '\n')) > kSheetLinesMax)
    throw TableError(fmt::format("the file has more than {} lines", kSheetLinesMax));
  JsonRecordParser(text, receiver).read();
}

}  // namespace conclave
