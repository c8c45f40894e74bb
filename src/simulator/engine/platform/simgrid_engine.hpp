// SimGrid's engine, of which a process has one at a time (engine/system/process_reuse.hpp).
#pragma once

#include <memory>
#include <string>
#include <vector>

namespace simgrid::s4u {
class Engine;
}

namespace conclave {

/// Log thresholds for SimGrid: only fatal errors, or warnings as well.
inline constexpr const char* kOnlyCritical = "root.thresh:critical";
inline constexpr const char* kWarningsToo = "root.thresh:warning";

/// `settings` are options of SimGrid's command line, such as `network/model:CM02`.
std::unique_ptr<simgrid::s4u::Engine> make_engine(const char* log, const std::vector<std::string>& settings = {});

/// Changes SimGrid's log threshold from now on.
void set_simgrid_log(const char* log);

/// Does most of make_engine() ahead, for processes that will be forked from this one.
void prepare_engine();

}  // namespace conclave
