// The console summary of one run.
#pragma once

#include <string>

#include "run/report.hpp"

namespace conclave {

std::string report_text(const Report& report, bool colour);

}  // namespace conclave
