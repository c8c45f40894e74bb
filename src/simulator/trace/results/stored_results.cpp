#include "simulator/trace/results/stored_results.hpp"

#include <zstd.h>

#include <nlohmann/json.hpp>

#include "core/text/json.hpp"

namespace conclave {

std::string pack_results(const nlohmann::json& results) {
  const std::string text = json_line(results);
  if (text.size() > kStoredResultBytesMax) return {};

  std::string bytes(ZSTD_compressBound(text.size()), '\0');
  const std::size_t size = ZSTD_compress(bytes.data(), bytes.size(), text.data(), text.size(), 1);
  bytes.resize(ZSTD_isError(size) ? 0 : size);
  return bytes;
}

std::optional<nlohmann::json> unpack_results(const std::string& bytes) {
  const unsigned long long size = ZSTD_getFrameContentSize(bytes.data(), bytes.size());
  if (size > kStoredResultBytesMax) return std::nullopt;  // This also covers zstd's error codes.

  std::string text(size, '\0');
  if (ZSTD_decompress(text.data(), text.size(), bytes.data(), bytes.size()) != size) return std::nullopt;
  nlohmann::json results = parse_json<nlohmann::json>(text, BadJson::discarded);
  if (!results.is_object()) return std::nullopt;
  return results;
}

}  // namespace conclave
