// The model of three_phases.hpp with an actor and a mailbox for each agent, on SimGrid's network model CM02.

#include <fmt/format.h>

#include <simgrid/s4u.hpp>

#include "performance/bench/three_phases.hpp"
#include "simulator/engine/platform/zones.hpp"

namespace conclave::bench {

namespace {

namespace sg = simgrid::s4u;

class PhasesWithActors final : public ThreePhases {
 public:
  explicit PhasesWithActors(const sg::Engine& engine) {
    sg::NetZone* zone = zones::add_star(zones::outside(engine), "star");
    std::vector<sg::Host*> hosts;
    for (std::uint32_t i = 0; i < kAgents; i++) {
      const std::string name = fmt::format("host-{}", i);
      hosts.push_back(zones::add_host(zone, name, 1e9));
      hosts.back()->seal();
      sg::SplitDuplexLink* link = zones::add_split_link(zone, name + ".link", kBitsPerSecond / 8);
      link->set_latency(kLinkSeconds)->seal();
      zones::add_route<sg::Host>(zone, hosts.back(), nullptr, {{link, sg::LinkInRoute::Direction::UP}});
      mailboxes_.push_back(sg::Mailbox::by_name(name));
    }
    zone->seal();
    for (std::uint32_t i = 0; i < kAgents; i++)
      sg::Actor::create("agent", hosts[i], [this, i] { serve(i); })->daemonize();
    sg::Actor::create("load", hosts[kClient], [this] { offer_load(); });
  }

 private:
  void serve(std::uint32_t self) {
    mailboxes_[self]->set_receiver(sg::Actor::self());
    for (;;) handle(self, *mailboxes_[self]->get_unique<Message>());
  }
  void offer_load() {
    do sg::this_actor::sleep_for(next_gap());
    while (issue());
    sg::this_actor::sleep_for(1);  // the other actors end with this one
  }

  double now_seconds() const override { return sg::Engine::get_clock(); }
  void send(std::uint32_t, std::uint32_t to, Message message) override {
    mailboxes_[to]->put_init(new Message(message), kMessageBytes)->detach();
  }

  std::vector<sg::Mailbox*> mailboxes_;
};

}  // namespace

Measurement three_phases_in_simgrid() {
  std::vector<std::string> arguments{"bench", "--log=root.thresh:critical", "--cfg=network/model:CM02",
                                     "--cfg=network/crosstraffic:0", "--cfg=network/TCP-gamma:0"};
  std::vector<char*> argv(arguments.size() + 1);
  for (std::size_t i = 0; i < arguments.size(); i++) argv[i] = arguments[i].data();
  int argc = static_cast<int>(arguments.size());
  sg::Engine engine(&argc, argv.data());
  PhasesWithActors model(engine);
  engine.run();
  return model.result();
}

}  // namespace conclave::bench
