#include "faults/behaviours/paired_instances.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "faults/behaviours/collusion.hpp"

namespace conclave {

PairedInstances::PairedInstances(std::string_view name, const Deployment& deployment, TimeWindow window)
    : TwoInstances(name, deployment, window),
      self_(deployment.self),
      chooses_values_(!traits_of(ProtocolKind::kName, deployment.group.protocol).replica.executes_requests) {
  const Roster& roster = deployment.roster;
  for (const AgentId id : deployment.group.agents)
    if (!roster.truthful(id) && std::ranges::count(roster.planned_faults(id), name, &PlannedFault::behaviour) > 0)
      members_.push_back(id);
  has_accomplices_ = members_.size() > 1 && std::ranges::binary_search(members_, self_);

  for (const PlannedFault& fault : roster.planned_faults(self_))
    if (fault.behaviour == name) periods_.push_back(fault.window);
}

bool PairedInstances::is_accomplice(AgentId other) const {
  return has_accomplices_ && other != self_ && std::ranges::binary_search(members_, other);
}

void PairedInstances::on_input(const View& view, const Input& input, Outbox& out) {
  start_second(view, out);

  if (const auto* message = std::get_if<Message>(&input)) {
    if (is_accomplice(message->from)) return hear_accomplice(view, *message, out);
    return hear_outsider(view, input, out);
  }

  const auto* request = std::get_if<Request>(&input);
  if (!request || !chooses_values_ || !acts(view)) return TwoInstances::on_input(view, input, out);

  // With the same request, both instances would broadcast the same value.
  Request rival = *request;
  rival.subject = Digest::of(fmt::format("rival value {} of {}", request->number, index(self_)));
  give_first(view, input, out);
  give_second(view, rival, out);
}

void PairedInstances::hear_accomplice(const View& view, const Message& message, Outbox& out) {
  // Outside its own period, this layer leaves an envelope to the agent's fault that acts now.
  const auto is_now = [&](const TimeWindow& period) { return period.contains(view.now); };
  const bool opens_envelopes = acts(view) || std::ranges::none_of(periods_, is_now);

  const auto* envelope = opens_envelopes ? message.body->as<Collusion>() : nullptr;
  if (!envelope) {
    give_first(view, message, out);
    give_second(view, message, out);
    return;
  }

  if (!envelope->body) return;
  const Message inner{message.from, envelope->body};
  if (envelope->face == 0) give_first(view, inner, out);
  if (envelope->face == 1) give_second(view, inner, out);
}

std::vector<AgentId> PairedInstances::tell_accomplices(const Send& send, Outbox& out) const {
  std::vector<AgentId> accomplices;
  std::vector<AgentId> others;
  send.to.each(self_, [&](AgentId to, std::uint32_t) {
    if (is_accomplice(to)) {
      accomplices.push_back(to);
    } else {
      others.push_back(to);
    }
  });

  const auto face = static_cast<std::uint8_t>(stepping() == Instance::second);
  if (!accomplices.empty()) out.multicast(std::move(accomplices), share(Collusion{.face = face, .body = send.body}));
  return others;
}

}  // namespace conclave
