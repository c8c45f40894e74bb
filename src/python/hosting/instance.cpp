#include "python/hosting/instance.hpp"

namespace conclave::python {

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
  const std::string& kind = configuration_->component.kind;
  if (!object_ || (kind != ProtocolKind::kName && kind != LayerKind::kName)) return;

  // Suspended coroutines and finalisers run now, and not in a garbage collection during another agent's step.
  Random random(Stream(0, "python close"));
  Context context{.random = &random, .self = id_};
  const ContextScope scope(context);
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

void Instance::create() {
  entry_ = configuration_->component.entry;
  object_ = entry_->create(configuration_->options.declared, id_, peers_);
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

  try {
    const Object problem = check(configuration.options.declared, deployment ? deployment->self : kNobody,
                                 deployment ? deployment->group.agents : AgentRange());
    if (!problem.is_none()) diagnostics.error(at, problem.as<std::string>());
  } catch (const Raised&) {
    diagnostics.error(at, take_exception_text());
  }
}

}  // namespace conclave::python
