// The model of three_phases.hpp in ns-3, in its cheapest form with link queues: raw point-to-point frames through a
// hub, without IP or UDP.

#include "performance/bench/three_phases.hpp"

#ifdef CONCLAVE_NS3  // CMake has found it

#include <ns3/data-rate.h>
#include <ns3/node-container.h>
#include <ns3/packet.h>
#include <ns3/point-to-point-helper.h>
#include <ns3/simulator.h>

namespace conclave::bench {

namespace {

class PhasesWithFrames final : public ThreePhases {
 public:
  PhasesWithFrames() {
    ns3::NodeContainer nodes;
    nodes.Create(kAgents + 1);
    ns3::PointToPointHelper link;
    link.SetDeviceAttribute("DataRate", ns3::DataRateValue(ns3::DataRate(static_cast<std::uint64_t>(kBitsPerSecond))));
    link.SetChannelAttribute("Delay", ns3::TimeValue(ns3::Seconds(kLinkSeconds)));
    for (std::uint32_t i = 0; i < kAgents; i++) {
      const ns3::NetDeviceContainer ends = link.Install(nodes.Get(i), nodes.Get(kAgents));
      edges_.emplace_back(ends.Get(0))->SetReceiveCallback(ns3::MakeCallback(&PhasesWithFrames::at_edge, this));
      hub_.emplace_back(ends.Get(1))->SetReceiveCallback(ns3::MakeCallback(&PhasesWithFrames::at_hub, this));
    }
    schedule_request();
  }

 private:
  using Device = ns3::Ptr<ns3::NetDevice>;
  using Packet = ns3::Ptr<const ns3::Packet>;
  struct Frame {
    std::uint32_t to;
    Message message;
  };
  static constexpr std::uint16_t kProtocol = 0x800;  // the device accepts only the numbers of IP
  static constexpr std::uint32_t kLinkHeaderBytes = 2;

  static Frame frame_of(const Packet& packet) {
    Frame frame{};
    packet->CopyData(reinterpret_cast<std::uint8_t*>(&frame), sizeof frame);
    return frame;
  }
  // NOLINTBEGIN(performance-unnecessary-value-param): ns-3 prescribes the signature
  bool at_hub(Device, Packet packet, std::uint16_t, const ns3::Address&) {
    return hub_[frame_of(packet).to]->Send(packet->Copy(), ns3::Address(), kProtocol);
  }
  bool at_edge(Device, Packet packet, std::uint16_t, const ns3::Address&) {
    const Frame frame = frame_of(packet);
    handle(frame.to, frame.message);
    return true;
  }
  // NOLINTEND(performance-unnecessary-value-param)
  void schedule_request() { ns3::Simulator::Schedule(ns3::Seconds(next_gap()), &PhasesWithFrames::on_request, this); }
  void on_request() {
    if (issue()) schedule_request();
  }

  double now_seconds() const override { return ns3::Simulator::Now().GetSeconds(); }
  void send(std::uint32_t from, std::uint32_t to, Message message) override {
    const Frame frame{to, message};
    const auto packet = ns3::Create<ns3::Packet>(reinterpret_cast<const std::uint8_t*>(&frame), sizeof frame);
    packet->AddPaddingAtEnd(kMessageBytes - kLinkHeaderBytes - sizeof frame);
    edges_[from]->Send(packet, ns3::Address(), kProtocol);
  }

  std::vector<Device> edges_, hub_;
};

Measurement run_with_frames() {
  PhasesWithFrames model;
  ns3::Simulator::Run();
  const Measurement measured = model.result();
  ns3::Simulator::Destroy();
  return measured;
}

}  // namespace

std::vector<Case> three_phases_in_ns3() {
  return {{"ns-3", &run_with_frames}};
}

}  // namespace conclave::bench

#else

std::vector<conclave::bench::Case> conclave::bench::three_phases_in_ns3() {
  return {};
}

#endif
