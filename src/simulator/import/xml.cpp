#include "simulator/import/xml.hpp"

#include <fmt/format.h>
#include <iconv.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <sstream>
#include <utility>

#include "core/text/utf8.hpp"
#include "simulator/import/tables/sheet.hpp"

namespace conclave {

namespace {

/// Returns the name of the encoding that the byte-order mark or the declaration gives, or an empty text for UTF-8.
std::string declared_encoding(std::string_view bytes) {
  constexpr std::size_t kDeclarationBytesMax = 1024;
  const std::string_view head = bytes.substr(0, kDeclarationBytesMax);
  pugi::xml_document start;
  switch (start.load_buffer(head.data(), head.size(), pugi::parse_declaration).encoding) {
    case pugi::encoding_utf16_le: return "UTF-16LE";
    case pugi::encoding_utf16_be: return "UTF-16BE";
    case pugi::encoding_utf32_le: return "UTF-32LE";
    case pugi::encoding_utf32_be: return "UTF-32BE";
    default: break;
  }

  // A declaration in single bytes is not in UTF-16, even if it says so.
  const std::string name = head.starts_with("<?xml") ? start.first_child().attribute("encoding").value() : "";
  return folded(name).starts_with("utf") ? "" : name;
}

/// pugixml would convert the bytes too, but its offsets then refer to a text that it does not give out.
std::string converted_to_utf8(std::string bytes, const std::string& encoding) {
  iconv_t converter = iconv_open("UTF-8", encoding.c_str());
  if (reinterpret_cast<std::intptr_t>(converter) == -1)
    throw TableError(fmt::format("this system cannot read {}; save the file in UTF-8", encoding));

  std::string text(4 * bytes.size(), '\0');  // A character has at most 4 bytes in UTF-8.
  char* from = bytes.data();
  char* to = text.data();
  std::size_t unread = bytes.size(), room = text.size();
  iconv(converter, &from, &unread, &to, &room);
  iconv_close(converter);

  text.resize(text.size() - room);
  if (unread > 0)
    throw TableError(fmt::format("line {}: the text is not valid {}", std::ranges::count(text, '\n') + 1, encoding));
  return text;
}

/// Visits the nodes in the order of the file, without recursion.
class XmlWalker final : public pugi::xml_tree_walker {
 public:
  explicit XmlWalker(std::function<void(pugi::xml_node, int)> visit) : visit_(std::move(visit)) {}

  bool for_each(pugi::xml_node& node) override {
    visit_(node, depth());
    return true;
  }

 private:
  std::function<void(pugi::xml_node, int)> visit_;
};

}  // namespace

bool is_xml(std::string_view bytes) {
  // Byte-order marks, and the halves of wide characters, consist of the last six of these bytes.
  constexpr std::string_view kSkipped(" \t\r\n\0\xef\xbb\xbf\xfe\xff", 10);
  const std::size_t first = bytes.find_first_not_of(kSkipped);
  return first != std::string_view::npos && bytes[first] == '<';
}

std::string decode_xml(std::string_view bytes, TextForm form) {
  const std::string encoding = declared_encoding(bytes);
  if (encoding.empty()) return decode_text(bytes, form);
  return decode_text(converted_to_utf8(std::string(bytes), encoding), form);
}

XmlDocument::XmlDocument(std::string_view text) {
  for (std::size_t at = text.find('\n'); at != std::string_view::npos; at = text.find('\n', at + 1))
    line_ends_.push_back(static_cast<std::ptrdiff_t>(at));

  constexpr unsigned kOptions = pugi::parse_default | pugi::parse_declaration | pugi::parse_doctype;
  const pugi::xml_parse_result result = document_.load_buffer(text.data(), text.size(), kOptions, pugi::encoding_utf8);

  // After an error, the document holds what precedes it. A problem there is the earlier one.
  XmlWalker walker([this](pugi::xml_node node, int depth) { take_in(node, depth); });
  document_.traverse(walker);
  if (!result)
    throw TableError(fmt::format("line {}: invalid XML: {}", line_at(result.offset), folded(result.description())));
}

void XmlDocument::take_in(pugi::xml_node node, int depth) {
  // A character reference can stand for any byte.
  bool is_text = find_bad_byte(node.value()) == std::string_view::npos;
  for (const pugi::xml_attribute attribute : node.attributes())
    is_text = is_text && find_bad_byte(attribute.value()) == std::string_view::npos;
  if (!is_text) fail(node, "a character reference is not valid text");

  if (node.type() != pugi::node_element) return;
  if (depth >= kXmlDepthMax) fail(node, fmt::format("elements are nested more than {} deep", kXmlDepthMax));
  elements_.push_back(node);
}

std::size_t XmlDocument::line_at(std::ptrdiff_t offset) const {
  return static_cast<std::size_t>(std::ranges::lower_bound(line_ends_, offset) - line_ends_.begin()) + 1;
}

void XmlDocument::fail(pugi::xml_node node, std::string_view message) const {
  throw TableError(fmt::format("line {}: {}", line_of(node), message));
}

std::string XmlDocument::write_in_same_lines() {
  std::size_t line = 1;
  std::vector<std::pair<pugi::xml_node, std::size_t>> gaps;
  XmlWalker walker([&](pugi::xml_node node, int) {
    if (node.type() == pugi::node_element && line_of(node) > line) {
      gaps.emplace_back(node, line_of(node) - line);
      line = line_of(node);
    }
    line += static_cast<std::size_t>(std::ranges::count(std::string_view(node.value()), '\n'));
  });
  document_.traverse(walker);

  for (const auto& [element, lines] : gaps)
    element.parent().insert_child_before(pugi::node_pcdata, element).set_value(std::string(lines, '\n').c_str());

  std::ostringstream text;
  document_.save(text, "", pugi::format_raw | pugi::format_no_declaration, pugi::encoding_utf8);
  return std::move(text).str();
}

std::string content_of(pugi::xml_node element) {
  constexpr std::string_view kWhiteSpace = " \t\n";
  std::string text;
  for (const pugi::xml_node part : element.children()) text += part.value();

  text.erase(0, text.find_first_not_of(kWhiteSpace));
  text.erase(text.find_last_not_of(kWhiteSpace) + 1);
  return normalised(text, TextForm::composed);
}

}  // namespace conclave
