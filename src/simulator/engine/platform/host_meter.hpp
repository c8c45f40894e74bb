// Measures the processors of the hosts: for how long their cores compute, and what energy SimGrid's plugin reports.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "simulator/trace/counters/usage_history.hpp"

namespace simgrid::s4u {
class Host;
}  // namespace simgrid::s4u

namespace conclave {

/// The property of a host that SimGrid's plugin requires, and the one for a host that is off.
inline constexpr const char* kWattages = "wattage_per_state";
inline constexpr const char* kWattageOff = "wattage_off";

/// Call it before the platform is loaded. The plugin stays for the life of the process.
void enable_energy_plugin();

class HostMeter {
 public:
  /// Borrows the hosts. `energy` requires the plugin.
  void attach(const std::vector<simgrid::s4u::Host*>& hosts, bool energy);

  /// Records that a computation begins (1) or ends (-1). Requires that SimGrid's clock shows this time.
  void change_load(std::uint32_t host, int computations, Time at);
  /// Call it whenever the host's power may change, with SimGrid's time.
  void read_energy(const simgrid::s4u::Host& host, Time at);
  void read_all_energy(Time at);

  /// A core counts as busy at whatever speed the host's profile leaves it. Requires that no later change is known.
  UsageHistory::Busy computing(std::uint32_t host, Time at) const;
  /// The cores that the host's computations leave free. It is negative if they have to share them.
  int free_cores(std::uint32_t host) const { return processors_[host].cores - processors_[host].computations; }
  bool meters_energy() const { return !metered_.empty(); }
  std::vector<UsageHistory::MeteredHost> take_energy() { return std::move(metered_); }

 private:
  struct Processor {
    const simgrid::s4u::Host* host = nullptr;
    int cores = 1;
    int computations = 0;
    Time since{};
    double core_s = 0;  ///< the core seconds of computing up to `since`
  };

  std::vector<Processor> processors_;
  std::vector<UsageHistory::MeteredHost> metered_;
  /// Each host's position in `metered_`. Nothing iterates over this map, so the order of pointers has no effect.
  std::map<const simgrid::s4u::Host*, std::size_t> positions_;
};

}  // namespace conclave
