// How a protocol or a fault stops computations and transfers. A request travels as an emitted record, so it keeps its
// order with the other effects of a step, and passes through layers that do not know it. It is no event: traces and
// fingerprints do not have it. A layer that changes the keys of work must change `key` too.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/faults/fault_sources.hpp"
#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

struct WorkControl : RecordOf<WorkControl> {
  static constexpr std::string_view kName = "work_control";
  enum class Action : std::uint8_t {
    cancel,           ///< the work with this key ends
    end_process,      ///< all work inside the layer `key.layer` ends, and so do the transfers to the agent
    restart_process,  ///< the agent accepts transfers again
    replace_process,  ///< the agent accepts transfers again, and the faults inside the layer `key.layer` begin anew
    suspend,          ///< the computations inside the layer `key.layer` pause
    resume,
    lose_unsent,  ///< the messages that have not left the agent's link are lost
    annotate,     ///< each ComputationReader gets `note`, which is also attached to the step's later computations
    move,         ///< `note` is a record of core/movement.hpp
  };
  /// The instances of a doubled agent, as bits.
  enum Twins : std::uint8_t { kFirst = 1, kSecond = 2, kBoth = 3 };

  Action action = Action::cancel;
  WorkKey key{};
  Twins twins = kBoth;
  RecordPtr note{};
  mutable std::optional<FaultSources> source{};  ///< the fault entries behind a crash, which the fault's layer fills in
  static void fields(auto&, auto&) {}

  bool covers(WorkKey work) const {
    if ((twins & ((work.layer & kSecondTwin) != 0 ? kSecond : kFirst)) == 0) return false;
    work.layer &= ~kSecondTwin;
    return action == Action::cancel ? work == key : work.layer < key.layer;
  }
};

/// Learns how long annotated computations have used a core, once it follows them (ledgers/run_context.hpp). The calls
/// come from the engine's thread, ahead of the events, so they must not share state with observe().
class ComputationReader {
 public:
  virtual void annotated(Time at, const Record& note) = 0;
  /// A computation has ended or is suspended; `at` is kNever at the end of the run. `core_time` is what one core at its
  /// full speed needs for the operations since the last call.
  virtual void computed(Time at, const Record& note, Duration core_time) = 0;

 protected:
  ~ComputationReader() = default;
};

}  // namespace conclave
