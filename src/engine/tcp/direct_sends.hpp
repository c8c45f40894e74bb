// Small messages that need no connection state.
//
// While at most half of the initial window is in flight, TCP neither delays a message nor changes its window. On a
// network without faults, such a message can take the path of the message model, where a broadcast is one object. So
// all-to-all voting needs no memory for each pair. This log of a sender's recent messages bounds what it has in flight
// to any one peer, and keeps later messages behind them.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/outbox.hpp"
#include "engine/agent.hpp"

namespace conclave {

class DirectSends {
 public:
  struct Sent {
    Recipients to;
    std::uint64_t payload;  ///< bytes
    Time left;              ///< when its last copy has left the sender's link
    Duration forwarding;    ///< as in Departure, if it was the same for all copies
    Time acknowledged;      ///< by all receivers
  };

  /// Forgets acknowledged messages, and returns the payload of the others.
  std::uint64_t bytes_in_flight(Time now) {
    while (!sent_.empty() && sent_.front().acknowledged <= now) bytes_ -= sent_.pop().payload;
    return bytes_;
  }
  void add(Sent sent) {
    bytes_ += sent.payload;
    sent_.push(std::move(sent));
  }
  template <class Visit>
  void each(Visit&& visit) const {
    sent_.each(visit);
  }
  template <class Visit>
  void each_to(AgentId peer, Visit&& visit) const {
    sent_.each([&](const Sent& sent) {
      const auto& list = sent.to.as_list();
      if (list ? std::binary_search(list->begin(), list->end(), peer) : sent.to.as_range().contains(peer)) visit(sent);
    });
  }

 private:
  Fifo<Sent> sent_;
  std::uint64_t bytes_ = 0;
};

}  // namespace conclave
