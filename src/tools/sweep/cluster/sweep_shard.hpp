// Which part of a sweep this process does: `--shard 2/4`, or as the job array of a cluster has it.
#pragma once

#include <optional>
#include <string>

#include "tools/sweep/storage/journal.hpp"

namespace conclave {

/// Reads `I/N`, `auto` (job arrays of Slurm and SGE, which say how many there are) or `auto/N` (of PBS and LSF too).
/// Throws UserError where the part is not certain: a wrong one would silently leave points out.
Shard read_shard(const std::string& text);

}  // namespace conclave
