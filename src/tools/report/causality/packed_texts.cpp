#include "tools/report/causality/packed_texts.hpp"

#include <zstd.h>

#include <algorithm>
#include <stdexcept>

namespace conclave {

namespace {

constexpr std::size_t kTextBlockBytes = 60'000;
/// Negative levels leave out the entropy coding of literals.
constexpr int kTextBlockLevel = -1;

std::size_t checked_zstd_size(std::size_t result) {
  if (ZSTD_isError(result)) throw std::runtime_error(ZSTD_getErrorName(result));
  return result;
}

}  // namespace

void PackedTexts::append(std::string_view text) {
  open_ += text;
  if (open_.size() < kTextBlockBytes) return;

  if (!compressor_) compressor_.reset(ZSTD_createCCtx(), ZSTD_freeCCtx);
  std::string room(ZSTD_compressBound(open_.size()), '\0');
  const std::size_t packed = checked_zstd_size(
      ZSTD_compressCCtx(compressor_.get(), room.data(), room.size(), open_.data(), open_.size(), kTextBlockLevel));
  blocks_.push_back({size() - open_.size(), size(), room.substr(0, packed)});
  open_.clear();
}

void PackedTexts::Block::unpack(std::string& into) const {
  into.resize(end - begin);
  checked_zstd_size(ZSTD_decompress(into.data(), into.size(), packed.data(), packed.size()));
}

const PackedTexts::Block* PackedTexts::block_of(std::uint64_t begin) const {
  const auto block = std::ranges::upper_bound(blocks_, begin, {}, &Block::end);
  return block == blocks_.end() ? nullptr : &*block;
}

std::string_view PackedTexts::hold(std::uint64_t begin, std::size_t size) const {
  if (size == 0) return {};
  const Block* block = block_of(begin);
  if (!block) return std::string_view(open_).substr(begin + open_.size() - this->size(), size);
  if (block->held.empty()) block->unpack(block->held);
  return std::string_view(block->held).substr(begin - block->begin, size);
}

std::string_view PackedTexts::glance(std::uint64_t begin, std::size_t size) const {
  if (size == 0) return {};
  if (begin < glanced_begin_ || begin >= glanced_begin_ + glanced_.size()) {
    const Block* block = block_of(begin);
    if (!block || !block->held.empty()) return hold(begin, size);
    block->unpack(glanced_);
    glanced_begin_ = block->begin;
  }
  return std::string_view(glanced_).substr(begin - glanced_begin_, size);
}

}  // namespace conclave
