// Gives equal texts equal bytes. utf8proc does the work.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace conclave {

/// Every form has `\n` as its only line end. Each includes the changes of those above it.
enum class TextForm : std::uint8_t {
  verbatim,  ///< for paths and recorded replies, whose bytes matter
  composed,  ///< Unicode's NFC, without invisible characters such as byte-order marks and soft hyphens
  caseless,  ///< without letter case
  spoken,    ///< without variants of letters, such as full-width ones
};

/// Returns the text in the form. Of a text that is not UTF-8, only ASCII letters change for certain.
std::string normalised(std::string_view text, TextForm form);

}  // namespace conclave
