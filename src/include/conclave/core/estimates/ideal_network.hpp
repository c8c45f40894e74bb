// The default of every reference to an estimate, declared apart so that few files depend on core/estimate.hpp.
#pragma once

namespace conclave {

class NetworkEstimate;

/// The estimate of a network in which nothing takes time.
const NetworkEstimate& ideal_network();

}  // namespace conclave
