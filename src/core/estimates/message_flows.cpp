#include "core/estimates/message_flows.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "core/component_names.hpp"
#include "core/estimates/remembering_estimate.hpp"
#include "core/groups/group_stack.hpp"
#include "core/offers.hpp"
#include "core/roster.hpp"

namespace conclave {

namespace {

ComponentFacts<FlowDescriber>& flow_describers() {
  static ComponentFacts<FlowDescriber> by_protocol;
  return by_protocol;
}

/// The flows of a protocol that declares none.
std::vector<MessageFlow> assumed_flows(const Value* options, const Deployment& deployment) {
  const Traits& traits = traits_of(ProtocolKind::kName, deployment.group.protocol);
  const AgentRange own = deployment.group.agents;
  const MessageFlow to_anyone = workload_flow(deployment, everyone(deployment), Addressing::unknown);

  // A request reaches every replica, either from its client or in a proposal.
  if (traits.client) {
    const Group* replicas = deployment.roster.find(option_in<std::string>(options, "replicas").value_or(""));
    return {replicas ? workload_flow(deployment, replicas->agents, Addressing::all) : to_anyone};
  }
  if (traits.replica.quorum != QuorumRule::undeclared) {
    const Addressing votes = traits.replica.votes == VotePattern::all_to_all ? Addressing::all : Addressing::one;
    return {workload_flow(deployment, own, Addressing::all), {.senders = own, .receivers = own, .addressing = votes}};
  }

  // Several groups can answer one agent. A protocol that says nothing about its peers may also vote among itself.
  std::vector<MessageFlow> flows{to_anyone,
                                 {.senders = own, .receivers = everyone(deployment), .addressing = Addressing::one}};
  if (!traits.known_peers) flows.push_back({.senders = own, .receivers = own, .addressing = Addressing::all});
  return flows;
}

/// Under a total order, every message passes one member, to which all others also report.
void route_through_total_order(std::vector<MessageFlow>& flows, AgentRange members) {
  for (MessageFlow& flow : flows) {
    flow.receivers = members;
    if (flow.addressing == Addressing::spread) flow.addressing = Addressing::one;
    if (flow.addressing == Addressing::unknown) flow.addressing = Addressing::all;
  }
  flows.push_back({.senders = members, .receivers = members, .addressing = Addressing::one});
}

}  // namespace

std::vector<MessageFlow> flows_of_group(const Deployment& deployment) {
  const Group& group = deployment.group;
  const Value* options = deployment.estimate.options(group.name, group.protocol);
  const FlowDescriber* describe = flow_describers().find(ProtocolKind::kName, group.protocol);

  std::vector<MessageFlow> flows = describe ? (*describe)(options, deployment) : assumed_flows(options, deployment);
  if (layer_with(deployment.estimate, group, StackRole::total_order)) route_through_total_order(flows, group.agents);

  std::erase_if(flows, [](const MessageFlow& flow) {
    return flow.burst == 0 || (flow.most_within && flow.most_within(kLongestDuration) == 0);
  });
  return flows;
}

MessageFlow workload_flow(const Deployment& deployment, AgentRange receivers, Addressing addressing) {
  const AgentRange senders = deployment.group.agents;
  const OfferedLoad* load = offered_load(deployment.estimate, senders);
  return {.senders = senders,
          .receivers = receivers,
          .addressing = addressing,
          .payload_bytes = deployment.estimate.of(senders).payload_bytes,
          .most_within = [load](Duration window) { return load ? load->most_within(window) : 0; }};
}

std::vector<MessageFlow> message_flows(const Deployment& deployment) {
  std::vector<MessageFlow> all;
  for (const Group& group : deployment.roster.groups()) {
    const Deployment own{
        .roster = deployment.roster, .group = group, .self = group.agents.first, .estimate = deployment.estimate};
    for (MessageFlow& flow : flows_of_group(own)) all.push_back(std::move(flow));
  }
  return all;
}

std::uint64_t offered_messages(const std::vector<MessageFlow>& flows, Duration window) {
  // No buffer is larger, and a sum of such terms cannot overflow.
  constexpr std::uint64_t kCountMax = UINT32_MAX;
  std::uint64_t messages = 0;
  for (const MessageFlow& flow : flows) {
    if (!flow.most_within) continue;
    const std::uint64_t requests = std::min(flow.most_within(window), kCountMax);
    messages += std::min(requests * std::min(flow.burst, kCountMax), kCountMax);
  }
  return messages;
}

void derive_buffer(std::string_view option, std::uint32_t& size, std::uint32_t most, const Deployment& deployment,
                   const Derivation& derivation) {
  // A request can cause a proposal, two votes and a reply to the same peer.
  constexpr std::uint64_t kMessagesPerRequest = 4;
  if (derivation.given(option)) return;

  const std::uint64_t offered = *remembered(deployment.estimate, deployment.roster.groups().front(), [&] {
    return offered_messages(message_flows(deployment), kLongestDuration);
  });
  size = std::max(size, static_cast<std::uint32_t>(std::min<std::uint64_t>(kMessagesPerRequest * offered, most)));
}

bool declare_flow_describer(std::string_view protocol, FlowDescriber describer) {
  return flow_describers().add(protocol, std::move(describer));
}

}  // namespace conclave
