#include "python/families/consensus_clients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "core/clock.hpp"
#include "core/component.hpp"
#include "core/derivation.hpp"
#include "core/groups/group_addressed.hpp"
#include "core/offers.hpp"
#include "core/user_error.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "protocols/models/caller/caller_options.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"
#include "words/consensus/command_events.hpp"
#include "words/consensus/request_queued.hpp"

namespace conclave::python {

namespace {

/// The name of the clients' timers. The upper half of a timer's id is the first replica of the client's group.
constexpr std::uint32_t kClientTimer = 0x4343;
/// The default of `outstanding`. The client cannot derive it, because no workload says how the agent submits.
constexpr std::uint32_t kSubmittingSessions = 64;

ConsensusClients& current_clients() {
  if (!current_step().clients) throw WrongType("only a subclass of conclave.consensus.Client can submit");
  return *current_step().clients;
}

std::uint64_t submit_command(Py group, Py command, Py payload_bytes) {
  const Context& step = current_step();
  return current_clients().submit(*step.view, as<std::string>(group), as<RecordPtr>(command),
                                  as<std::uint32_t>(payload_bytes), *step.out);
}

const bool registered =
    add_native<1>("client_connect",
                  [](Arguments given) { return current_clients().connect(as<std::string>(given[0])); }) &&
    add_native<3>("client_submit", [](Arguments given) { return submit_command(given[0], given[1], given[2]); });

}  // namespace

void check_client_options(const Value& written, Diagnostics& diagnostics) {
  if (written.kind == Value::Kind::null) return;
  ProtocolCatalog::configure(ProtocolCatalog::built_in_name(kEmbeddedClient), written, diagnostics);
  for (const Value::Entry& option : written.entries)
    if (option.key == "replicas" || option.key == "read_only" || option.key == "reads" || option.key == "closed_loop")
      diagnostics.error(option.at, fmt::format("`{}` does not apply to a client in Python", option.key),
                        "remove it: each call of submit() names its group, and is one ordered request");
}

std::vector<std::string> ConsensusClients::connect(const std::string& group) {
  const Group* replicas = deployment_.roster.find(group);
  if (replicas && clients_.contains(replicas->agents.first)) return {};
  if (replicas && (replicas->agents.count == 0 || replicas->agents.contains(deployment_.self)))
    throw UserError(fmt::format("submit(): `{}` is {}: expected a group of replicas", group,
                                replicas->agents.count == 0 ? "empty" : "the agent's own group"));

  Value given = options_.is_map() ? options_ : Value::map();
  given.set("replicas", Value::scalar(group, true));
  if (!given.find("outstanding")) given.set("outstanding", ParamType<std::uint32_t>::write(kSubmittingSessions));

  Diagnostics found;
  ProtocolCatalog::Chosen client =
      ProtocolCatalog::configure(ProtocolCatalog::built_in_name(kEmbeddedClient), given, found);
  client.check(deployment_, found);
  if (found.empty()) check_same_layers(deployment_, *replicas, {}, found);
  if (!found.empty())
    throw UserError(fmt::format("submit(): {}; {}", found.all().front().message, found.all().front().hint));

  std::vector<std::string> warnings;
  Derivation(deployment_, fmt::format("agents.{}.{}", deployment_.group.name, deployment_.group.protocol), warnings)
      .apply(kEmbeddedClient, client);
  clients_.emplace(replicas->agents.first, client.make(deployment_));
  return warnings;
}

std::uint64_t ConsensusClients::submit(const View& view, const std::string& group, const RecordPtr& command,
                                       std::uint32_t payload_bytes, Outbox& out) {
  const AgentId first = deployment_.roster.find(group)->agents.first;
  Request request{++requests_, payload_bytes};
  if (command) {
    const auto encoded = command->encode();
    request.payload_bytes = static_cast<std::uint32_t>(std::max<std::uint64_t>(payload_bytes, encoded.wire_bytes()));
    request.subject = Digest::of(encoded.bytes);
    out.emit(CommandSubmitted{.request = request.number, .group_first = first, .command = command});
  }

  report_offer(first, view, request.number, out);
  step_client(first, view, request, out);
  return request.number;
}

void ConsensusClients::report_offer(AgentId group_first, const View& view, std::uint64_t request, Outbox& out) const {
  if (!offered_) return;
  const AgentsEstimate costs = deployment_.estimate.of(deployment_.group.agents);
  if (*offered_ == true_time(view) + costs.handling_of(costs.payload_bytes) + costs.sign + out.spent()) return;
  out.emit(GroupAddressed{.group_first = group_first});
  out.emit(RequestQueued{.request = request, .offered_ns = static_cast<std::uint64_t>(nanoseconds(*offered_))});
}

bool ConsensusClients::handle(const View& view, const Input& input, Outbox& out) {
  offered_.reset();
  if (const auto* request = std::get_if<Request>(&input))
    offered_ = offer_schedule(deployment_.estimate, view.self).counts_from(request->number, true_time(view));

  if (const auto* message = std::get_if<Message>(&input)) {
    if (!reply_in(message->body)) return false;
    const AgentId first = deployment_.roster.group_of(message->from).agents.first;
    if (clients_.contains(first)) step_client(first, view, input, out);
    return true;  // also a late reply to an earlier incarnation
  }

  if (const auto* timer = std::get_if<TimerFired>(&input); timer && timer->key.name == kClientTimer) {
    const AgentId first = agent(timer->key.id >> 32);
    if (clients_.contains(first)) step_client(first, view, TimerFired{{.id = timer->key.id & UINT32_MAX}}, out);
    return true;
  }

  // Replicas ignore numbers that they have seen, so an agent that has lost its state must continue above them.
  if (std::holds_alternative<Start>(input)) requests_ = static_cast<std::uint64_t>(nanoseconds(true_time(view)) / 1000);
  if (std::holds_alternative<Restarted>(input))
    for (const auto& [first, client] : clients_) step_client(first, view, input, out);
  return false;
}

void ConsensusClients::step_client(AgentId group_first, const View& view, const Input& input, Outbox& out) {
  Outbox wanted;
  View without_disk = view;  // the disk belongs to the user's protocol
  without_disk.disk = nullptr;
  clients_.at(group_first)->step(without_disk, input, wanted);
  out.spend(wanted.spent());

  for (Effect effect : wanted.effects()) {
    std::visit(
        [&](auto& each) {
          if constexpr (requires { requires std::is_same_v<decltype(each.key), TimerKey>; })
            each.key = {.name = kClientTimer, .id = std::uint64_t{index(group_first)} << 32 | each.key.id};
        },
        effect);

    if (const auto* emit = std::get_if<Emit>(&effect)) {
      out.emit(GroupAddressed{.group_first = group_first});
      if (const auto* completed = emit->event->as<RequestCompleted>()) results_.push_back(*completed);
    }
    out.put(std::move(effect));
  }
}

std::optional<RequestCompleted> ConsensusClients::take_result() {
  if (results_.empty()) return std::nullopt;
  const RequestCompleted first = results_.front();
  results_.pop_front();
  return first;
}

}  // namespace conclave::python
