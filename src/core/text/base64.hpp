// Base64 (RFC 4648), for binary data within text.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

std::string to_base64(std::string_view bytes);
/// Returns no bytes for a text that is not padded Base64.
std::string from_base64(std::string_view text);

}  // namespace conclave
