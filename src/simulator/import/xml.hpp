// What the readers of XML formats share. The parser is the RapidXML that Boost.PropertyTree is built on. It is used
// directly because it parses in place, which gives every element a position. It expands only the standard entities and
// opens no files.
#pragma once

#include <boost/property_tree/detail/rapidxml.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace conclave {

namespace rapidxml = boost::property_tree::detail::rapidxml;
using XmlNode = rapidxml::xml_node<char>;

inline std::string_view name_of(const XmlNode& node) {
  return {node.name(), node.name_size()};
}

inline std::string attribute_of(const XmlNode& element, const char* name) {
  const auto* found = element.first_attribute(name);
  return found ? std::string(found->value(), found->value_size()) : std::string();
}

inline constexpr std::size_t kXmlDepthMax = 1000;

/// The offset at which elements are nested deeper than kXmlDepthMax, if they are. The parser is recursive, so such a
/// text would overflow the stack.
std::optional<std::size_t> find_deep_nesting(std::string_view text);

}  // namespace conclave
