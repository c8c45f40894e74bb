// The JSON of all messages and records of a run, in compressed blocks. An explanation reads few of them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

struct ZSTD_CCtx_s;

namespace conclave {

class PackedTexts {
 public:
  /// The unpacked size of all texts together. The next text begins there.
  std::uint64_t size() const { return (blocks_.empty() ? 0 : blocks_.back().end) + open_.size(); }
  void append(std::string_view text);

  /// One appended text, which stays valid until the next append(). Its block remains unpacked.
  std::string_view hold(std::uint64_t begin, std::size_t size) const;
  /// Like hold(), but valid only until the next glance(). It suits a pass over all texts in their order.
  std::string_view glance(std::uint64_t begin, std::size_t size) const;

  void members(auto& each) {
    each(blocks_);
    each(open_);
  }

 private:
  struct Block {
    std::uint64_t begin = 0, end = 0;
    std::string packed;
    mutable std::string held{};

    void unpack(std::string& into) const;
    void members(auto& each) {
      each(begin);
      each(end);
      each(packed);
    }
  };
  /// Returns null for a text in `open_`.
  const Block* block_of(std::uint64_t begin) const;

  std::vector<Block> blocks_;
  std::string open_;  ///< the texts after the last block
  std::shared_ptr<ZSTD_CCtx_s> compressor_;
  mutable std::string glanced_;
  mutable std::uint64_t glanced_begin_ = 0;
};

}  // namespace conclave
