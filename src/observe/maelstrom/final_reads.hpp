// Counts the reads that follow the recovery period. Only they show the state in which a test leaves the nodes.
#pragma once

#include <cstdint>
#include <set>

#include "core/event.hpp"
#include "words/maelstrom/events.hpp"

namespace conclave {

class FinalReads {
 public:
  /// Takes emitted events.
  void observe(const Event& event) {
    if (const auto* begun = event.record->as<OperationBegun>()) {
      if (begun->final && begun->function == "read") begun_++, reading_.insert(event.agent);
    } else if (const auto* ended = event.record->as<OperationEnded>()) {
      if (reading_.erase(event.agent) > 0 && ended->end == kOk) succeeded_++;
    }
  }

  std::uint64_t begun() const { return begun_; }
  std::uint64_t succeeded() const { return succeeded_; }
  bool all_failed() const { return begun_ > 0 && succeeded_ == 0; }

 private:
  std::set<AgentId> reading_;  ///< a client has one operation at a time
  std::uint64_t begun_ = 0, succeeded_ = 0;
};

}  // namespace conclave
