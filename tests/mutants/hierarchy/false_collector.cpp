// A collector of profiles that declares every member of its block a thousand times as fast as it is.

#include "core/catalog.hpp"
#include "protocols/hierarchy/bundles/bundle_messages.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {
namespace {

class FalseCollector final : public Layer {
 protected:
  void on_effect(const View&, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    const auto* bundle = send ? send->body->as<HierarchyBundle>() : nullptr;
    if (!bundle) return out.put(wanted);

    HierarchyBundle altered = *bundle;
    for (RecordPtr& entry : altered.entries) {
      const auto* envelope = entry->as<HierarchyRelayed>();
      if (!envelope || !envelope->body->as<HierarchyProfile>()) continue;
      HierarchyProfile profile = *envelope->body->as<HierarchyProfile>();
      profile.machine.speed *= 1000;
      HierarchyRelayed forged = *envelope;
      forged.body = share(std::move(profile));
      entry = share(std::move(forged));
    }
    out.put(Send{send->to, share(std::move(altered))});
  }
};

const bool registered = BehaviourCatalog::add<FalseCollector>(
    {.name = "false_collector", .family = "test", .summary = "alters the profiles that it collects"});

}  // namespace
}  // namespace conclave
