#include "core/options/price_rate.hpp"

#include "core/options/quantity.hpp"

namespace conclave {

std::string ParamType<PriceRate>::schema() {
  return R"({"type":"string","pattern":"^[0-9]+(\\.[0-9]+)?(/s|/min|/h)$"})";
}

std::optional<PriceRate> ParamType<PriceRate>::read(const Value& value, Diagnostics& diagnostics) {
  const std::optional<Quantity> price = value.is_scalar() ? parse_quantity(value.text) : std::nullopt;
  if (price && price->kind == Quantity::Kind::rate) return PriceRate{price->steps};

  params_detail::wrong_type(value, "a price for a unit of time, without a currency, such as `0.4/h`, `2/min` or `1/s`",
                            diagnostics);
  return std::nullopt;
}

Value ParamType<PriceRate>::write(PriceRate price) {
  return Value::scalar(text(Quantity{Quantity::Kind::rate, price.millionths_per_hour}));
}

}  // namespace conclave
