// A packed page is a sequence of bits. For each column it has the width of a distance (7 bits), the line's base (a
// width and a value) and its slope (likewise), and then one distance for each row that is present.

#include "core/containers/packed_table.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <span>

#include "core/assert.hpp"

namespace conclave {

namespace {

constexpr unsigned kWidthBits = 7;
constexpr std::uint32_t kSweepEveryMax = 1 << 16;

std::uint64_t load_word(const std::byte* at) {
  std::uint64_t word = 0;
  std::memcpy(&word, at, sizeof word);
  return word;
}

class BitWriter {
 public:
  /// Requires room for all words, and one more.
  explicit BitWriter(std::uint64_t* words) : first_(words), next_(words) {}

  /// Requires that the value fits the width.
  void put(std::uint64_t value, unsigned width) {
    last_ |= value << used_;
    if (used_ + width >= 64) {
      *next_++ = last_;
      last_ = used_ == 0 ? 0 : value >> (64 - used_);
    }
    used_ = (used_ + width) % 64;
  }
  void put_sized(std::uint64_t value) {
    const auto width = static_cast<unsigned>(std::bit_width(value));
    put(width, kWidthBits);
    put(value, width);
  }
  std::vector<std::byte> finish() {
    *next_++ = last_;
    const auto bytes = std::as_bytes(std::span(first_, next_));
    return {bytes.begin(), bytes.end()};
  }

 private:
  std::uint64_t* first_;
  std::uint64_t* next_;
  std::uint64_t last_ = 0;
  unsigned used_ = 0;  ///< bits of last_
};

class BitReader {
 public:
  /// A value of up to this width lies within eight consecutive bytes.
  static constexpr unsigned kNarrowBits = 56;

  /// Requires at least one word.
  explicit BitReader(std::span<const std::byte> bytes) : bytes_(bytes.data()), last_word_(bytes.size() - 8) {}

  std::uint64_t take(unsigned width) {
    const std::byte* const word = bytes_ + at_ / 64 * 8;
    const auto shift = static_cast<unsigned>(at_ % 64);
    std::uint64_t value = load_word(word) >> shift;
    if (shift + width > 64) value |= load_word(word + 8) << (64 - shift);
    at_ += width;
    return width == 64 ? value : value & ((std::uint64_t{1} << width) - 1);
  }
  /// Like take(), but without a branch. Requires a width of at most kNarrowBits.
  std::uint64_t take_narrow(unsigned width) {
    const std::size_t offset = std::min(at_ / 8, last_word_);
    const std::uint64_t value = load_word(bytes_ + offset) >> (at_ - 8 * offset);
    at_ += width;
    return value & ((std::uint64_t{1} << width) - 1);
  }
  unsigned take_width() { return static_cast<unsigned>(take(kWidthBits)); }
  void skip(std::size_t bits) { at_ += bits; }

 private:
  const std::byte* bytes_;
  std::size_t last_word_;  ///< The offset of the last eight bytes.
  std::size_t at_ = 0;
};

/// The value of rank i is base + slope * i + its distance, modulo 2^64.
struct ColumnLine {
  unsigned width = 0;
  std::uint64_t base = 0, slope = 0;

  static ColumnLine read(BitReader& bits) {
    ColumnLine line;
    line.width = bits.take_width();
    line.base = bits.take(bits.take_width());
    line.slope = bits.take(bits.take_width());
    return line;
  }
  static ColumnLine below(std::span<const std::uint64_t> values, std::uint64_t slope) {
    std::int64_t lowest = 0, highest = 0;
    std::uint64_t on_line = values[0];
#pragma GCC unroll 4
    for (const std::uint64_t value : values) {
      const auto offset = static_cast<std::int64_t>(value - std::exchange(on_line, on_line + slope));
      lowest = std::min(lowest, offset);
      highest = std::max(highest, offset);
    }

    const std::uint64_t range = static_cast<std::uint64_t>(highest) - static_cast<std::uint64_t>(lowest);
    return {static_cast<unsigned>(std::bit_width(range)), values[0] + static_cast<std::uint64_t>(lowest), slope};
  }
  /// Returns the better of a level line and one that rises from the first value to the last. Requires a value.
  static ColumnLine fit(std::span<const std::uint64_t> values) {
    if (values.back() <= values.front()) return below(values, 0);
    const ColumnLine rising = below(values, (values.back() - values.front()) / (values.size() - 1));
    if (rising.width == 0) return rising;
    const ColumnLine level = below(values, 0);
    return rising.width < level.width ? rising : level;
  }
};

}  // namespace

const PackedRows::Page* PackedRows::page_at(std::uint64_t number) const {
  if (number == recent_.number) return recent_.page;
  if (pages_.empty()) return nullptr;

  const auto& [last_number, last] = *std::prev(pages_.end());
  if (number >= last_number) return number == last_number ? &last : nullptr;
  const auto found = pages_.find(number);
  return found == pages_.end() ? nullptr : &found->second;
}

/// Returns the page's rows. Requires a plain page.
std::byte* PackedRows::use(std::uint64_t number, Page& page) {
  CONCLAVE_ASSERT(!page.packed);
  page.used = true;
  recent_.number = number;
  recent_.page = &page;
  return recent_.rows = page.bytes.data();
}

std::pair<std::byte*, bool> PackedRows::insert(std::uint64_t key) {
  const std::uint64_t number = key / kPageRows, at = key % kPageRows;
  auto* page = const_cast<Page*>(page_at(number));
  if (!page) {
    if (++created_ >= sweep_every_) sweep();
    page = &pages_.emplace_hint(pages_.end(), number, Page{})->second;
    plain_.push_back(number);
  }
  if (page->packed) unpack(number, *page);

  const bool fresh = (page->present >> at & 1) == 0;
  page->present |= std::uint64_t{1} << at;
  size_ += fresh;

  // A small table grows its page by doubling, so that a table of a few rows stays small.
  if (page->bytes.size() <= at * row_bytes())
    page->bytes.resize((size_ > kPageRows ? kPageRows : std::bit_ceil(at + 1)) * row_bytes());
  return {use(number, *page) + at * row_bytes(), fresh};
}

std::byte* PackedRows::find(std::uint64_t key) {
  auto* const page = const_cast<Page*>(page_at(key / kPageRows));
  if (!page || (page->present >> key % kPageRows & 1) == 0) return nullptr;
  if (page->packed) unpack(key / kPageRows, *page);
  return use(key / kPageRows, *page) + key % kPageRows * row_bytes();
}

bool PackedRows::read(std::uint64_t key, std::byte* out) const {
  const Page* const page = page_at(key / kPageRows);
  const std::uint64_t at = key % kPageRows;
  if (!page || (page->present >> at & 1) == 0) return false;
  if (!page->packed) {
    std::memcpy(out, page->bytes.data() + at * row_bytes(), row_bytes());
    return true;
  }

  const auto rank = static_cast<std::size_t>(std::popcount(page->present & ((std::uint64_t{1} << at) - 1)));
  const auto rows = static_cast<std::size_t>(std::popcount(page->present));
  BitReader bits(page->bytes);
  for (std::size_t column = 0; column < columns_; column++) {
    const ColumnLine line = ColumnLine::read(bits);
    bits.skip(rank * line.width);
    const std::uint64_t value = line.base + line.slope * rank + bits.take(line.width);
    bits.skip((rows - rank - 1) * line.width);
    std::memcpy(out + 8 * column, &value, sizeof value);
  }
  return true;
}

void PackedRows::read_page(const Page& page, std::byte* out) const {
  if (!page.packed) {
    std::memcpy(out, page.bytes.data(), page.bytes.size());
    return;
  }

  BitReader bits(page.bytes);
  const std::size_t stride = row_bytes();
  for (std::size_t offset = 0; offset < stride; offset += 8) {
    const ColumnLine line = ColumnLine::read(bits);

    std::uint64_t on_line = line.base;
    if (line.width == 0 && page.present == ~std::uint64_t{0}) {  // most columns of most pages
#pragma GCC unroll 8
      for (std::size_t row = 0; row < kPageRows; row++, on_line += line.slope)
        std::memcpy(out + row * stride + offset, &on_line, sizeof on_line);
      continue;
    }

    if (line.width <= BitReader::kNarrowBits && page.present == ~std::uint64_t{0}) {
      for (std::size_t row = 0; row < kPageRows; row++, on_line += line.slope) {
        const std::uint64_t value = on_line + bits.take_narrow(line.width);
        std::memcpy(out + row * stride + offset, &value, sizeof value);
      }
      continue;
    }

    for (std::uint64_t left = page.present; left != 0; left &= left - 1, on_line += line.slope) {
      const std::uint64_t value = line.width == 0 ? on_line : on_line + bits.take(line.width);
      std::memcpy(out + static_cast<std::size_t>(std::countr_zero(left)) * stride + offset, &value, sizeof value);
    }
  }
}

void PackedRows::pack(Page& page) const {
  const std::size_t words_max = columns_ * (kPageRows + 3) + 1;  // A line takes less than three words.
  const auto words = std::make_unique_for_overwrite<std::uint64_t[]>(words_max);
  BitWriter bits(words.get());
  std::array<std::uint64_t, kPageRows> values{};
  const std::size_t stride = row_bytes();
  for (std::size_t offset = 0; offset < stride; offset += 8) {
    std::size_t rows = 0;
    const std::byte* const column = page.bytes.data() + offset;
    if (page.present == ~std::uint64_t{0})
#pragma GCC unroll 8
      for (; rows < kPageRows; rows++) values[rows] = load_word(column + rows * stride);
    else
      for (std::uint64_t left = page.present; left != 0; left &= left - 1)
        values[rows++] = load_word(column + static_cast<std::size_t>(std::countr_zero(left)) * stride);

    const ColumnLine line = ColumnLine::fit({values.data(), rows});
    bits.put(line.width, kWidthBits);
    bits.put_sized(line.base);
    bits.put_sized(line.slope);
    for (std::size_t i = 0; i < rows && line.width > 0; i++)
      bits.put(values[i] - line.base - line.slope * i, line.width);
  }

  page.bytes = bits.finish();
  page.packed = true;
}

void PackedRows::unpack(std::uint64_t number, Page& page) {
  std::vector<std::byte> rows(kPageRows * row_bytes());
  read_page(page, rows.data());
  page.bytes = std::move(rows);
  page.packed = false;
  plain_.push_back(number);
  unpacked_++;
}

void PackedRows::sweep() {
  recent_ = {};
  std::erase_if(plain_, [this](std::uint64_t number) {
    Page& page = pages_.at(number);
    if (!std::exchange(page.used, false)) pack(page);
    return page.packed;
  });

  sweep_every_ = unpacked_ > created_ ? std::min(2 * sweep_every_, kSweepEveryMax) : std::max(sweep_every_ - 1, 1U);
  created_ = unpacked_ = 0;
}

void PackedRows::pack_all() {
  recent_ = {};
  for (const std::uint64_t number : std::exchange(plain_, {})) pack(pages_.at(number));
}

std::size_t PackedRows::stored_bytes() const {
  std::size_t bytes = 0;
  for (const auto& [number, page] : pages_) bytes += sizeof number + sizeof page + page.bytes.size();
  return bytes;
}

}  // namespace conclave
