// Components are the parts that a scenario picks by name. This header has their descriptions and their catalogs, which
// is enough to configure them. core/catalog.hpp also includes the interfaces that they implement.
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/estimates/ideal_network.hpp"
#include "core/ids.hpp"
#include "core/options/time_window.hpp"
#include "core/params.hpp"
#include "core/traits.hpp"
#if __has_include("core/headers_fit.hpp")  // only installed headers have it; it rejects objects built with others
#include "core/headers_fit.hpp"
#endif

namespace conclave {

class Checker;
class Layer;
class LinkRule;
class Outcome;
class Protocol;
class Roster;
enum class FaultClass : std::uint8_t;
struct Group;
struct LinkContext;
struct RunFacts;

/// A component's table of options. It is made on first use, because most runs need few of these tables.
struct TableOnDemand {
  const ParamTable& (*make)() = nullptr;
  const ParamTable* made = nullptr;  ///< the finished table of a component that is declared at run time

  operator const ParamTable*() const { return make ? &make() : made; }
  const ParamTable* operator->() const { return *this; }
};

/// The description of a component, which `explain` and `list` print.
struct ComponentInfo {
  std::string_view name;
  std::string_view family;   ///< the family is consensus, auction, hierarchy, delivery, gossip, membership, or any
  std::string_view summary;  ///< a description in one line
  bool uses_host = false;  ///< the protocol computes or transfers, so SimGrid must be asked at the instant of its step
  /// The behaviour hides everything that its agent does, so the agent's other behaviours have no effect meanwhile.
  bool silences = false;
  /// The behaviour only stops or slows its agent, which therefore is not Byzantine. See observe/fault_timeline.hpp.
  bool benign = false;
  std::string_view about{};    ///< a few sentences on what the component does, and what it is for
  std::string_view example{};  ///< a line of a scenario that uses the component
  /// The replicas of this consensus protocol are never Byzantine, so its clients accept a single answer.
  bool crash_faults_only = false;
  bool persists = false;    ///< the component stores its state if the agent has a disk, and can recover from it
  std::string_view kind{};  ///< the catalog fills in its own kind, such as protocol, behaviour or checker
  TableOnDemand params{};
  std::string_view source{};  ///< the file that declared the component at run time; empty if it is compiled in
  Traits traits{};
  bool built_in = false;  ///< the catalog fills this in
};

/// Every component of every catalog, by kind and name.
const std::vector<ComponentInfo>& all_components();
void note_component(const ComponentInfo& info);
/// Records a component for Catalog::declare(). Throws UserError if `taken`, and otherwise replaces a withdrawn
/// component of that name.
void note_declared_component(const ComponentInfo& info, bool taken);
/// A user's component takes the name of a built-in one of its kind, which is then called `built_in_NAME`. Returns the
/// name that the built-in component has now.
std::string_view built_in_component_name(std::string_view kind, std::string_view name);
/// The component of that kind and name, or nullptr.
const ComponentInfo* find_component(std::string_view kind, std::string_view name);
/// Returns the traits of that component, or the default traits if there is no such component.
const Traits& traits_of(std::string_view kind, std::string_view name);
/// The class of an agent that has this behaviour; Byzantine if the name is unknown.
FaultClass fault_class_of(std::string_view behaviour);

namespace catalog_detail {

/// Requires that `added` and a registered component share a name, and that one of them is built in. Gives that one its
/// second name, and returns it.
std::string_view yield_name(const ComponentInfo& added);
/// Undoes yield_name().
void reclaim_name(std::string_view kind, std::string_view name);

/// States whose declarations follow, such as those of declare_promises(). They name their component, and that name
/// can belong to both a user's component and a built-in one. Each source file calls this before its own initialisers.
bool begin_declarations(bool built_in);
#ifdef CONCLAVE_BUILT_IN
const bool kDeclarationsBegun = begin_declarations(true);
#else
const bool kDeclarationsBegun = begin_declarations(false);
#endif

}  // namespace catalog_detail

template <class T>
struct OptionsOf {
  using type = NoOptions;
};
template <class T>
requires requires {
  typename T::Options;
}
struct OptionsOf<T> {
  using type = typename T::Options;
};

/// A component chosen and configured by a scenario, ready to be made any number of times.
template <class Product, class Context>
struct Configured {
  std::string name;
  Value options;      ///< the resolved options, including defaults
  TimeWindow window;  ///< when the component acts: the window() of its Options if they have one, and otherwise always
  bool silences = false;
  std::function<std::unique_ptr<Product>(const Context&)> make;
  /// Reports what cannot work in this context.
  std::function<void(const Context&, Diagnostics&)> check;
  std::shared_ptr<const Value> written{};  ///< the options as the user gave them
  /// Returns `options` with the derived values. Empty if the component derives none. See Derivation::apply().
  std::function<Value(const Context&, Derivation&)> derive{};
};

template <class Kind>
class Catalog {
 public:
  using Product = typename Kind::Product;
  using Context = typename Kind::Context;
  using Chosen = Configured<Product, Context>;

  template <class T>
  static bool add(ComponentInfo info) {
#ifdef CONCLAVE_BUILT_IN
    info.built_in = true;
#endif
    using Options = typename OptionsOf<T>::type;
    static constexpr Maker kMaker{
        &Options::params,
        []() -> void* { return new Options(); },
        [](void* options) { delete static_cast<Options*>(options); },
        [](const void* options) -> TimeWindow {
          if constexpr (requires(const Options& given) { given.window(); })
            return static_cast<const Options*>(options)->window();
          return {};
        },
        [](const void* options, const Context& context) -> std::unique_ptr<Product> {
          if constexpr (std::constructible_from<T, const Options&, const Context&>)
            return std::make_unique<T>(*static_cast<const Options*>(options), context);
          else
            return std::make_unique<T>();
        },
        [](const void* options, const Context& context, const Value& written, Diagnostics& found) {
          const Options& given = *static_cast<const Options*>(options);
          if constexpr (requires { T::check(given, context, written, found); })
            T::check(given, context, written, found);
        },
        derive_hook<T, Options>()};
    return put(info, kMaker);
  }

  /// Reads the options of a component that is declared at run time, and returns it ready to be made.
  using Configure = std::function<Chosen(const Value& written, Diagnostics&)>;
  /// Adds a component at run time, while no simulation is running. Throws UserError if another user's component has
  /// the name. The texts of `info` and the table must live as long as the process.
  static void declare(ComponentInfo info, const ParamTable& params, Configure configure);
  /// Undoes declare(). Scenarios that are already loaded keep the component, so find_component() still knows it,
  /// unless a built-in component takes its name back.
  static void withdraw(std::string_view name);

  static bool has(std::string_view name);
  /// See built_in_component_name().
  static std::string_view built_in_name(std::string_view name) {
    return built_in_component_name(Kind::kName, name);
  }
  /// Requires has(name). `written` is the map of options; its location is where errors without a key of their own
  /// point.
  static Chosen configure(std::string_view name, const Value& written, Diagnostics& diagnostics);
  static std::vector<std::string> names();

 private:
  using DeriveHook = void (*)(void* options, const Context&, Derivation&);
  template <class T, class Options>
  static constexpr DeriveHook derive_hook() {
    if constexpr (requires(Options & options, const Context& context, Derivation& by) {
                    T::derive(options, context, by);
                  }) {
      return [](void* options, const Context& context, Derivation& derivation) {
        T::derive(*static_cast<Options*>(options), context, derivation);
      };
    }
    return nullptr;
  }

  /// The functions that are specific to one component. All other code is shared by the components of a kind.
  struct Maker {
    const ParamTable& (*params)();
    void* (*new_options)();
    void (*delete_options)(void*);
    TimeWindow (*window)(const void* options);
    std::unique_ptr<Product> (*make)(const void* options, const Context&);
    void (*check)(const void* options, const Context&, const Value& written, Diagnostics&);
    DeriveHook derive;
  };
  struct Entry {
    const Maker* maker;
    bool silences;
    bool built_in;
    Configure declared{};  ///< a component that is declared at run time has this function instead of a `maker`
  };
  static bool put(ComponentInfo info, const Maker& maker);
  /// Returns the name under which a new component is registered. It stays taken if neither of two components yields.
  static std::string_view settle_name(const ComponentInfo& info);
  static void rename_entry(std::string_view from, std::string_view to);
  static std::map<std::string, Entry, std::less<>>& entries();
};

template <class Kind>
bool Catalog<Kind>::put(ComponentInfo info, const Maker& maker) {
  info.kind = Kind::kName;
  info.params = {maker.params};
  info.name = settle_name(info);
  note_component(info);
  return entries().emplace(info.name, Entry{&maker, info.silences, info.built_in}).second;
}
template <class Kind>
std::string_view Catalog<Kind>::settle_name(const ComponentInfo& info) {
  const auto holder = entries().find(info.name);
  if (holder == entries().end() || holder->second.built_in == info.built_in) return info.name;

  // A second name is never yielded, and never replaces a user's component.
  if (info.name.starts_with("built_in_") || has("built_in_" + holder->first)) return info.name;

  const std::string_view second_name = catalog_detail::yield_name(info);
  if (info.built_in) return second_name;

  rename_entry(info.name, second_name);
  return info.name;
}
template <class Kind>
void Catalog<Kind>::rename_entry(std::string_view from, std::string_view to) {
  auto entry = entries().extract(entries().find(from));
  entry.key() = to;
  entries().insert(std::move(entry));
}
template <class Kind>
void Catalog<Kind>::declare(ComponentInfo info, const ParamTable& params, Configure configure) {
  info.kind = Kind::kName;
  info.params = {nullptr, &params};
  info.name = settle_name(info);
  note_declared_component(info, has(info.name));
  entries().emplace(info.name, Entry{nullptr, info.silences, info.built_in, std::move(configure)});
}
template <class Kind>
void Catalog<Kind>::withdraw(std::string_view name) {
  const auto entry = entries().find(name);
  if (entry == entries().end() || !entry->second.declared || entry->second.built_in) return;
  entries().erase(entry);

  if (built_in_name(name) == name) return;
  rename_entry(built_in_name(name), name);
  catalog_detail::reclaim_name(Kind::kName, name);
}
template <class Kind>
bool Catalog<Kind>::has(std::string_view name) {
  return entries().contains(name);
}
template <class Kind>
typename Catalog<Kind>::Chosen Catalog<Kind>::configure(std::string_view name, const Value& written,
                                                        Diagnostics& diagnostics) {
  const auto& [maker, silences, built_in, declared] = entries().find(name)->second;
  if (declared) return declared(written, diagnostics);

  const std::shared_ptr<void> options(maker->new_options(), maker->delete_options);
  maker->params().read(written, options.get(), diagnostics);

  Chosen chosen;
  chosen.name = name;
  chosen.options = maker->params().write(options.get());
  chosen.window = maker->window(options.get());
  chosen.silences = silences;
  chosen.make = [options, make = maker->make](const Context& context) { return make(options.get(), context); };
  chosen.written = std::make_shared<const Value>(written);
  chosen.check = [options, check = maker->check, given = chosen.written](const Context& context, Diagnostics& found) {
    check(options.get(), context, *given, found);
  };

  if (!maker->derive && !maker->params().embeds()) return chosen;
  chosen.derive = [own = maker, given = chosen.written](const Context& context, Derivation& derivation) {
    const std::shared_ptr<void> derived(own->new_options(), own->delete_options);
    Diagnostics reported_before;
    own->params().read(*given, derived.get(), reported_before);
    own->params().derive_embedded(derived.get(), derivation);
    if (own->derive) own->derive(derived.get(), context, derivation);
    return own->params().write(derived.get());
  };
  return chosen;
}
template <class Kind>
std::vector<std::string> Catalog<Kind>::names() {
  std::vector<std::string> all;
  for (const auto& [name, entry] : entries()) all.push_back(name);
  return all;
}
template <class Kind>
std::map<std::string, typename Catalog<Kind>::Entry, std::less<>>& Catalog<Kind>::entries() {
  static std::map<std::string, Entry, std::less<>> all;
  return all;
}

/// The context in which an agent's protocol and layers are made.
struct Deployment {
  const Roster& roster;
  const Group& group;
  AgentId self;
  std::uint64_t seed = 0;  ///< the run's seed, from which a layer derives random streams of its own
  /// The number of this instance of the agent. The first has 0, and twins and successors after a crash have others.
  std::uint64_t instance = 0;
  const NetworkEstimate& estimate = ideal_network();  ///< the expected delays, costs and workload (core/estimate.hpp)
};

struct ProtocolKind {
  static constexpr std::string_view kName = "protocol";
  using Product = Protocol;
  using Context = Deployment;
};
/// Delivery guarantees and other honest layers, which a scenario names in `stack`.
struct LayerKind {
  static constexpr std::string_view kName = "layer";
  using Product = Layer;
  using Context = Deployment;
};
/// Byzantine and crash behaviours, which a scenario names in `faults`.
struct BehaviourKind {
  static constexpr std::string_view kName = "behaviour";
  using Product = Layer;
  using Context = Deployment;
};
/// Link faults, which a scenario names in `faults`.
struct LinkKind {
  static constexpr std::string_view kName = "link";
  using Product = LinkRule;
  using Context = LinkContext;
};
struct CheckerKind {
  static constexpr std::string_view kName = "checker";
  using Product = Checker;
  using Context = RunFacts;
};
struct OutcomeKind {
  static constexpr std::string_view kName = "outcome";
  using Product = Outcome;
  using Context = RunFacts;
};

using ProtocolCatalog = Catalog<ProtocolKind>;
using LayerCatalog = Catalog<LayerKind>;
using BehaviourCatalog = Catalog<BehaviourKind>;
using LinkCatalog = Catalog<LinkKind>;
using CheckerCatalog = Catalog<CheckerKind>;
using OutcomeCatalog = Catalog<OutcomeKind>;

// These templates are compiled once, in catalog.cpp.
extern template class Catalog<ProtocolKind>;
extern template class Catalog<LayerKind>;
extern template class Catalog<BehaviourKind>;
extern template class Catalog<LinkKind>;
extern template class Catalog<CheckerKind>;
extern template class Catalog<OutcomeKind>;

}  // namespace conclave
