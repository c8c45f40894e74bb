// Acknowledged delivery around any protocol: what `at_least_once` and `exactly_once` share. They differ in whether the
// receiver knows again what it has had.
//
//   sender                                     receiver
//     |-- envelope(epoch, 7, attempt 1, body) ---X      lost: no answer within the timeout
//     |-- envelope(epoch, 7, attempt 2, body) ---->|    7 is new: hand the body over
//     |<------------- ack(epoch, 7, attempt 2) ----|
//
// A sender numbers its messages to each receiver apart: 1, 2, 3… One multicast is one message on the wire as long as it
// has the same number for all its receivers, as with protocols that only broadcast; otherwise it is one for each
// number.
//
// An answer is a message too. So a receiver may wait with it for as long as the envelope says, a twentieth of the
// sender's timeout, and then answers all that has come in order with one, which names how far it has everything. It
// answers at once where somebody waits for that: for a gap, a repetition, a window that is half full, a very short
// adaptive timer, a sender that is told of each delivery.
//
// A message is lost as soon as something has been answered that was sent a round trip later (RFC 8985), and is repeated
// at once. A fixed timer keeps its schedule instead, unless others wait for the message or it is overdue. The timeout
// starts when a message has left the link. reliable_retransmission.cpp describes how a timeout is handled.
//
// A message is in flight until it is acknowledged, or given up because of its attempts, its deadline, the retry budget
// or a full buffer. Whoever sent it is told then (DeliveryNotice). Numbers that were given up will never come, and
// receivers must not wait for them: each envelope carries a floor, below which nothing is on its way any more.
//
// Epochs. A sender that has lost its memory numbers from 1 again, which must not be taken for repetitions. It does so
// in a new epoch, the time of its start, and what is of an older epoch is thrown away. A receiver that has lost its
// memory says so in its acks (`receiver`), and is told by the floor where to go on.
//
// An order layer inside may hold a message back until its turn. Then it has arrived, but has not been handed over: its
// receiver says so (DeliveryHeld), and its sender repeats it no more but keeps it until it has had its turn. So a
// receiver that loses its memory loses nothing that its senders have forgotten.
//
// With `durable`, the layer keeps this state on disk: see reliable_persistence.cpp.
#pragma once

#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <queue>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "core/backoff.hpp"
#include "core/catalog.hpp"
#include "core/containers/prefetch.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/copies.hpp"
#include "protocols/delivery/dedup_window.hpp"
#include "protocols/delivery/departures.hpp"
#include "protocols/delivery/flat_table.hpp"
#include "protocols/delivery/reliable/detail/delayed_acks.hpp"
#include "protocols/delivery/reliable/detail/first_timeout.hpp"
#include "protocols/delivery/reliable/detail/held_messages.hpp"
#include "protocols/delivery/reliable/detail/long_round_trips.hpp"
#include "protocols/delivery/reliable/detail/refusal_backoff.hpp"
#include "protocols/delivery/reliable/detail/send_stream.hpp"
#include "protocols/delivery/reliable/detail/silence_probe.hpp"
#include "protocols/delivery/reliable/ledger.hpp"
#include "protocols/delivery/reliable/reliable_options.hpp"
#include "protocols/delivery/reliable/round_trip.hpp"
#include "protocols/delivery/reports.hpp"
#include "protocols/delivery/sequence_buffer.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {

class DeadLetters;
class DeliveryJournal;
class LaneKeeper;
struct StoredRange;

class ReliableLayer : public Layer, public Prefetchable {
 public:
  ~ReliableLayer() override;
  static void check(const ReliableOptions& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(ReliableOptions& options, const Deployment& deployment, Derivation& derivation) {
    derive_reliable_options(options, deployment, derivation);
  }
  std::size_t hot_bytes() const final;
  bool prefetch(int level, const ComingInput& input) const final;

  static std::vector<TimerName> timer_names() {
    return {{kRetry, "timeout"}, {kNotify, "notice"}, {kAnswer, "delayed_ack"}};
  }

 protected:
  enum class Repeats { delivered, suppressed };
  ReliableLayer(std::string_view name, const ReliableOptions& options, const Deployment& deployment, Repeats repeats);

  void on_input(const View& view, const Input& input, Outbox& out) final;
  void on_effect(const View& view, const Effect& wanted, Outbox& out) final;
  void on_timer(const View& view, TimerKey key, Outbox& out) final;
  void on_work(const View& view, const WorkFinished& work, Outbox& out) override;

 private:
  enum Timer : std::uint32_t { kRetry, kNotify, kAnswer };
  /// Numbers above the low end that a receiver knows by name, for each message in flight that it grants: what is lost
  /// again and again does not stop the others.
  static constexpr std::uint32_t kAhead = 64;

  /// In an acknowledgement, instead of the attempt: its time says nothing about the round trip.
  static constexpr std::uint32_t kNoAttempt = 0;

  using Stage = SendStream::Stage;
  using Pending = SendStream::Pending;
  /// The part of a stream that is kept while the stream is idle.
  struct PeerState {
    Time alarm = kNever;                      ///< when to look through it, as long as it holds few
    std::optional<std::uint64_t> receiver{};  ///< its life, as its last message or ack said
    std::uint32_t granted = 0;                ///< in flight at most
    std::uint64_t transmissions = 0;
    std::uint64_t acknowledged = 0;  ///< the latest transmission that is known to have arrived
    Time heard{};                    ///< the last acknowledgement
    RoundTrip round_trip;
  };
  /// The part of a stream that follows from its next number if all messages have arrived and left no trouble behind.
  struct LossRepair {
    static LossRepair idle_at(std::uint64_t next) { return {.hurried = next}; }
    bool operator==(const LossRepair&) const = default;

    std::uint64_t hurried = 0;  ///< below this number all that others waited for has been repeated once
    std::uint64_t overdue = 0;  ///< the last number that still waited when a silence ended
    SilenceProbe probe{};
    RefusalBackoff refusal_backoff{};
    LongRoundTrips long_round_trips{};
  };
  /// What goes to one receiver. A new field belongs in one of the parts, or it is lost when the stream is idle.
  struct Outgoing : PeerState, LossRepair {
    SendStream pending;
  };
  /// A receiver. Most of a large group are idle, and then need no stream.
  struct Peer {
    std::unique_ptr<Outgoing> stream;  ///< null while it is idle; the other fields are valid only then
    PeerState idle;
    std::uint64_t next = 1;

    Outgoing& wake();
  };
  using Evidence = std::pair<std::uint32_t, std::uint32_t>;  ///< what number, what content
  /// The evidence of the latest messages. The first needs no allocation, and most pairs of a large group have no other.
  struct EvidenceRing {
    Evidence first;
    std::vector<Evidence> others;

    /// Requires the same positive `size` in each call.
    Evidence& of(std::uint64_t sequence, std::uint32_t size);
  };
  /// What has come from one sender.
  struct Incoming {
    std::uint64_t epoch = 0;
    DelayedAcks::Slot owed;
    EvidenceRing evidence;
    DedupWindow window;
    std::uint64_t stored_floor = 1;  ///< the highest floor that the journal has
  };
  /// When an attempt has waited long enough, or its deadline has come.
  struct Due {
    Time at;
    AgentId to;
    std::uint64_t sequence;  ///< 0: that of one of the few that are on their way to this receiver
    bool operator>(const Due& other) const {
      return std::tie(at, to, sequence) > std::tie(other.at, other.to, other.sequence);
    }
  };
  struct DueQueue : std::priority_queue<Due, std::vector<Due>, std::greater<>> {
    std::span<const Due> entries() const { return c; }
  };
  /// A transmission that is known to have arrived.
  struct Arrival {
    Time sent;
    std::uint64_t bytes;
  };
  /// What the copies of one message differ in.
  struct CopyKey {
    std::uint64_t sequence;
    std::uint64_t floor;
    Duration patience;
    auto operator<=>(const CopyKey&) const = default;
  };
  using AnswerKey = DelayedAcks::Numbers;
  using Place = HeldMessages::Name;

  // reliable_sending.cpp
  void submit(const View& view, const Send& send, Outbox& out);
  RoundTrip unmeasured_round_trip() const;
  Outgoing& outgoing_to(AgentId to);
  Outgoing* known_stream(AgentId to);
  void free_if_idle(AgentId to);
  std::optional<CopyKey> accept(const View& view, AgentId to, const RecordPtr& body, std::uint64_t bytes, Outbox& out);
  Duration patience_with(const Outgoing& stream, const Record& body) const;
  void note_attempt(const View& view, AgentId to, Outgoing& stream, std::uint64_t sequence);
  std::shared_ptr<const DeliveryEnvelope> envelope(const CopyKey& key, std::uint32_t attempt,
                                                   const RecordPtr& body) const;
  void attempt(const View& view, AgentId to, Outgoing& stream, std::uint64_t sequence, Outbox& out);
  bool window_open(const Outgoing& stream) const;
  bool has_room(const Outgoing& stream, std::uint64_t sequence) const;
  void resume(const View& view, AgentId to, Outgoing& stream, Outbox& out);
  void release(const View& view, AgentId to, Outgoing& stream, Outbox& out);
  void send_untried(const View& view, AgentId to, Outgoing& stream, std::uint64_t most, Outbox& out);

  // reliable_retransmission.cpp
  Duration timeout_of(const Outgoing& stream) const;
  void start_timeout(AgentId to, Outgoing& stream, std::uint64_t sequence, Time from);
  bool budget_left() const;
  void on_timeout(const View& view, AgentId to, std::uint64_t sequence, Outbox& out);
  bool defer(const View& view, AgentId to, Outgoing& stream, std::uint64_t sequence);
  bool inherit_backoff(const View& view, AgentId to, Outgoing& stream, std::uint64_t sequence);
  static bool has_probe(const Outgoing& stream);
  bool may_probe(const View& view, Outgoing& stream, std::uint64_t sequence) const;
  void probe_early(const View& view, AgentId to, Outgoing& stream, Outbox& out);
  static bool waits_in_connection(const View& view, AgentId to, Pending& pending);
  void skip_attempt(const View& view, AgentId to, Outgoing& stream, std::uint64_t sequence);
  void suspend(const View& view, AgentId to, Outgoing& stream, std::uint64_t sequence);
  void resume_suspended(const View& view, AgentId to, Outgoing& stream, Outbox& out);
  void end_silence(const View& view, AgentId to, Outgoing& stream, std::uint64_t probe, Outbox& out);
  void hurry(const View& view, AgentId to, Outgoing& stream, const Arrival& answered, bool awaited, Outbox& out);
  void retransmit(const View& view, AgentId to, Outgoing& stream, std::uint64_t sequence, Outbox& out);
  void send_again(const View& view, AgentId to, Outgoing& stream, std::uint64_t sequence, Outbox& out);

  // reliable_acknowledgements.cpp
  void on_ack(const View& view, AgentId from, const DeliveryAck& ack, bool held, Outbox& out);
  static std::optional<Time> sent_at(const Pending& pending, std::uint32_t attempt);
  void measure(const View& view, AgentId from, Outgoing& stream, Time sent, std::uint32_t attempt, bool late);
  void meet(const View& view, AgentId to, Outgoing& stream, std::uint64_t life, Outbox& out);
  RecordPtr forgotten(AgentId to, const Outgoing& stream) const;
  std::vector<RecordPtr> awaited_by(AgentId to, const Outgoing& stream) const;
  bool plausible(const Outgoing& stream, const DeliveryAck& ack) const;
  void give_up(AgentId to, Outgoing& stream, std::uint64_t sequence, TokenState state, std::string_view reason,
               Outbox& out);
  void give_up_dependants(AgentId to, Outgoing& stream, std::uint64_t sequence, Outbox& out);
  void bury(AgentId to, const Pending& pending, TokenState state, std::string_view reason, Outbox& out);
  void arrived(AgentId from, Outgoing& stream, std::uint64_t sequence);
  void on_refused(const View& view, AgentId from, Outgoing& stream, std::uint64_t sequence);
  void send_declarations_ahead(AgentId to, Outgoing& stream, Outbox& out);
  void report_refusal(AgentId to, const Pending& declaration);
  void end(AgentId to, const Pending& pending, TokenState state, bool tell);
  void queue_notice(AgentId to, const Pending& pending, TokenState state);

  // reliable_receiving.cpp
  void on_envelope(const View& view, AgentId from, const DeliveryEnvelope& envelope, Outbox& out);
  void on_life(const View& view, AgentId from, std::uint64_t life, Outbox& out);
  void on_fresh(const View& view, AgentId from, Incoming& incoming, const DeliveryEnvelope& envelope, Outbox& out);
  bool hand_over(const View& view, const Place& place, const RecordPtr& body, Outbox& out);
  void on_repeated(AgentId from, Incoming& incoming, const DeliveryEnvelope& envelope, Outbox& out);
  void owe(const View& view, AgentId to, Incoming& incoming, const DeliveryEnvelope& envelope, Outbox& out);
  void answer_owed(const View& view, std::uint32_t attempt, Outbox& out);
  void answer_overdue(const View& view, Outbox& out);
  void acknowledge(AgentId to, Incoming& incoming, std::uint64_t sequence, std::uint32_t attempt, bool accepted,
                   Outbox& out) const;
  template <class Answer>
  std::shared_ptr<Answer> answer_to(const AnswerKey& key, std::uint32_t attempt) const;
  std::uint64_t low_of(AgentId from, const Incoming& incoming) const;
  void on_turn(const DeliveryTurn& turn);
  void acknowledge_turns(AgentId told, Outbox& out);

  // reliable_timers.cpp
  void await(AgentId to, Outgoing& stream, std::uint64_t sequence, Time until);
  void look_again(AgentId to, Outgoing& stream);
  void arm(const View& view, Outbox& out);
  const Due* next_due();
  static Time earliest(const Outgoing& stream);
  void retry_due(const View& view, const Due& due, Outbox& out);
  void want_next();

  // reliable_persistence.cpp
  static View without_disk(const View& view);
  void commit(const View& view, Outbox& out);
  void store_message(AgentId to, std::uint64_t sequence, const Pending& pending, Outbox& out);
  void store_floor(AgentId from, Incoming& incoming, std::uint64_t floor);
  bool hand_over_durably(const View& view, const Place& place, const RecordPtr& body, Outbox& out);
  bool store_for_order(AgentId self, const RecordPtr& body, Outbox& out);
  void recover(const View& view, std::span<const RecordPtr> records, Outbox& out);
  void restore_outbox(const StoredRange& submitted);
  void restore_receipts(const StoredRange& received);

  // reliable_layer.cpp
  void prefetch_for_timer(int level, std::uint32_t name) const;
  void handle_input(const View& view, const Input& input, Outbox& out);
  void handle_timer(const View& view, TimerKey key, Outbox& out);
  void greet_order(const View& view, Outbox& out);
  void settle(const View& view, AgentId told, Outbox& out);
  void answer(const View& view, const DeliveryQuery& query, Outbox& out);
  void tell_order(const View& view, const Record& body, Outbox& out);
  void notify(const View& view, Outbox& out);
  void report_awaited(const View& view, Outbox& out);

  const ReliableOptions options_;
  const Repeats repeats_;
  const Duration patience_;  ///< with answers
  const Stream draws_;
  const InitialCredit initial_credit_;
  FirstTimeout first_timeout_;
  Departures departures_;
  std::unique_ptr<DeliveryJournal> journal_;  ///< null unless the layer is durable
  std::unique_ptr<DeadLetters> dead_letters_;  ///< null if the ordering layer skips them, or if there is none
  bool gives_up_dependants_ = false;
  std::uint64_t epoch_ = 0;
  std::uint64_t life_ = 0;  ///< as a receiver; it changes whenever the layer may have forgotten acknowledged messages
  Time restarted_ = Time::min();
  FlatTable<Peer> outgoing_;      ///< by receiver
  FlatTable<Incoming> incoming_;  ///< by sender
  DueQueue dues_;
  Time wanted_ = kNever;  ///< the retry timer is to fire by then
  Time armed_ = kNever;   ///< when it fires
  TokenLedger ledger_;
  std::vector<RecordPtr> notices_;  ///< that whoever is inside must be told
  DelayedAcks delayed_acks_;
  bool ordered_ = false;   ///< an order layer is right inside, and knows of this one
  bool declined_ = false;  ///< what is being handed over found no room inside
  bool reporting_ = false;  ///< the ordering layer is answering a DeliveryAwaited
  const LaneKeeper* lane_keeper_ = nullptr;  ///< the layer directly inside, if it frees settled lanes
  HeldMessages held_;
  std::uint64_t accepted_ = 0;
  std::uint64_t accepted_at_report_ = 0;  ///< `accepted_` when the lane keeper was last asked
  std::uint64_t repeated_ = 0;  ///< further attempts
  HighWater high_water_;        ///< of one receiver's pending messages
  // The usual step uses only the fields above.
  Copies<CopyKey> copies_;  ///< of the multicast that is being sent
  Outbox step_;             ///< the effects of a durable layer's step, until the journal commits them
};

}  // namespace conclave
