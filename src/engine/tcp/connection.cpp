#include "engine/tcp/connection.hpp"

#include <algorithm>
#include <bit>
#include <cassert>
#include <utility>

#include "core/estimate.hpp"

namespace conclave {

namespace {

/// A burst is at most half of the window, so that two are in flight, unless it is this small.
constexpr std::uint32_t kWholeBurstSegments = 10;
/// Connections take turns on a fair link in bursts of at most this size.
constexpr std::uint32_t kFairBurstSegmentsMax = 16;
constexpr std::uint32_t kDuplicateThreshold = 3;
/// Linux adds this to the timeout of a tail loss probe.
constexpr Duration kProbeMargin = std::chrono::milliseconds(2);

std::uint64_t whole_microseconds(Duration duration) {
  return static_cast<std::uint64_t>(std::chrono::round<std::chrono::microseconds>(duration).count());
}

}  // namespace

Duration TcpConnection::timeout() const {
  return smoothed_ + std::max(kRetransmissionMarginMin, 4 * variation_);
}

Duration TcpConnection::stalled(Time now) const {
  if (!repair_) return {};
  return repair_->stalled +
         (repair_->backoff > 0 ? std::max(now - repair_->stall_began, Duration::zero()) : Duration());
}

Duration TcpConnection::window_wait(Time now) const {
  if (unsent_bytes() == 0) return {};
  const std::uint64_t segments = segments_for(unsent_bytes()), window = window_.segments();
  const std::uint64_t windows = (segments - 1) / window + 1;
  // In slow start, k round trips carry 2^(k+1) - 2 windows.
  const auto doublings = static_cast<std::uint64_t>(std::bit_width(windows + 1)) - 1;
  const Duration rounds = repeated(smoothed_, window_.in_slow_start() ? doublings : windows);
  if (repair_ && repair_->backoff > 0 && deadline() != kNever) return std::max(deadline(), now) - now + rounds;
  constexpr Duration kShortest = std::chrono::microseconds(10);
  return std::max({rounds - std::clamp(now - last_sent_, Duration::zero(), smoothed_), smoothed_ / 4, kShortest});
}

void TcpConnection::write(Time now, TcpMessage message, std::uint64_t bytes) {
  assert(bytes > 0);
  if (idle() || written_ == 0) {
    window_.pause(now, now - last_sent_);
    progress_ = now;
  }
  const bool unused = in_flight_ <= options_.initial_window / 2 && unsent_bytes() == 0;
  if (options_.idle_restart && unused && now - last_busy_ > timeout()) {
    window_.restart((now - last_busy_) / timeout());
    last_busy_ = now;
  }
  message.end = written_ += bytes;
  message.stalled_before = stalled(now);
  messages_.push(std::move(message));
}

void TcpConnection::adopt(const Burst& burst) {
  in_flight_ += burst.segments;
  last_burst_ = burst.number;
}

std::uint32_t TcpConnection::burst_limit() const {
  const std::uint32_t most = options_.queue == QueueDiscipline::fair ? kFairBurstSegmentsMax : kBurstSegmentsMax;
  return std::clamp((window_.segments() + 1) / 2, kWholeBurstSegments, most);
}

bool TcpConnection::fill(Time now, Burst& burst) {
  const bool forced = repair_ && std::exchange(repair_->forced, false);
  const std::uint32_t free = window_.segments() - std::min(window_.segments(), in_flight_);
  const std::uint64_t room = std::min(burst_limit(), std::max(free, forced ? 1U : 0U)) * kSegmentBytes;
  if (room == 0) return false;
  burst.retransmission = repair_ && (forced || !repair_->resend.empty());
  if (burst.retransmission) {
    // A probe for lost acknowledgements has no bytes to repeat.
    burst.range = repair_->resend.empty() ? StreamRange{} : repair_->resend.front();
    burst.range.end = std::min(burst.range.end, burst.range.first + room);
    repair_->resend.remove(burst.range);
  } else {
    if (sent_ == written_) return false;
    burst.range = {sent_, std::min(written_, sent_ + room)};
    sent_ = burst.range.end;
  }
  burst.segments = static_cast<std::uint16_t>(segments_for(burst.range.size()));
  burst.bytes = with_segment_headers(burst.range.size());
  burst.sent = burst.head = burst.tail = last_sent_ = now;
  if (in_flight_ == 0) armed_ = now;
  in_flight_ += burst.segments;
  last_burst_ = burst.number;
  window_.note_in_flight(in_flight_);
  if (in_flight_ > options_.initial_window / 2) last_busy_ = now;
  burst.sparse = burst.segments == 1 && in_flight_ <= kWholeBurstSegments;
  return true;
}

std::size_t TcpConnection::first_ending_after(std::uint64_t byte) const {
  std::size_t low = 0;
  for (std::size_t high = messages_.size(); low < high;) {
    const std::size_t middle = (low + high) / 2;
    messages_[middle].end <= byte ? low = middle + 1 : high = middle;
  }
  return low;
}

std::uint64_t TcpConnection::in_order() const {
  return repair_ && !repair_->missing.empty() ? repair_->missing.front().first : left_;
}

void TcpConnection::depart(Burst& burst, const SegmentLosses& losses, TcpMetrics& metrics) {
  const std::uint64_t before = in_order();
  if (burst.retransmission) {
    repair_->missing.remove(burst.range);
  } else {
    left_ = burst.range.end;
    for (std::size_t i = first_ending_after(burst.range.first); i < messages_.size() && messages_[i].end <= left_;
         i++) {
      // A message that waits behind a timeout waits for the repair, whatever the window was.
      TcpMessage& message = messages_[i];
      const Duration waited = burst.sent - message.id.departed;
      const Duration behind_timeouts =
          std::clamp(stalled(burst.sent) - message.stalled_before, Duration::zero(), waited);
      message.released = burst.sent - behind_timeouts;
      metrics.window_wait_us += whole_microseconds(waited - behind_timeouts);
    }
  }
  burst.arrived = burst.segments;
  burst.last_arrived = static_cast<std::uint16_t>(burst.segments - 1);
  if (losses.mask != 0) note_holes(burst, losses);
  metrics.segments += burst.segments;
  metrics.lost_segments += static_cast<std::uint64_t>(burst.segments - burst.arrived);
  const std::uint64_t complete = in_order();
  burst.advances = complete > before || burst.range.size() == 0;
  while (!messages_.empty() && messages_.front().end <= complete) {
    metrics.repair_wait_us += whole_microseconds(burst.sent - messages_.front().released);
    burst.messages.push_back(messages_.pop());
  }
}

void TcpConnection::note_holes(Burst& burst, const SegmentLosses& losses) {
  Repair& state = repair();
  state.reason = losses.reason;
  for (std::uint32_t i = 0; i < burst.segments; i++) {
    if (!losses.has(i)) {
      burst.last_arrived = static_cast<std::uint16_t>(i);
      continue;
    }
    const std::uint64_t first = burst.range.first + i * kSegmentBytes;
    const StreamRange range{first, std::min(burst.range.end, first + kSegmentBytes)};
    if (i == 0 || !losses.has(i - 1)) state.holes.push_back({burst.number, i, 0, range, losses.left});
    state.holes.back().segments++;
    state.holes.back().range.end = range.end;
    state.missing.add(range);
    burst.arrived--;
  }
}

/// Each segment of the burst would have been one sample.
void TcpConnection::measure(Duration round_trip, std::uint32_t samples) {
  for (std::uint32_t i = 0; i < samples; i++) {
    variation_ += (std::chrono::abs(round_trip - smoothed_) - variation_) / 4;
    smoothed_ += (round_trip - smoothed_) / 8;
  }
}

void TcpConnection::acknowledge(Time now, const Burst& burst) {
  if (burst.lost) {
    repair().unheard += burst.arrived;
    repair_->reason = *burst.lost;
    return;
  }
  acknowledged_ = std::max(acknowledged_, std::min(burst.range.end, sent_));
  measure(now - burst.sent, burst.arrived);
  const std::uint32_t acknowledged = burst.arrived + (repair_ ? std::exchange(repair_->unheard, 0) : 0);
  in_flight_ -= acknowledged;
  if (burst.advances) progress_ = now;
  if (repair_) return acknowledge_with_losses(now, burst, acknowledged);
  window_.grow(now, acknowledged, least_round_trip_);
  armed_ = now;
}

void TcpConnection::acknowledge_with_losses(Time now, const Burst& burst, std::uint32_t acknowledged) {
  Repair& state = *repair_;
  bool passed = false;
  for (Hole& hole : state.holes) {
    if (std::pair(hole.burst, hole.position) >= std::pair(burst.number, std::uint32_t{burst.last_arrived})) break;
    const bool same = hole.burst == burst.number;
    if (!passed) acknowledged = same ? hole.position : 0;  // only bytes in order make the window grow
    passed = true;
    hole.passed_by += same ? burst.last_arrived + 1U - hole.position - hole.segments : burst.arrived;
  }
  if (!state.recovering) window_.grow(now, acknowledged, least_round_trip_);
  if (passed) {
    retransmit_passed(now, state.recovering || state.backoff > 0 ? 1 : kDuplicateThreshold);
    const bool unsure = !state.holes.empty() && state.holes.front().passed_by > 0;
    if (unsure) state.reordering_ends = std::min(state.reordering_ends, now + least_round_trip_ / 4);
    return;
  }
  armed_ = now;
  state.stalled = stalled(now);
  state.backoff = 0;
  state.probed = false;
  if (burst.number > state.recover && state.resend.empty()) state.recovering = false;
}

/// Fast retransmit of the holes that at least so many segments have passed.
void TcpConnection::retransmit_passed(Time now, std::uint32_t passed_by) {
  Repair& state = *repair_;
  std::size_t count = 0;
  while (count < state.holes.size() && state.holes[count].passed_by >= passed_by) count++;
  if (count == 0) return;
  const bool new_episode = !state.recovering && state.holes[count - 1].burst > state.recover;
  if (new_episode) {
    reduce();
    state.recovering = state.forced = true;
  }
  give_up(count);
  armed_ = now;
}

/// Marks the first holes for retransmission.
void TcpConnection::give_up(std::size_t holes) {
  Repair& state = *repair_;
  for (const Hole& hole : std::span(state.holes).first(holes)) {
    in_flight_ -= hole.segments;
    state.resend.add(hole.range);
  }
  state.holes.erase(state.holes.begin(), state.holes.begin() + static_cast<std::ptrdiff_t>(holes));
  state.reordering_ends = kNever;
}

void TcpConnection::reduce() {
  window_.reduce();
  repair_->recover = last_burst_;
}

Time TcpConnection::deadline() const {
  if (!repair_ || (repair_->holes.empty() && repair_->unheard == 0)) return kNever;
  const Time since = repair_->holes.empty() ? armed_ : std::max(armed_, repair_->holes.front().left);
  const Duration backed_off = repeated(timeout(), std::uint64_t{1} << std::min(repair_->backoff, 62U));
  Time due = since + std::min(backed_off, std::max(options_.max_rto, timeout()));
  if (may_probe()) {
    // The receiver may delay the acknowledgement of a single segment.
    const Duration wait = 2 * smoothed_ + (in_flight_ == 1 ? kRetransmissionMarginMin : kProbeMargin);
    due = std::min(due, std::max(since, last_sent_) + wait);
  }
  return std::min({due, repair_->reordering_ends, progress_ + options_.user_timeout});
}

bool TcpConnection::expire(Time now, TcpMetrics& metrics) {
  Repair& state = *repair_;
  if (now >= progress_ + options_.user_timeout) return false;
  if (now >= state.reordering_ends) {
    state.reordering_ends = kNever;
    retransmit_passed(now, 1);
    return true;
  }
  armed_ = now;
  state.forced = true;
  if (may_probe()) {
    probe();
    return true;
  }
  metrics.timeouts++;
  if (state.backoff++ == 0) {
    state.stall_began = now;
    reduce();
  }
  window_.collapse();
  state.recovering = false;
  state.recover = last_burst_;
  in_flight_ -= std::exchange(state.unheard, 0);
  give_up(state.holes.size());
  return true;
}

/// A tail loss probe sends the last segment again.
void TcpConnection::probe() {
  Repair& state = *repair_;
  state.probed = true;
  if (state.holes.empty()) return;
  Hole& last = state.holes.back();
  if (state.holes.size() == 1 && last.segments == 1) reduce();  // the probe repairs the only loss
  const StreamRange segment{last.range.first + --last.segments * kSegmentBytes, last.range.end};
  last.range.end = segment.first;
  if (last.segments == 0) state.holes.pop_back();
  in_flight_--;
  state.resend.add(segment);
}

std::vector<TcpMessage> TcpConnection::abandon() {
  std::vector<TcpMessage> messages;
  while (!messages_.empty()) messages.push_back(messages_.pop());
  return messages;
}

}  // namespace conclave
