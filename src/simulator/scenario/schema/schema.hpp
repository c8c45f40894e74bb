// The JSON Schema (draft-07) of a scenario, for editors: from the same tables that the loader reads by.
#pragma once

#include <string>

#include "core/params.hpp"

namespace conclave {

/// The words for an option's default in its description. If it is null or gives none, the declared default stays.
using DefaultText = std::string (*)(const ParamTable::Param&);

std::string scenario_schema(DefaultText default_text = nullptr);

}  // namespace conclave
