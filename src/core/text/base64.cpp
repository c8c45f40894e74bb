#include "core/text/base64.hpp"

#include <sodium.h>

namespace conclave {

std::string to_base64(std::string_view bytes) {
  std::string text(sodium_base64_encoded_len(bytes.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
  sodium_bin2base64(text.data(), text.size(), reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
                    sodium_base64_VARIANT_ORIGINAL);
  text.pop_back();  // libsodium ends the text with a null byte.
  return text;
}

std::string from_base64(std::string_view text) {
  if (text.empty()) return {};

  std::string bytes(text.size(), '\0');
  std::size_t size = 0;
  const int status = sodium_base642bin(reinterpret_cast<unsigned char*>(bytes.data()), bytes.size(), text.data(),
                                       text.size(), nullptr, &size, nullptr, sodium_base64_VARIANT_ORIGINAL);
  bytes.resize(status == 0 ? size : 0);
  return bytes;
}

}  // namespace conclave
