// Counts the reads that follow the recovery period. Only they show the state in which a test leaves the nodes.
#pragma once

#include <cstdint>
#include <set>
#include <utility>

#include "core/event.hpp"
#include "words/maelstrom/events.hpp"

namespace conclave {

class FinalReads {
 public:
  /// Takes emitted events.
  void observe(const Event& event) {
    if (const auto* begun = event.record->as<OperationBegun>()) {
      if (begun->final && begun->function == "read") {
        begun_++;
        reading_.emplace(event.agent, begun->process);
      }
    } else if (const auto* ended = event.record->as<OperationEnded>()) {
      if (reading_.erase({event.agent, ended->process}) > 0 && ended->end == kOk) succeeded_++;
    }
  }

  std::uint64_t begun() const { return begun_; }
  std::uint64_t succeeded() const { return succeeded_; }
  bool all_failed() const { return begun_ > 0 && succeeded_ == 0; }

 private:
  std::set<std::pair<AgentId, std::uint64_t>> reading_;  ///< clients with their processes
  std::uint64_t begun_ = 0, succeeded_ = 0;
};

}  // namespace conclave
