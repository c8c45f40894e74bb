// Catalogs: the components that a scenario can pick by name. A component registers itself with one line at the end of
// its file, so adding one is adding a file. Catalogs are filled before main, or by Catalog::declare() at load time.
//
//   const bool registered = ProtocolCatalog::add<Pbft>({.name = "pbft", .family = "consensus", .summary = "…"});
//
// The component class has a constructor (const Options&, const Context&), may have a nested `Options` with `params()`,
// and may have `static void check(const Options&, const Context&, const Value& written, Diagnostics&)` for what one
// parameter alone cannot tell (an f that n cannot bear). A protocol or layer may have `static void derive(Options&,
// const Deployment&, Derivation&)` for defaults that follow the deployment (core/derivation.hpp).
#pragma once

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/layer.hpp"
#include "core/link_rule.hpp"
#include "core/outcome.hpp"
#include "core/protocol.hpp"
#include "core/roster.hpp"
