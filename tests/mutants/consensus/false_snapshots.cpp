// Replicas that try to make a lagging replica install an invented snapshot.

#include "core/catalog.hpp"
#include "protocols/consensus/state_transfer.hpp"

namespace conclave {
namespace {

StateSnapshotPtr invented_snapshot(std::uint64_t height) {
  return share(StateSnapshot{.height = height, .state = share(ServiceState{.history = Digest::of("invented")})});
}

/// Sends an invented snapshot. It offers either that one or the true ones.
template <bool kOffersIt>
class FalseSnapshot final : public Layer {
 protected:
  void on_effect(const View&, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    if (const auto* content = send ? send->body->as<StateContent>() : nullptr)
      return out.put(Send{send->to, share(StateContent{.snapshot = invented_snapshot(content->snapshot->height)})});
    const auto* offer = send && kOffersIt ? send->body->as<StateOffer>() : nullptr;
    if (!offer) return out.put(wanted);
    const SnapshotName name = invented_snapshot(offer->snapshots.back().height)->name();
    out.put(Send{send->to, share(StateOffer{.snapshots = {name}})});
  }
};

const bool registered =
    BehaviourCatalog::add<FalseSnapshot<true>>(
        {.name = "false_snapshot_offer", .family = "test", .summary = "offers and sends an invented snapshot"}) &&
    BehaviourCatalog::add<FalseSnapshot<false>>(
        {.name = "false_snapshot_content", .family = "test", .summary = "offers a true snapshot and sends another"});

}  // namespace
}  // namespace conclave
