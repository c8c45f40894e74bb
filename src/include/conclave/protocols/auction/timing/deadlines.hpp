// How deadlines pass from an auctioneer to its bidders. Each side keeps them on its monotonic clock, and messages carry
// them as readings of the auctioneer's wall clock.
//
// A bidder takes a deadline for the latest time that the declared clock bounds allow, so it never gives up early. The
// auctioneer awards a task again only when its holder has passed even that time. Within the bounds, a task therefore
// has one holder at most. With perfect clocks every function here returns its argument.
#pragma once

#include <algorithm>

#include "core/clock.hpp"
#include "core/clock_tolerance.hpp"

namespace conclave {

class AuctionDeadlines {
 public:
  explicit AuctionDeadlines(const NetworkEstimate& estimate) : tolerance_(estimate) {}

  bool perfect() const { return tolerance_.perfect(); }

  /// Converts a deadline for the auctioneer's messages. The result is positive, because 0 means that a contract has not
  /// started.
  static Time to_send(const View& view, Time local) {
    return view.clock ? std::max(local + wall_offset(view), Time(Duration(1))) : local;
  }
  /// Converts a received deadline to the bidder's monotonic clock.
  Time received(const View& view, AgentId auctioneer, Time sent) const {
    return tolerance_.latest_wall(auctioneer, sent, view.self) - wall_offset(view);
  }
  /// Returns the time on the auctioneer's monotonic clock at which the bidder has certainly passed a deadline.
  Time passed_by(const View& view, AgentId bidder, Time local) const {
    const Time at_bidder = tolerance_.latest_wall(view.self, to_send(view, local), bidder);
    return tolerance_.latest_wall(bidder, at_bidder, view.self) - wall_offset(view);
  }

 private:
  static Duration wall_offset(const View& view) { return view.clock ? wall_time(view) - view.now : Duration::zero(); }

  ClockTolerance tolerance_;
};

}  // namespace conclave
