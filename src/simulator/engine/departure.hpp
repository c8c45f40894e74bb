// A message on its way out of a step.
#pragma once

#include <cstdint>

#include "core/outbox.hpp"
#include "core/record.hpp"
#include "simulator/engine/copy_id.hpp"

namespace conclave {

/// A message that a step has sent.
struct Departure {
  CopyId id;
  std::uint64_t bytes;
  const Recipients& to;
  const RecordPtr& body;
  Duration forwarding{};  ///< added to each copy that crosses a route: under TCP it arrives with its first segment
};

}  // namespace conclave
