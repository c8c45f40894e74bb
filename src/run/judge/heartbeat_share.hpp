// Tells a long run that consists mostly of heartbeats which option removes them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/advisory.hpp"
#include "core/checker.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

class HeartbeatShare final : public Observer {
 public:
  /// Adds itself to the observers if a group can send heartbeats.
  HeartbeatShare(const Scenario& scenario, std::vector<Observer*>& observers);

  EventKinds interests() const override { return {EventKind::sent}; }
  void observe(const Event& event) override;
  /// It depends only on counts, so equal runs get equal notes.
  std::optional<Advisory> note(std::uint64_t messages_sent) const;

 private:
  std::vector<std::string_view> kinds_;
  std::vector<std::string> options_;  ///< paths
  const RecordType* latest_ = nullptr;
  bool latest_is_heartbeat_ = false;
  std::uint64_t heartbeats_ = 0;
};

}  // namespace conclave
