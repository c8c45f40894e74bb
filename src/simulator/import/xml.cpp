#include "simulator/import/xml.hpp"

#include <algorithm>

namespace conclave {

namespace {

/// The offset behind the first `end` at or after `at`; the size of the text if there is none.
std::size_t behind(std::string_view text, std::string_view end, std::size_t at) {
  const std::size_t found = text.find(end, at);
  return found == text.npos ? text.size() : found + end.size();
}

/// The offset behind the start tag at `at`. A quote opens an attribute's value only after `=`.
std::size_t behind_start_tag(std::string_view text, std::size_t at) {
  at = text.find_first_of(" \t\r\n/>", at);  // the end of the name
  while ((at = text.find_first_of("=>", at)) != text.npos && text[at] == '=') {
    at = std::min(text.find_first_not_of(" \t\r\n", at + 1), text.size());
    const std::string_view quote = text.substr(at, 1);
    if (quote == "\"" || quote == "'") at = behind(text, quote, at + 1);
  }
  return at == text.npos ? text.size() : at + 1;
}

/// The offset behind `<!...>`. Only a document type has brackets, which may enclose `>`.
std::size_t behind_declaration(std::string_view text, std::size_t at) {
  const std::string_view start = text.substr(at, 10);
  if (start.size() < 10 || !start.starts_with("<!DOCTYPE") || std::string_view(" \t\r\n").find(start[9]) == start.npos)
    return behind(text, ">", at);

  for (std::size_t depth = 0; at < text.size() && (depth > 0 || text[at] != '>'); at++) {
    if (text[at] == '[') depth++;
    if (text[at] == ']' && depth > 0) depth--;
  }
  return at;
}

}  // namespace

std::optional<std::size_t> find_deep_nesting(std::string_view text) {
  std::size_t depth = 0;
  for (std::size_t at = text.find('<'); at != text.npos; at = text.find('<', at)) {
    const std::string_view rest = text.substr(at);
    if (rest.starts_with("<!--")) {
      at = behind(text, "-->", at + 4);
    } else if (rest.starts_with("<![CDATA[")) {
      at = behind(text, "]]>", at);
    } else if (rest.starts_with("<?")) {
      at = behind(text, "?>", at + 2);
    } else if (rest.starts_with("<!")) {
      at = behind_declaration(text, at);
    } else if (rest.starts_with("</")) {
      depth -= depth > 0;
      at = behind(text, ">", at);
    } else {
      at = behind_start_tag(text, at);
      depth += !text.substr(0, at).ends_with("/>");
    }
    if (depth > kXmlDepthMax) return at;
  }
  return std::nullopt;
}

}  // namespace conclave
