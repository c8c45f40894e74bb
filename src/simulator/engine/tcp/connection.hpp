// One direction of a TCP connection between two agents. All its state is at the sender.
//
// The sender learns which segments of a burst are lost when the burst leaves. So it knows which messages the burst
// completes in order, and the receiver needs no reassembly. The sender reacts to a loss only when TCP would notice it:
// by three later segments, by RACK or a tail loss probe (RFC 8985), or by the retransmission timeout (RFC 6298).
// Only a connection that has lost something has a deadline, so there are no spurious retransmissions. An outage can
// also lose a burst in a later queue; reassembly.hpp describes that exception.
//
// A burst is thin if it leaves at most half of the initial window in flight, all of it thin, on a connection that has
// never lost anything. Such a window limits nothing and does not grow. So the round trips of thin bursts are not
// measured, and a connection that has sent nothing else is like a new one. It then has no state for its windows.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/tcp/burst.hpp"
#include "simulator/engine/tcp/congestion_window.hpp"
#include "simulator/engine/tcp/socket_buffers.hpp"
#include "simulator/engine/tcp/stream_ranges.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/trace/counters/tcp_metrics.hpp"

namespace conclave {

/// The maximum number of segments in a burst: 64 kB, as with segmentation offload.
inline constexpr std::uint32_t kBurstSegmentsMax = 44;

/// True if `bytes` form one thin burst while `in_flight` thin segments are unacknowledged.
bool is_thin(const NetworkSection& options, std::uint64_t in_flight, std::uint64_t bytes);

/// The segments of a burst that are lost.
struct SegmentLosses {
  std::uint64_t mask = 0;  ///< bit i is set if segment i is lost
  DropReason reason = DropReason::loss;
  Time left{};  ///< when the burst has left the sender's link

  bool has(std::uint32_t segment) const { return (mask >> segment & 1) != 0; }
};

class TcpConnection {
 public:
  /// Borrows the options. The connection is established, and has measured this round-trip time.
  TcpConnection(const NetworkSection& options, Duration round_trip)
      : options_(options), least_round_trip_(round_trip) {}

  /// True if all written bytes are acknowledged.
  bool idle() const { return in_flight_ == 0 && unsent_bytes() == 0; }
  /// True if all written bytes have departed, and none of them is known to be lost.
  bool has_sent_all() const { return in_order() == written_; }
  /// True if a new connection would behave in the same way.
  bool is_initial() const { return idle() && thick_end() == 0 && !repair_ && !awaits_reader(); }
  std::uint32_t window_segments() const { return flow_ ? flow_->window.segments() : options_.initial_window; }
  std::uint64_t unsent_bytes() const { return written_ - sent_ + (repair_ ? repair_->resend.bytes() : 0); }
  std::uint64_t unacknowledged_bytes() const { return idle() ? 0 : written_ - acknowledged_; }
  /// The number of messages that no burst has completed yet.
  std::size_t queued_messages() const { return messages_.size(); }
  /// An estimate of the time until the windows have admitted all written bytes.
  Duration window_wait(Time now) const;

  /// Appends a message of at least 1 byte. It becomes `awaited` unless it is thin.
  void write(Time now, TcpMessage message, std::uint64_t bytes);
  /// True if a message would be thin, and no state would depend on its bytes. `bypassed` segments are in flight
  /// beside those of the connection.
  bool may_bypass(std::uint64_t bypassed, std::uint64_t bytes) const {
    return sends_thin(bypassed, bytes) && !awaits_reader();
  }
  /// Records that a message is sent without the connection. Requires may_bypass().
  void bypass(Time now, std::uint64_t bypassed);
  /// Takes over a bypassed message that is still in flight, as `burst`. The caller schedules its acknowledgement.
  void adopt(Time now, std::uint64_t bytes, Burst& burst);
  /// Fills a numbered burst with the next bytes to send. Returns false if there are none or they must wait.
  bool fill(Time now, Burst& burst);
  /// True if all messages with bytes in this range are completed by bursts, or withdrawn.
  bool has_completed(StreamRange range) const {
    return range.end <= completed_ || messages_.empty() || messages_.back().end <= range.first;
  }
  /// Calls visit(message) for each message with bytes in a range that the receiver lacks.
  template <class Visit>
  void each_message_in(StreamRange range, Visit&& visit) const {
    for (std::size_t i = first_ending_after(range.first); i < messages_.size(); i++) {
      visit(messages_[i]);
      if (messages_[i].end >= range.end) return;
    }
  }
  /// Records a burst's departure, and moves the messages that it completes into it. Bursts must leave in the order of
  /// their numbers.
  void depart(Burst& burst, const SegmentLosses& losses, TcpMetrics& metrics);
  void acknowledge(Time now, const Burst& burst);
  /// Records that a burst was lost in a queue. Call it instead of acknowledge().
  void note_cut(const Burst& burst);
  /// True if that has ever happened, so that messages may be waiting at the receiver.
  bool was_cut() const { return repair_ && repair_->was_cut; }
  /// The receiver has read the awaited message of this number.
  void note_read(Time now, std::uint64_t number);

  /// The time at which expire() must be called; kNever if nothing is lost.
  Time deadline() const;
  /// Handles the expiry of deadline(). Returns false if the connection breaks.
  bool expire(Time now, TcpMetrics& metrics);
  /// The reason for the latest loss.
  DropReason last_loss() const { return repair_ ? repair_->reason : DropReason::loss; }
  /// Takes the messages that no burst has completed.
  std::vector<TcpMessage> abandon();
  /// Takes the messages that are not wholly in the send buffer, except those whose numbers are `first_spared` or
  /// higher.
  std::vector<TcpMessage> withdraw_unbuffered(std::uint64_t first_spared);

 private:
  /// Consecutive lost segments of one burst, whose loss the sender has not noticed.
  struct Hole {
    std::uint64_t burst;
    std::uint32_t position;  ///< the index of the first lost segment in the burst
    std::uint32_t segments;
    StreamRange range;
    Time left;
    std::uint32_t passed_by = 0;  ///< the number of later segments that are acknowledged
  };
  /// The state of congestion control and flow control, which thin bursts neither read nor change.
  struct Flow {
    CongestionWindow window;
    SocketBuffers buffers;
    Duration smoothed;
    Duration variation{};
    std::uint64_t thick_end = 0;  ///< the end of the last burst that was not thin
    std::uint64_t round_end = 0;  ///< the first acknowledgement beyond this offset begins a round of HyStart
    Time held_since = kNever;
    Duration held{};  ///< the value of held() at `held_since`
  };
  /// The state that only a connection with losses needs.
  struct Repair {
    std::vector<Hole> holes;    ///< the holes are in the order of their sending
    StreamRanges resend;        ///< detected losses that wait for room in the window
    StreamRanges missing;       ///< all sent bytes that the receiver lacks
    std::uint32_t unheard = 0;  ///< segments in flight whose acknowledgements were lost
    std::uint64_t recover = 0;  ///< losses up to this burst do not reduce the window again
    Time reordering_ends = kNever;
    std::uint32_t backoff = 0;
    Time stall_began{};  ///< the time of the first timeout in the current backoff
    Duration stalled{};  ///< the total duration of all earlier backoffs
    bool recovering = false;
    bool probed = false;
    bool was_cut = false;
    bool forced = false;  ///< one segment is to be sent whatever the window
    DropReason reason = DropReason::loss;
  };

  /// These two create their state on the first call. A connection with a Repair also has a Flow.
  Flow& flow();
  Repair& repair();
  std::uint64_t thick_end() const { return flow_ ? flow_->thick_end : 0; }
  bool awaits_reader() const { return flow_ && flow_->buffers.awaits_reader(); }
  bool only_thin_in_flight() const { return !repair_ && acknowledged_ >= thick_end(); }
  bool sends_thin(std::uint64_t bypassed, std::uint64_t bytes) const {
    return only_thin_in_flight() && sent_ == written_ && is_thin(options_, in_flight_ + bypassed, bytes);
  }
  void resume(Time now);
  bool take_new_bytes(Time now, std::uint64_t room, Burst& burst);
  void release(TcpMessage& message, Time now, TcpMetrics& metrics) const;
  void tune_receiver(Time now, std::uint64_t consumed_before);
  /// The total time until now in which only the socket buffers kept bytes back.
  Duration held(Time now) const;
  std::size_t first_ending_after(std::uint64_t byte) const;
  std::uint64_t in_order() const;
  Duration timeout() const;
  /// The total time until now between a timeout and the next progress.
  Duration stalled(Time now) const;
  bool may_probe() const { return !repair_->probed && !repair_->recovering && repair_->backoff == 0; }
  std::uint32_t burst_limit() const;
  void note_holes(Burst& burst, const SegmentLosses& losses);
  void measure(Duration round_trip, std::uint32_t samples);
  void acknowledge_with_losses(Time now, const Burst& burst, std::uint32_t acknowledged);
  void retransmit_passed(Time now, std::uint32_t passed_by);
  void give_up(std::size_t holes);
  void reduce();
  void probe();

  const NetworkSection& options_;
  Fifo<TcpMessage> messages_;       ///< the messages that no burst has completed
  std::uint64_t written_ = 0;       ///< bytes written by the agent
  std::uint64_t sent_ = 0;          ///< bytes assigned to bursts
  std::uint64_t left_ = 0;          ///< bytes that have passed the sender's link
  std::uint64_t completed_ = 0;     ///< the end of the last message that a burst has completed
  std::uint64_t acknowledged_ = 0;  ///< the end of the furthest acknowledged burst
  std::uint64_t last_burst_ = 0;
  std::uint32_t in_flight_ = 0;  ///< the number of segments in flight
  Duration least_round_trip_;
  Time last_sent_{};
  Time armed_{};     ///< the retransmission timer counts from here
  Time progress_{};  ///< `user_timeout` counts from here
  std::unique_ptr<Flow> flow_;
  std::unique_ptr<Repair> repair_;
};

}  // namespace conclave
