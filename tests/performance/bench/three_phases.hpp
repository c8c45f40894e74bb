// One ordinary model for several simulators: five replicas agree on each request of a client in three phases, as PBFT
// does without faults. Requests arrive as a Poisson process, and messages queue at the access links of a star.
// python/three_phases.py and python/simpy_three_phases.py have the same protocol.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "core/random.hpp"
#include "performance/bench/bench.hpp"

namespace conclave::bench {

/// The state of all six agents. A subclass supplies the clock and the network.
class ThreePhases {
 public:
  static constexpr std::uint32_t kReplicas = 5, kClient = kReplicas, kAgents = kReplicas + 1;
  static constexpr std::uint32_t kRequests = 10'000, kMessageBytes = 180;
  static constexpr double kLinkSeconds = 500e-6, kBitsPerSecond = 1e9;

  enum class Kind : std::uint32_t { request, propose, prepare, commit, reply };
  struct Message {
    Kind kind;
    std::uint32_t slot;
  };

  virtual ~ThreePhases() = default;

  /// The seconds until the next request.
  double next_gap();
  /// Sends the next request. Returns false if that was the last one.
  bool issue();
  void handle(std::uint32_t self, Message message);
  /// The CPU time of this process and the delivered messages. Throws as check_three_phases_latency() does.
  Measurement result() const;

 protected:
  virtual double now_seconds() const = 0;
  virtual void send(std::uint32_t from, std::uint32_t to, Message message) = 0;

 private:
  struct Slot {
    std::uint8_t prepares = 0, commits = 0, replies = 0;
    bool prepared = false, committed = false;
  };

  void broadcast(std::uint32_t from, Message message);

  Random random_{Stream(1, "three phases")};
  std::vector<std::array<Slot, kAgents>> slots_{kRequests};
  std::vector<double> issued_seconds_;
  double latency_sum_seconds_ = 0;
  std::uint64_t delivered_ = 0;
};

/// Throws std::runtime_error unless a request takes five hops of 1 ms and little queueing.
void check_three_phases_latency(double seconds);

Measurement three_phases_in_simgrid();
/// Empty unless libns3-dev is installed.
std::vector<Case> three_phases_in_ns3();

}  // namespace conclave::bench
