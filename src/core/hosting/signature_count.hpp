#pragma once

#include <cstdint>

namespace conclave {

/// The Ed25519 signatures that all key rings of this process have made so far.
std::uint64_t ed25519_signatures_made();

}  // namespace conclave
