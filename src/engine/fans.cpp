#include "engine/fans.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <span>

namespace conclave {

/// More bands take more rays; in wider ones more copies are written down ahead of their time.
void Fans::form_bands() {
  constexpr std::int64_t kBandsOfZone = 32;
  const auto& destinations = state_.simulation.destinations;
  Duration width = state_.lookahead;
  for (const AgentId id : agents_) width = std::max(width, destinations[index(id)].down_latency / kBandsOfZone);
  std::map<std::pair<std::uint32_t, std::int64_t>, std::uint32_t> known;
  for (const AgentId id : agents_) {
    const Destination& to = destinations[index(id)];
    const auto [place, is_new] = known.try_emplace({to.zone, to.down_latency / width}, bands_.size());
    if (is_new) bands_.push_back({to.zone, to.down_latency, to.down, {}});
    Band& band = bands_[place->second];
    band.down_latency = std::min(band.down_latency, to.down_latency);
    band.down = faster(band.down, to.down);
    band.receivers.push_back(id);
  }
}

void Fans::add(const Fan& fan, std::int64_t window) {
  const AgentRange to = state_.broadcasts[fan.slot].to;
  const std::uint32_t first = std::max(index(to.first), index(agents_.first));
  const std::uint32_t end = std::min(index(to.first) + to.count, index(agents_.first) + agents_.count);
  if (first >= end) return;
  if (bands_.empty()) form_bands();
  recent_.resize(kRecent);
  for (std::uint32_t band = 0; band < bands_.size(); band++) aim(fan, band, window);
}

void Fans::aim(const Fan& fan, std::uint32_t band, std::int64_t window) {
  const AgentRange to = state_.broadcasts[fan.slot].to;
  const std::vector<AgentId>& receivers = bands_[band].receivers;
  const auto first = std::lower_bound(receivers.begin(), receivers.end(), to.first);
  if (first == receivers.end() || !to.contains(*first)) return;
  const Time due = soonest(fan, bands_[band]) + state_.mates.turns_before(*first, to, fan.host) * fan.turn;
  page(std::max(window, state_.window_of(due)), *first)
      .rays.push_back({fan, band, static_cast<std::uint32_t>(first - receivers.begin())});
}

/// No receiver of the band would have the first copy before this time.
Time Fans::soonest(const Fan& fan, const Band& band) const {
  const RouteTable& routes = state_.simulation.routes;
  const RouteTable::Core& core = routes.between_zones(routes.zone[fan.host], band.zone);
  const Duration slowest = std::max(fan.turn, slower(core.rate, band.down).of(state_.broadcasts[fan.slot].bytes));
  return fan.head + core.latency + band.down_latency + slowest;
}

Fans::Pages::pointer& Fans::recent(Place place) {
  constexpr std::size_t kApart = 1265;  // the golden section of kRecent: the near windows of all parts seldom meet
  return recent_[(static_cast<std::size_t>(place.first) + place.second * kApart) % kRecent];
}

Fans::Page& Fans::page(std::int64_t window, AgentId to) {
  const Place place{window, agents_.rank(to) / kPart};
  Pages::pointer& found = recent(place);
  if (!found || found->first != place) found = &*pages_.try_emplace(place).first;
  return found->second;
}

/// For a copy that would be there at this time but for link rules. Requires a receiver of the open page.
[[gnu::always_inline]] inline void Fans::arrive(std::uint32_t slot, AgentId to, Time at) {
  const Simulation& simulation = state_.simulation;
  std::uint32_t fate_and_slot = slot;
  if (simulation.link_faults.any()) {
    const Broadcast& broadcast = state_.broadcasts[slot];
    const Fate fate = simulation.link_faults.judge(*broadcast.body, broadcast.id.envelope(to));
    if (fate.lost) fate_and_slot |= (1 + static_cast<std::uint32_t>(*fate.lost)) << kSlotBits;
    at += fate.delay;
    if (at <= simulation.stop_at) late_until_[slot] = std::max(late_until_[slot], at);
  }
  if (at > simulation.stop_at) return;
  const Duration offset = at - begins_;
  if (offset < state_.lookahead) {
    copies_.emplace_back() = {to, static_cast<std::uint32_t>(offset.count()), fate_and_slot};
  } else {
    page(window_ + offset / state_.lookahead, to)
        .copies.push_back({to, static_cast<std::uint32_t>((offset % state_.lookahead).count()), fate_and_slot});
  }
}

/// Goes from receiver to receiver until the next one belongs on another page.
void Fans::follow(Ray ray, std::uint32_t part) {
  const Simulation& simulation = state_.simulation;
  const Fan& fan = ray.fan;
  const Band& band = bands_[ray.band];
  const Broadcast& broadcast = state_.broadcasts[fan.slot];
  const RouteTable::Core core = simulation.routes.between_zones(simulation.routes.zone[fan.host], band.zone);
  const Time first_due = soonest(fan, band), ends = begins_ + state_.lookahead;
  const std::span<const AgentId> mates = state_.mates.among(broadcast.to, fan.host);
  auto mate = std::lower_bound(mates.begin(), mates.end(), band.receivers[ray.next]);
  for (; ray.next < band.receivers.size() && broadcast.to.contains(band.receivers[ray.next]); ray.next++) {
    const AgentId id = band.receivers[ray.next];
    const Destination& to = simulation.destinations[index(id)];
    if (to.host == fan.host) continue;
    while (mate != mates.end() && *mate < id) ++mate;
    const Duration waited = (broadcast.to.rank(id) - (mate - mates.begin())) * fan.turn;
    if (first_due + waited >= ends || agents_.rank(id) / kPart != part)
      return page(std::max(window_, state_.window_of(first_due + waited)), id).rays.push_back(ray);
    const Duration slowest = std::max(fan.turn, slower(core.rate, to.down).of(broadcast.bytes));
    arrive(fan.slot, id, fan.head + waited + core.latency + to.down_latency + slowest);
  }
}

void Fans::open(std::int64_t window) {
  window_ = window;
  begins_ = Time(state_.lookahead * window);
  turn_pages();
}

/// Until one has a copy for this window, or the window has no more.
void Fans::turn_pages() {
  copies_.clear();
  while (copies_.empty() && first() == window_) {
    const auto open = pages_.extract(pages_.begin());
    recent(open.key()) = nullptr;
    if (state_.simulation.link_faults.any()) late_until_.resize(state_.broadcasts.made());
    copies_ = open.mapped().copies;
    for (const Ray& ray : open.mapped().rays) follow(ray, open.key().second);
  }
  taken_ = 0;
  order_copies();
}

void Fans::order_copies() {
  constexpr std::size_t kComparedMost = 12;  // so few are sorted faster by comparing
  if (copies_.size() <= kComparedMost)
    return std::sort(copies_.begin(), copies_.end(), [](const Copy& a, const Copy& b) { return a.to < b.to; });
  std::array<std::uint32_t, kPart + 1> first{};
  for (const Copy& copy : copies_) first[agents_.rank(copy.to) % kPart + 1]++;
  std::partial_sum(first.begin(), first.end(), first.begin());
  scratch_.resize(copies_.size());
  for (const Copy& copy : copies_) scratch_[first[agents_.rank(copy.to) % kPart]++] = copy;
  copies_.swap(scratch_);
}

void Fans::collect(std::vector<std::uint64_t>& keys) {
  for (const AgentId to = next(); next() == to; taken_++)
    keys.push_back(std::uint64_t{copies_[taken_].offset} << 32 | copies_[taken_].fate_and_slot);
  if (taken_ == copies_.size()) turn_pages();
}

}  // namespace conclave
