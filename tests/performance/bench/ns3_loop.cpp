// Beside a peer: the event loop of ns-3 alone, without its network, where libns3-dev is installed.

#include "performance/bench/loops.hpp"

#ifdef CONCLAVE_NS3  // CMake has found it

#include <ns3/global-value.h>
#include <ns3/nstime.h>
#include <ns3/simulator.h>
#include <ns3/string.h>

namespace conclave::bench {

namespace {

class Votes {
 public:
  Votes(const Star& star, std::uint32_t rounds) : star_(star), rounds_(rounds), voters_(star.agents) {}

  void broadcast(std::uint32_t from) {
    std::int64_t leaves = 0;
    for (std::uint32_t to = 0; to < star_.agents; to++) {
      if (to == from) continue;
      ns3::Simulator::ScheduleWithContext(to, ns3::NanoSeconds(leaves + star_.delay_ns(from, to)), &Votes::deliver,
                                          this, to, voters_[from].round);
      leaves += star_.serialisation_ns;
    }
  }
  std::uint64_t delivered() const { return delivered_; }

 private:
  struct Voter {
    std::uint32_t round = 0;
    std::uint32_t votes[2] = {0, 0};
  };

  void deliver(std::uint32_t to, std::uint32_t round) {
    delivered_++;
    Voter& voter = voters_[to];
    voter.votes[round % 2]++;
    if (voter.votes[voter.round % 2] < star_.agents - 1) return;
    voter.votes[voter.round % 2] = 0;
    if (++voter.round < rounds_) broadcast(to);
  }

  const Star star_;
  const std::uint32_t rounds_;
  std::vector<Voter> voters_;
  std::uint64_t delivered_ = 0;
};

Measurement vote(const Star& star, std::uint32_t rounds) {
  ns3::GlobalValue::Bind("SchedulerType", ns3::StringValue("ns3::PriorityQueueScheduler"));  // the quickest for this
  const Stopwatch loop;
  Votes votes(star, rounds);
  for (std::uint32_t i = 0; i < star.agents; i++) votes.broadcast(i);
  ns3::Simulator::Run();
  return {loop.seconds(), static_cast<double>(votes.delivered())};
}

}  // namespace

std::vector<Case> rounds_by_peers(const Star& star, std::uint32_t rounds) {
  return {{"ns-3's event loop", [=] { return vote(star, rounds); }}};
}

}  // namespace conclave::bench

#else

std::vector<conclave::bench::Case> conclave::bench::rounds_by_peers(const Star&, std::uint32_t) {
  return {};
}

#endif
