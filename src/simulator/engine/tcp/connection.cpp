#include "simulator/engine/tcp/connection.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "core/assert.hpp"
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

bool is_thin(const NetworkSection& options, std::uint64_t in_flight, std::uint64_t bytes) {
  const std::uint64_t buffer = std::min(options.send_buffer.bytes, options.receive_buffer.bytes) / kSegmentBytes;
  const std::uint64_t segments = segments_for(bytes);
  return segments <= kWholeBurstSegments &&
         in_flight + segments <= std::min<std::uint64_t>(options.initial_window, buffer) / 2;
}

TcpConnection::Flow& TcpConnection::flow() {
  if (flow_) return *flow_;

  flow_ = std::make_unique<Flow>(
      Flow{CongestionWindow(options_.initial_window), SocketBuffers(options_), least_round_trip_});
  flow_->buffers.acknowledge(acknowledged_);
  return *flow_;
}

TcpConnection::Repair& TcpConnection::repair() {
  flow();
  if (!repair_) repair_ = std::make_unique<Repair>();
  return *repair_;
}

Duration TcpConnection::held(Time now) const {
  if (!flow_) return {};
  return flow_->held + (now > flow_->held_since ? now - flow_->held_since : Duration());
}

Duration TcpConnection::timeout() const {
  return flow_->smoothed + std::max(kRetransmissionMarginMin, 4 * flow_->variation);
}

Duration TcpConnection::stalled(Time now) const {
  if (!repair_) return {};
  return repair_->stalled +
         (repair_->backoff > 0 ? std::max(now - repair_->stall_began, Duration::zero()) : Duration());
}

Duration TcpConnection::window_wait(Time now) const {
  if (unsent_bytes() == 0 || !flow_) return {};

  const std::uint64_t segments = segments_for(unsent_bytes()), window = flow_->window.segments();
  const std::uint64_t windows = (segments - 1) / window + 1;
  // In slow start, k round trips carry 2^(k+1) - 2 windows.
  const auto doublings = static_cast<std::uint64_t>(std::bit_width(windows + 1)) - 1;
  const std::uint64_t largest = largest_tcp_window(options_);
  Duration rounds = repeated(flow_->smoothed,
                             std::max(flow_->window.in_slow_start() ? doublings : windows, unsent_bytes() / largest));

  // Behind a busy receiver, the next message will wait about as long as the oldest has.
  if (flow_->held_since != kNever && flow_->buffers.reader_lags() && !messages_.empty())
    rounds = std::max(rounds, now - messages_.front().id.departed);

  if (repair_ && repair_->backoff > 0 && deadline() != kNever) return std::max(deadline(), now) - now + rounds;
  constexpr Duration kShortest = std::chrono::microseconds(10);
  return std::max(
      {rounds - std::clamp(now - last_sent_, Duration::zero(), flow_->smoothed), flow_->smoothed / 4, kShortest});
}

void TcpConnection::write(Time now, TcpMessage message, std::uint64_t bytes) {
  CONCLAVE_ASSERT(bytes > 0);
  if (idle()) resume(now);

  message.awaited = message.awaited || !sends_thin(0, bytes);
  message.end = written_ += bytes;
  message.stalled_before = stalled(now);
  message.held_before = held(now);

  if (message.awaited) flow().buffers.await(message.id.number, written_);
  messages_.push(std::move(message));
}

/// Resumes an idle connection: nothing is in flight, and there are new bytes to send.
void TcpConnection::resume(Time now) {
  const Duration silence = now - last_sent_;
  progress_ = last_sent_ = now;
  if (!flow_) return;

  flow_->window.pause(now, silence);
  if (options_.idle_restart && silence > timeout()) flow_->window.restart(silence / timeout());
}

void TcpConnection::bypass(Time now, std::uint64_t bypassed) {
  if (idle() && bypassed == 0) resume(now);
  last_sent_ = now;
}

void TcpConnection::adopt(Time now, std::uint64_t bytes, Burst& burst) {
  CONCLAVE_ASSERT(sends_thin(0, bytes));
  burst.range = {written_, written_ + bytes};
  burst.segments = burst.arrived = static_cast<std::uint16_t>(segments_for(bytes));
  burst.thin = burst.advances = true;
  written_ = sent_ = left_ = burst.range.end;
  progress_ = now;  // its acknowledgement comes within `user_timeout`, and sets the exact time
  in_flight_ += burst.segments;
}

std::uint32_t TcpConnection::burst_limit() const {
  const std::uint32_t most = options_.queue == QueueDiscipline::fair ? kFairBurstSegmentsMax : kBurstSegmentsMax;
  return std::clamp((window_segments() + 1) / 2, kWholeBurstSegments, most);
}

bool TcpConnection::fill(Time now, Burst& burst) {
  const bool forced = repair_ && std::exchange(repair_->forced, false);
  const std::uint32_t free = window_segments() - std::min(window_segments(), in_flight_);
  const std::uint64_t room = std::min(burst_limit(), std::max(free, forced ? 1U : 0U)) * kSegmentBytes;
  if (room == 0) return false;

  burst.retransmission = repair_ && (forced || !repair_->resend.empty());
  if (burst.retransmission) {
    // A probe for lost acknowledgements has no bytes to repeat.
    burst.range = repair_->resend.empty() ? StreamRange{} : repair_->resend.front();
    burst.range.end = std::min(burst.range.end, burst.range.first + room);
    repair_->resend.remove(burst.range);
  } else if (!take_new_bytes(now, room, burst)) {
    return false;
  }

  burst.segments = static_cast<std::uint16_t>(segments_for(burst.range.size()));
  burst.bytes = with_segment_headers(burst.range.size());
  burst.sent = burst.head = burst.tail = last_sent_ = now;

  if (in_flight_ == 0) armed_ = now;
  in_flight_ += burst.segments;
  last_burst_ = burst.number;
  if (!burst.thin) flow().window.note_in_flight(in_flight_);
  burst.sparse = burst.segments == 1 && in_flight_ <= kWholeBurstSegments;
  return true;
}

bool TcpConnection::take_new_bytes(Time now, std::uint64_t room, Burst& burst) {
  if (sent_ == written_) return false;

  // Thin messages fill at most half of each buffer, so a connection without a Flow has no limit to obey.
  std::uint64_t end = written_;
  if (flow_) {
    if (sent_ == flow_->buffers.limit()) {
      flow_->held_since = std::min(flow_->held_since, now);
      return false;
    }
    flow_->held = held(now);
    flow_->held_since = kNever;
    end = std::min(end, flow_->buffers.limit());
  }

  burst.range = {sent_, std::min(end, sent_ + room)};
  sent_ = burst.range.end;

  burst.thin = only_thin_in_flight() && sent_ == written_ && is_thin(options_, in_flight_, burst.range.size());
  if (!burst.thin) flow().thick_end = sent_;
  return true;
}

std::size_t TcpConnection::first_ending_after(std::uint64_t byte) const {
  std::size_t low = 0;
  for (std::size_t high = messages_.size(); low < high;) {
    const std::size_t middle = (low + high) / 2;
    if (messages_[middle].end <= byte) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

std::uint64_t TcpConnection::in_order() const {
  return repair_ && !repair_->missing.empty() ? repair_->missing.front().first : left_;
}

/// Counts the reasons for which the message has waited until its last byte could be sent. Behind a timeout it waits for
/// the repair, whatever the windows were.
void TcpConnection::release(TcpMessage& message, Time now, TcpMetrics& metrics) const {
  const Duration waited = now - message.id.departed;
  const Duration for_timeouts = std::clamp(stalled(now) - message.stalled_before, Duration::zero(), waited);
  const Duration for_buffers = std::clamp(held(now) - message.held_before, Duration::zero(), waited - for_timeouts);

  message.released = now - for_timeouts;
  metrics.buffer_wait_us += whole_microseconds(for_buffers);
  metrics.window_wait_us += whole_microseconds(waited - for_timeouts - for_buffers);
}

void TcpConnection::depart(Burst& burst, const SegmentLosses& losses, TcpMetrics& metrics) {
  const std::uint64_t before = in_order();
  if (burst.retransmission) {
    repair_->missing.remove(burst.range);
  } else {
    left_ = burst.range.end;
    for (std::size_t i = first_ending_after(burst.range.first); i < messages_.size() && messages_[i].end <= left_; i++)
      release(messages_[i], burst.sent, metrics);
  }

  burst.arrived = burst.segments;
  burst.last_arrived = static_cast<std::uint16_t>(burst.segments - 1);
  burst.lost_segments = losses.mask;
  if (losses.mask != 0) note_holes(burst, losses);
  metrics.segments += burst.segments;
  metrics.lost_segments += static_cast<std::uint64_t>(burst.segments - burst.arrived);

  const std::uint64_t complete = in_order();
  burst.advances = complete > before || burst.range.size() == 0;
  while (!messages_.empty() && messages_.front().end <= complete) {
    metrics.repair_wait_us += whole_microseconds(burst.sent - messages_.front().released);
    completed_ = messages_.front().end;
    burst.messages.push_back(messages_.pop());
  }

  // There can be a thin connection for each pair of agents, so it keeps no room for its next message.
  if (!flow_ && messages_.empty()) messages_ = {};
}

void TcpConnection::note_holes(Burst& burst, const SegmentLosses& losses) {
  Repair& state = repair();
  state.reason = losses.reason;
  for (std::uint32_t i = 0; i < burst.segments; i++) {
    if (!losses.has(i)) {
      burst.last_arrived = static_cast<std::uint16_t>(i);
      continue;
    }

    const StreamRange range = burst.range_of_segment(i);
    if (i == 0 || !losses.has(i - 1)) state.holes.push_back({burst.number, i, 0, range, losses.left});
    state.holes.back().segments++;
    state.holes.back().range.end = range.end;
    state.missing.add(range);
    burst.arrived--;
  }
}

void TcpConnection::note_cut(const Burst& burst) {
  Burst rest = burst;
  note_holes(rest, {~burst.lost_segments, DropReason::link_off, burst.left});
  repair_->was_cut = true;

  // Later bursts can have been lost already when they left.
  std::ranges::sort(repair_->holes, {}, [](const Hole& hole) { return std::pair(hole.burst, hole.position); });
}

/// Updates the estimate of the round trip. Each segment of the burst would have been one sample.
void TcpConnection::measure(Duration round_trip, std::uint32_t samples) {
  for (std::uint32_t i = 0; i < samples; i++) {
    flow_->variation += (std::chrono::abs(round_trip - flow_->smoothed) - flow_->variation) / 4;
    flow_->smoothed += (round_trip - flow_->smoothed) / 8;
  }
}

void TcpConnection::acknowledge(Time now, const Burst& burst) {
  if (burst.lost) {
    repair().unheard += burst.arrived;
    repair_->reason = *burst.lost;
    return;
  }

  acknowledged_ = std::max(acknowledged_, std::min(burst.range.end, sent_));
  if (!burst.thin) measure(now - burst.sent, burst.arrived);
  const std::uint32_t acknowledged = burst.arrived + (repair_ ? std::exchange(repair_->unheard, 0) : 0);
  in_flight_ -= acknowledged;
  if (burst.advances) progress_ = now;

  if (options_.hystart && !burst.thin && burst.range.end > flow_->round_end) {
    flow_->round_end = sent_;
    flow_->window.note_queueing(burst.queued, least_round_trip_);
  }

  if (repair_) {
    acknowledge_with_losses(now, burst, acknowledged);
    if (in_flight_ == 0 && repair_->resend.empty()) acknowledged_ = sent_;  // it stands for lost acknowledgements too
  } else {
    if (!burst.thin || !only_thin_in_flight()) flow_->window.grow(now, acknowledged, least_round_trip_);
    armed_ = now;
  }

  if (!flow_) return;
  const std::uint64_t consumed = flow_->buffers.consumed();
  flow_->buffers.acknowledge(std::min(acknowledged_, in_order()));
  tune_receiver(now, consumed);
}

void TcpConnection::note_read(Time now, std::uint64_t number) {
  if (!flow_) return;

  const std::uint64_t consumed = flow_->buffers.consumed();
  flow_->buffers.read(number);
  tune_receiver(now, consumed);
  if (in_flight_ == 0 && flow_->held_since != kNever && sent_ < flow_->buffers.limit()) resume(now);
}

/// Thin bursts alone never fill the first window, so they are left out.
void TcpConnection::tune_receiver(Time now, std::uint64_t consumed_before) {
  if (consumed_before < flow_->thick_end)
    flow_->buffers.tune(now, flow_->buffers.consumed() - consumed_before, flow_->smoothed);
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

  if (!state.recovering) flow_->window.grow(now, acknowledged, least_round_trip_);
  if (passed) {
    retransmit_passed(now, state.recovering || state.backoff > 0 ? 1 : kDuplicateThreshold);
    const bool unsure = !state.holes.empty() && state.holes.front().passed_by > 0;
    if (unsure) state.reordering_ends = std::min(state.reordering_ends, now + least_round_trip_ / 4);
    return;
  }

  // No hole precedes this burst, so the connection has made progress.
  armed_ = now;
  state.stalled = stalled(now);
  state.backoff = 0;
  state.probed = false;
  if (burst.number > state.recover && state.resend.empty()) state.recovering = false;
}

/// Starts a fast retransmit of the holes that at least `passed_by` segments have passed.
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
  flow_->window.reduce();
  repair_->recover = last_burst_;
}

Time TcpConnection::deadline() const {
  if (!repair_ || (repair_->holes.empty() && repair_->unheard == 0)) return kNever;

  const Time since = repair_->holes.empty() ? armed_ : std::max(armed_, repair_->holes.front().left);
  const Duration backed_off = repeated(timeout(), std::uint64_t{1} << std::min(repair_->backoff, 62U));
  Time due = since + std::min(backed_off, std::max(options_.max_rto, timeout()));

  if (may_probe()) {
    // The receiver may delay the acknowledgement of a single segment.
    const Duration wait = 2 * flow_->smoothed + (in_flight_ == 1 ? kRetransmissionMarginMin : kProbeMargin);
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

  // The retransmission timeout has expired.
  metrics.timeouts++;
  if (state.backoff++ == 0) {
    state.stall_began = now;
    reduce();
  }

  flow_->window.collapse();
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

std::vector<TcpMessage> TcpConnection::withdraw_unbuffered(std::uint64_t first_spared) {
  if (!flow_) return {};  // Thin messages always fit.
  const std::uint64_t buffer_end = flow_->buffers.acknowledged() + options_.send_buffer.bytes;
  CONCLAVE_ASSERT(sent_ <= buffer_end);

  // Bytes that are already sent stay in the stream, although they complete no message.
  StreamRange gap{sent_, sent_};
  std::vector<TcpMessage> withdrawn;
  for (TcpMessage& message : abandon()) {
    if (message.end <= buffer_end) {
      gap.first = gap.end = std::max(sent_, message.end);
      messages_.push(std::move(message));
    } else if (message.id.number < first_spared) {
      gap.end = message.end;
      withdrawn.push_back(std::move(message));
    } else {
      message.end -= gap.size();
      messages_.push(std::move(message));
    }
  }

  written_ -= gap.size();
  flow_->buffers.withdraw(gap);
  return withdrawn;
}

}  // namespace conclave
