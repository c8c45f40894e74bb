// The events of a root that starts and stops its workers under the option `elastic`.
#pragma once

#include <string>
#include <string_view>

#include "core/ids.hpp"
#include "core/record.hpp"
#include "words/hierarchy/epoch.hpp"

namespace conclave {

/// The values of PoolChanged::state.
inline constexpr std::string_view kWorkerStarting = "starting", kWorkerReady = "ready", kWorkerOff = "off";

/// A worker's state in the pool has changed. For each new root, all workers are off until it says otherwise.
struct PoolChanged : RecordOf<PoolChanged> {
  static constexpr std::string_view kName = "hierarchy_pool_changed";
  Epoch epoch;
  AgentId worker = kNobody;
  std::string state;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("worker", self.worker);
    field("state", self.state);
  }
};

}  // namespace conclave
