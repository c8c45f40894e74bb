// The whole result of a run, as a sweep's database keeps it, so that a further metric needs no further run.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

namespace conclave {

/// Larger results are not kept. The limit applies to the JSON text.
inline constexpr std::size_t kStoredResultBytesMax = std::size_t{1} << 20;

/// The JSON text, compressed with zstd; empty if it is too large.
std::string pack_results(const nlohmann::json& results);
/// Returns nothing if the bytes are damaged.
std::optional<nlohmann::json> unpack_results(const std::string& bytes);

}  // namespace conclave
