// The steps of a run that had effects, each with the input that caused it. Only such a step can lead to another one,
// so run/waits/ can follow them back from the end of a unit of work to its offer.
//
// The log is no part of the events, so no fingerprint depends on it. An agent writes only its own part, so it is the
// same for both executors and for any number of threads.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/ids.hpp"
#include "core/options/time_window.hpp"
#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// Stands for a fault that has no entry in the scenario's `faults`, or whose entry is unknown.
inline constexpr std::uint32_t kNoFaultEntry = UINT32_MAX;

/// A process that is down keeps at most so many missed messages in each period, because broadcasts can bring millions.
inline constexpr std::size_t kMissesPerPeriod = 4;
inline constexpr Duration kMissPeriod = std::chrono::milliseconds(1);

struct LoggedStep {
  /// `boot` is a start or a restart. `host` is an answer that the host gives for a stopped process.
  enum class Input : std::uint8_t { boot, message, timer, request, work, host };

  Time arrived;                      ///< When the input had reached the agent, which may have been busy or stopped.
  Time done;                         ///< When the effects took place.
  std::uint64_t first_event = 0;     ///< The agent's events from this number on are the effects.
  std::uint64_t first_message = 0;   ///< The number of the first message that the step sends, if it sends any.
  Duration uplink_busy{};            ///< The time for which the agent's link had been sending up to `done`.
  const RecordType* type = nullptr;  ///< The kind of the message that is the input, or null.
  std::uint64_t number = 0;          ///< The sender's number of the message, the request's number, or the key's id.
  std::uint32_t source = 0;          ///< The sender of the message, or the name in the key of the timer or the work.
  Input input = Input::boot;
  std::uint8_t layer = 0;  ///< The layer in the key of the timer or the work.
  bool sends = false;
  bool emits = false;

  /// Requires a timer or work as the input.
  TimerKey key() const { return {.name = source, .layer = layer, .id = number}; }
};

/// A step has set a timer, or has begun a computation or a transfer.
struct LoggedStart {
  enum class Kind : std::uint8_t { timer, computation, transfer };

  TimerKey key;
  Duration after{};        ///< The length of a timer, without any wait for the agent's link.
  std::uint32_t step = 0;  ///< The position of the step among those of its agent.
  Kind kind = Kind::timer;
  /// The copies of messages that the step has sent, if it is a timer. It is 0 if they are too many to count here.
  std::uint16_t copies = 0;
};

/// A link fault has delayed the message that is the input of a step.
struct LoggedDelay {
  std::uint32_t step = 0;
  std::uint32_t fault = kNoFaultEntry;
  Duration length{};
};

/// TCP has put the last bytes of a message on the sender's link, late or with a delay ahead of them.
struct LoggedTcpCopy {
  std::uint64_t message = 0;
  AgentId to{};
  std::uint32_t delayed_by = kNoFaultEntry;
  std::uint32_t lost_to = kNoFaultEntry;  ///< The fault that caused the connection's latest loss.
  Time leaves;                            ///< When those bytes entered the link.
  Duration uplink_busy{};                 ///< The time for which the link had been sending by then.
  Duration repair{};                      ///< The message's wait for retransmissions.
  Duration delay{};                       ///< The delay by link faults.
};

/// A message has reached a process that was down.
struct LoggedMiss {
  Time time;
  AgentId from{};
  std::uint64_t message = 0;
  const RecordType* type = nullptr;
};

/// The name that a component has given to one timer during the run.
struct LoggedLabel {
  TimerKey key;
  std::uint32_t text = 0;  ///< The position in StepLog::label_texts.
};

/// The records that most agents never need. Each list is in the order of time.
struct StepDetails {
  std::vector<LoggedDelay> delays;
  std::vector<std::uint64_t> transfers;  ///< The numbers of the agent's messages that were bulk transfers.
  std::vector<LoggedTcpCopy> tcp_copies;
  std::vector<LoggedMiss> misses;
  std::vector<LoggedLabel> labels;
  std::vector<TimeWindow> executor_waits;  ///< The periods in which steps have waited for blocks beyond the `lag`.
  LoggedStep unfinished;                   ///< The latest step of a process, whose effects a pause may postpone.
};

struct AgentSteps {
  std::vector<LoggedStep> steps;
  std::vector<LoggedStart> starts;
  std::unique_ptr<StepDetails> details;  ///< It is null until it is needed.
};

/// The element of an agent's stack that the `layer` of a key refers to.
struct StackElement {
  enum class Kind : std::uint8_t { component, disk, executor, behaviour, other };

  Kind kind = Kind::other;
  std::string component{};              ///< The name of the protocol or layer.
  std::uint32_t fault = kNoFaultEntry;  ///< The entry of a behaviour. A fault of the disk counts as the disk.
};

struct StepLog {
  /// A run with more steps drops the log. Without a value, it keeps every step.
  std::optional<std::uint64_t> steps_max;
  /// Observers on another thread may read this during the run.
  std::atomic<bool> is_dropped = false;

  std::uint64_t step_count = 0;    ///< It is set when the run is over.
  std::vector<AgentSteps> agents;  ///< The index is the agent. The list is empty if the log is dropped.
  std::vector<std::string> label_texts;

  // These two work from the end of the run for as long as the PreparedRun exists.
  std::function<Duration(AgentId from, AgentId to)> route_latency;
  std::function<StackElement(AgentId agent, std::uint32_t layer)> stack_element;
};

}  // namespace conclave
