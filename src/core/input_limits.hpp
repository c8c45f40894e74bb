// The limits that the loader and the readers of data files share.
#pragma once

#include <cstdint>

namespace conclave {

/// Size limit of a table, workflow or platform file. YAML files have a lower one, kScenarioBytesMax.
inline constexpr std::uint64_t kInputBytesMax = std::uint64_t{256} << 20;

/// The most agents of a run. Their numbers must fit 32 bits with room, and the fixed tables of a run some gigabytes.
inline constexpr std::uint32_t kAgentsMax = 4'000'000;

}  // namespace conclave
