// The faults behind the copies that a crash has lost, for their `dropped` events.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <tuple>

#include "core/faults/fault_sources.hpp"
#include "simulator/engine/copy_id.hpp"

namespace conclave {

/// Thread-safe: senders write, and receivers read in a later window.
class CrashLosses {
 public:
  void add(const CopyId& id, AgentId to, const FaultSources& crash) {
    const std::scoped_lock lock(mutex_);
    crashes_[{id.from, id.number, to}] = crash;
  }

  std::optional<FaultSources> find(const CopyId& id, AgentId to) const {
    const std::scoped_lock lock(mutex_);
    const auto found = crashes_.find({id.from, id.number, to});
    return found == crashes_.end() ? std::nullopt : std::optional(found->second);
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::tuple<AgentId, std::uint64_t, AgentId>, FaultSources> crashes_;
};

}  // namespace conclave
