// The number of messages and copies that `traffic` submits for each request of its workload.
#pragma once

#include <cstdint>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/params.hpp"

namespace conclave {

class TrafficOffers {
 public:
  explicit TrafficOffers(const RunFacts& facts) : senders_(facts.roster.size()) {
    for (const Group& group : facts.roster.groups()) {
      if (traits_of(ProtocolKind::kName, group.protocol).serves != "messages") continue;
      const Value* options = facts.estimate.options(group.name, group.protocol);
      if (!options) continue;

      const Value *named = options->find("to"), *pattern = options->find("pattern"), *burst = options->find("burst");
      const Group* target = named ? facts.roster.find(named->text) : nullptr;
      const AgentRange to = (target ? *target : group).agents;
      Diagnostics already_checked;
      const std::uint64_t messages = burst ? ParamType<std::uint32_t>::read(*burst, already_checked).value_or(1) : 1;

      for (const AgentId id : group.agents) {
        const std::uint64_t others = to.count - (to.contains(id) ? 1U : 0U);
        if (others == 0) continue;
        senders_[index(id)] = {.burst = messages, .receivers = pattern && pattern->text == "all" ? others : 1};
      }
    }
  }

  /// Both are 0 unless the agent runs `traffic`.
  std::uint64_t messages_per_request(AgentId id) const { return senders_[index(id)].burst; }
  std::uint64_t copies_per_message(AgentId id) const { return senders_[index(id)].receivers; }

 private:
  struct Sender {
    std::uint64_t burst = 0;      ///< The number of messages for each request.
    std::uint64_t receivers = 0;  ///< The number of receivers of each message.
  };

  std::vector<Sender> senders_;  ///< The index is the agent's number.
};

}  // namespace conclave
