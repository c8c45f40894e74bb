#include "core/text/base64.hpp"

#include <cstdint>

namespace conclave {

namespace {

constexpr std::string_view kBase64Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

}  // namespace

std::string to_base64(std::string_view bytes) {
  std::string text;
  text.reserve((bytes.size() + 2) / 3 * 4);

  std::uint32_t bits = 0;
  unsigned unwritten = 0;
  for (const char byte : bytes) {
    bits = bits << 8 | static_cast<unsigned char>(byte);
    for (unwritten += 8; unwritten >= 6; unwritten -= 6) text += kBase64Digits[bits >> (unwritten - 6) & 63];
  }

  if (unwritten > 0) text += kBase64Digits[bits << (6 - unwritten) & 63];
  text.append((4 - text.size() % 4) % 4, '=');
  return text;
}

std::string from_base64(std::string_view text) {
  std::string bytes;
  std::uint32_t bits = 0;
  unsigned unwritten = 0;
  for (const char digit : text) {
    const std::size_t value = kBase64Digits.find(digit);
    if (value == std::string_view::npos) break;

    bits = bits << 6 | static_cast<std::uint32_t>(value);
    unwritten += 6;
    if (unwritten < 8) continue;
    unwritten -= 8;
    bytes += static_cast<char>(bits >> unwritten & 255);
  }
  return bytes;
}

}  // namespace conclave
