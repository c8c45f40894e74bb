// The defaults that a scenario's `edition` selects. An edition never changes once it is released.
#pragma once

#include "scenario/placement_order.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

struct Draft;

inline constexpr int kLatestEdition = 4;

/// The defaults that other parts of the loader apply, or compare a setting with.
struct EditionDefaults {
  CryptoSection crypto;
  PlacementOrder placement = PlacementOrder::packed;
  bool sizes_regions = false;  ///< regions without `hosts` have a host for each agent
  bool opens_loops = false;    ///< a client with default sessions has `arrivals`, also without `rate`
  bool unpaced_loops = false;  ///< the workload of a closed loop has no default for `every`
};

EditionDefaults edition_defaults(const Scenario& scenario);

/// Sets what the document leaves out, in the sections and in the scenario. Requires that the sections are read.
void apply_edition(Draft& draft);

/// Adds the component's `edition_options` that a map of its options lacks. Any other value stays as it is.
void add_edition_options(Value& options, const ComponentInfo& component, const Scenario& scenario);

/// A group's entry with the edition's defaults for the options of its layers and its protocol.
Value with_edition_options(Value entry, const Scenario& scenario);

/// True if the edition gives this value to the option, so that the user need not have written it.
bool is_edition_option(const Scenario& scenario, std::string_view option, std::string_view value);

/// Whether a document that others include is also a scenario of its own. Before edition 3, one that leaves out the
/// seed, the platform or `stop_at` is only a part.
bool stands_alone(const Value& document);

}  // namespace conclave
