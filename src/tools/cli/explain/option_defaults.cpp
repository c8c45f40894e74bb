#include "tools/cli/explain/option_defaults.hpp"

namespace conclave {

OptionDefault shown_default(const ParamTable::Param& param) {
  return {.value = param.default_source == DefaultSource::derived ? "" : param.default_value,
          .is_derived = param.default_source != DefaultSource::declared};
}

std::string default_text(const ParamTable::Param& param) {
  const auto [value, is_derived] = shown_default(param);
  if (value.empty() || value.starts_with('{')) return is_derived ? "derived" : "";
  return (is_derived ? "derived from the scenario; otherwise " : "default ") + value;
}

}  // namespace conclave
