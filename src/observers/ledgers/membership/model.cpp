#include "observers/ledgers/membership/model.hpp"

#include <algorithm>

#include "core/component.hpp"

namespace conclave {

MembershipModel::MembershipModel(const RunFacts& facts)
    : roster_(facts.roster), timeline_(facts), members_(facts.roster.size()) {
  for (const Group& group : roster_.groups()) {
    const std::optional<SwimOptions> options = swim_options_of(facts.estimate, group);
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
    if (!options && !(protocol && protocol->family == "membership")) continue;
    for (const AgentId id : group.agents) members_[index(id)].cluster = static_cast<std::uint32_t>(clusters_.size());
    clusters_.push_back({group.agents, options.value_or(SwimOptions{})});
  }
}

void MembershipModel::apply(const Event& event) {
  advance(event.time);
  if (!is_member(event.agent)) return;
  if (!timeline_.observe(event)) {
    if (event.kind == EventKind::emitted && models_member(event.agent)) apply_report(event);
    return;
  }

  const auto downtimes = timeline_.downtimes(event.agent);
  if (!downtimes.empty() && downtimes.back().cause == Downtime::Cause::pause &&
      downtimes.back().window.from == event.time)
    pause_ends_.emplace(downtimes.back().window.until, event.agent);
  update_liveness(event.agent, event.time, &event);
}

void MembershipModel::advance(Time now) {
  while (!pause_ends_.empty() && pause_ends_.begin()->first <= now) {
    const auto pause = pause_ends_.extract(pause_ends_.begin());
    update_liveness(pause.mapped(), pause.key(), nullptr);
  }
}

void MembershipModel::apply_report(const Event& event) {
  const AgentRange group = cluster_of(event.agent).agents;
  const auto counts = [&](AgentId member) {
    return group.contains(member) && member != event.agent && models_member(member);
  };

  const Record& record = *event.record;
  if (const auto* suspected = record.as<MemberSuspected>(); suspected && counts(suspected->member)) {
    note_accusation(suspected->member, suspected->incarnation, event.time);
    on_suspected(event, *suspected);
  } else if (const auto* dead = record.as<MemberDead>(); dead && counts(dead->member)) {
    if (lists_dead(event.agent, dead->member)) return;
    note_accusation(dead->member, dead->incarnation, event.time);
    on_dead(event, *dead);
    list(event.agent, dead->member);
  } else if (const auto* alive = record.as<MemberAlive>(); alive && counts(alive->member)) {
    on_alive(event, *alive);
    unlist(event.agent, alive->member, event.time);
  } else if (record.as<MembershipStarted>() && dead_in_list(event.agent) > 0) {
    for (const AgentId member : listed_dead())
      if (group.contains(member)) unlist(event.agent, member, event.time);
  }
}

void MembershipModel::update_liveness(AgentId id, Time now, const Event* event) {
  Member& member = members_[index(id)];
  Cluster& cluster = clusters_[member.cluster];
  const bool down = timeline_.down(id, now);
  if (down == member.down) return;

  if (!down) {
    on_up(id, now, event);
    member.up_since = now;
    note_return(id, now);
    cluster.down--;
  } else {
    member.down_since = event ? std::max(timeline_.downtimes(id).back().began, member.up_since) : now;
    if (event) on_down(*event, member.down_since);
    cluster.most_down = std::max(cluster.most_down, ++cluster.down);
  }
  member.down = down;
}

// After a restart, a probe that began before it may still fail. After a pause the member answers all probes, so only
// those fail whose answers the pause has made late.
void MembershipModel::note_return(AgentId id, Time now) {
  Member& member = members_[index(id)];
  const SwimOptions& options = cluster_of(id).options;
  const Duration length = now - member.down_since;
  const bool restarted = timeline_.lost_inputs(id, {member.down_since - Duration(1), now});
  if (restarted || length >= options.probe_interval) member.recovered_at = now;

  const Duration grace = restarted ? repeated(options.probe_interval, options.health_max_multiplier + 1)
                                   : std::min(length, options.probe_timeout);
  member.excused_until = std::max(member.excused_until, now + grace);
}

void MembershipModel::note_accusation(AgentId member, std::uint32_t incarnation, Time now) {
  const bool excused =
      is_down(member) || (up_since(member) > kStartOfRun && now <= members_[index(member)].excused_until);
  accusations_[member].try_emplace(incarnation, excused ? kNever : now);
}

bool MembershipModel::falsely_accused(AgentId member, std::uint32_t incarnation) const {
  const Time accused = accusations_.at(member).at(incarnation);
  if (accused == kNever || is_down(member) || recovered_at(member) > accused) return false;
  return time_paused(member, {accused, up_since(member)}) < cluster_of(member).options.probe_interval;
}

bool MembershipModel::lists_dead(AgentId observer, AgentId member) const {
  const auto found = listings_.find(member);
  return found != listings_.end() && found->second.by_observer[cluster_of(member).agents.rank(observer)];
}

std::vector<AgentId> MembershipModel::listed_dead() const {
  std::vector<AgentId> members;
  members.reserve(listings_.size());
  for (const auto& [member, listings] : listings_) members.push_back(member);
  return members;
}

void MembershipModel::list(AgentId observer, AgentId member) {
  const AgentRange group = cluster_of(member).agents;
  Listings& listings = listings_[member];
  listings.by_observer.resize(group.count);
  listings.by_observer[group.rank(observer)] = true;
  listings.count++;
  members_[index(observer)].dead_in_list++;
}

void MembershipModel::unlist(AgentId observer, AgentId member, Time now) {
  if (!lists_dead(observer, member)) return;
  on_unlisted(observer, member, now);
  const auto found = listings_.find(member);
  found->second.by_observer[cluster_of(member).agents.rank(observer)] = false;
  if (--found->second.count == 0) listings_.erase(found);
  members_[index(observer)].dead_in_list--;
}

}  // namespace conclave
