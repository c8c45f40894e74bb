#include "words/maelstrom/harness.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace conclave {

namespace {

using HarnessList = std::vector<std::pair<const Roster*, std::weak_ptr<Harness>>>;

HarnessList& harnesses() {
  thread_local HarnessList all;
  return all;
}

}  // namespace

std::shared_ptr<Harness> Harness::find(const Roster& roster) {
  for (const auto& [owner, harness] : harnesses())
    if (owner == &roster) return harness.lock();
  return nullptr;
}

std::shared_ptr<Harness> Harness::join(const Roster& roster, Time now) {
  std::shared_ptr<Harness> harness = find(roster);
  if (harness && !(harness->started_ && now == kStartOfRun)) return harness;

  std::erase_if(harnesses(), [&](const auto& entry) { return entry.first == &roster || entry.second.expired(); });
  harness = std::make_shared<Harness>();
  harnesses().emplace_back(&roster, harness);
  return harness;
}

bool Harness::is_held(Time now) {
  while (!holds_.empty() && holds_.begin()->second <= now) holds_.erase(holds_.begin());
  return !holds_.empty();
}

void Harness::add_clients(AgentRange clients, AgentRange nodes) {
  if (!tested_.emplace(clients.first, nodes).second) return;
  for (const AgentId client : clients) unfinished_.insert(client);
}

void Harness::finish(AgentId client) {
  unfinished_.erase(client);
}

bool Harness::is_finished_with(AgentId node) const {
  return unfinished_.empty() &&
         std::any_of(tested_.begin(), tested_.end(), [node](const auto& group) { return group.second.contains(node); });
}

}  // namespace conclave
