// Finds labels that may be one name or two, although label_key() tells them apart.
#pragma once

#include <string>
#include <string_view>

#include "core/text/text_forms.hpp"

namespace conclave {

/// Returns the label without letter case and a final period, and with full-width letters as ordinary ones.
inline std::string label_as_spoken(std::string_view label) {
  if (label.ends_with('.')) label.remove_suffix(1);
  return normalised(label, TextForm::spoken);
}

}  // namespace conclave
