#include "report/columns.hpp"

#include <zstd.h>

#include <bit>
#include <memory>
#include <stdexcept>
#include <utility>

#include "core/json.hpp"

namespace conclave {

namespace {

/// Twice as fast as the default, and hardly larger.
constexpr int kLevel = 3;

void append_number(std::string& out, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7) out += static_cast<char>(0x80 | (value & 0x7f));
  out += static_cast<char>(value);
}

}  // namespace

void Columns::add(std::string_view name, const std::vector<std::int64_t>& values) {
  const std::size_t before = bytes_.size();
  std::uint64_t last = 0;
  for (const std::int64_t value : values) {
    const std::uint64_t step = static_cast<std::uint64_t>(value) - std::exchange(last, value);
    append_number(bytes_, step << 1 ^ (step >> 63 ? ~std::uint64_t{0} : 0));
  }
  listed_.push_back({name, "whole", values.size(), bytes_.size() - before});
}

void Columns::add(std::string_view name, const std::vector<double>& values) {
  for (const double value : values) {
    const auto bits = std::bit_cast<std::uint64_t>(value);
    for (int i = 0; i < 8; i++) bytes_ += static_cast<char>(bits >> 8 * i & 0xff);
  }
  listed_.push_back({name, "real", values.size(), 8 * values.size()});
}

void Columns::add_text(std::string_view name, std::string_view text) {
  bytes_ += text;
  listed_.push_back({name, "text", text.size(), text.size()});
}

std::string Columns::pack(nlohmann::ordered_json about) const {
  about["columns"] = listed_;
  // Names that users have given may hold anything: what is no UTF-8 is replaced, never an error.
  const std::string object = json_line(about);
  std::string head;
  for (int i = 0; i < 4; i++) head += static_cast<char>(object.size() >> 8 * i & 0xff);
  head += object;
  // As a stream, so that neither the whole block nor the worst case of its compression is in memory.
  const std::unique_ptr<ZSTD_CCtx, std::size_t (*)(ZSTD_CCtx*)> context(ZSTD_createCCtx(), ZSTD_freeCCtx);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, kLevel);
  ZSTD_CCtx_setPledgedSrcSize(context.get(), head.size() + bytes_.size());
  std::string packed, buffer(ZSTD_CStreamOutSize(), '\0');
  const auto compress = [&](std::string_view part, ZSTD_EndDirective directive) {
    ZSTD_inBuffer in{part.data(), part.size(), 0};
    for (std::size_t left = 1; directive == ZSTD_e_end ? left > 0 : in.pos < in.size;) {
      ZSTD_outBuffer out{buffer.data(), buffer.size(), 0};
      left = ZSTD_compressStream2(context.get(), &out, &in, directive);
      if (ZSTD_isError(left)) throw std::runtime_error(ZSTD_getErrorName(left));
      packed.append(buffer, 0, out.pos);
    }
  };
  compress(head, ZSTD_e_continue);
  compress(bytes_, ZSTD_e_end);
  return packed;
}

}  // namespace conclave
