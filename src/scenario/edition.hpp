// The defaults that a scenario's `edition` selects. An edition never changes once it is released.
#pragma once

#include "scenario/draft.hpp"

namespace conclave {

inline constexpr int kLatestEdition = 2;

/// The section `crypto` of a scenario of this edition that gives none.
CryptoSection default_crypto(int edition);

/// Sets what the document leaves out, in the sections and in the scenario. Requires that the sections are read.
void apply_edition(Draft& draft);

}  // namespace conclave
