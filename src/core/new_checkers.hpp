// Another name for the catalog of checkers.
#pragma once

#include "core/component.hpp"

namespace conclave {

using NewCheckerCatalog = CheckerCatalog;

}  // namespace conclave
