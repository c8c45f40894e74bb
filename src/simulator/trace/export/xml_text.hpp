// Users' text inside XML that Conclave writes.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

/// Escapes the text for an element or an attribute. Leaves out what XML cannot hold: control characters other than tab
/// and line ends, U+FFFE, U+FFFF, and bytes that are not UTF-8.
std::string xml_text(std::string_view text);

}  // namespace conclave
