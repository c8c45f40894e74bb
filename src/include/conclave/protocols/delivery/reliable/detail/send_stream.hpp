// The messages that a reliable layer sends to one receiver, from their submission until they end.
//
//   first()              missing()                    untried()               next()
//      | held or ended      | sent, in any stage          | waiting for room     |
//
// A message is open until it ends, which means that it has arrived or is given up.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>

#include "core/assert.hpp"
#include "core/backoff.hpp"
#include "core/record.hpp"
#include "core/time.hpp"
#include "protocols/delivery/sequence_buffer.hpp"

namespace conclave {

/// Guarantees that a message ends once, that the counts match the stages of the open messages, and that the floor never
/// passes an open message. It sends nothing and sets no timer.
class SendStream {
 public:
  /// Where a message is, as far as its sender knows.
  enum class Stage : std::uint8_t {
    waiting,    ///< It waits for room in the window, or it has ended.
    flying,     ///< It is in flight.
    held,       ///< It waits at its receiver for its turn.
    refused,    ///< Its receiver had no room for it, so it waits here until others have been delivered.
    suspended,  ///< It has timed out, and is not retransmitted until its receiver answers again.
  };

  /// A message for this receiver. The layer keeps the public fields, on which no count of the stream depends.
  class Pending {
   public:
    Pending() = default;
    Pending(RecordPtr content, std::uint64_t size) : bytes_(size), body_(std::move(content)) {}

    /// Null once the message has ended.
    const RecordPtr& body() const { return body_; }
    /// The size of the body, or 0 without `congestion_control`.
    std::uint64_t bytes() const { return bytes_; }
    Stage stage() const { return stage_; }

    std::uint64_t token = 0;
    Time due = kNever;  ///< The time of its next timeout. A queued timeout with another time is stale.
    Time submitted{};
    Time first_sent{};  ///< When its first attempt left the link.
    Time last_sent{};
    Time skipped_at{};  ///< The time of its last timeout without a retransmission.
    Backoff::State backoff{};
    std::uint64_t transmission = 0;  ///< The position of its last attempt among all transmissions to this receiver.
    std::uint32_t skipped = 0;       ///< The timeouts without a retransmission since the receiver fell silent.
    std::uint32_t attempts = 0;
    std::uint32_t answered = 0;  ///< The attempts before it was last reported as held or refused.
    std::uint16_t advanced = 0;  ///< The attempts that were made ahead of their timeouts.
    std::uint8_t refusals = 0;   ///< How often it was refused as the next in sequence. The count stops at a few.
    bool deferred = false;       ///< The timeout of its last attempt was extended because the link was busy.
    bool queued = false;         ///< At its last timeout, data was waiting in the connection to its receiver.
    bool stalled = false;        ///< It was `queued` at some timeout, so its acknowledgement measures no round trip.

   private:
    friend SendStream;

    Stage stage_ = Stage::waiting;
    bool gone_ = false;  ///< The receiver will never get it: it was given up, or an earlier incarnation had it.
    std::uint64_t bytes_ = 0;
    RecordPtr body_;
  };

  /// An idle stream, whose messages before the number `start` have all arrived.
  explicit SendStream(std::uint64_t start) : untried_(start), missing_(start), resumed_(start), messages_(start) {}
  /// True if SendStream(next()) would behave like this stream.
  bool is_idle() const {
    if (!messages_.empty()) return false;
    CONCLAVE_ASSERT(open_ == 0 && flying_ == 0);
    return resumed_ == next() && floor_ == 0 && stored_ == kAllStored;
  }

  std::uint64_t first() const { return messages_.first(); }
  /// The first message that has not ended and is not known to be at the receiver.
  std::uint64_t missing() const { return missing_; }
  /// The first message that has not been sent.
  std::uint64_t untried() const { return untried_; }
  /// The number that the next submitted message gets.
  std::uint64_t next() const { return messages_.next(); }
  /// The receiver must not wait for lower numbers. It is 0 until a message is gone.
  std::uint64_t floor() const { return floor_; }
  /// The messages from this number on wait for a sync.
  std::uint64_t stored() const { return stored_; }
  /// An earlier process may have sent the numbers below this one.
  std::uint64_t recovered() const { return recovered_; }

  /// The number of messages from first() on, including those that have ended.
  std::uint64_t size() const { return messages_.size(); }
  std::uint32_t open() const { return open_; }
  std::uint32_t flying() const { return flying_; }
  std::uint64_t flying_bytes() const { return flying_bytes_; }
  std::uint32_t refused() const { return refused_; }
  std::uint32_t suspended() const { return suspended_; }

  bool contains(std::uint64_t sequence) const { return messages_.contains(sequence); }
  bool is_open(std::uint64_t sequence) const { return contains(sequence) && messages_[sequence].body_; }
  /// Requires contains(sequence).
  Pending& operator[](std::uint64_t sequence) { return messages_[sequence]; }
  const Pending& operator[](std::uint64_t sequence) const { return messages_[sequence]; }
  /// Requires that a message is suspended.
  std::uint64_t oldest_suspended() {
    CONCLAVE_ASSERT(suspended_ > 0);
    suspended_from_ = std::max(suspended_from_, first());
    while (messages_[suspended_from_].stage_ != Stage::suspended) suspended_from_++;
    return suspended_from_;
  }

  /// Appends a waiting message and returns its number.
  std::uint64_t submit(Pending&& message) {
    CONCLAVE_ASSERT(message.body_ && message.stage_ == Stage::waiting);
    open_++;
    return messages_.push(std::move(message));
  }
  /// The messages below this number are durable. The stream of a layer without a journal never needs this.
  void note_stored(std::uint64_t below) { stored_ = below; }
  /// A copy of an open message leaves the link at this time. A held message stays held.
  void note_attempt(std::uint64_t sequence, Time sent) {
    Pending& message = messages_[sequence];
    if (message.stage_ != Stage::held) change_stage(message, Stage::flying);
    message.attempts++;
    message.last_sent = sent;
    if (sequence < untried_) return;
    untried_ = sequence + 1;
    message.first_sent = sent;
  }
  /// Passes over the first untried message, which was given up before it was sent.
  void skip_untried() {
    CONCLAVE_ASSERT(contains(untried_) && !is_open(untried_));
    untried_++;
  }
  /// Requires an open message.
  void enter(std::uint64_t sequence, Stage stage) {
    if (stage == Stage::suspended) suspended_from_ = suspended_ == 0 ? sequence : std::min(suspended_from_, sequence);
    change_stage(messages_[sequence], stage);
  }
  /// Ends an open message that the receiver has delivered. Call settle_floor() after the last one.
  void arrive(std::uint64_t sequence) { close(messages_[sequence]); }
  /// Ends an open message that the receiver must not wait for.
  void give_up(std::uint64_t sequence);
  /// Drops the ended messages at the front, and advances missing(). Raises the floor if one of them is gone.
  void settle_floor();
  /// Returns how far missing() has advanced since the last call. The result is huge if it has moved back.
  std::uint64_t take_progress() { return missing_ - std::exchange(resumed_, missing_); }
  /// The receiver has lost its state, so it must not wait for any ended message. The caller resends the held ones.
  void note_receiver_restart();

  /// Begins the recovery of the numbers from `oldest` up to `below`. Each of them then needs submit() or
  /// restore_ended(). These two assert nothing about the numbers, because Byzantine twins share a disk.
  void restore(std::uint64_t oldest, std::uint64_t below);
  void restore_ended();

 private:
  static constexpr std::uint64_t kAllStored = std::numeric_limits<std::uint64_t>::max();

  void change_stage(Pending& message, Stage stage) {
    CONCLAVE_ASSERT(message.body_);
    const Stage before = std::exchange(message.stage_, stage);
    if (before == Stage::flying) {
      CONCLAVE_ASSERT(flying_ > 0 && flying_bytes_ >= message.bytes_);
      flying_--;
      flying_bytes_ -= message.bytes_;
    } else {
      suspended_ -= before == Stage::suspended;
      refused_ -= before == Stage::refused;
    }
    if (stage == Stage::flying) {
      flying_++;
      flying_bytes_ += message.bytes_;
    } else {
      suspended_ += stage == Stage::suspended;
      refused_ += stage == Stage::refused;
    }
  }
  void close(Pending& message) {
    change_stage(message, Stage::waiting);
    CONCLAVE_ASSERT(open_ > flying_ + suspended_ + refused_);
    open_--;
    message.body_ = nullptr;
  }

  std::uint64_t untried_;
  std::uint64_t missing_;
  std::uint64_t resumed_;  ///< The value of `missing_` at the last take_progress().
  std::uint64_t floor_ = 0;
  std::uint32_t open_ = 0;
  std::uint32_t flying_ = 0;
  std::uint32_t refused_ = 0;
  std::uint32_t suspended_ = 0;
  std::uint64_t flying_bytes_ = 0;
  std::uint64_t suspended_from_ = 0;  ///< No message with a lower number is suspended.
  std::uint64_t stored_ = kAllStored;
  std::uint64_t recovered_ = 0;
  SequenceBuffer<Pending> messages_;
};

}  // namespace conclave
