// The parts of a step's effects that the event loop and ask() share with the functions of `_conclave`.
#pragma once

#include <cstdint>

#include "python/cpython/object.hpp"

namespace conclave::python {

/// The name in the keys of the event loop's timers: `AWAITED` in `conclave/_components/_component.py`.
inline constexpr std::uint32_t kAwaited = 2;

/// Throws UserError outside a step, and if there is no such agent.
AgentId receiver_of(Py object);
/// Signs a message whose kind is declared with `signed=True`, unless it has a signature.
RecordPtr outgoing_record(Py object);
/// A copy with the signature of the agent whose step this is.
Object sign_message(Py object);

}  // namespace conclave::python
