// What the readers of XML formats share. The parser is pugixml, which expands only the standard entities and opens no
// files.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/import/text_decoding.hpp"

namespace conclave {

inline constexpr int kXmlDepthMax = 1000;

/// Whether a file begins with `<`, in any encoding that decode_xml() reads.
bool is_xml(std::string_view bytes);

/// As decode_text(), but the file may also be in UTF-16 or UTF-32, or declare any encoding that iconv knows.
std::string decode_xml(std::string_view bytes, TextForm form = TextForm::composed);

/// A parsed document that knows the line of each node. It has no comments, and no text that is only white space.
class XmlDocument {
 public:
  /// Takes the result of decode_xml(). Throws TableError, with the line, for invalid XML and beyond kXmlDepthMax.
  explicit XmlDocument(std::string_view text);

  /// The parent of the declaration, the document type and the root element.
  pugi::xml_node top() const { return document_.root(); }
  /// All elements, in the order of the file.
  const std::vector<pugi::xml_node>& elements() const { return elements_; }

  /// The line in which a parsed node begins.
  std::size_t line_of(pugi::xml_node node) const { return line_at(node.offset_debug()); }
  /// Throws TableError with the node's line in front of the message.
  [[noreturn]] void fail(pugi::xml_node node, std::string_view message) const;

  /// Writes the document with each element in the line from which it was parsed, so that the errors of another parser
  /// name the lines of the user's file. Call it last, and once.
  std::string write_in_same_lines();

 private:
  std::size_t line_at(std::ptrdiff_t offset) const;
  void take_in(pugi::xml_node node, int depth);

  pugi::xml_document document_;
  std::vector<pugi::xml_node> elements_;
  std::vector<std::ptrdiff_t> line_ends_;
};

inline std::string_view name_of(pugi::xml_node node) {
  return node.name();
}

/// The value of an attribute, or the empty string. Accents are composed, also if character references spell them.
inline std::string attribute_of(pugi::xml_node element, const char* name) {
  return normalised(element.attribute(name).value(), TextForm::composed);
}

/// The text directly within an element, composed likewise and without white space at its ends.
std::string content_of(pugi::xml_node element);

}  // namespace conclave
