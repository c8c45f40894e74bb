#include "python/hosting/instance.hpp"

#include <algorithm>
#include <map>

namespace conclave::python {

namespace {

/// The instances of protocols and layers that have an object. Those of one agent are in the order of their creation.
std::multimap<AgentId, Instance*>& live_agents() {
  static auto* const only = new std::multimap<AgentId, Instance*>;  // It is never destroyed, like the interpreter.
  return *only;
}

bool is_part_of_agent(const Component& component) {
  return component.kind == ProtocolKind::kName || component.kind == LayerKind::kName;
}

}  // namespace

ContextVariables::Scope::Scope(ContextVariables& variables) : variables_(variables) {
  if (!variables.context_) variables.context_ = Object::own(api.PyContext_CopyCurrent());
  if (variables.scopes_ == 0 && api.PyContext_Enter(variables.context_.get()) != 0) throw Raised();
  variables.scopes_++;
}

ContextVariables::Scope::~Scope() {
  if (--variables_.scopes_ == 0) api.PyContext_Exit(variables_.context_.get());
}

void Instance::reset() {
  failure_.reset();
  seeded_generators_ = {};
  if (!object_ || !is_part_of_agent(configuration_->component)) return;

  const auto [first, end] = live_agents().equal_range(id_);
  const auto own = std::find_if(first, end, [this](const auto& each) { return each.second == this; });
  if (own != end) live_agents().erase(own);

  // Suspended coroutines and finalisers run now, and not in a garbage collection during another agent's step.
  Random random(Stream(0, "python close"));
  Context context{.random = &random, .self = id_};
  const ContextScope scope(context);
  const ComponentCall guarded(!configuration_->component.is_application);
  const auto attempt = [](const auto& work) {
    try {
      work();
    } catch (const Raised&) {
      api.PyErr_Clear();
    }
  };

  Object cleanup;
  attempt([&] { cleanup = runtime("begin_cleanup")(id_); });
  if (entry_->close) attempt([&] { entry_->close(object_); });
  object_ = {};
  variables_ = {};
  if (cleanup) attempt([&] { cleanup.call<"__exit__">(); });
}

void Instance::reset_agents() {
  while (!live_agents().empty()) live_agents().extract(live_agents().begin()).mapped()->reset();
}

void Instance::create() {
  entry_ = configuration_->component.entry;
  object_ = entry_->create(configuration_->options.declared, id_, peers_);
  if (is_part_of_agent(configuration_->component)) live_agents().emplace(id_, this);
}

void check_options(const Configuration& configuration, const Deployment* deployment, Location at,
                   Diagnostics& diagnostics) {
  const Entry& entry = *configuration.component.entry;
  const Object check = entry.described["check_options"];
  if (check.is_none()) return;

  configuration.component.library.mark_used();
  Random random(Stream(0, "python import"));
  Context context{.random = &random, .roster = deployment ? &deployment->roster : nullptr};
  const ContextScope scope(context);
  const ComponentCall guarded(!configuration.component.is_application);

  try {
    const Object problem = check(configuration.options.declared, deployment ? deployment->self : kNobody,
                                 deployment ? deployment->group.agents : AgentRange());
    if (!problem.is_none()) diagnostics.error(at, problem.as<std::string>());
  } catch (const Raised&) {
    diagnostics.error(at, take_exception_text());
  }
}

}  // namespace conclave::python
