// The cost of rented hosts. A host is paid once, however many members use it at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "core/groups/host_price.hpp"
#include "core/time.hpp"

namespace conclave {

class HostRent {
 public:
  /// A member uses the host in this period. If its members state different prices, the highest applies.
  void add(std::uint32_t host, PriceRate price, TimeWindow period) {
    Lease& lease = leases_.try_emplace(host, Lease{price}).first->second;
    if (price.millionths_per_hour > lease.price.millionths_per_hour) lease.price = price;
    lease.periods.insert(std::ranges::upper_bound(lease.periods, period.from, {}, &TimeWindow::from), period);
  }

  std::uint64_t hosts() const { return leases_.size(); }

  double amount() const {
    double total = 0;
    for (const auto& [host, lease] : leases_) total += lease.price.for_seconds(seconds(lease.time_in_use()));
    return total;
  }

 private:
  struct Lease {
    PriceRate price;
    std::vector<TimeWindow> periods{};  ///< They ascend by their beginnings, and may overlap.

    Duration time_in_use() const {
      Duration time{};
      Time covered = kStartOfRun;
      for (const TimeWindow& period : periods) {
        time += std::max(Duration(), period.until - std::max(covered, period.from));
        covered = std::max(covered, period.until);
      }
      return time;
    }
  };

  std::map<std::uint32_t, Lease> leases_;
};

}  // namespace conclave
