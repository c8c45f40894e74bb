#include "simulator/engine/platform/host_meter.hpp"

#include <simgrid/plugins/energy.h>

#include <algorithm>
#include <simgrid/s4u.hpp>

#include "core/assert.hpp"
#include "simulator/engine/system/process_reuse.hpp"

namespace conclave {

void enable_energy_plugin() {
  require_own_process();
  sg_host_energy_plugin_init();
}

void HostMeter::attach(const std::vector<simgrid::s4u::Host*>& hosts, bool energy) {
  // The plugin assumes the power state 0 until its first update.
  if (energy) sg_host_energy_update_all();
  for (const simgrid::s4u::Host* host : hosts) {
    processors_.push_back({.host = host, .cores = host->get_core_count()});
    if (!energy || !host->get_property(kWattages)) continue;
    positions_[host] = metered_.size();
    metered_.push_back({host->get_name(), {{kStartOfRun, 0}}});
  }
}

void HostMeter::change_load(std::uint32_t host, int computations, Time at) {
  Processor& own = processors_.at(host);
  own.core_s += std::min(own.computations, own.cores) * seconds(at - own.since);
  own.since = at;
  own.computations += computations;
  CONCLAVE_ASSERT(own.computations >= 0);
  read_energy(*own.host, at);
}

void HostMeter::read_energy(const simgrid::s4u::Host& host, Time at) {
  const auto position = positions_.find(&host);
  if (position == positions_.end()) return;
  std::vector<UsageHistory::EnergyReading>& readings = metered_[position->second].readings;
  if (readings.back().at < at) readings.push_back({at, sg_host_get_consumed_energy(&host)});
}

void HostMeter::read_all_energy(Time at) {
  for (const Processor& processor : processors_) read_energy(*processor.host, at);
}

UsageHistory::Busy HostMeter::computing(std::uint32_t host, Time at) const {
  const Processor& own = processors_[host];
  const double core_s = own.core_s + std::min(own.computations, own.cores) * seconds(at - own.since);
  return {core_s / own.cores, own.computations > 0 ? at : own.since};
}

}  // namespace conclave
