// What an agent is made of, as a plan from which any part of it can be made again: a crash that loses all state needs a
// fresh instance of what is inside it, and twins need two.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/catalog.hpp"

namespace conclave {

struct StackPlan {
  std::function<std::unique_ptr<Protocol>(const Deployment&)> protocol;
  std::vector<std::function<std::unique_ptr<Layer>(const Deployment&)>> layers;  ///< innermost first
};

/// Marks an element of StackPlan::layers as named in the group's `stack`.
struct HonestLayer {
  std::function<std::unique_ptr<Layer>(const Deployment&)> make;
  std::unique_ptr<Layer> operator()(const Deployment& deployment) const { return make(deployment); }
};

/// The plan of an agent that misbehaves, from that of an honest one with this `stack` (outermost first, the protocol
/// last). A liar of a family stands right around whatever of that family is outermost: it lies in the words of its
/// family, and layers further out carry its lies as faithfully as anything. Other behaviours are around it all.
/// A `disk` layer goes around the whole of `stack`, its faults directly around it (host/disk_layer.hpp).
StackPlan with_behaviours(const StackPlan& honest, const std::vector<std::string>& stack,
                          const std::vector<const BehaviourCatalog::Chosen*>& behaviours,
                          const std::function<std::unique_ptr<Layer>(const Deployment&)>& disk = {});

/// The whole stack of one agent. What `deployment` refers to must outlive it. Throws std::length_error when there are
/// more than kLayersMax layers.
std::unique_ptr<Protocol> make_stack(const std::shared_ptr<const StackPlan>& plan, const Deployment& deployment);

/// True for the protocol of a consensus replica that executes the requests of clients.
bool orders_client_requests(std::string_view protocol);

}  // namespace conclave
