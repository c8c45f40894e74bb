#include "explorer/execution_log.hpp"

#include <algorithm>
#include <memory>
#include <tuple>

namespace conclave {

/// Passes all to a rule. Without one, it records which messages each link carries.
class ExecutionLog::RecordingRule final : public LinkRule {
 public:
  RecordingRule(ExecutionLog& log, std::unique_ptr<const LinkRule> rule, std::size_t entry, bool by_chance)
      : log_(log), rule_(std::move(rule)), entry_(entry), by_chance_(by_chance) {}

  void judge(std::span<const Befallen> befallen, std::span<const Envelope> envelopes,
             std::span<Fate> fates) const override {
    for (const Befallen& each : befallen) {
      const Envelope& envelope = envelopes[each.position];
      rule_ ? record(envelope, each.draws) : log_.links_[{envelope.from, envelope.to}].push_back(envelope.identity);
    }
    if (rule_) rule_->judge(befallen, envelopes, fates);
  }
  bool loses() const override { return rule_ && rule_->loses(); }
  bool doubles() const override { return rule_ && rule_->doubles(); }
  bool reads_time() const override { return rule_ && rule_->reads_time(); }
  bool interrupts() const override { return rule_ && rule_->interrupts(); }
  std::optional<Bandwidth> bandwidth() const override { return rule_ ? rule_->bandwidth() : std::nullopt; }

 private:
  Fate fate_of(const Envelope& envelope, const Stream& draws) const {
    const Befallen alone{0, draws};
    Fate fate;
    rule_->judge({&alone, 1}, {&envelope, 1}, {&fate, 1});
    return fate;
  }

  void record(const Envelope& envelope, const Stream& draws) const {
    const Fate fate = fate_of(envelope, draws), other = fate_of(envelope, draws.child(0));
    if (!fate.lost && fate.copies == 0 && fate.delay == Duration::zero()) return;
    LinkEffects& effects = log_.effects_[entry_];
    effects.fates[{envelope.identity, envelope.to}] = fate;
    effects.random = effects.random || by_chance_ || rule_->reads_time() ||
                     std::tie(fate.delay, fate.gap, fate.lost) != std::tie(other.delay, other.gap, other.lost);
  }

  ExecutionLog& log_;
  const std::unique_ptr<const LinkRule> rule_;
  const std::size_t entry_;
  const bool by_chance_;
};

void ExecutionLog::attach(Scenario& variant) {
  for (LinkFault& fault : variant.link_faults)
    fault.rule.make = [this, make = fault.rule.make, entry = fault.line - 1,
                       by_chance = fault.probability != Probability::of(1)](const LinkContext& context) {
      return std::make_unique<RecordingRule>(*this, make(context), entry, by_chance);
    };
  LinkFault& all = variant.link_faults.emplace_back();
  all.until = kNever;
  all.probability = Probability::of(1);
  all.rule.make = [this](const LinkContext&) { return std::make_unique<RecordingRule>(*this, nullptr, 0, false); };
}

void ExecutionLog::observe(const Event& event) {
  const std::size_t position = events_.size();
  events_.push_back(event);
  if (event.kind == EventKind::sent) sendings_[Envelope::identify(event.agent, event.message)] = position;
  if (event.kind != EventKind::sent && event.kind != EventKind::emitted && event.kind != EventKind::dropped)
    latest_inputs_[event.agent] = position;
  steps_.push_back(latest_inputs_.try_emplace(event.agent, position).first->second);
}

std::optional<std::size_t> ExecutionLog::sending(std::uint64_t identity) const {
  const auto found = sendings_.find(identity);
  return found == sendings_.end() ? std::nullopt : std::optional(found->second);
}

std::vector<std::uint64_t> ExecutionLog::on_link(AgentId from, AgentId to) const {
  const auto found = links_.find({from, to});
  if (found == links_.end()) return {};
  std::vector<std::uint64_t> identities = found->second;  // a rule can be asked twice
  std::ranges::sort(identities);
  identities.erase(std::unique(identities.begin(), identities.end()), identities.end());
  return identities;
}

const LinkEffects* ExecutionLog::effects_of(std::size_t entry) const {
  const auto found = effects_.find(entry);
  return found == effects_.end() ? nullptr : &found->second;
}

}  // namespace conclave
