// Recognises the targets of a limit that say how much work may be lost. Any other target tolerates no loss.
#pragma once

namespace conclave {

struct MetricSpec;
struct Scenario;

/// True for a path that ends in `completed_share`, and for arithmetic on only the completed and the offered work.
bool is_completed_share(const MetricSpec& metric);
/// True if the scenario's `expect` has a lower bound for a completed share.
bool expects_completed_share(const Scenario& scenario);

}  // namespace conclave
