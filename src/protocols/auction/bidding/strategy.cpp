#include "protocols/auction/bidding/strategy.hpp"

#include <algorithm>
#include <cmath>

#include "words/auction/ability.hpp"
#include "words/auction/amounts.hpp"

namespace conclave {

namespace {

/// Even number of intervals of Simpson's rule: the integrands are smooth, the error is below a millionth.
constexpr int kIntervals = 128;

double power(double base, std::uint32_t exponent) {
  double result = 1;
  for (; exponent > 0; exponent >>= 1, base *= base)
    if (exponent & 1) result *= base;
  return result;
}

/// By IEEE additions, multiplications and divisions in a fixed order: the same everywhere.
template <class Function>
double integrate(double from, double to, Function&& function) {
  const double step = (to - from) / kIntervals;
  double sum = function(from) + function(to);
  for (int i = 1; i < kIntervals; i++) sum += function(from + step * i) * (i % 2 == 1 ? 4 : 2);
  return sum * step / 3;
}

Millionths rounded(double value) {
  return static_cast<Millionths>(std::floor(value * 1e6 + 0.5));
}

/// What a unit of quality is worth where its worth grows with the root, in money.
Millionths worth_of_root(const AuctionTerms& terms) {
  for (const Criterion& criterion : terms.criteria)
    if (criterion.of == Measure::quality && criterion.curve == Curve::root) return criterion.worth;
  return 0;
}

}  // namespace

std::optional<Priced> price(Strategy strategy, const AuctionTerms& terms, const AuctionTask& task,
                            const BidderType& type) {
  const auto mechanism = make_by_name<MechanismCatalog>(terms.mechanism);
  const bool shade = strategy == Strategy::equilibrium && !mechanism->truthful();
  const DoneSo done = best_done(terms, type.cost, type.quality);
  Priced priced{.price = done.cost, .cost = done.cost, .quality = done.quality};
  const Millionths worth = mechanism->needs_quasi_linear() && type.cost > 0 ? worth_of_root(terms) : 0;
  if (shade && worth > 0) {
    const Millionths value = rounded(units(worth) * std::sqrt(units(done.quality)));
    priced.price = std::max(done.cost, value - first_score_bid(type, worth));
  } else if (shade && type.cost <= task.reserve) {
    priced.price = first_price_bid(type, task.reserve);
  }
  if (priced.cost > task.reserve) return std::nullopt;
  priced.price = std::min(priced.price, task.reserve);
  return priced;
}

Millionths first_price_bid(const BidderType& type, Millionths reserve) {
  const Millionths top = std::min(type.cost_most, reserve);
  if (type.rivals == 0) return reserve;
  if (type.cost >= top) return type.cost;
  if (reserve >= type.cost_most)
    return type.cost + (type.cost_most - type.cost) / (static_cast<Millionths>(type.rivals) + 1);
  const double most = units(type.cost_most), own = units(type.cost);
  const double rent =
      integrate(own, units(top), [&](double x) { return power((most - x) / (most - own), type.rivals); });
  return type.cost + rounded(rent);
}

Millionths first_score_bid(const BidderType& type, Millionths worth) {
  if (type.rivals == 0) return 0;
  const double own = units(type.cost), most = units(type.cost_most);
  const double scale = units(worth) * units(worth) / 4;
  if (own >= most) return rounded(scale / own);
  // The best rival has the least theta of those above `own`: with t its place between `own` and `most`, of density
  // rivals * (1 - t)^(rivals - 1).
  const double expected = integrate(
      0, 1, [&](double t) { return type.rivals * power(1 - t, type.rivals - 1) * scale / (own + (most - own) * t); });
  return rounded(expected);
}

}  // namespace conclave
