// A mechanism that pays a difference of scores needs scores in money, so it chooses the scoring rule that gives them.

#include "core/options/implied_options.hpp"
#include "protocols/auction/auction_options.hpp"

namespace conclave {
namespace {

Value scoring_for_mechanism(const AuctioneerOptions& options) {
  return options.make_mechanism()->needs_quasi_linear() ? Value::scalar("quasi_linear") : Value();
}

const bool registered = declare_implied_option<AuctioneerOptions, scoring_for_mechanism>("scoring");

}  // namespace
}  // namespace conclave
