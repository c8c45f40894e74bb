#include "protocols/hierarchy/member/oversight.hpp"

namespace conclave {

namespace {

/// A new interval counts as one of so many.
constexpr std::int64_t kMemory = 8;
/// ln 10 in millionths.
constexpr std::int64_t kLn10 = 2'302'585;

}  // namespace

void Oversight::watch(const View& view, AgentId agent, Outbox& out) {
  if (!on() || agent == view.self || watches(agent)) return;
  watches_[agent] = {view.now, rules_.beat};
  out.set_timer(key(agent), first_wait(agent));
}

void Oversight::unwatch(AgentId agent, Outbox& out) {
  if (watches_.erase(agent)) out.cancel_timer(key(agent));
}

std::vector<AgentId> Oversight::watched() const {
  std::vector<AgentId> agents;
  for (const auto& [agent, watch] : watches_) agents.push_back(agent);
  return agents;
}

bool Oversight::heard(const View& view, AgentId agent, Outbox& out) {
  const auto known = watches_.find(agent);
  if (known == watches_.end()) return false;
  Watch& watch = known->second;
  watch.mean += (view.now - watch.last - watch.mean) / kMemory;
  watch.last = view.now;
  out.set_timer(key(agent), first_wait(agent));
  return std::exchange(watch.suspected, false);
}

Duration Oversight::first_wait(AgentId agent) const {
  return rules_.probes ? std::min(patience(agent), rules_.beat + probe_interval()) : patience(agent);
}

bool Oversight::wait_longer(const View& view, AgentId agent, Outbox& out) {
  const Duration left = patience(agent) - (view.now - watches_.at(agent).last);
  if (left <= Duration()) return false;
  out.set_timer(key(agent), std::min(left, probe_interval()));
  return true;
}

void Oversight::suspect(AgentId agent) {
  if (const auto known = watches_.find(agent); known != watches_.end()) known->second.suspected = true;
}

bool Oversight::suspects(AgentId agent) const {
  const auto known = watches_.find(agent);
  return known != watches_.end() && known->second.suspected;
}

Duration Oversight::patience(AgentId agent) const {
  if (rules_.kind == DetectorKind::timeout) return rules_.timeout;
  const Watch& watch = watches_.at(agent);
  const Duration mean = std::max(watch.mean, rules_.beat);
  return mean * static_cast<std::int64_t>(rules_.phi) / 1'000'000 * kLn10;
}

}  // namespace conclave
