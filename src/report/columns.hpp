// Tables for a page: columns of whole numbers and of texts behind a JSON object, all of it compressed.
//
// Unpacked, a block is: length of the object in bytes (4, the lowest first), the object, the columns one after the
// other. The object's member `columns` lists them: name, how many values, how many bytes. A number is written as its
// difference from the one before, zigzag, seven bits a byte, the lowest first; the eighth bit says that more follow.
// Texts are one behind the other; a column of numbers beside them has their lengths.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

class Columns {
 public:
  void add(std::string_view name, const std::vector<std::int64_t>& values);
  void add(std::string_view name, const std::vector<double>& values);
  void add_text(std::string_view name, std::string_view text);
  /// The block as it is described above, compressed by zstd. `about` is an object; its member `columns` is overwritten.
  std::string pack(nlohmann::ordered_json about) const;

 private:
  nlohmann::ordered_json listed_ = nlohmann::ordered_json::array();
  std::string bytes_;
};

}  // namespace conclave
