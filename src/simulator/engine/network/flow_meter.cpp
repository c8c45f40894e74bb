#include "simulator/engine/network/flow_meter.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

void FlowMeter::mark_core(std::uint32_t link, const std::string& name) {
  if (links_[link].core != kNoCore) return;
  links_[link].core = static_cast<std::uint32_t>(cores_.size());
  cores_.push_back({.link = link, .use = {name, {}, {}}});
}

void FlowMeter::set_capacity(std::uint32_t link, double capacity, Time now) {
  if (links_[link].flows > 0 && links_[link].capacity != capacity) read(now);
  links_[link].capacity = capacity;
}

void FlowMeter::begin(std::uint32_t key, Flow flow, Time now) {
  if (flow.links.empty()) return;
  advance(now);

  for (const std::uint32_t number : flow.links) {
    Link& link = links_[number];
    link.flows++;
    if (link.core == kNoCore) continue;
    if (link.flows == 1) begin_period(cores_[link.core], now);
    if (link.flows > 1) cores_[link.core].was_shared_in_period = true;
  }

  UsageHistory::Busy& sending = ends_[{flow.from_host, UsageHistory::kSending, flow.links.front()}];
  UsageHistory::Busy& receiving = ends_[{flow.to_host, UsageHistory::kReceiving, flow.links.back()}];
  const bool is_new = flows_.try_emplace(key, MeteredFlow{std::move(flow), &sending, &receiving}).second;
  CONCLAVE_ASSERT(is_new);
}

void FlowMeter::end(std::uint32_t key, double bytes_left, Time now) {
  auto ended = flows_.extract(key);
  if (!ended) return;
  charge(ended.mapped(), bytes_left, now);

  for (const std::uint32_t number : ended.mapped().flow.links) {
    Link& link = links_[number];
    CONCLAVE_ASSERT(link.flows > 0);
    link.flows--;
    if (link.flows == 0 && link.core != kNoCore) begin_period(cores_[link.core], now);
  }
}

void FlowMeter::advance(Time until) {
  for (; slice_ends_ < std::min(until, kFarFuture); slice_ends_ += load_slice_at(slice_ends_)) {
    if (cores_.empty() || flows_.empty()) continue;
    read_flows(slice_ends_);
    for (Core& core : cores_) begin_period(core, slice_ends_);
  }
}

void FlowMeter::read(Time now) {
  advance(now);
  read_flows(now);
}

void FlowMeter::close(Time now) {
  read(now);
  while (!flows_.empty()) end(flows_.begin()->first, flows_.begin()->second.flow.bytes, now);
}

UsageHistory::Busy FlowMeter::host_use(std::uint32_t host, UsageHistory::HostResource direction) const {
  UsageHistory::Busy most;
  const auto end = ends_.upper_bound({host, direction, UINT32_MAX});
  for (auto each = ends_.lower_bound({host, direction, 0}); each != end; ++each)
    if (each->second.total_s > most.total_s) most = each->second;
  return most;
}

std::vector<FlowMeter::CoreUse> FlowMeter::core_uses() const {
  std::vector<CoreUse> uses;
  uses.reserve(cores_.size());
  for (const Core& core : cores_) uses.push_back(core.use);
  return uses;
}

void FlowMeter::read_flows(Time now) {
  if (now <= read_at_) return;
  read_at_ = now;
  for (auto& [key, metered] : flows_) charge(metered, metered.flow.bytes_left(now), now);
}

void FlowMeter::charge(MeteredFlow& metered, double bytes_left, Time now) {
  Flow& flow = metered.flow;
  const double carried = flow.bytes - std::max(bytes_left, 0.0);
  if (carried <= 0) return;
  flow.bytes -= carried;

  const auto add_to = [&](UsageHistory::Busy& busy, const Link& link) {
    busy = {busy.total_s + carried / link.capacity, std::max(busy.last, now)};
  };
  add_to(*metered.sending, links_[flow.links.front()]);
  add_to(*metered.receiving, links_[flow.links.back()]);

  for (const std::uint32_t number : flow.links) {
    const Link& link = links_[number];
    if (link.core == kNoCore) continue;
    CoreUse& use = cores_[link.core].use;
    add_to(use.busy, link);
    use.busy_s.add(slice_ends_ - Duration(1), carried / link.capacity);
  }
}

/// Also records the period that ends, if flows have contended for the link in it.
void FlowMeter::begin_period(Core& core, Time now) {
  // On a link that is idle for most of the time, flows are limited by something else.
  constexpr double kContendedLeast = 0.5;
  if (core.was_shared_in_period && now > core.period_begins) {
    const double utilisation = (core.use.busy.total_s - core.busy_before_period_s) / seconds(now - core.period_begins);
    if (utilisation >= kContendedLeast) contention_[core.use.link].push_back({{core.period_begins, now}, utilisation});
  }

  core.period_begins = now;
  core.busy_before_period_s = core.use.busy.total_s;
  core.was_shared_in_period = links_[core.link].flows > 1;
}

}  // namespace conclave
