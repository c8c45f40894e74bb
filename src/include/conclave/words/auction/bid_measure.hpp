// Measures that users add to the built-in ones. A criterion selects one by name: `{ of: experience, ... }`. The
// criterion's bounds, direction and weight apply to it as to any other measure.
//
// A measure with options has a nested `Options` and the constructor (const Options&, const NoOptions&).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/component.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

/// The auctioneer's knowledge of one bid. The price is absent: checkers vary it and keep all other measures.
struct MeasuredBid {
  AuctionTask task;
  AgentId bidder = kNobody;
  /// The quality that the bid promises.
  std::optional<Millionths> quality;
  /// The speed that the bid promises, in Mf.
  std::optional<Millionths> performance;
  /// The duration that the bid promises.
  Duration duration{};
  /// The number of past contracts of this bidder with this auctioneer.
  std::uint64_t contracts = 0;
  Millionths reliability = 0;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("bidder", self.bidder);
    field("quality", self.quality);
    field("performance", self.performance);
    field("duration", self.duration);
    field("contracts", self.contracts);
    field("reliability", self.reliability);
  }
};

class BidMeasure {
 public:
  virtual ~BidMeasure() = default;
  /// Returns the value in millionths of the criterion's unit. If there is none, the criterion's `missing` applies.
  virtual std::optional<Millionths> measure(const MeasuredBid& bid) const = 0;
  /// The default of the criterion's `most`, in millionths. A bid with a larger value is not considered.
  virtual Millionths default_most() const { return kOne; }
};

struct CriterionKind {
  static constexpr std::string_view kName = "criterion";
  using Product = BidMeasure;
  using Context = NoOptions;
};
using CriterionCatalog = Catalog<CriterionKind>;
extern template class Catalog<CriterionKind>;

}  // namespace conclave
