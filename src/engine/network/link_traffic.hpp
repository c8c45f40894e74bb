// What messages carry over each link, as time goes on: flows get the rest of it. Kept only where there can be both.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// The messages on one link.
class LinkTraffic {
 public:
  /// Bytes that cross evenly between two times. Requires that nobody asks about times before `now` any more.
  void add(Time begins, Time ends, std::uint64_t bytes, Time now) {
    if (going_.size() == going_.capacity()) make_room(now);
    going_.push_back({begins, ends, bytes});
  }
  /// Bytes carried up to now, which is as in add().
  double carried(Time now) {
    settle(now);
    return carried_by(now);
  }
  /// And up to a later time, by what has been sent already.
  double carried_by(Time at) const {
    double bytes = static_cast<double>(over_);
    for (const Crossing& each : going_) bytes += each.carried_by(at);
    return bytes;
  }

 private:
  struct Crossing {
    Time begins;
    Time ends;
    std::uint64_t bytes;

    double carried_by(Time at) const {
      if (at <= begins) return 0;
      const auto all = static_cast<double>(bytes);
      return at >= ends ? all : all * (seconds(at - begins) / seconds(ends - begins));
    }
  };

  void settle(Time now) {
    std::erase_if(going_, [&](const Crossing& each) {
      if (each.ends <= now) over_ += each.bytes;
      return each.ends <= now;
    });
  }
  void make_room(Time now) {
    const std::size_t size = going_.size();
    settle(now);
    // Unless half of them go, more room costs less than moving the others again and again.
    if (2 * going_.size() > size) going_.reserve(2 * size);
  }

  std::uint64_t over_ = 0;  ///< bytes of those that are across
  std::vector<Crossing> going_;
};

/// Those of all links.
struct MessageTraffic {
  Time now{};                      ///< of the message that is sent
  std::vector<LinkTraffic> up;     ///< by host, from its agents
  std::vector<LinkTraffic> down;   ///< and to them
  std::deque<LinkTraffic> trunks;  ///< as in the route table

  /// Of a trunk, which may have been found just now.
  LinkTraffic& over(std::uint32_t trunk) {
    if (trunk >= trunks.size()) trunks.resize(trunk + 1);
    return trunks[trunk];
  }
};

}  // namespace conclave
