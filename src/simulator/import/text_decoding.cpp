#include "simulator/import/text_decoding.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/byte_order_mark.hpp"
#include "core/text/utf8.hpp"
#include "simulator/import/tables/sheet.hpp"

namespace conclave {

std::string decode_text(std::string_view bytes, TextForm form, std::string_view advice) {
  bytes = without_byte_order_mark(bytes);
  const std::size_t bad = find_bad_byte(bytes);
  if (bad == std::string_view::npos) return normalised(bytes, form);
  const auto line = std::ranges::count(normalised(bytes.substr(0, bad), TextForm::verbatim), '\n') + 1;
  throw TableError(fmt::format("line {}: the byte 0x{:02x} is not text in UTF-8; save the file in UTF-8{}", line,
                               static_cast<unsigned char>(bytes[bad]), advice));
}

}  // namespace conclave
