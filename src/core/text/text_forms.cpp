#include "core/text/text_forms.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <new>

#include "core/text/utf8.hpp"

namespace conclave {

namespace {

utf8proc_option_t options_of_form(TextForm form) {
  unsigned options = UTF8PROC_NLF2LF;
  if (form >= TextForm::composed) options |= UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_IGNORE;
  if (form >= TextForm::caseless) options |= UTF8PROC_CASEFOLD;
  if (form >= TextForm::spoken) options |= UTF8PROC_COMPAT;
  return static_cast<utf8proc_option_t>(options);
}

/// Returns false, and appends nothing, if the text is not UTF-8.
bool append_mapped(std::string_view text, TextForm form, std::string& result) {
  utf8proc_uint8_t* mapped = nullptr;
  const utf8proc_ssize_t size =
      utf8proc_map(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), static_cast<utf8proc_ssize_t>(text.size()),
                   &mapped, options_of_form(form));
  const std::unique_ptr<utf8proc_uint8_t, void (*)(void*)> owner(mapped, &std::free);
  if (size == UTF8PROC_ERROR_NOMEM) throw std::bad_alloc();
  if (size < 0) return false;

  result.append(reinterpret_cast<const char*>(mapped), static_cast<std::size_t>(size));
  return true;
}

bool is_plain_ascii(char byte) {
  return static_cast<unsigned char>(byte) < 0x80 && byte != '\r';
}

/// utf8proc needs four bytes for each character, and quadratic time for a run of accents, so it gets a text in blocks.
/// A block ends before an ASCII character, which never composes with what precedes it. Only a run of 4 kB without one
/// is cut elsewhere, where one accent can stay uncomposed.
std::string_view first_block(std::string_view text) {
  constexpr std::size_t kBytesMin = 1024, kBytesMax = kBytesMin + 4096;
  for (std::size_t end = kBytesMin; end < text.size(); end++) {
    const bool is_safe = is_plain_ascii(text[end]) && text[end - 1] != '\r';
    if (is_safe || (end >= kBytesMax && starts_character(text[end]) && text[end] != '\n')) return text.substr(0, end);
  }
  return text;
}

}  // namespace

std::string normalised(std::string_view text, TextForm form) {
  std::string result;
  result.reserve(text.size());
  while (!text.empty()) {
    const std::string_view block = first_block(text);
    text.remove_prefix(block.size());

    // Readers fold most cells several times, and ASCII needs no tables for that.
    if (std::ranges::all_of(block, is_plain_ascii) || !append_mapped(block, form, result)) result += block;
  }

  if (form < TextForm::caseless) return result;
  for (char& byte : result)
    if (byte >= 'A' && byte <= 'Z') byte = static_cast<char>(byte | 0x20);
  return result;
}

}  // namespace conclave
