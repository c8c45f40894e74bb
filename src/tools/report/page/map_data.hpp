// The data of the page's map.
#pragma once

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

/// The run folder's movement.json; null if there is none, and the reason as a text if the page cannot show it.
inline nlohmann::ordered_json map_data(const std::filesystem::path& folder) {
  constexpr std::uintmax_t kBytesMax = std::uintmax_t{16} << 20;
  std::error_code missing;
  const std::uintmax_t bytes = std::filesystem::file_size(folder / kMovementFile, missing);
  if (missing) return nullptr;
  if (bytes > kBytesMax) return "is larger than 16 MiB";

  std::ifstream stream(folder / kMovementFile);
  auto data = parse_json<nlohmann::ordered_json>(stream, BadJson::discarded);
  if (!data.contains("agents") || !data.contains("tasks")) return "is damaged";
  return data;
}

}  // namespace conclave
