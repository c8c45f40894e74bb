#include "simulator/import/gzip.hpp"

#include <fmt/format.h>
#define ZLIB_CONST
#include <zlib.h>

#include <array>
#include <memory>

#include "core/input_limits.hpp"
#include "simulator/import/tables/sheet.hpp"

namespace conclave {

std::string gunzip(std::string_view bytes) {
  constexpr int kGzipHeader = 16;
  z_stream stream{};
  if (inflateInit2(&stream, MAX_WBITS + kGzipHeader) != Z_OK) throw std::bad_alloc();
  const std::unique_ptr<z_stream, int (*)(z_stream*)> end(&stream, &inflateEnd);
  stream.next_in = reinterpret_cast<const Bytef*>(bytes.data());
  stream.avail_in = static_cast<uInt>(bytes.size());

  std::string text;
  std::array<char, 1 << 16> block{};
  while (true) {
    stream.next_out = reinterpret_cast<Bytef*>(block.data());
    stream.avail_out = block.size();
    const int status = inflate(&stream, Z_NO_FLUSH);
    if (status != Z_OK && status != Z_STREAM_END)
      throw TableError(fmt::format("the gzip data is {}", status == Z_BUF_ERROR ? "cut off" : "damaged"));

    text.append(block.data(), block.size() - stream.avail_out);
    if (text.size() > kInputBytesMax)
      throw TableError(fmt::format("the content is larger than {} MiB, the limit for an input", kInputBytesMax >> 20));

    // A member has ended unless the status is Z_OK. Another one can follow it, or padding with zeros.
    if (status == Z_OK) continue;
    if (bytes.substr(bytes.size() - stream.avail_in).find_first_not_of('\0') == std::string_view::npos) return text;
    inflateReset(&stream);
  }
}

}  // namespace conclave
