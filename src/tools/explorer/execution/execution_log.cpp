#include "tools/explorer/execution/execution_log.hpp"

#include <algorithm>

namespace conclave {

void ExecutionLog::affected(std::uint32_t line, const Envelope& envelope, const Fate& fate, bool random) {
  LinkEffects& effects = effects_[line - 1];
  effects.fates[{envelope.identity, envelope.to}] = fate;
  effects.random = effects.random || random;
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
