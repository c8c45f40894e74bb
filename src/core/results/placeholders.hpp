#pragma once

#include <string_view>

namespace conclave {

/// Under this key, an outcome that declares a cost can count the steps whose size was a placeholder, because the
/// scenario gives none. If there are any, the results have no latencies for the outcome's kinds of work.
inline constexpr std::string_view kPlaceholdersKey = "placeholders";

}  // namespace conclave
