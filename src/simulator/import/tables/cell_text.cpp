#include "simulator/import/tables/cell_text.hpp"

#include <algorithm>

#include "core/text/text_forms.hpp"

namespace conclave {

std::string trimmed(std::string_view cell) {
  std::string text;
  while (!cell.empty()) {
    const std::size_t space = cell.starts_with("\u00a0") ? 2 : cell.starts_with("\u202f") ? 3 : 0;
    text += space > 0 ? ' ' : cell[0];
    cell.remove_prefix(std::max<std::size_t>(space, 1));
  }
  const std::size_t first = text.find_first_not_of(" \t\r");
  return first == std::string::npos ? "" : text.substr(first, text.find_last_not_of(" \t\r") - first + 1);
}

std::string folded(std::string_view text) {
  return normalised(text, TextForm::caseless);
}

}  // namespace conclave
