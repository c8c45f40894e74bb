#include "simulator/engine/agents/leader_choice.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "core/component.hpp"
#include "core/roster.hpp"

namespace conclave {

namespace {

class LeaderObserver final : public Layer {
 public:
  explicit LeaderObserver(LeaderChoice& choice) : choice_(choice) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* send = std::get_if<Send>(&wanted)) choice_.note_sent(view, send->body->meaning());
    out.put(wanted);
  }

 private:
  LeaderChoice& choice_;
};

}  // namespace

LeaderChoice::LeaderChoice(const Group& group, std::unique_ptr<const LeaderOrder> order, Time at, Duration lookahead)
    : group_(group.agents),
      order_(std::move(order)),
      by_slot_(order_ ? order_->by_slot()
                      : group.plan && traits_of(ProtocolKind::kName, group.protocol).replica.rounds_per_slot),
      at_(at),
      observed_until_(at - lookahead),
      latest_(group_.count) {
  CONCLAVE_ASSERT(group_.count > 0 && lookahead >= Duration::zero());
}

void LeaderChoice::note_sent(const View& sender, const Meaning& meaning) {
  CONCLAVE_ASSERT(group_.contains(sender.self));
  const bool leads =
      meaning.role == MessageRole::proposal || meaning.role == MessageRole::new_view || meaning.phase == "heartbeat";
  if (sender.now >= observed_until_ || !leads || !meaning.view) return;

  const std::uint64_t slot = meaning.slot.value_or(0);
  const std::optional<Progress> progress = by_slot_ ? Progress{slot, *meaning.view} : Progress{*meaning.view, slot};
  std::optional<Progress>& latest = latest_[group_.rank(sender.self)];
  latest = std::max(latest, progress);
}

bool LeaderChoice::bypasses(const View& view) const {
  if (view.now < at_) return false;
  std::call_once(chosen_, [this] { leader_ = choose(); });
  return view.self != leader_;
}

std::unique_ptr<Layer> LeaderChoice::make_observer() {
  return std::make_unique<LeaderObserver>(*this);
}

AgentId LeaderChoice::choose() const {
  const auto furthest = std::max_element(latest_.begin(), latest_.end());
  const std::optional<Progress>& progress = *furthest;
  if (!progress) return kNobody;
  if (!order_) return group_[static_cast<std::size_t>(furthest - latest_.begin())];
  // The sender may only have forwarded the leader's message.
  return by_slot_ ? order_->leader(progress->second, progress->first)
                  : order_->leader(progress->first, progress->second);
}

}  // namespace conclave
