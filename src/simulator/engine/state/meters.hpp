// What one run reports while it moves: its events, its counters, and the facts for its warnings and notes.
#pragma once

#include <vector>

#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/network/card_meter.hpp"
#include "simulator/engine/network/flow_meter.hpp"
#include "simulator/engine/network/long_queues.hpp"
#include "simulator/engine/network/slow_start_note.hpp"
#include "simulator/engine/platform/host_meter.hpp"
#include "simulator/trace/counters/metrics.hpp"
#include "simulator/trace/event_stream.hpp"

namespace conclave {

class ComputationReader;
class MulticastLog;
class StepRecorder;

struct Meters {
  EventStream stream;
  Metrics metrics;
  /// The counters of the executor's threads, which join `metrics` whenever it pauses. They are borrowed.
  std::vector<const Metrics*> unmerged_metrics;
  HostMeter host_meter;  ///< empty in a variant, which runs without SimGrid
  FlowMeter flow_meter;
  CardMeter cards;
  SlowStartNote slow_start;
  LongQueues long_queues;
  std::vector<ComputationReader*> computation_readers;
  MulticastLog* multicasts = nullptr;     ///< It is borrowed from an observer, and null if none reads it.
  StepRecorder* step_recorder = nullptr;  ///< It is null unless the run logs its steps.

  /// Reports how long a copy waits at an agent's access link.
  [[gnu::always_inline]] void note_uplink_wait(const Agent& agent, Duration wait) {
    long_queues.add(agent.id, {wait, LongQueues::Place::uplink, agent.id});
  }
  [[gnu::always_inline]] void note_downlink_wait(const Agent& agent, Duration wait) {
    long_queues.add(agent.id, {wait, LongQueues::Place::downlink, agent.id});
  }

  /// True if an observer or the log of steps learns what becomes of each copy of a message.
  bool follows_arrivals() const {
    return stream.wants(EventKind::delivered) || stream.wants(EventKind::dropped) || step_recorder;
  }
};

}  // namespace conclave
