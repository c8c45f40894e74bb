// The two kinds of CBBA agent.
#pragma once

#include <memory>

#include "core/protocol.hpp"
#include "protocols/auction/cbba/options.hpp"

namespace conclave {

/// Agrees once on a fixed set of tasks, as in the paper.
std::unique_ptr<Protocol> make_static_cbba(const CbbaOptions& options, const Deployment& deployment);
/// Keeps allocating while tasks arrive, finish or lose their holders.
std::unique_ptr<Protocol> make_continuous_cbba(const CbbaOptions& options, const Deployment& deployment);

}  // namespace conclave
