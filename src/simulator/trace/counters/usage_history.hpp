// The use of hosts and links over time, from which their shares of any period follow.
//
// The measurement period ends with the last work, which is known only after the run, and heartbeats can go on long
// after it. So the engine samples the busy times at instants that do not depend on `stop_at`. If a resource is still
// used after the end of the period, the one sample that contains this end is divided by the rate that follows it.
// Flows are kept apart from all other use, because they usually end with the work and then need no such estimate.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/options/time_window.hpp"
#include "simulator/trace/counters/metrics.hpp"

namespace conclave {

class UsageHistory {
 public:
  /// The resources are numbered: first these for each host, and then the core links.
  enum HostResource : std::size_t { kSending, kReceiving, kHandling, kComputing, kHostResources };
  struct Busy {
    double total_s = 0;  ///< The busy time since the start of the run. For a processor, it is the mean over its cores.
    Time last{};         ///< The resource has not been busy since this time.
  };
  /// The busy times of the resources. Those that flows cause are only in `flows`, which is empty until the first flow.
  struct Sample {
    std::vector<Busy> others;
    std::vector<Busy> flows;
  };
  /// A host's energy is linear between two readings.
  struct EnergyReading {
    Time at;
    double joules = 0;
  };
  struct MeteredHost {
    std::string host;
    std::vector<EnergyReading> readings;  ///< in the order of time
  };

  /// Requires times in ascending order. Resources may be appended from one call to the next.
  void sample(Time at, const Sample& resources);
  /// Ends the history with the final busy times. The shares in `hosts` and the means in `links` are ignored.
  void close(Time end, const Sample& resources, std::vector<HostUse> hosts, std::vector<TrunkUse> links,
             std::vector<MeteredHost> metered);

  /// When the last event happened, or the run stopped if a computation or a transfer was still in progress.
  Time end() const { return end_; }
  /// Sets the members of `metrics` that refer to a period. Requires a period that ends by end().
  void measure(TimeWindow period, Metrics& metrics) const;

 private:
  /// The busy times of all resources in each slice between two samples.
  class Series {
   public:
    void add(TimeWindow window, const std::vector<Busy>& totals);
    void close(Time end, const std::vector<Busy>& totals);
    /// Sets `estimated` if it has to divide a slice.
    double busy_s(std::size_t resource, TimeWindow period, bool& estimated) const;

   private:
    struct Slice {
      TimeWindow window;
      std::vector<float> busy_s;  ///< The busy time of each resource, without the zeros at the end.

      double of(std::size_t resource) const { return resource < busy_s.size() ? busy_s[resource] : 0; }
    };

    std::vector<Slice> slices_;
    std::vector<Busy> totals_;
  };

  Series others_;
  Series flows_;
  Time end_{};
  std::vector<HostUse> hosts_;
  std::vector<TrunkUse> links_;
  std::vector<MeteredHost> metered_;
};

double total_joules(const std::vector<HostEnergy>& hosts);

}  // namespace conclave
