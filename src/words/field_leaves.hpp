// The numbers, texts and flags within a field that codes itself, such as a list, a dict or an object of a message in
// Python. They have no names that a visitor could see, so a path gives their position: `value[2]` is the third leaf of
// the field `value`.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/field_access.hpp"

namespace conclave {

/// The last name of a path, without the position that may follow it.
struct LeafName {
  explicit LeafName(std::string_view text) : field(text) {
    const std::size_t open = text.rfind('[');
    if (open == std::string_view::npos || !text.ends_with(']')) return;
    std::size_t number = 0;
    const char* const close = &text.back();
    const auto [end, error] = std::from_chars(&text[open + 1], close, number);
    if (error != std::errc() || end != close) return;
    field = text.substr(0, open);
    position = number;
  }

  std::string_view field;
  std::optional<std::size_t> position;
};

/// Counts the leaves that it is shown. The one at the wanted position becomes `kept` times itself plus `added`.
class LeafEditor final : public FieldEditor {
 public:
  LeafEditor() = default;
  LeafEditor(std::size_t wanted, bool kept, bool added) : wanted_(wanted), kept_(kept), added_(added) {}

  void number(std::string_view, std::uint64_t& value) override {
    if (is_wanted()) value = (kept_ ? value : 0) + (added_ ? 1 : 0);
  }
  void real(std::string_view, double& value) override {
    if (is_wanted()) value = (kept_ ? value : 0) + (added_ ? 1 : 0);
  }
  void text(std::string_view, std::string& value) override {
    if (is_wanted()) value = (kept_ ? value : std::string()) + (added_ ? "!" : "");
  }
  void flag(std::string_view, bool& value) override {
    if (is_wanted()) value = (kept_ && value) != added_;
  }

  /// Requires a field of a record that is not shared. Returns the number of its leaves.
  std::size_t edit(FieldReference field) {
    seen_ = 0;
    codec::Editing(*this, false).visit({}, field.address, *field.type);
    return seen_;
  }

 private:
  bool is_wanted() { return seen_++ == wanted_; }

  std::size_t wanted_ = SIZE_MAX;
  std::size_t seen_ = 0;
  bool kept_ = true;
  bool added_ = false;
};

/// A search alters at most this many leaves at each end of a field.
inline constexpr std::size_t kSearchedLeavesAtEachEnd = 16;

/// The paths of the leaves that a search alters, in those fields of the record that code themselves. Returns nothing if
/// its kind has no such field.
inline std::optional<std::vector<std::string>> searched_leaves(const Record& record) {
  std::optional<std::vector<std::string>> paths;
  FieldCallback list([&paths](std::string_view name, FieldReference field) {
    if (field.type->shape.kind != codec::FieldKind::custom) return;
    if (!paths) paths.emplace();
    const std::size_t count = LeafEditor().edit(field);
    for (std::size_t i = 0; i < count; i++)
      if (std::min(i, count - 1 - i) < kSearchedLeavesAtEachEnd)
        paths->push_back(std::string(name) + '[' + std::to_string(i) + ']');
  });
  record.type->show(*record.type->make(&record), list);
  return paths;
}

}  // namespace conclave
