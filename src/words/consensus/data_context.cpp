#include "words/consensus/data_context.hpp"

#include <fmt/format.h>

#include <mutex>

#include "core/faults/change_watch.hpp"
#include "words/consensus/context_override.hpp"
#include "words/consensus/proposing_clients.hpp"

namespace conclave {

namespace {

/// The context of one replica. It gives the chosen context each request's proposal, and applies Byzantine behaviours.
class DeployedContext final : public DataContext {
 public:
  DeployedContext(std::unique_ptr<DataContext> context, std::shared_ptr<const ProposingClients> clients)
      : context_(std::move(context)), clients_(std::move(clients)) {}

  std::string refusal(const RequestFacts& request) const override {
    using Answer = ContextOverride::Answer;
    std::string honest = honest_refusal(request);
    const Answer answer = ContextOverride::current();
    if (answer == Answer::honest && !WithoutContext::any()) return honest;

    const bool refuses = answer == Answer::invert && honest.empty();
    if (refuses || !honest.empty()) note_unseen_change();
    return refuses ? "an invented objection" : "";
  }
  const ProposingClients& clients() const { return *clients_; }

 private:
  /// Copies the facts only if it adds to them, because the copy would cost more than the usual context's answer.
  std::string honest_refusal(const RequestFacts& request) const {
    const auto* group = request.subject ? clients_->find(request.client) : nullptr;
    if (!group) return context_->refusal(request);

    RequestFacts completed = request;
    completed.proposal = group->proposals.find(*request.subject);
    return context_->refusal(completed);
  }

  const std::unique_ptr<DataContext> context_;
  const std::shared_ptr<const ProposingClients> clients_;
};

/// Lets the replicas of one group in one run share the proposals, whose table can be long.
class SharedProposingClients {
 public:
  std::shared_ptr<const ProposingClients> of(const Deployment& deployment) {
    const std::lock_guard lock(mutex_);
    auto clients = estimate_ == &deployment.estimate && group_ == &deployment.group ? latest_.lock() : nullptr;
    if (!clients)
      clients = std::make_shared<const ProposingClients>(deployment.roster, deployment.estimate, &deployment.group);
    estimate_ = &deployment.estimate;
    group_ = &deployment.group;
    latest_ = clients;
    return clients;
  }

 private:
  std::mutex mutex_;
  const NetworkEstimate* estimate_ = nullptr;
  const Group* group_ = nullptr;
  std::weak_ptr<const ProposingClients> latest_;
};

DataContextCatalog::Chosen deployed_context(DataContextCatalog::Chosen chosen) {
  if (!chosen.make) return chosen;
  chosen.make = [make = std::move(chosen.make), clients = std::make_shared<SharedProposingClients>()](
                    const Deployment& deployment) -> std::unique_ptr<DataContext> {
    return std::make_unique<DeployedContext>(make(deployment), clients->of(deployment));
  };
  return chosen;
}

}  // namespace

bool client_accepts_refusals(const DataContext& context, AgentId client) {
  const auto* deployed = dynamic_cast<const DeployedContext*>(&context);
  const auto* group = deployed ? deployed->clients().find(client) : nullptr;
  return group && group->accepts_refusals;
}

thread_local int WithoutContext::alive_ = 0;

std::string ParamType<DataContextChoice>::name() {
  return "data context";
}
std::string ParamType<DataContextChoice>::schema() {
  return R"({"anyOf":[{"type":"string"},{"type":"object","minProperties":1,"maxProperties":1}]})";
}
std::optional<DataContextChoice> ParamType<DataContextChoice>::read(const Value& value, Diagnostics& diagnostics) {
  const bool with_options = value.is_map() && value.entries.size() == 1;
  if (!value.is_scalar() && !with_options) {
    params_detail::wrong_type(value, "a data context such as `any` or `payload_max: { bytes: 1KiB }`", diagnostics);
    return std::nullopt;
  }

  const std::string& wanted = with_options ? value.entries[0].key : value.text;
  const Location at = with_options ? value.entries[0].at : value.at;
  if (!DataContextCatalog::has(wanted)) {
    diagnostics.error(at, fmt::format("unknown data context `{}`", wanted),
                      suggestion(wanted, DataContextCatalog::names()));
    return std::nullopt;
  }

  const Value options = with_options ? value.entries[0].value : Value::map(at);
  return DataContextChoice{deployed_context(DataContextCatalog::configure(wanted, options, diagnostics))};
}
Value ParamType<DataContextChoice>::write(const DataContextChoice& choice) {
  // The default is the built-in context, even if a user's context has its name.
  if (!choice.chosen.make && choice.chosen.name == DataContextChoice().chosen.name)
    return Value::scalar(std::string(DataContextCatalog::built_in_name(choice.chosen.name)));

  if (choice.chosen.options.entries.empty()) return Value::scalar(choice.chosen.name);
  Value written = Value::map();
  written.set(choice.chosen.name, choice.chosen.options);
  return written;
}

template class Catalog<DataContextKind>;
template struct ParamKindOf<DataContextChoice>;

}  // namespace conclave
