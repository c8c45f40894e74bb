// How a reliable layer tells the ordering layer directly inside it which of its lanes are settled.
#pragma once

#include <string_view>
#include <vector>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// A base of the ordering layers that free settled lanes.
class LaneKeeper {
 public:
  virtual ~LaneKeeper() = default;

  /// Appends the receivers for which the layer has so many lanes that it wants a DeliveryAwaited.
  virtual void list_crowded(std::vector<AgentId>& receivers) const = 0;
};

/// From a reliable layer to its LaneKeeper. All other messages to this receiver were delivered, or have been reported
/// as given up. What the keeper sends in answer must be a declaration, and travels once, without a number or a token.
struct DeliveryAwaited : RecordOf<DeliveryAwaited> {
  static constexpr std::string_view kName = "delivery_awaited";
  AgentId to = kNobody;
  std::vector<RecordPtr> awaited;  ///< as in DeliveryForgotten
  static void fields(auto&, auto&) {}
};

}  // namespace conclave
