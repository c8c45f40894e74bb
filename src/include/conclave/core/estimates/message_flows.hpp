// The messages that the groups of a run really send. Layers size their buffers and their first timeouts by these flows,
// so an agent that sends nothing changes neither.
//
// A protocol that knows its receivers, or that sends without a workload, declares its flows:
//
//   declare_message_flows<Options>("beacon", +[](const Options&, const Deployment& deployment) {
//     return std::vector{workload_flow(deployment, deployment.group.agents, Addressing::all)};
//   });
//
// Of any other protocol, the estimate assumes that each request becomes one message, and that all its agents may send a
// small message at the same time, such as a vote, a bid or a registration. A client sends only its requests.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/derivation.hpp"
#include "core/estimate.hpp"

namespace conclave {

/// Which of the receivers of a flow get a message.
enum class Addressing : std::uint8_t {
  unknown,  ///< The messages are assumed to go to one receiver, as far as that receiver could keep up.
  one,      ///< All messages go to the same receiver.
  spread,   ///< Each message goes to one receiver, and all receivers get equally many.
  all,      ///< Each message goes to all receivers.
};

struct MessageFlow {
  AgentRange senders;
  AgentRange receivers;
  Addressing addressing = Addressing::unknown;
  std::uint64_t payload_bytes = 0;
  /// The most requests of all senders together in any window of this length. Without a function, the flow consists of
  /// one message of each sender, and all send at the same time.
  std::function<std::uint64_t(Duration window)> most_within{};
  std::uint64_t burst = 1;  ///< The number of messages that one request causes.
};

/// The flow of the requests of the deployment's group, which may have none. It borrows from the estimate.
MessageFlow workload_flow(const Deployment& deployment, AgentRange receivers, Addressing addressing);

/// The flows of the deployment's own group, and those of all groups. They borrow from the estimate.
std::vector<MessageFlow> flows_of_group(const Deployment& deployment);
std::vector<MessageFlow> message_flows(const Deployment& deployment);

/// The most messages that the requests of these flows cause in any window of this length. A broadcast counts once.
std::uint64_t offered_messages(const std::vector<MessageFlow>& flows, Duration window);

/// Raises the size of a buffer that drops messages, unless it is set, until it holds all that the run offers. Its plain
/// default then only bounds what a Byzantine sender adds. `most` is the largest value that the option accepts.
void derive_buffer(std::string_view option, std::uint32_t& size, std::uint32_t most, const Deployment& deployment,
                   const Derivation& derivation);

/// Returns the flows of the deployment's group. `options` are those of its protocol, or null if they are unknown.
using FlowDescriber = std::function<std::vector<MessageFlow>(const Value* options, const Deployment& deployment)>;

/// `protocol` must live as long as the process.
bool declare_flow_describer(std::string_view protocol, FlowDescriber describer);

/// Declares the flows of a protocol as a function of its options, which are those before their derivation.
template <class Options>
bool declare_message_flows(std::string_view protocol,
                           std::vector<MessageFlow> (*describe)(const Options&, const Deployment&)) {
  return declare_flow_describer(protocol, [describe](const Value* resolved, const Deployment& deployment) {
    Options options;
    Diagnostics reported_by_component;
    if (resolved) Options::params().read(*resolved, &options, reported_by_component);
    return describe(options, deployment);
  });
}

}  // namespace conclave
