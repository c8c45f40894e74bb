// An outcome's figures on the console. The full summary has all of them, and the short one only the key figures.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

/// The items of a line are joined by " · ". Empty items are left out.
class SummaryFigures {
 public:
  /// Adds an item to the full summary. The short one gets `key_item` in its place.
  void add(std::string_view item, std::string_view key_item = {}) {
    append(all_, item);
    append(key_, key_item);
  }
  /// Adds an item to both summaries: a figure that the family exists for, or one that needs attention. The short
  /// summary has the counts, rate and latency of each kind of work anyway.
  void add_key(std::string_view item) { add(item, item); }
  /// Ends a line of the full summary. The key figures share one line, which the console wraps.
  void new_line() {
    if (!all_.empty() && !all_.ends_with('\n')) all_ += '\n';
  }

  std::string all() const { return all_.ends_with('\n') ? all_.substr(0, all_.size() - 1) : all_; }
  const std::string& key() const { return key_; }

 private:
  static void append(std::string& text, std::string_view item) {
    if (!item.empty() && !text.empty() && !text.ends_with('\n')) text += " · ";
    text += item;
  }

  std::string all_;
  std::string key_;
};

}  // namespace conclave
