// Tells a long run that consists mostly of heartbeats which option removes them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "observers/ledgers/heartbeat_kinds.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/trace/counters/send_sample.hpp"

namespace conclave {

class HeartbeatShare final : public Observer {
 public:
  /// Adds itself to the observers if a group can send heartbeats.
  HeartbeatShare(const Scenario& scenario, std::vector<Observer*>& observers);

  EventKinds interests() const override { return {EventKind::sent}; }
  std::uint64_t small_bytes() const override { return UINT64_MAX; }
  void observe(const Event& event) override;
  /// The note depends only on counts, so equal runs get equal notes.
  std::optional<Advisory> note(std::uint64_t messages_sent) const;

 private:
  struct Source {
    AgentRange agents;
    HeartbeatKind kind;
    std::string option;          ///< The path of the option.
    std::uint64_t messages = 0;  ///< An estimate from the sample, which includes the replies.
  };

  std::vector<Source> sources_;  ///< in the order of the groups
};

}  // namespace conclave
