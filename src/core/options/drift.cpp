#include "core/options/drift.hpp"

#include "core/text/decimal.hpp"

namespace conclave {

std::optional<Drift> ParamType<Drift>::read(const Value& value, Diagnostics& diagnostics) {
  const std::string_view written = value.is_scalar() ? std::string_view(value.text) : std::string_view();
  const bool percent = written.ends_with('%');
  const std::uint64_t millionths_per_ppm = percent ? 100 : Factor::kOne;
  if (percent || written.ends_with("ppm")) {
    std::string_view number = written.substr(0, written.size() - (percent ? 1 : 3));
    while (number.ends_with(' ')) number.remove_suffix(1);
    if (const auto ppm = decimal_steps(number, Factor::kOne / millionths_per_ppm, Factor::kMost / millionths_per_ppm))
      return Drift{*ppm};
  }

  params_detail::wrong_type(value, "a whole number of parts per million, such as `200ppm` or `2%`", diagnostics);
  return std::nullopt;
}

Value ParamType<Drift>::write(const Drift& drift) {
  constexpr std::uint64_t kPpmPerPercent = 10'000;
  return Value::scalar(drift.ppm % kPpmPerPercent == 0 ? std::to_string(drift.ppm / kPpmPerPercent) + "%"
                                                       : std::to_string(drift.ppm) + "ppm");
}

}  // namespace conclave
