// What executors and mechanics hand to each other: messages on the way in, errands to SimGrid and what comes back.
#pragma once

#include <cstdint>
#include <optional>

#include "simulator/engine/network/inflow.hpp"
#include "simulator/engine/simulation.hpp"
#include "simulator/engine/world_request.hpp"

namespace conclave {

/// Something that SimGrid does, and for whom.
struct Errand {
  enum class Kind : std::uint8_t { compute, transfer, message, switch_on_off, control };
  enum class State : std::uint8_t { scheduled, running, suspended, stopped };
  Kind kind{};
  AgentId agent{};  ///< who asked
  AgentId to{};     ///< who receives
  WorkKey work;
  CopyId id;       ///< of a message or transfer
  RecordPtr body;  ///< the message, the note of a computation, or the WorkControl
  WorldRequest request;
  Fate fate{};               ///< of a message or transfer
  std::uint64_t serial = 0;  ///< ascends in the order of effects
  State state = State::scheduled;
  std::vector<std::uint32_t> paused_by{};  ///< layers
  std::uint32_t incarnation = 0;           ///< of the process that asked
  Mobility::Signal signal{};               ///< of a message or transfer
  Time began{};
};

/// What comes from SimGrid: a message that it has carried, or the end of work.
struct Incoming {
  WaitingInput input;
  std::uint32_t outage = 0;          ///< of the receiver when it began: if another has come since, it is lost
  std::optional<DropReason> lost{};  ///< a message that SimGrid could not carry
  std::uint32_t incarnation = 0;     ///< of the process that asked for the work
};

/// A copy that is still arriving, because a limit slows it more than its sender has reckoned, or that waits for a turn
/// in which its link is down.
struct PostponedCopy {
  CopyId id;
  RecordPtr body;
  std::optional<Inflow> inflow;  ///< It is empty if an outage loses the copy in the queue.
};

/// A message at its receiver: what its last events tell.
struct Carried {
  CopyId id;
  const RecordPtr& body;
};

}  // namespace conclave
