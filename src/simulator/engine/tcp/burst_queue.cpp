#include "simulator/engine/tcp/burst_queue.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

namespace {

/// The end of a burst in service is fixed, so the link carries more than it can by all that overtakes that burst.
/// Further sparse bursts therefore wait for its end.
constexpr std::uint64_t kOvertakingBytesMax = 2 * (kSegmentBytes + kSegmentHeaderBytes);

}  // namespace

std::optional<BurstQueue::Grant> BurstQueue::admit(Burst& burst, std::uint8_t priority) {
  if (!fair_ || (free_ <= burst.head && fair_->waiting.empty())) return Grant{std::max(free_, burst.head)};

  // First in, first out makes one flow of each priority.
  const Flow flow = is_fair_ ? flow_of(burst) : Flow{0, priority};
  const bool served = fair_->serving == flow && burst.head < fair_->serving_until;
  const auto has_turn = [](const Fifo<Flow>& turns) { return !turns.empty(); };
  if (is_fair_ && burst.sparse && !served && !fair_->waiting.contains(flow) &&
      std::none_of(fair_->turns.begin() + priority + 1, fair_->turns.end(), has_turn)) {
    const bool has_room = fair_->overtaken_bytes + burst.bytes <= kOvertakingBytesMax;
    return Grant{std::max(has_room ? fair_->sparse_free : free_, burst.head), true};
  }

  Fifo<Burst>& waiting = fair_->waiting[flow];
  if (waiting.empty()) fair_->turns[priority].push(flow);
  waiting.push(std::move(burst));
  return std::nullopt;
}

void BurstQueue::occupy(const Grant& grant, const Burst& burst, Duration takes) {
  free_ = std::min(std::max(free_, grant.start) + takes, kFarFuture);
  if (!fair_) return;

  const Time ends = std::min(grant.start + takes, kFarFuture);
  if (grant.overtakes || burst.segments == 1) fair_->sparse_free = std::max(fair_->sparse_free, ends);
  fair_->overtaken_bytes = grant.overtakes ? fair_->overtaken_bytes + burst.bytes : 0;
  if (grant.overtakes) return;
  fair_->serving = flow_of(burst);
  fair_->serving_until = ends;
}

std::optional<BurstQueue::Grant> BurstQueue::take_turn(Time now, Burst& burst) {
  if (fair_->turn_at != now) return std::nullopt;
  fair_->turn_at = kNever;
  if (free_ > now) return std::nullopt;  // sparse bursts have come between

  Fifo<Flow>& turns =
      *std::find_if(fair_->turns.rbegin(), fair_->turns.rend(), [](const Fifo<Flow>& each) { return !each.empty(); });
  const auto flow = fair_->waiting.find(turns.pop());
  burst = flow->second.pop();
  if (flow->second.empty()) {
    fair_->waiting.erase(flow);
  } else {
    turns.push(flow->first);
  }
  return Grant{std::max(now, burst.head)};
}

std::vector<Burst> BurstQueue::clear(Time now) {
  free_ = now;
  std::vector<Burst> bursts;
  if (!fair_) return bursts;
  for (auto& [flow, waiting] : fair_->waiting)
    while (!waiting.empty()) bursts.push_back(waiting.pop());
  *fair_ = {};
  return bursts;
}

}  // namespace conclave
