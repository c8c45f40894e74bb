#include "simulator/run/advice/stall_traffic.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <string>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/link_rule.hpp"
#include "core/text/join_text.hpp"
#include "simulator/engine/network/link_faults.hpp"
#include "simulator/engine/state/topology.hpp"

namespace conclave {

namespace {

/// The plain default timeouts explain a shorter stall.
constexpr Duration kNotedStallMin = std::chrono::seconds(3);
constexpr Duration kLinkSpanLength = std::chrono::milliseconds(250);
/// Messages are sampled if the slowest link carries more of them in a second, so a full span has 1,000 samples or more.
constexpr std::uint64_t kSampledPerSecond = 64'000;

/// `otherwise` stands for a host without an access link.
Bandwidth bandwidth_of_link(SerialisationRate rate, Bandwidth otherwise) {
  if (rate == SerialisationRate::instant()) return otherwise;
  return {static_cast<std::uint64_t>(std::llround(8 * rate.bytes_per_second()))};
}

}  // namespace

TimeWindow longest_stall(const WorkLedger& ledger) {
  std::vector<Time> ends;
  for (const WorkLedger::Entry& entry : ledger.entries())
    if (entry.account->kind().role != WorkRole::auxiliary)
      entry.account->each(ledger.end(),
                          [&](const WorkUnit& unit) { ends.push_back(std::min(unit.ended, ledger.end())); });
  std::ranges::sort(ends);

  TimeWindow longest{kStartOfRun, kStartOfRun};
  auto end = ends.begin();
  for (const TimeWindow& open : ledger.open_periods())
    for (Time from = open.from; end != ends.end() && *end <= open.until; from = *end++)
      if (*end - from > longest.until - longest.from) longest = {from, *end};
  return longest;
}

StallTraffic::StallTraffic(const Scenario& scenario, const RunFacts& facts)
    : roster_(facts.roster), estimate_(facts.estimate) {
  if (scenario.faults.empty() && scenario.link_faults.empty() && scenario.outages.empty()) return;
  for (const Group& group : roster_.groups()) {
    const AgentsEstimate agents = estimate_.of(group.agents);
    const Bandwidth download = agents.download.bits_per_second > 0 ? agents.download : agents.bandwidth;
    for (const Bandwidth link : {agents.bandwidth, download})
      small_bytes_ = std::min(small_bytes_, link.bits_per_second / 8 / kSampledPerSecond);
    for (std::uint32_t rank = 0; rank < group.agents.count; rank++)
      links_.insert(links_.end(), {Span{agents.bandwidth}, Span{download}});
  }

  for (const LinkFault& fault : scenario.link_faults) {
    if (!find_component(LinkKind::kName, fault.rule.name)->built_in) continue;  // A user's rule is made only once.
    if (const auto limit = fault.rule.make({scenario.roster, Stream(0, "check")})->bandwidth())
      small_bytes_ = std::min(small_bytes_, limit->bits_per_second / 8 / kSampledPerSecond);
  }
  multicasts_ = std::make_unique<MulticastLog>(small_bytes_);
}

void StallTraffic::set_links(const Topology& topology, const LinkFaults& faults) {
  link_faults_ = &faults;
  if (links_.empty()) return;

  // A group's estimate is that of its slowest member, and includes permanent limits.
  for (std::size_t i = 0; i < topology.destinations.size(); i++) {
    const Destination& each = topology.destinations[i];
    Span &uplink = links_[2 * i], &downlink = links_[2 * i + 1];
    uplink.bandwidth = bandwidth_of_link(topology.routes.access[each.host].up, uplink.bandwidth);
    downlink.bandwidth = bandwidth_of_link(each.down, downlink.bandwidth);
  }

  const auto is_like_previous = [&](AgentId id) {
    const AgentId previous = agent(index(id) - 1);
    return topology.destinations[index(id)].down == topology.destinations[index(previous)].down &&
           faults.cuts_downlinks_alike(id, previous);
  };
  first_of_kind_.clear();
  for (const Group& group : roster_.groups())
    for (const AgentId id : group.agents)
      if (id == group.agents.first || !is_like_previous(id)) first_of_kind_.push_back(id);
}

void StallTraffic::observe(const Event& event) {
  const std::uint64_t receivers = std::uint64_t{1} + event.copy;
  const std::uint64_t weight = send_weight(event.agent, event.message, receivers * event.amount, small_bytes_);
  if (weight == 0 || event.peer == event.agent) return;

  const std::size_t uplink = std::size_t{2} * index(event.agent), downlink = std::size_t{2} * index(event.peer) + 1;
  const Time leaves = transmit(uplink, event.time, event, weight * receivers);
  if (event.peer == kNobody) return receive_multicast(event, leaves);
  if (downlink < links_.size()) transmit(downlink, leaves, event, weight);
}

void StallTraffic::receive_multicast(const Event& sent, Time leaves) {
  const std::uint64_t weight = multicasts_->weight(sent.agent, sent.message, sent.amount);
  const std::optional<Recipients> to = weight > 0 ? multicasts_->take(sent.agent, sent.message) : std::nullopt;
  if (!to) return;

  const auto receive = [&](AgentId id) {
    const std::size_t downlink = std::size_t{2} * index(id) + 1;
    if (id != sent.agent && downlink < links_.size()) transmit(downlink, leaves, sent, weight);
  };
  if (to->as_list()) {
    for (const AgentId id : *to->as_list()) receive(id);
    return;
  }

  // Visiting every receiver would take longer than the engine needs for the broadcast. The sender gets no copy, so the
  // agent after it stands for its kind.
  const AgentRange range = to->as_range();
  auto next_kind = std::ranges::upper_bound(first_of_kind_, range.first);
  for (AgentId first = range.first; range.contains(first);) {
    const AgentId end = next_kind == first_of_kind_.end() ? kNobody : *next_kind++;
    const AgentId second = agent(index(first) + 1);
    receive(first == sent.agent && second != end && range.contains(second) ? second : first);
    first = end;
  }
}

Duration StallTraffic::crossing(std::size_t link, std::uint64_t bytes, Time begins) const {
  const AgentId owner = agent(static_cast<std::uint32_t>(link / 2));
  const Bandwidth bandwidth = links_[link].bandwidth;
  if (!link_faults_ || !link_faults_->cuts(owner)) return AgentsEstimate{.bandwidth = bandwidth}.transmission(bytes);

  const auto bits_per_second = static_cast<double>(bandwidth.bits_per_second);
  const SerialisationRate nominal =
      bits_per_second > 0 ? SerialisationRate(std::max(bits_per_second, kBandwidthMin)) : SerialisationRate::instant();
  const AccessDirection direction = link % 2 == 0 ? AccessDirection::up : AccessDirection::down;
  return link_faults_->rate_of(owner, direction, nominal).crossing(bytes, begins);
}

Time StallTraffic::transmit(std::size_t link, Time ready, const Event& sent, std::uint64_t copies) {
  Span& span = links_[link];
  const Time begin = std::max(ready, span.window.until);
  if (begin - span.window.from >= kLinkSpanLength) {
    close(link);
    span.window.from = begin;
  }

  const RecordType* kind = sent.record->innermost().type;
  const Duration busy = crossing(link, copies * sent.amount, begin);
  span.window.until = std::min(begin + busy, Time(kLongestDuration));
  span.busy += busy;

  const auto share = std::ranges::find(span.shares, kind, &Share::kind);
  if (share == span.shares.end()) {
    span.shares.push_back({kind, sent.agent, busy});
  } else {
    share->busy += busy;
  }
  return begin;
}

void StallTraffic::close(std::size_t link) {
  Span& span = links_[link];
  if (std::exchange(span.busy, {}) > kLinkSpanLength / 2)
    for (const Share& share : span.shares)
      if (share.busy > kLinkSpanLength / 2) filled_.push_back({link, span.window, share});
  span.shares.clear();
}

std::optional<Advisory> StallTraffic::note(const WorkLedger& ledger, const RunResult& result) {
  for (std::size_t link = 0; link < links_.size(); link++) close(link);
  if (filled_.empty()) return std::nullopt;
  const TimeWindow stall = longest_stall(ledger);
  if (stall.until - stall.from < kNotedStallMin) return std::nullopt;

  std::map<std::pair<std::size_t, std::string_view>, Share> totals;
  std::map<std::pair<std::size_t, std::string_view>, Duration> at_other_times;
  for (const auto& [link, window, share] : filled_) {
    // A message that is still queued at the end of the run has not used the link beyond it.
    const Time until = std::min(window.until, ledger.end());
    const Duration busy = share.busy - (window.until - std::max(until, window.from));
    if (busy <= Duration::zero()) continue;

    const Duration outside =
        std::max(stall.from - window.from, Duration::zero()) + std::max(until - stall.until, Duration::zero());
    at_other_times[{link, share.kind->name}] += std::min(outside, busy);
    if (outside >= busy || share.busy < (window.until - window.from) / 10 * 9) continue;
    Share& total = totals.try_emplace({link, share.kind->name}, Share{share.kind, share.sender, {}}).first->second;
    total.busy += busy - outside;
  }

  // Traffic that takes half as much of the link at other times is the ordinary load.
  Duration other_time = stall.from - stall.until;
  for (const TimeWindow& open : ledger.open_periods()) other_time += std::min(open.until, ledger.end()) - open.from;
  std::erase_if(totals, [&](const auto& total) {
    const double length = seconds(stall.until - stall.from);
    return 2 * seconds(at_other_times[total.first]) / std::max(seconds(other_time), length) >
           seconds(total.second.busy) / length;
  });

  // The times are estimates, so the measured use of some link must confirm them.
  const Duration half = (stall.until - stall.from) / 2;
  std::erase_if(totals, [&](const auto& total) {
    return total.second.busy <= half || std::ranges::none_of(result.metrics.hosts, [&](const HostUse& host) {
             return (total.first.first % 2 == 0 ? host.sending : host.receiving) *
                        seconds(result.metrics.period.until - result.metrics.period.from) >
                    seconds(half);
           });
  });
  if (totals.empty()) return std::nullopt;

  const auto most = std::ranges::max_element(totals, {}, [](const auto& total) { return total.second.busy; });
  return describe(stall, most->first.first, most->second);
}

Advisory StallTraffic::describe(TimeWindow stall, std::size_t link, const Share& share) const {
  const Group& group = roster_.group_of(share.sender);
  std::vector<std::string> paths, settings;
  for (const auto& [message, option, value] : traits_of(ProtocolKind::kName, group.protocol).size_options) {
    const auto current = option_in<std::string>(estimate_.options(group.name, group.protocol), option);
    if (message != share.kind->name || current == value) continue;
    paths.push_back(fmt::format("agents.{}.{}.{}", group.name, group.protocol, option));
    settings.push_back(value.empty() ? fmt::format("a lower `{}`", option) : fmt::format("`{}: {}`", option, value));
  }

  const std::string owner = roster_.name(agent(static_cast<std::uint32_t>(link / 2)));
  const std::string_view direction = link % 2 == 0 ? "uplink" : "downlink";
  const Duration length = stall.until - stall.from;
  std::string sentence = fmt::format(
      "no work ended for {} from {} on, and `{}` messages filled the {} of {} for about {:.0f}% of that time",
      rounded(length), rounded(stall.from - kStartOfRun), share.kind->name, direction, owner,
      100 * seconds(share.busy) / seconds(length));
  if (!settings.empty())
    sentence += fmt::format("; `{}` sends less with {}", group.protocol, join_text(settings, " and "));
  return {"stall_on_full_link",
          std::move(sentence),
          {{"message", share.kind->name},
           {"direction", direction},
           {"agents", std::vector<std::string>{owner}},
           {"from_ns", stall.from},
           {"stall_ns", length},
           {"busy_ns", share.busy},
           {"options", paths}}};
}

}  // namespace conclave
