// Messages of one sender in the order in which they were sent: what `fifo` and `per_key` share. They differ in which
// messages are ordered among each other: those of a conversation, or those of a key.
//
//   sender                                   receiver
//     |-- 1 --------------------------------->|  1 is next: handed over
//     |-- 2 --X                               |
//     |-- 3 --------------------------------->|  2 is missing: 3 is held, at position 1
//     |                                       |  `patience` later
//     |<------------------- nak(2..2) --------|
//     |-- 2 --------------------------------->|  2 is handed over, and then 3: the gap drains
//
// A gap must end in some way, or everything behind it waits for ever. The sender keeps its last messages and sends them
// again when it is asked; what it no longer has it declares gone (skip). So a sender that lives ends every gap, and the
// receiver asks until it does, less and less often: a sender that is off for a time must find that its messages are
// still awaited. Only with `naks` the receiver passes a gap over by itself, after so many questions without an answer;
// with `naks: 0` it asks nothing and waits. The last message of a conversation leaves no gap when it is lost.
//
// Inside of a reliable layer nobody has to ask, and so nobody keeps anything to answer with: what is missing is
// repeated until it is here, or given up. What is given up the sender declares gone by itself, at once, so that its
// successors go on; what finds no room in the buffer comes again; and a receiver that has lost its memory is told where
// each lane goes on, and gets again what it had held. With `after_dead_letter: hold` or `give_up`, a dead letter is
// never declared gone, so nothing behind it in its lane is delivered.
//
// Numbers are kept per receiver, in epochs as those of `exactly_once`. What comes against the numbering is thrown away
// and told, by class: duplicate (had already), regression (passed over before), stale_epoch (of a former life),
// equivocation (another message under a held number), beyond_window (too far ahead to hold).
//
// sequenced_freeing.cpp describes how both ends free the lanes that are settled.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "core/catalog.hpp"
#include "core/containers/prefetch.hpp"
#include "core/derivation.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/copies.hpp"
#include "protocols/delivery/declarations.hpp"
#include "protocols/delivery/departures.hpp"
#include "protocols/delivery/detail/inner_order.hpp"
#include "protocols/delivery/flat_table.hpp"
#include "protocols/delivery/gone_numbers.hpp"
#include "protocols/delivery/label.hpp"
#include "protocols/delivery/lane_keeper.hpp"
#include "protocols/delivery/ordered/lane_generations.hpp"
#include "protocols/delivery/ordered/lane_table.hpp"
#include "protocols/delivery/positions.hpp"
#include "protocols/delivery/reports.hpp"
#include "protocols/delivery/sequence_buffer.hpp"
#include "protocols/delivery/turns.hpp"

namespace conclave {

struct SequencedOptions {
  Duration patience = std::chrono::milliseconds(10);
  std::optional<Duration> retry;
  std::optional<std::uint32_t> naks;
  std::uint32_t buffer = 65'536;
  std::uint32_t history = 1024;
  AfterDeadLetter after_dead_letter = AfterDeadLetter::skip;
};

template <class Options>
Params<Options> sequenced_params() {
  return Params<Options>()
      .add("patience", &Options::patience,
           "time for which a receiver tolerates reordering before it sends a NAK for a missing message",
           {.least = Duration(1)})
      .add("retry", &Options::retry,
           "minimum wait for a repair before the NAK is repeated; it doubles with each NAK, up to 32 times, and grows "
           "with the measured repair time. If not given: twice `patience`, or 1.25 round trips if that is longer",
           {.least = Duration(1)})
      .derived()
      .only_if("naks is not 0")
      .add("naks", &Options::naks,
           "unanswered NAKs after which a receiver skips a gap; unlimited if not given; 0: send no NAKs and wait")
      .add("buffer", &Options::buffer,
           "maximum number of out-of-order messages that a receiver buffers per sender. If not given, it is raised to "
           "hold all that the workloads offer",
           {.least = 1, .most = 1u << 20})
      .derived()
      .add("history", &Options::history,
           "messages that a sender keeps per receiver and conversation or key, to answer NAKs. If not given, it is "
           "raised to the messages that an agent offers within `patience` plus 64 times `retry`",
           {.least = 1, .most = 1u << 20})
      .derived()
      .add("after_dead_letter", &Options::after_dead_letter, kAfterDeadLetterMeaning);
}

class SequencedLayer : public Layer, public Prefetchable, public LaneKeeper {
 public:
  static void check(const SequencedOptions& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(SequencedOptions& options, const Deployment& deployment, Derivation& derivation);
  std::size_t hot_bytes() const final;
  bool prefetch(int level, const ComingInput& input) const final;
  void list_crowded(std::vector<AgentId>& receivers) const final;

  static std::vector<TimerName> timer_names() { return {{kOtherTimers, "patience", {}, "retry"}}; }

 protected:
  SequencedLayer(std::string_view buffer, const SequencedOptions& options)
      : options_(options),
        declarations_(kDeclareAgain, options.after_dead_letter),
        high_water_(buffer, options.buffer) {}
  /// With a deployment, the layer also predicts when its repairs leave the link.
  SequencedLayer(std::string_view buffer, const SequencedOptions& options, const Deployment& deployment)
      : SequencedLayer(buffer, options) {
    departures_ = Departures(deployment);
    restarted_with_inner_order_ = restarts_with_inner_order(deployment);
    withholds_naks_ = deployment.instance == 0 && has_reliable_sequencer(deployment);
  }

  /// Among which messages this one is ordered.
  virtual std::uint32_t lane_of(const Record& body) const = 0;

  void on_input(const View& view, const Input& input, Outbox& out) final;
  void on_effect(const View& view, const Effect& wanted, Outbox& out) final;
  void on_timer(const View& view, TimerKey key, Outbox& out) final;

 private:
  using Lane = Declarations::Lane;  ///< with whom, and which
  static std::uint64_t packed(const Lane& name) { return std::uint64_t{index(name.first)} << 32 | name.second; }

  struct Kept {
    RecordPtr body;
    Time repair_leaves{};  ///< when its last retransmission leaves the link
    std::uint32_t attempts = 1;
  };
  /// What a sender needs only for NAKs, or after its receiver has lost its state.
  struct Repairs {
    SequenceBuffer<Kept> kept;  ///< the latest messages, unless the layer is inside a reliable layer
    std::uint32_t life = 0;     ///< of the receiver, that knows where this lane begins
  };
  struct Outgoing {
    std::uint64_t last = 0;  ///< number that was given
    std::unique_ptr<Repairs> repairs{};

    Repairs& made_repairs() {
      if (!repairs) repairs = std::make_unique<Repairs>();
      return *repairs;
    }
    SequenceBuffer<Kept>& history() { return made_repairs().kept; }
  };
  /// What questions of one agent have cost lately.
  struct Answers {
    Time since;
    std::uint64_t resent = 0;
  };
  using EnvelopePtr = std::shared_ptr<const SequencedEnvelope>;
  struct Held {
    EnvelopePtr envelope;
    Time since;
    std::uint64_t ticket = 0;
  };
  /// What a receiver needs only once a lane has had a gap.
  struct Losses {
    std::uint64_t skipped = 0;  ///< the last number that was passed over
    Duration answer{};          ///< what answers take, smoothed
    bool gap = false;           ///< something is known of what comes after a missing one: in gaps_
  };
  struct Incoming {
    std::uint64_t epoch = 0;
    std::uint64_t expected = 1;
    std::unique_ptr<Losses> losses{};

    Losses& made_losses() {
      if (!losses) losses = std::make_unique<Losses>();
      return *losses;
    }
    bool has_gap() const { return losses && losses->gap; }
    std::uint64_t skipped() const { return losses ? losses->skipped : 0; }
    Duration answer() const { return losses ? losses->answer : Duration::zero(); }
    ReceivedLanes::Age age() const { return {epoch, generation_of(expected)}; }
  };
  /// Consecutive numbers that were found missing at the same time. Each such range has its own NAK schedule.
  struct Missing {
    std::uint64_t first = 0;  ///< the lowest that was still missing at the last timeout
    Time due;                 ///< of the next NAK
    Time asked{};             ///< the first NAK since the last progress
    std::uint32_t naks = 0;   ///< since the last progress
  };
  struct Gap {
    std::uint64_t highest = 0;  ///< number that has come, but not beyond the buffer
    std::map<std::uint64_t, Held> held;
    GoneNumbers gone;
    std::map<std::uint64_t, Missing> missing;  ///< by the last number of each range; empty if the layer sends no NAKs
    Time armed = kNever;                       ///< when its timer fires
  };

  void resume(AgentId self, const DeliveryResumed& resumed, Outbox& out);
  Outgoing& outgoing_of(const Lane& name);
  Incoming& incoming_of(const Lane& name, std::uint64_t epoch);
  void deliver(const View& view, AgentId from, const SequencedEnvelope& envelope, Outbox& out);
  void on_discard(const View& view, AgentId from, const SequencedDiscard& dead, Outbox& out);
  std::uint64_t number(AgentId self, AgentId to, std::uint32_t lane, const RecordPtr& body, Outbox& out);
  void declare_start(const Lane& name, Outgoing& stream, std::uint64_t next, Outbox& out);
  void on_envelope(const View& view, AgentId from, const EnvelopePtr& envelope, Outbox& out);
  void join_lane(const Lane& name, Incoming& lane, const SequencedEnvelope& envelope, Outbox& out) const;
  void on_skip(const View& view, AgentId from, const SequencedSkip& gone, Outbox& out);
  Incoming* enter(AgentId self, const Lane& name, std::uint64_t epoch, std::uint64_t sequence, const Record& message,
                  Outbox& out);
  bool admits(AgentId from, std::uint64_t epoch, std::uint64_t sequence, const Record& message, Outbox& out);
  Gap& gap_of(const Lane& name, Incoming& lane);
  void close_gap(Lane name, Incoming& lane);
  void hold(const View& view, const Lane& name, Incoming& lane, const EnvelopePtr& envelope, Outbox& out);
  void drain(const View& view, const Lane& name, Incoming& lane, Gap& gap, Outbox& out);
  static void pass_over(const Lane& name, Incoming& lane, Gap& gap, std::uint64_t below, std::string_view reason,
                        Outbox& out);
  void release_naks(const View& view, Outbox& out);
  void note_missing(const View& view, const Lane& name, const Incoming& lane, Gap& gap, std::uint64_t last,
                    Outbox& out);
  static void measure_repair(const View& view, Incoming& lane, const Gap& gap, std::uint64_t sequence);
  void arm(const View& view, const Lane& name, Gap& gap, Time due, Outbox& out);
  void on_nak_timer(const View& view, const Lane& name, Incoming& lane, Gap& gap, Outbox& out);
  static void note_progress(const Incoming& lane, const Gap& gap, Missing& range);
  Duration nak_wait(const Incoming& lane, std::uint32_t naks) const;
  static void ask(const Lane& name, const Incoming& lane, const Gap& gap, std::uint64_t first, std::uint64_t last,
                  std::uint32_t& allowed, Outbox& out);
  void on_nak(const View& view, AgentId from, const SequencedNak& nak, Outbox& out);
  void on_own(const View& view, const Message& message, Outbox& out);
  void on_notice(const View& view, const DeliveryNotice& notice, Outbox& out);
  void on_refused(const DeclarationRefused& refused, Outbox& out);
  void on_forgotten(const View& view, const DeliveryForgotten& forgotten, Outbox& out);
  void declare_forgotten(const DeliveryForgotten& forgotten, Outbox& out);
  void on_awaited(const View& view, const DeliveryAwaited& report, Outbox& out);
  void on_release(const View& view, AgentId from, const SequencedRelease& release, Outbox& out);
  bool renew(AgentId self, const Lane& name, Incoming& lane, const ReceivedLanes::Age& age, Outbox& out);
  void abandon_gap(AgentId self, const Lane& name, Incoming& lane, Outbox& out);
  /// Timers of lanes are named by the other agent, this one by nobody.
  TimerKey declare_timer() const { return timer(0, index(kNobody)); }
  EnvelopePtr envelope(std::uint32_t lane, std::uint64_t sequence, const RecordPtr& body) const;

  /// Time after which it is said again that something is gone, if that could not be delivered either.
  static constexpr Duration kDeclareAgain = std::chrono::milliseconds(100);

  // A message that is in order uses only the fields before `options_`.
  std::uint64_t epoch_ = 0;
  LaneTable<Outgoing> outgoing_;  ///< by packed()
  LaneTable<Incoming> incoming_;
  Turns turns_;
  InnerOrder inner_order_;
  Positions positions_;
  std::map<AgentId, std::uint32_t> lives_;  ///< how often a receiver has lost its memory
  SentLanes sent_lanes_;
  const SequencedOptions options_;
  ReceivedLanes received_lanes_;
  std::map<AgentId, Answers> answers_;
  std::map<Lane, Gap> gaps_;                ///< of lanes that wait for something
  std::map<AgentId, std::uint64_t> held_;   ///< messages of each sender that wait
  std::map<AgentId, std::uint32_t> waiting_lanes_;  ///< how many of `gaps_` each sender has
  Departures departures_;
  Declarations declarations_;
  Copies<std::uint64_t> copies_;
  HighWater high_water_;
  bool restarted_with_inner_order_ = false;
  /// The outer layers close every gap, until a member loses its state or this layer's buffer overflows.
  bool withholds_naks_ = false;
};

}  // namespace conclave
