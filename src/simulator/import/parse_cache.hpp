// Keeps what the readers have made of a file, because several groups can use one file, and each run of a sweep loads
// its scenario again. A reading is identified by the file's content and the reader's options, so it is never stale.
//
// A process that loads only one scenario should not hold large tables during its run. So large readings are kept only
// once a second use has asked for them, and are dropped after the first load that does not.
#pragma once

#include <any>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/options/row_filter.hpp"
#include "core/units.hpp"
#include "simulator/import/file_report.hpp"

namespace conclave {

/// Identifies a reading. Pass the members of a struct through a structured binding, so that none can be forgotten.
class ParseKey {
 public:
  /// Each name of a reader stands for one type of result.
  template <class... Options>
  ParseKey(std::string_view reader, std::string_view text, const Options&... options) : file_bytes_(text.size()) {
    append(reader);
    append_hash(text);
    add(options...);
  }

  template <class... Options>
  void add(const Options&... options) {
    (append(options), ...);
  }

  const std::string& text() const { return text_; }
  std::size_t file_bytes() const { return file_bytes_; }

 private:
  void append_hash(std::string_view text);
  void append(std::string_view text);
  void append(const RowCondition& condition);
  void append(const Value& value);
  void append(Duration duration) { append(duration.count()); }
  void append(ByteCount size) { append(size.bytes); }
  void append(ComputeSpeed speed) { append(speed.flops); }

  template <class Number, class = std::enable_if_t<std::is_integral_v<Number> || std::is_enum_v<Number>>>
  void append(Number number) {
    text_ += std::to_string(static_cast<std::uint64_t>(number)) + ' ';
  }
  template <class Option>
  void append(const std::optional<Option>& option) {
    append(option.has_value());
    if (option) append(*option);
  }
  template <class Item>
  void append(const std::vector<Item>& items) {
    append(items.size());
    for (const Item& item : items) append(item);
  }

  std::string text_;
  std::size_t file_bytes_;
};

class ParseCache {
 public:
  /// The most bytes of files whose readings are kept although no second load has used them.
  static constexpr std::size_t kSpareBytesMax = std::size_t{4} << 20;

  /// Counts a use of the reading. Returns null if it is not kept.
  const std::any* use(const ParseKey& key);
  /// True if the file is small, or the reading has been used before. Requires use().
  bool is_worth_a_copy(const ParseKey& key) const;
  /// Requires use().
  void keep(const ParseKey& key, std::any result);
  /// Keeps the readings that both this load and an earlier one have used, and the latest others within kSpareBytesMax.
  void end_load();

 private:
  struct Entry {
    std::any result;  ///< It is empty if only the uses are remembered.
    std::size_t file_bytes = 0;
    std::uint64_t first_use = 0;
    std::uint64_t last_use = 0;
  };

  std::map<std::string, Entry> entries_;
  std::uint64_t uses_ = 0;
  std::uint64_t uses_of_earlier_loads_ = 0;
};

/// Marks the loading of a scenario. During one, the readers use the thread's cache. Forked children inherit it.
class CachedLoad {
 public:
  CachedLoad();
  ~CachedLoad();
  CachedLoad(const CachedLoad&) = delete;
  CachedLoad& operator=(const CachedLoad&) = delete;

  /// Returns null outside a load and a CachedReading.
  static ParseCache* cache();
};

/// Lets a reader use the thread's cache while a run is prepared. Such a use counts as one of the next load.
class CachedReading {
 public:
  CachedReading();
  ~CachedReading();
  CachedReading(const CachedReading&) = delete;
  CachedReading& operator=(const CachedReading&) = delete;
};

/// Adds what a reader has put into a report of its own. The number of taken rows is replaced.
void append_report(FileReport& report, const FileReport& added);
/// Adds what a reader has put into messages of its own.
void append_messages(const TableMessages& messages, const TableMessages& added);

/// Returns the result of `parse()`, or a copy of an earlier one. An exception is not remembered.
template <class Parse>
auto parse_once(const ParseKey& key, const Parse& parse) -> decltype(parse()) {
  using Result = decltype(parse());
  ParseCache* cache = CachedLoad::cache();
  if (const std::any* known = cache ? cache->use(key) : nullptr) return std::any_cast<const Result&>(*known);

  Result result = parse();
  if (cache && cache->is_worth_a_copy(key)) cache->keep(key, result);
  return result;
}

/// The same for a reader that takes TableMessages. Its report and its advice are repeated with each copy. A reading
/// with errors is not remembered, because their places can depend on the scenario.
template <class Parse>
auto parse_once(const ParseKey& key, const TableMessages& messages, const Parse& parse) -> decltype(parse(messages)) {
  struct Reading {
    decltype(parse(messages)) result{};
    Diagnostics diagnostics;
    FileReport report;
  };
  ParseCache* cache = CachedLoad::cache();
  if (!cache) return parse(messages);

  const std::any* known = cache->use(key);
  Reading reading = known ? std::any_cast<const Reading&>(*known) : Reading();
  const TableMessages own{reading.diagnostics, reading.report, messages.lines_before};
  if (!known) {
    try {
      reading.result = parse(own);
    } catch (const TableError&) {
      append_messages(messages, own);
      throw;
    }
    if (reading.diagnostics.empty() && cache->is_worth_a_copy(key)) cache->keep(key, reading);
  }

  append_messages(messages, own);
  return std::move(reading.result);
}

/// Returns a `Shared` that was constructed from the arguments, now or earlier. It needs no copy, so it is kept for the
/// rest of the load whatever its size.
template <class Shared, class... Arguments>
std::shared_ptr<const Shared> share_parsed(const ParseKey& key, const Arguments&... arguments) {
  using Pointer = std::shared_ptr<const Shared>;
  ParseCache* cache = CachedLoad::cache();
  if (const std::any* known = cache ? cache->use(key) : nullptr) return std::any_cast<Pointer>(*known);

  Pointer shared = std::make_shared<const Shared>(arguments...);
  if (cache) cache->keep(key, shared);
  return shared;
}

}  // namespace conclave
