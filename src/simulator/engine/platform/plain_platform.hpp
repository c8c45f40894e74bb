// Recognises the platform files that a process can load one after the other.
//
// A fresh worker first probes its file in a child (probe.hpp), but a used one loads a plain file directly. If SimGrid
// then warns or fails, the run is repeated in a fresh worker, which reports that.
#pragma once

#include <string_view>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// True if SimGrid keeps nothing of the file once its engine is gone. SimGrid keeps settings, profiles and plugins, and
/// numbers the links of some cluster topologies across engines. So a file is plain only if it has nothing but zones,
/// hosts, flat clusters, links and routes. A graph is always plain. Throws InputError and TableError.
bool is_plain_platform(const PlatformFile& platform);
/// The same for the bytes of an XML file. Throws TableError.
bool is_plain_platform_xml(std::string_view bytes);

}  // namespace conclave
