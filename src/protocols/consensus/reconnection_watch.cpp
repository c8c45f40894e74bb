#include "protocols/consensus/reconnection_watch.hpp"

#include <algorithm>
#include <bit>

#include "core/roster.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

namespace {

/// If a random third of the group is behind, this leaves one of them uninformed in fewer than 1 of 1,000 cases.
std::uint32_t reconnection_sample(std::uint32_t replicas) {
  return 3 + static_cast<std::uint32_t>(std::bit_width(replicas));
}

}  // namespace

void ReconnectionWatch::on_reconnected(std::uint64_t height, Outbox& out) {
  height_ = height;
  out.set_timer(timer_, kRest);
}

bool ReconnectionWatch::on_timer(std::uint64_t height, bool is_idle, Outbox& out) {
  if (is_idle && height == height_) return true;

  height_ = height;
  out.set_timer(timer_, kRest);
  return false;
}

bool ReconnectionWatch::asks_all(const View& view) {
  const Group& group = view.roster.group_of(view.self);
  return reconnection_sample(view.peers.count) + 1 >= view.peers.count || group.stake || group.plan;
}

void ReconnectionWatch::ask(const View& view, const RecordPtr& question, std::vector<AgentId> leaders, Outbox& out) {
  awaits_answer_ = true;
  if (asks_all(view)) return out.broadcast(view.peers, question);

  const std::uint32_t replicas = view.peers.count;
  const PeerRotation others(replicas - 1);
  std::vector<AgentId> asked = std::move(leaders);
  for (std::uint32_t i = 0; i < reconnection_sample(replicas); i++)
    asked.push_back(view.peers[(view.peers.rank(view.self) + 1 + others.at(peers_asked_++)) % replicas]);

  std::erase(asked, view.self);
  std::ranges::sort(asked);
  asked.erase(std::unique(asked.begin(), asked.end()), asked.end());
  out.multicast(std::move(asked), question);
}

}  // namespace conclave
