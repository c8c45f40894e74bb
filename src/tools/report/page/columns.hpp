// Tables for a page: columns of whole numbers and of texts behind a JSON object, all of it compressed.
//
// An unpacked block has the length of the object in 4 little-endian bytes, then the object, and then the columns. The
// object's member `columns` lists their names, kinds, numbers of values and sizes in bytes. A whole number is written
// as its difference from the previous one, as a zigzag varint. Texts are concatenated, and a column of numbers has
// their lengths.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace conclave {

class WholeColumn {
 public:
  void add(std::uint64_t value) {
    const std::uint64_t step = value - std::exchange(last_, value);
    std::uint64_t zigzag = step << 1 ^ (step >> 63 ? ~std::uint64_t{0} : 0);
    for (; zigzag >= 0x80; zigzag >>= 7) bytes_ += static_cast<char>(0x80 | (zigzag & 0x7f));
    bytes_ += static_cast<char>(zigzag);
    count_++;
  }

 private:
  friend class Columns;
  std::string bytes_;
  std::uint64_t last_ = 0;
  std::size_t count_ = 0;
};

class Columns {
 public:
  using Sink = std::function<void(std::string_view)>;
  /// Bytes that are produced only while they are compressed.
  struct Stream {
    std::size_t size;
    std::function<void(const Sink&)> write;
  };

  void add(std::string_view name, WholeColumn column);
  void add(std::string_view name, const std::vector<std::int64_t>& values);
  void add(std::string_view name, const std::vector<double>& values);
  void add_text(std::string_view name, std::string_view text);
  void add_text(std::string_view name, Stream text);
  /// The member of the object with this key gets this JSON in place of its value.
  void substitute(std::string key, Stream json) { substitutes_.emplace(std::move(key), std::move(json)); }
  /// Returns the block that is described above, compressed by zstd. `about` is an object; its member `columns` is
  /// overwritten.
  std::string pack(nlohmann::ordered_json about) const;

 private:
  nlohmann::ordered_json listed_ = nlohmann::ordered_json::array();
  std::vector<Stream> columns_;
  std::map<std::string, Stream> substitutes_;
};

}  // namespace conclave
