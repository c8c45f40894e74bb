#include "simulator/scenario/python/shell_variables.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

namespace conclave {

namespace {

const ShellVariables variables_at_start = [] {
  ShellVariables variables;
  for (char** entry = environ; entry && *entry; entry++) {
    const std::string_view text = *entry;
    if (const std::size_t equals = text.find('='); equals != std::string_view::npos)
      variables.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  return variables;
}();

std::string as_in_url(std::string_view value, std::string_view kept, std::string_view space) {
  std::string encoded;
  for (const char c : value) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || kept.find(c) != std::string_view::npos) {
      encoded += c;
    } else {
      encoded += c == ' ' ? std::string(space) : fmt::format("%{:02X}", byte);
    }
  }
  return encoded;
}

std::string with_each_replaced(std::string text, const std::string& old_part, const std::string& new_part) {
  for (std::size_t at = text.find(old_part); at != std::string::npos; at = text.find(old_part, at + new_part.size()))
    text.replace(at, old_part.size(), new_part);
  return text;
}

/// Escapes the value as Python's `repr` does between these quotes, for a `str` or for `bytes`.
std::string as_in_repr(std::string_view value, char quote, bool is_bytes) {
  constexpr std::string_view kControls = "\n\r\t", kLetters = "nrt";
  std::string escaped;
  for (const char c : value) {
    const auto byte = static_cast<unsigned char>(c);
    if (const std::size_t at = kControls.find(c); at != std::string_view::npos) {
      escaped += {'\\', kLetters[at]};
    } else if (byte < 0x20 || byte == 0x7f || (is_bytes && byte > 0x7f)) {
      escaped += fmt::format("\\x{:02x}", byte);
    } else {
      if (c == '\\' || c == quote) escaped += '\\';
      escaped += c;
    }
  }
  return escaped;
}

std::string as_in_json(const std::string& value, bool is_ascii) {
  const std::string quoted = nlohmann::json(value).dump(-1, ' ', is_ascii, nlohmann::json::error_handler_t::replace);
  return quoted.substr(1, quoted.size() - 2);
}

/// Returns each form that the value has within a string literal, after the name of this encoding.
std::array<std::pair<std::string, std::string>, 6> forms_in_literals(const std::string& value) {
  return {{{":repr", as_in_repr(value, '\'', false)},
           {":quoted", as_in_repr(value, '"', false)},
           {":bytes", as_in_repr(value, '\'', true)},
           {":quoted_bytes", as_in_repr(value, '"', true)},
           {":json", as_in_json(value, true)},
           {":utf8_json", as_in_json(value, false)}}};
}

/// Returns each form in which a text can hold the value, after the reference that stands for this form.
std::vector<std::pair<std::string, std::string>> forms_of_value(const std::string& name, const std::string& value) {
  const auto reference = [&](std::string_view encoding) { return fmt::format("${{{}{}}}", name, encoding); };

  // Code can take any value for a path, whose slashes are then merged.
  std::string normal = std::filesystem::path(value).lexically_normal();
  if (normal.ends_with('/')) normal.pop_back();

  std::vector<std::pair<std::string, std::string>> forms = {{reference(""), value},
                                                            {reference(":query"), as_in_url(value, "-._~", "+")},
                                                            {reference(":path"), as_in_url(value, "-._~/", "%20")},
                                                            {reference(":segment"), as_in_url(value, "-._~", "%20")},
                                                            {reference(":normal"), normal}};

  // A value is escaped twice if an exception or a log quotes a JSON text.
  for (const auto& [inner, once] : forms_in_literals(value)) {
    if (once == value) continue;
    forms.emplace_back(reference(inner), once);
    for (const auto& [outer, twice] : forms_in_literals(once)) forms.emplace_back(reference(inner + outer), twice);
  }
  return forms;
}

}  // namespace

const ShellVariables& shell_variables() {
  return variables_at_start;
}

void ConcealedValues::add(const std::string& name, const std::string& value) {
  std::error_code failed;
  if (value.size() < kConcealedBytesMin || (value.starts_with('/') && std::filesystem::is_directory(value, failed)))
    return;

  for (const auto& [reference, form] : forms_of_value(name, value))
    if (form.size() >= kConcealedBytesMin) origins_.try_emplace(form, Origin{'$' + name, reference});
}

bool ConcealedValues::occur_in(std::string_view text) const {
  return std::ranges::any_of(origins_,
                             [&](const auto& each) { return text.find(each.first) != std::string_view::npos; });
}

std::string ConcealedValues::replaced_in(std::string_view text) const {
  return substituted(text, &Origin::name);
}

std::string ConcealedValues::referenced_in(std::string_view path) const {
  return substituted(path, &Origin::reference);
}

std::string ConcealedValues::substituted(std::string_view text, std::string Origin::*replacement) const {
  if (!occur_in(text)) return std::string(text);

  std::string replaced;
  while (!text.empty()) {
    const auto found = std::ranges::find_if(origins_, [&](const auto& each) { return text.starts_with(each.first); });
    if (found == origins_.end()) {
      replaced += text.front();
      text.remove_prefix(1);
    } else {
      replaced += found->second.*replacement;
      text.remove_prefix(found->first.size());
    }
  }
  return replaced;
}

bool refers_to_shell(std::string_view path) {
  return path.find("${") != std::string_view::npos;
}

std::string with_shell_values(std::string path) {
  if (!refers_to_shell(path)) return path;
  for (const auto& [name, value] : shell_variables()) {
    if (path.find("${" + name) == std::string::npos) continue;
    for (const auto& [reference, form] : forms_of_value(name, value))
      path = with_each_replaced(std::move(path), reference, form);
  }
  return path;
}

ConcealedValues& concealed_values() {
  static ConcealedValues only;
  return only;
}

}  // namespace conclave
