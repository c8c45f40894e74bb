// Remedies for mistakes whose cause lies outside the value that a part of the loader has rejected.
#pragma once

#include <string_view>

#include "core/diagnostics.hpp"

namespace conclave {

/// The same errors. An unknown key says where it belongs, or which slip has made it a key.
Diagnostics with_key_remedies(const Diagnostics& found, const Value& document);

/// The same errors, which also name typographic characters and missing spaces in their lines of `source`.
Diagnostics with_typing_remedies(const Diagnostics& found, std::string_view source);

}  // namespace conclave
