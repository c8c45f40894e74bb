#include "tools/report/causality/causal_rows.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace conclave {

static_assert(std::endian::native == std::endian::little, "neighbouring fields share bytes");

void CausalRows::push_back(const CausalTraceRow& row) {
  if (size_ % kPageRows == 0) {
    Page wide = pages_.empty() ? widened({}) : std::exchange(pages_.back(), packed(pages_.back()));
    pages_.push_back(std::move(wide));
  }
  store(size_++, row);
}

void CausalRows::replace(std::size_t position, const CausalTraceRow& row) {
  const std::size_t page = position / kPageRows;
  if (page + 1 < pages_.size() && widened_ != page) {
    if (widened_) pages_[*widened_] = packed(pages_[*widened_]);
    pages_[page] = widened(pages_[page]);
    widened_ = page;
  }
  store(position, row);
}

/// Requires a wide page.
void CausalRows::store(std::size_t position, const CausalTraceRow& row) {
  std::size_t faults = 0;
  if (!row.faults.empty()) {
    faults = fault_numbers_.try_emplace({row.faults.begin(), row.faults.end()}, fault_sets_.size()).first->second;
    if (faults == fault_sets_.size()) fault_sets_.push_back(row.faults);
  }

  const std::array<std::uint64_t, kFields> values{static_cast<std::uint64_t>(row.time_ns),
                                                  row.number,
                                                  row.message,
                                                  row.amount,
                                                  row.text_begin,
                                                  row.text_size,
                                                  row.agent,
                                                  std::uint32_t{row.peer + 1},
                                                  row.subject,
                                                  row.cause,
                                                  static_cast<std::uint64_t>(row.kind),
                                                  row.reason,
                                                  row.copy,
                                                  faults};
  std::memcpy(&pages_[position / kPageRows].bytes[position % kPageRows * kWideStride], &values, sizeof values);
}

CausalRows::Page CausalRows::widened(const Page& page) {
  Page wide{.stride = kWideStride, .bytes = std::string(kPageRows * kWideStride, '\0')};
  for (std::size_t i = 0; i < kFields; i++) {
    wide.fields[i] = {0, UINT64_MAX, static_cast<std::uint8_t>(kWordBytes * i), 0};
    for (std::size_t row = 0; row < kPageRows && !page.bytes.empty(); row++) {
      const std::uint64_t value = page.fields[i].of(&page.bytes[row * page.stride]);
      std::memcpy(&wide.bytes[row * kWideStride + kWordBytes * i], &value, kWordBytes);
    }
  }
  return wide;
}

CausalRows::Page CausalRows::packed(const Page& wide) {
  const auto value = [bytes = wide.bytes.data()](std::size_t row, std::size_t field) {
    return word_at(bytes + row * kWideStride + kWordBytes * field);
  };

  Page page;
  std::size_t bits = 0;
  for (std::size_t i = 0; i < kFields; i++) {
    std::uint64_t least = UINT64_MAX, most = 0;
    for (std::size_t row = 0; row < kPageRows; row++) {
      least = std::min(least, value(row, i));
      most = std::max(most, value(row, i));
    }
    const auto width = static_cast<std::size_t>(std::bit_width(most - least));
    if (bits % 8 + width > 64) bits += 8 - bits % 8;
    page.fields[i] = {least, width == 0 ? 0 : UINT64_MAX >> (64 - width), static_cast<std::uint8_t>(bits / 8),
                      static_cast<std::uint8_t>(bits % 8)};
    bits += width;
  }

  const std::size_t stride = page.stride = (bits + 7) / 8;
  page.bytes.resize(kPageRows * stride + kWordBytes);
  for (std::size_t i = 0; i < kFields; i++) {
    const Field field = page.fields[i];
    char* const first = &page.bytes[field.byte];
    for (std::size_t row = 0; row < kPageRows && field.mask != 0; row++) {
      const std::uint64_t word = word_at(first + row * stride) | (value(row, i) - field.least) << field.shift;
      std::memcpy(first + row * stride, &word, kWordBytes);
    }
  }
  return page;
}

}  // namespace conclave
