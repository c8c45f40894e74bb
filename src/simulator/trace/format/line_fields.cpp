#include "simulator/trace/format/line_fields.hpp"

#include <charconv>

namespace conclave {

namespace {

/// The position after the text whose opening quote is at `at`; npos if it does not end.
std::size_t end_of_text(std::string_view line, std::size_t at) {
  for (at++; at < line.size(); at++) {
    if (line[at] == '"') return at + 1;
    if (line[at] == '\\') at++;
  }
  return line.npos;
}

std::string_view without_quotes(std::string_view value) {
  return value.size() >= 2 && value.front() == '"' ? value.substr(1, value.size() - 2) : std::string_view();
}

}  // namespace

LineFields::LineFields(std::string_view line) : line_(line), at_(line.starts_with('{') ? 1 : line.size()) {}

bool LineFields::next() {
  if (at_ >= line_.size() || line_[at_] != '"') return false;
  const std::size_t key_end = end_of_text(line_, at_);
  if (key_end == line_.npos || key_end >= line_.size() || line_[key_end] != ':') return false;
  const std::size_t end = end_of_value(key_end + 1);
  if (end == line_.npos) return false;

  key_ = line_.substr(at_ + 1, key_end - at_ - 2);
  value_ = line_.substr(key_end + 1, end - key_end - 1);
  at_ = end + 1;  // behind the comma, or the brace
  return true;
}

std::size_t LineFields::end_of_value(std::size_t at) const {
  for (int depth = 0; at < line_.size(); at++) {
    switch (line_[at]) {
      case '"':
        at = end_of_text(line_, at);
        if (at == line_.npos) return at;
        at--;
        break;
      case '{':
      case '[': depth++; break;
      case '}':
      case ']':
        if (depth-- == 0) return at;
        break;
      case ',':
        if (depth == 0) return at;
        break;
      default: break;
    }
  }
  return line_.npos;
}

std::optional<std::uint64_t> LineFields::number() const {
  std::uint64_t number = 0;
  const char* end = value_.data() + value_.size();
  const auto [read, error] = std::from_chars(value_.data(), end, number);
  if (error != std::errc() || read != end) return std::nullopt;
  return number;
}

std::string_view LineFields::text() const {
  return without_quotes(value_);
}

std::string_view LineFields::find(std::string_view object, std::string_view key) {
  for (LineFields fields(object); fields.next();)
    if (fields.key() == key) return fields.value();
  return {};
}

std::string_view LineFields::find_text(std::string_view object, std::string_view key) {
  return without_quotes(find(object, key));
}

}  // namespace conclave
