// A message on its way out of a step.
#pragma once

#include <cstdint>
#include <optional>

#include "core/outbox.hpp"
#include "core/record.hpp"
#include "simulator/engine/copy_id.hpp"
#include "simulator/engine/mobility.hpp"

namespace conclave {

/// What the distance of its receiver seemed to do to a copy when it was sent.
struct RadioCopy {
  Mobility::Signal signal;
  Fate fate;
  float slack = 0;

  /// The copy of the latest transmission for this receiver.
  static RadioCopy latest(Mobility& mobility, AgentId to) {
    const Fate fate = mobility.fate(to);
    return {mobility.signal(), fate, mobility.latest_slack()};
  }

  /// Why the distance loses the copy if its first bit leaves at this time, which must be in the past.
  std::optional<DropReason> loss_of_first_bit(const Mobility& mobility, AgentId to, Time leaves) const {
    if (signal.range == 0 || !mobility.may_exceed(slack, leaves - signal.queued)) return fate.lost;
    return mobility.loss_of_first_bit(signal, to, leaves, fate.lost);
  }
};

/// A message that a step has sent.
struct Departure {
  CopyId id;
  std::uint64_t bytes;
  const Recipients& to;
  const RecordPtr& body;
  Duration forwarding{};  ///< added to each copy that crosses a route: under TCP it arrives with its first segment
  const RadioCopy* radio = nullptr;  ///< It is set for one copy that has waited since its transmission.
};

}  // namespace conclave
