#include "protocols/hierarchy/bundles/branch_bundler.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "core/groups/own_layer.hpp"
#include "core/messages/bundled_messages.hpp"
#include "protocols/hierarchy/bundles/bundle_rules.hpp"
#include "protocols/hierarchy/data_messages.hpp"
#include "protocols/hierarchy/member/member_options.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/team/load.hpp"

namespace conclave {

namespace {

/// Loads and losses count too, because a reorganisation makes all managers send them at once.
bool is_bundled_kind(const Record& message) {
  return is_kind_among<HierarchyDelegate, HierarchyResult, HierarchyFinished, HierarchyRecall, HierarchyLoad,
                       HierarchyLoss>(*message.type);
}

}  // namespace

// Receiving.

void BranchBundler::on_input(const View& view, const Input& input, Outbox& out) {
  if (std::holds_alternative<Restarted>(input)) restart();

  const auto* message = std::get_if<Message>(&input);
  if (message && view.peers.contains(message->from)) {
    receive(view, *message, out);
  } else {
    forward(view, input, out);
  }
  end_step(view, out);
}

/// The held entries are lost like messages in flight, and heartbeats repair that.
void BranchBundler::restart() {
  upward_ = {};
  is_timer_set_ = false;
  merged_.clear();
  profiles_.restart();
}

void BranchBundler::receive(const View& view, const Message& message, Outbox& out) {
  if (const auto* bundle = message.body->as<HierarchyBundle>()) {
    for (const RecordPtr& entry : bundle->entries)
      if (entry) take_entry(view, message.from, entry, out);
    return;
  }

  const auto* envelope = message.body->as<HierarchyRelayed>();
  if (envelope && envelope->body && envelope->body->as<HierarchyProfile>())
    return profiles_.collect(view, message.from, message.body, depth(), out);
  take_entry(view, message.from, message.body, out);
}

void BranchBundler::take_entry(const View& view, AgentId from, const RecordPtr& entry, Outbox& out) {
  if (entry->as<HierarchyRelayed>()) return take_relayed(view, from, entry, out);

  if (from == neighbours_.manager && neighbours_.gap > Duration()) {
    if (const auto* order = entry->as<HierarchyDelegate>()) open_tasks_.insert(order->name);
    if (const auto* recall = entry->as<HierarchyRecall>())
      for (const TaskName name : recall->names) open_tasks_.erase(name);
  }

  is_called_ = entry->as<HierarchyRollCall>() != nullptr;
  forward(view, Message{from, entry}, out);
  is_called_ = false;
}

void BranchBundler::take_relayed(const View& view, AgentId from, const RecordPtr& entry, Outbox& out) {
  const HierarchyRelayed& envelope = *entry->as<HierarchyRelayed>();
  if (!envelope.body) return;
  if (envelope.body->as<HierarchyProfile>()) {
    if (profiles_.accepts(view, envelope)) forward(view, Message{envelope.author, envelope.body}, out);
    return;
  }

  if (!envelope.body->as<HierarchyLocate>() || !std::ranges::binary_search(neighbours_.subordinates, from)) return;
  if (neighbours_.manager != kNobody) return upward_.add(entry);
  if (view.peers.contains(envelope.author) && view.crypto.verify(envelope, envelope.author))
    forward(view, Message{envelope.author, envelope.body}, out);
}

void BranchBundler::on_timer(const View& view, TimerKey key, Outbox& out) {
  switch (key.name) {
    case MemberTimer::kBundleGap:
      is_timer_set_ = false;
      send_held(view, neighbours_.manager, out);
      break;
    case MemberTimer::kCollection:
      for (const RecordPtr& envelope : profiles_.end_collection(out)) take_relayed(view, view.self, envelope, out);
      break;
    case MemberTimer::kProfileTurn: profiles_.on_turn(out); break;
    default: break;
  }
  end_step(view, out);
}

void BranchBundler::on_work(const View& view, const WorkFinished& work, Outbox& out) {
  for (const WorkKey key : merged_.finish(work.key.id)) forward(view, WorkFinished{key, work.completed}, out);
  end_step(view, out);
}

// Sending.

void BranchBundler::on_effect(const View& view, const Effect& wanted, Outbox& out) {
  if (const auto* send = std::get_if<Send>(&wanted)) return on_send(view, *send, out);

  if (const auto* neighbours = emitted_as<BranchNeighbours>(wanted)) {
    send_held(view, neighbours_.manager, out);
    neighbours_ = *neighbours;
    if (neighbours_.gap == Duration()) open_tasks_.clear();
    return profiles_.note_placed();
  }

  const auto* transfer = std::get_if<Transfer>(&wanted);
  if (!transfer || !is_bundled_kind(*transfer->body)) return out.put(wanted);
  if (transfer->to == neighbours_.manager) note_report(*transfer->body);
  HeldEntries* held = is_mergeable(transfer->bytes, link_, handling_) ? held_for(transfer->to) : nullptr;
  if (!held) return out.put(wanted);
  held->add(*transfer);
}

void BranchBundler::on_send(const View& view, const Send& send, Outbox& out) {
  if (send.body->as<HierarchyProfile>() && profiles_.relays_for(view.self))
    return profiles_.declare(view, send.body, is_called_, depth(), out);

  if (send.to.is_one()) {
    const AgentId to = send.to.only();
    if (to == neighbours_.manager) note_report(*send.body);
    if (HeldEntries* held = is_bundled_kind(*send.body) ? held_for(to) : nullptr) return held->add(send.body);
    if (send.body->as<HierarchyLocate>() && neighbours_.manager != kNobody && to != neighbours_.manager)
      return upward_.add(view.crypto.sign(HierarchyRelayed{.author = view.self, .sent = view.now, .body = send.body}));
  }

  send.to.each(view.self, [&](AgentId to, std::uint32_t) { send_held(view, to, out); });
  out.put(send);
}

HeldEntries* BranchBundler::held_for(AgentId to) {
  if (to == neighbours_.manager) return &upward_;
  return std::ranges::binary_search(neighbours_.managers, to) ? &downward_[to] : nullptr;
}

/// Follows the open tasks in the messages for the manager. A heartbeat reveals those that have left without a result.
void BranchBundler::note_report(const Record& message) {
  if (const auto* result = message.as<HierarchyResult>(); result && open_tasks_.erase(result->name) > 0)
    has_closed_task_ = true;
  if (const auto* beat = message.as<HierarchyBeat>())
    std::erase_if(open_tasks_, [&](TaskName name) { return !std::ranges::binary_search(beat->held, name); });
}

void BranchBundler::send_held(const View& view, AgentId to, Outbox& out) {
  if (auto held = downward_.extract(to)) held.mapped().send(to, depth(), merged_, out);
  if (to != neighbours_.manager || upward_.empty()) return;

  if (std::exchange(is_timer_set_, false)) out.cancel_timer(timer(MemberTimer::kBundleGap));
  gap_ends_ = view.now + neighbours_.gap;
  upward_.send(to, depth(), merged_, out);
}

void BranchBundler::end_step(const View& view, Outbox& out) {
  while (!downward_.empty()) send_held(view, downward_.begin()->first, out);

  // Only the step that closes the last task is exempt from the gap. Otherwise a manager without open tasks would pass
  // on each of the results that its workers repeat for a new root.
  const bool is_drained = std::exchange(has_closed_task_, false) && open_tasks_.empty();
  if (upward_.empty()) return;
  const Duration wait = std::min(gap_ends_ - view.now, neighbours_.gap);
  if (is_drained || wait <= Duration()) return send_held(view, neighbours_.manager, out);
  if (!std::exchange(is_timer_set_, true)) out.set_timer(timer(MemberTimer::kBundleGap), wait);
}

namespace {

MakeOwnLayer plan_branch_bundler(const Value& options, const Deployment& deployment) {
  const MemberOptions plain;
  const AgentRange members = deployment.group.agents;
  const Duration handling = deployment.estimate.of(members).handling;
  if (!bundles_messages(option_in<StructureKind>(&options, "structure").value_or(plain.structure),
                        option_in<Duration>(&options, "overload").value_or(plain.overload), handling))
    return {};

  const PathEstimate path = deployment.estimate.between(members, members);
  const Duration heartbeat = option_in<Duration>(&options, "heartbeat").value_or(plain.heartbeat);
  const std::uint32_t electors = option_in<std::uint32_t>(&options, "electors").value_or(plain.electors);
  const ProfileRelay::Rules rules{.members = members,
                                  .electors = std::min(electors, members.count),
                                  .block = profile_block(members.count, handling, heartbeat),
                                  .handling = handling,
                                  .latency = path.worst};
  return [rules, link = path.bandwidth](const Deployment&) { return std::make_unique<BranchBundler>(rules, link); };
}

const bool registered =
    declare_bundle(kRecordType<HierarchyBundle>) && declare_own_layer("hierarchy_member", plan_branch_bundler);

}  // namespace
}  // namespace conclave
