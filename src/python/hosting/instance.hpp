// One Python object that implements a component, such as an agent, a layer, a checker or a strategy.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "python/context.hpp"
#include "python/guards/failures.hpp"
#include "python/library.hpp"
#include "simulator/process/guard/call_guard.hpp"

namespace conclave::python {

/// A component with the options that a scenario gives it.
struct Configuration {
  Component& component;
  OptionValues options;
};
using ConfigurationPtr = std::shared_ptr<const Configuration>;

/// The values of `contextvars` for one instance. They begin as a copy of those that the modules have set.
class ContextVariables {
 public:
  /// Makes them the current ones. Scopes nest, because a layer can be called during its own call.
  class Scope {
   public:
    explicit Scope(ContextVariables& variables);
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    ContextVariables& variables_;
  };

 private:
  Object context_;
  std::uint32_t scopes_ = 0;
};

/// While it exists, it is shown the object of each protocol and layer after each of its steps.
class StateWatcher {
 public:
  StateWatcher(const StateWatcher&) = delete;
  StateWatcher& operator=(const StateWatcher&) = delete;
  static void show_all(const Object& object, const View& view) {
    for (StateWatcher* watcher : all_) watcher->after_step(object, view);
  }

 protected:
  explicit StateWatcher(bool watches) {
    if (watches) all_.push_back(this);
  }
  ~StateWatcher() { std::erase(all_, this); }

 private:
  virtual void after_step(const Object& object, const View& view) = 0;

  inline static std::vector<StateWatcher*> all_;
};

/// The object is created at its first call. By then the execution has begun, so its class is that of the fresh modules.
class Instance {
 public:
  /// `self` and `peers` become attributes of an object that belongs to an agent.
  explicit Instance(ConfigurationPtr configuration, AgentId self = kNobody, AgentRange peers = {})
      : configuration_(std::move(configuration)), id_(self), peers_(peers) {}
  Instance(const Instance&) = delete;
  Instance& operator=(const Instance&) = delete;
  ~Instance() { reset(); }

  /// Ends the object. The next call creates another, even after a failure.
  void reset();
  /// Ends the objects of all protocols and layers, in the order of their agents.
  static void reset_agents();

  const Configuration& configuration() const { return *configuration_; }
  const Entry& entry() const { return entry_ ? *entry_ : *configuration_->component.entry; }
  /// The description of the exception that has stopped this instance, or nullptr.
  const DescribedException* failure() const { return failure_.get(); }

  /// Calls work(object) within the context. An exception of Python is recorded and stops the instance: this call and
  /// all later ones return false.
  template <class Work>
  bool run(Context& context, const Work& work) {
    if (failure_) return false;
    context.component = &configuration_->component;
    context.seeded_generators = &seeded_generators_;
    const ContextScope scope(context);
    const ComponentCall guarded(!context.component->is_application);
    try {
      const ContextVariables::Scope own_variables(variables_);
      if (!object_) create();
      work(object_);
      if (context.view) StateWatcher::show_all(object_, *context.view);
      return true;
    } catch (...) {
      failure_ = std::make_unique<DescribedException>(record_current_failure(context));
      return false;
    }
  }

 private:
  void create();

  ConfigurationPtr configuration_;
  AgentId id_;
  AgentRange peers_;
  std::shared_ptr<const Entry> entry_;
  ContextVariables variables_;
  /// A dict of the generators that replace the global ones of `random` and NumPy. It is null until the code seeds one.
  Object seeded_generators_;
  Object object_;
  std::unique_ptr<DescribedException> failure_;
};

/// Calls the class's `check_options`, if it has one, and reports its exception. `deployment` may be null.
void check_options(const Configuration& configuration, const Deployment* deployment, Location at,
                   Diagnostics& diagnostics);

/// Puts a component into a catalog. `Hosted` is the product, with a constructor (ConfigurationPtr, const Context&).
template <class Catalog, class Hosted>
void declare_hosted(Component& component) {
  using Place = typename Catalog::Context;
  Catalog::declare(component.info(), component.options, [&component](const Value& written, Diagnostics& diagnostics) {
    const auto chosen =
        std::make_shared<const Configuration>(Configuration{component, component.options.values(written, diagnostics)});
    const auto given = std::make_shared<const Value>(written);

    return typename Catalog::Chosen{.name = component.name,
                                    .options = chosen->options.resolved,
                                    .window = chosen->options.selection.window(),
                                    .make =
                                        [chosen](const Place& place) {
                                          chosen->component.library.activate();
                                          return std::make_unique<Hosted>(chosen, place);
                                        },
                                    .check =
                                        [chosen, given]([[maybe_unused]] const Place& place, Diagnostics& found) {
                                          const Deployment* deployment = nullptr;
                                          if constexpr (std::is_same_v<Place, Deployment>) deployment = &place;
                                          if (deployment && chosen->options.models)
                                            chosen->options.models->check(*deployment, *given, found);
                                          check_options(*chosen, deployment, given->at, found);
                                        },
                                    .written = given};
  });
}

/// Lets Python files declare components of this kind.
template <class Kind, class Hosted>
bool add_binding() {
  return add_binding({Kind::kName, &declare_hosted<Catalog<Kind>, Hosted>, &Catalog<Kind>::withdraw});
}

}  // namespace conclave::python
