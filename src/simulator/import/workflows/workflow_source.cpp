#include "simulator/import/workflows/workflow_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "core/text/utf8.hpp"
#include "simulator/import/workflows/workflow.hpp"

namespace conclave {

namespace {

/// Longer texts are not searched for or parsed as numbers, which keeps both operations linear in the file.
constexpr std::size_t kWordBytesMax = 400;

SourceOffset find_whole_word(std::string_view text, std::string_view word) {
  const auto within = [](char c) { return is_letter(c) || is_digit(c) || c == '_' || c == '-' || c == '.'; };
  if (word.empty() || word.size() > kWordBytesMax) return std::nullopt;
  for (std::size_t at = text.find(word); at != text.npos; at = text.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    if ((at == 0 || !within(text[at - 1])) && (end == text.size() || !within(text[end]))) return at;
  }
  return std::nullopt;
}

}  // namespace

std::string WorkflowSource::line(SourceOffset at, std::string_view word) const {
  if (!at) at = find_whole_word(text_, word);
  if (!at) return {};

  return fmt::format("line {}: ", std::ranges::count(text_.substr(0, *at), '\n') + 1);
}

void WorkflowSource::fail(SourceOffset at, std::string_view word, std::string_view message) const {
  constexpr std::size_t kMessageBytesMax = 2000;
  throw WorkflowError(line(at, word) + cut_off(message, kMessageBytesMax));
}

double WorkflowSource::number(std::string_view written, SourceOffset at, std::string_view property,
                              std::string_view owner) const {
  const char* end = written.data() + written.size();
  double value = 0;
  const auto read = std::from_chars(written.data(), written.data() + std::min(written.size(), kWordBytesMax), value);
  if (read.ec == std::errc() && read.ptr == end && std::isfinite(value) && value >= 0) return value;
  fail(at, written, fmt::format("the {} of `{}` is `{}`, expected a number such as 12.5", property, owner, written));
}

std::uint64_t WorkflowSource::bytes(std::string_view written, SourceOffset at, std::string_view owner) const {
  constexpr double kBytesMax = 1e18;
  const double value = number(written, at, "size", owner);
  if (value > kBytesMax) fail(at, written, fmt::format("the size of `{}` is `{}`, which is too large", owner, written));
  return static_cast<std::uint64_t>(value);
}

std::uint32_t WorkflowSource::cores(std::string_view written, SourceOffset at, std::string_view owner) const {
  constexpr double kTaskCoresMax = 1e6;
  return static_cast<std::uint32_t>(
      std::clamp(std::ceil(number(written, at, "core count", owner)), 1.0, kTaskCoresMax));
}

double WorkflowSource::priority(std::string_view written, SourceOffset at, std::string_view owner) const {
  const bool negative = written.starts_with('-');
  return (negative ? -1 : 1) * number(written.substr(negative), at, "priority", owner);
}

}  // namespace conclave
