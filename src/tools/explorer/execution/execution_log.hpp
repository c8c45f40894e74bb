// All events of one execution, and the messages that each link fault affected.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "core/link_rule.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// A message, by Envelope::identity, and one of its receivers.
using CopyKey = std::pair<std::uint64_t, AgentId>;

struct LinkEffects {
  bool random = false;            ///< another seed would give other fates
  std::map<CopyKey, Fate> fates;  ///< the fates that this fault alone gives
};

class ExecutionLog final : public Observer, private LinkWatcher {
 public:
  /// Makes the link faults of a scenario from with_other_faults() report here. The log must outlive its executions.
  void attach(Scenario& variant) { variant.link_watcher = this; }

  EventKinds interests() const override { return EventKinds::all(); }
  void observe(const Event& event) override;

  const std::vector<Event>& events() const { return events_; }
  /// The position of the input whose step made this `sent` or `emitted` event.
  std::size_t step_of(std::size_t event) const { return steps_[event]; }
  /// The position of the `sent` event; nothing if the identity is that of a TCP segment.
  std::optional<std::size_t> sending(std::uint64_t identity) const;
  /// The identities of all messages from one agent to another, ascending.
  std::vector<std::uint64_t> on_link(AgentId from, AgentId to) const;
  /// Returns the effects of the entry of `faults` at this position; nullptr if it affected no message.
  const LinkEffects* effects_of(std::size_t entry) const;

 private:
  void carried(const Envelope& envelope) override { links_[{envelope.from, envelope.to}].push_back(envelope.identity); }
  void affected(std::uint32_t line, const Envelope& envelope, const Fate& fate, bool random) override;

  std::vector<Event> events_;
  std::vector<std::size_t> steps_;
  std::map<AgentId, std::size_t> latest_inputs_;
  std::map<std::uint64_t, std::size_t> sendings_;
  std::map<std::size_t, LinkEffects> effects_;
  std::map<std::pair<AgentId, AgentId>, std::vector<std::uint64_t>> links_;
};

}  // namespace conclave
