#include "tools/report/page/columns.hpp"

#include <zstd.h>

#include <bit>
#include <memory>
#include <stdexcept>
#include <utility>

#include "core/text/json.hpp"

namespace conclave {

namespace {

/// This level of zstd is nearly twice as fast as level 3, and mostly gives smaller output on the texts of a trace.
constexpr int kLevel = 1;

Columns::Stream stream_of(std::string bytes) {
  const std::size_t size = bytes.size();
  return {size, [kept = std::move(bytes)](const Columns::Sink& sink) { sink(kept); }};
}

std::size_t total_size(const std::vector<Columns::Stream>& streams) {
  std::size_t size = 0;
  for (const Columns::Stream& stream : streams) size += stream.size;
  return size;
}

}  // namespace

void Columns::add(std::string_view name, WholeColumn column) {
  listed_.push_back({name, "whole", column.count_, column.bytes_.size()});
  columns_.push_back(stream_of(std::move(column.bytes_)));
}

void Columns::add(std::string_view name, const std::vector<std::int64_t>& values) {
  WholeColumn column;
  for (const std::int64_t value : values) column.add(static_cast<std::uint64_t>(value));
  add(name, std::move(column));
}

void Columns::add(std::string_view name, const std::vector<double>& values) {
  std::string bytes;
  for (const double value : values) {
    const auto bits = std::bit_cast<std::uint64_t>(value);
    for (int i = 0; i < 8; i++) bytes += static_cast<char>(bits >> 8 * i & 0xff);
  }
  listed_.push_back({name, "real", values.size(), bytes.size()});
  columns_.push_back(stream_of(std::move(bytes)));
}

void Columns::add_text(std::string_view name, std::string_view text) {
  add_text(name, stream_of(std::string(text)));
}

void Columns::add_text(std::string_view name, Stream text) {
  listed_.push_back({name, "text", text.size, text.size});
  columns_.push_back(std::move(text));
}

std::string Columns::pack(nlohmann::ordered_json about) const {
  about["columns"] = listed_;

  // Users' names can hold any bytes, so invalid UTF-8 is replaced instead of being an error.
  std::vector<Stream> object;
  for (const auto& [key, value] : about.items()) {
    object.push_back(stream_of((object.empty() ? "{" : ",") + json_line(nlohmann::ordered_json(key)) + ":"));
    object.push_back(substitutes_.contains(key) ? substitutes_.at(key) : stream_of(json_line(value)));
  }
  object.push_back(stream_of("}"));
  std::string head;
  for (int i = 0; i < 4; i++) head += static_cast<char>(total_size(object) >> 8 * i & 0xff);

  // Compress as a stream, so that neither the whole block nor the worst case of its compression is in memory.
  const std::unique_ptr<ZSTD_CCtx, std::size_t (*)(ZSTD_CCtx*)> context(ZSTD_createCCtx(), ZSTD_freeCCtx);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, kLevel);
  ZSTD_CCtx_setPledgedSrcSize(context.get(), head.size() + total_size(object) + total_size(columns_));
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

  const Sink sink = [&](std::string_view part) { compress(part, ZSTD_e_continue); };
  sink(head);
  for (const Stream& part : object) part.write(sink);
  for (const Stream& column : columns_) column.write(sink);
  compress({}, ZSTD_e_end);
  return packed;
}

}  // namespace conclave
