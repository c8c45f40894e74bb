#include "simulator/scenario/python/shell_variables.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <utility>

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

std::string reference_to_variable(const std::string& name) {
  return fmt::format("${{{}}}", name);
}

}  // namespace

const ShellVariables& shell_variables() {
  return variables_at_start;
}

void ConcealedValues::add(const std::string& name, const std::string& value) {
  std::error_code failed;
  if (value.size() < kConcealedBytesMin || (value.starts_with('/') && std::filesystem::is_directory(value, failed)))
    return;

  // A query and a path have different encodings.
  for (const std::string& form : {value, as_in_url(value, "-._~", "+"), as_in_url(value, "-._~/", "%20")})
    names_.try_emplace(form, name);
}

bool ConcealedValues::occur_in(std::string_view text) const {
  return std::ranges::any_of(names_, [&](const auto& each) { return text.find(each.first) != std::string_view::npos; });
}

std::string ConcealedValues::replaced_in(std::string_view text) const {
  if (!occur_in(text)) return std::string(text);

  std::string replaced;
  while (!text.empty()) {
    const auto found = std::ranges::find_if(names_, [&](const auto& each) { return text.starts_with(each.first); });
    if (found == names_.end()) {
      replaced += text.front();
      text.remove_prefix(1);
    } else {
      replaced += '$' + found->second;
      text.remove_prefix(found->first.size());
    }
  }
  return replaced;
}

std::string ConcealedValues::referenced_in(std::string path) const {
  const std::string original = path;
  for (const auto& [value, name] : names_) {
    if (path.find(value) == std::string::npos) continue;

    // An encoded value, or one that is part of another variable's name, could not be restored.
    std::string referenced = with_each_replaced(path, value, reference_to_variable(name));
    if (with_shell_values(referenced) == original) path = std::move(referenced);
  }
  return path;
}

bool refers_to_shell(std::string_view path) {
  return path.find("${") != std::string_view::npos;
}

std::string with_shell_values(std::string path) {
  if (!refers_to_shell(path)) return path;
  for (const auto& [name, value] : shell_variables())
    path = with_each_replaced(std::move(path), reference_to_variable(name), value);
  return path;
}

ConcealedValues& concealed_values() {
  static ConcealedValues only;
  return only;
}

}  // namespace conclave
