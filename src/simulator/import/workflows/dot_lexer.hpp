// The tokens of the DOT language (graphviz.org/doc/info/lang.html). Unlike Graphviz, it also accepts unquoted names
// with dots and unquoted numbers with exponents, such as `size=2e9`.
#pragma once

#include <string>
#include <string_view>

#include "simulator/import/workflows/workflow_source.hpp"

namespace conclave {

struct DotToken {
  enum class Kind { end, keyword, symbol, name, html };
  Kind kind = Kind::end;
  std::string text;  ///< keywords in lower case; names without their quotes or outer angle brackets
  std::size_t at = 0;

  bool is_name() const { return kind == Kind::name || kind == Kind::html; }
  /// Whether it is this keyword or symbol.
  bool is(std::string_view word) const { return !is_name() && text == word; }
};

class DotLexer {
 public:
  /// Borrows `source`.
  explicit DotLexer(const WorkflowSource& source) : source_(source), text_(source.text()) {}

  /// Throws WorkflowError for a string that does not end.
  DotToken next();
  /// Whether only spaces and comments are left.
  bool at_end();

 private:
  bool follows(std::string_view word) const { return text_.substr(at_).starts_with(word); }
  std::size_t name_length() const;
  std::string read_quoted();
  std::string read_html();

  const WorkflowSource& source_;
  std::string_view text_;
  std::size_t at_ = 0;
};

}  // namespace conclave
