// This file is compiled separately, so that a new commit recompiles nothing else.

#include "tools/cli/build_commit.hpp"

namespace conclave {

std::string_view build_commit() {
  return CONCLAVE_COMMIT;
}

}  // namespace conclave
