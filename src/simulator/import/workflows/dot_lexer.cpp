#include "simulator/import/workflows/dot_lexer.hpp"

#include <algorithm>

#include "core/text/utf8.hpp"
#include "simulator/import/tables/sheet.hpp"

namespace conclave {

namespace {

/// Text that was copied from a web page has it. As a part of a name, it would silently make another name.
constexpr std::string_view kDotNoBreakSpace = "\u00a0";

}  // namespace

bool DotLexer::at_end() {
  for (;;) {
    at_ = std::min(text_.find_first_not_of(" \t\r\n\f\v", at_), text_.size());
    if (follows(kDotNoBreakSpace)) {
      at_ += kDotNoBreakSpace.size();
    } else if (follows("//") || follows("#")) {
      at_ = std::min(text_.find_first_of("\r\n", at_), text_.size());
    } else if (follows("/*")) {
      const std::size_t end = text_.find("*/", at_ + 2);
      at_ = end == text_.npos ? text_.size() : end + 2;
    } else {
      return at_ == text_.size();
    }
  }
}

DotToken DotLexer::next() {
  using Kind = DotToken::Kind;
  if (at_end()) return {Kind::end, "", at_};

  const std::size_t begin = at_;
  if (follows("<")) return {Kind::html, read_html(), begin};
  if (follows("\"")) {
    std::string text = read_quoted();
    while (!at_end() && follows("+")) {
      at_++;
      if (at_end() || !follows("\"")) source_.fail(at_, {}, "expected a quoted string after `+`");
      text += read_quoted();
    }
    return {Kind::name, std::move(text), begin};
  }

  const std::size_t length = name_length();
  at_ += length > 0 ? length : follows("->") || follows("--") ? 2 : 1;
  std::string text(text_.substr(begin, at_ - begin));
  if (length == 0) return {Kind::symbol, std::move(text), begin};

  const std::string lower = folded(text);
  for (const char* keyword : {"strict", "graph", "digraph", "subgraph", "node", "edge"})
    if (lower == keyword) return {Kind::keyword, keyword, begin};
  return {Kind::name, std::move(text), begin};
}

std::size_t DotLexer::name_length() const {
  const std::string_view rest = text_.substr(at_);
  const auto is_name_byte = [&](std::size_t i) {
    return i < rest.size() && (is_letter(rest[i]) || is_digit(rest[i]) || rest[i] == '_' || rest[i] == '.' ||
                               static_cast<unsigned char>(rest[i]) >= 0x80);
  };

  const std::size_t sign = rest.starts_with('-') ? 1 : 0;
  std::size_t length = sign;
  while (is_name_byte(length) && !rest.substr(length).starts_with(kDotNoBreakSpace)) length++;
  if (length == sign) return 0;

  const std::size_t mantissa = rest.find_first_not_of("0123456789.", sign);
  const bool signed_exponent = mantissa > sign && mantissa == length - 1 &&
                               (rest[mantissa] == 'e' || rest[mantissa] == 'E') && length + 1 < rest.size() &&
                               (rest[length] == '+' || rest[length] == '-') && is_digit(rest[length + 1]);
  if (signed_exponent)
    for (length++; is_name_byte(length);) length++;
  return length;
}

/// Only `\"` and a backslash before a line end are escapes. Others, such as `\n`, belong to the attribute.
std::string DotLexer::read_quoted() {
  const std::size_t begin = at_++;
  std::string text;
  while (!follows("\"")) {
    if (at_ == text_.size()) source_.fail(begin, {}, "a quoted string has no closing quote");
    if (follows("\\\n") || follows("\\\r\n")) {
      at_ = text_.find('\n', at_) + 1;
      continue;
    }
    if (follows("\\\\"))
      text += text_[at_++];
    else if (follows("\\\""))
      at_++;
    text += text_[at_++];
  }
  at_++;
  return text;
}

std::string DotLexer::read_html() {
  const std::size_t begin = at_++;
  for (std::size_t depth = 1; depth > 0; at_++) {
    if (at_ == text_.size()) source_.fail(begin, {}, "an HTML string has no closing `>`");
    if (text_[at_] == '<') depth++;
    if (text_[at_] == '>') depth--;
  }
  return std::string(text_.substr(begin + 1, at_ - begin - 2));
}

}  // namespace conclave
