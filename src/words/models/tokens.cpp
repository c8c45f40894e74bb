#include "words/models/tokens.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace conclave {

const ParamTable& TokenCount::keys() {
  static const auto table =
      with_shape_params(
          Params<TokenCount>()
              .require("mean", &TokenCount::mean, "mean number of tokens, before `cap` is applied",
                       {.most = kCallTokensMax})
              .add("distribution", &TokenCount::distribution, "distribution; uniform is from 0 to 2 × `mean`"))
          .add("cap", &TokenCount::cap, "maximum number of tokens; none if not given", {.most = kCallTokensMax});
  return table;
}

std::uint64_t TokenCount::sample(const Stream& draws) const {
  const std::uint64_t most = cap.value_or(kCallTokensMax);
  if (distribution == DurationLaw::fixed || mean == 0) return std::min(mean, most);

  const auto average = static_cast<double>(mean);
  double form = shape.value_or(alpha.value_or(Factor::of(2.5))).value();
  if (distribution == DurationLaw::normal) form = deviation ? static_cast<double>(*deviation) / average : 0.25;
  const double tokens =
      average / standard_mean(distribution, form) * standard_variate(distribution, form, draws.at(0), draws);
  return static_cast<std::uint64_t>(std::min(tokens + 0.5, static_cast<double>(most)));
}

std::string ParamType<TokenCount>::schema() {
  return fmt::format(R"({{"anyOf":[{},{}]}})", ParamType<std::uint64_t>::schema(), TokenCount::keys().schema());
}

std::optional<TokenCount> ParamType<TokenCount>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.is_scalar()) {
    const std::optional<std::uint64_t> tokens = params_detail::read_unsigned(value, kCallTokensMax, diagnostics);
    return tokens ? std::optional(TokenCount::fixed(*tokens)) : std::nullopt;
  }

  if (!value.is_map()) {
    params_detail::wrong_type(value, "a number of tokens, or `{ mean: 500, distribution: exponential }`", diagnostics);
    return std::nullopt;
  }

  const std::size_t errors = diagnostics.count();
  TokenCount count;
  TokenCount::keys().read(value, &count, diagnostics);
  if (diagnostics.count() != errors) return std::nullopt;

  // The keys that fit a distribution are the same as for a duration.
  const DurationOptions form{.distribution = count.distribution,
                             .shape = count.shape,
                             .alpha = count.alpha,
                             .deviation = count.deviation ? std::optional(Duration(1)) : std::nullopt};
  form.check(value, diagnostics);
  return diagnostics.count() == errors ? std::optional(count) : std::nullopt;
}

Value ParamType<TokenCount>::write(const TokenCount& count) {
  if (count.distribution == DurationLaw::fixed && !count.cap) return ParamType<std::uint64_t>::write(count.mean);
  return TokenCount::keys().write(&count);
}

}  // namespace conclave
