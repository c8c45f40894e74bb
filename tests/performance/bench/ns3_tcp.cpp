// The fan-out in ns-3, with its packet-level TCP. Only the event loop is timed, as it is for Conclave.

#include "performance/bench/fan_out.hpp"

#ifdef CONCLAVE_NS3  // CMake has found it

#include <ns3/bulk-send-helper.h>
#include <ns3/config.h>
#include <ns3/data-rate.h>
#include <ns3/inet-socket-address.h>
#include <ns3/internet-stack-helper.h>
#include <ns3/ipv4-address-helper.h>
#include <ns3/ipv4-global-routing-helper.h>
#include <ns3/packet-sink-helper.h>
#include <ns3/packet-sink.h>
#include <ns3/point-to-point-helper.h>
#include <ns3/simulator.h>
#include <ns3/string.h>
#include <ns3/traffic-control-helper.h>
#include <ns3/uinteger.h>

namespace conclave::bench {

namespace {

/// Segments, windows and buffers are those of `network.transport: tcp`. Acknowledgements are delayed, which is faster.
void configure_ns3_tcp() {
  constexpr std::uint32_t kBufferBytes = 32 << 20;
  ns3::Config::SetDefault("ns3::TcpL4Protocol::SocketType", ns3::StringValue("ns3::TcpLinuxReno"));
  ns3::Config::SetDefault("ns3::TcpSocket::SegmentSize", ns3::UintegerValue(1448));
  ns3::Config::SetDefault("ns3::TcpSocket::InitialCwnd", ns3::UintegerValue(10));
  ns3::Config::SetDefault("ns3::TcpSocket::SndBufSize", ns3::UintegerValue(kBufferBytes));
  ns3::Config::SetDefault("ns3::TcpSocket::RcvBufSize", ns3::UintegerValue(kBufferBytes));
  ns3::Config::SetDefault("ns3::TcpSocketBase::MinRto", ns3::TimeValue(ns3::Seconds(60)));  // nothing is lost
}

Measurement fan_out_in_ns3(const FanOut& fan_out) {
  constexpr std::uint16_t kPort = 9;
  configure_ns3_tcp();
  const ns3::NodeContainer router(1), hosts(fan_out.receivers + 1);
  ns3::InternetStackHelper().Install(ns3::NodeContainer(router, hosts));
  ns3::PointToPointHelper link;
  link.SetDeviceAttribute("DataRate", ns3::DataRateValue(ns3::DataRate(std::uint64_t{fan_out.mbit} * 1'000'000)));
  link.SetChannelAttribute("Delay", ns3::TimeValue(ns3::MilliSeconds(fan_out.latency_ms)));
  link.SetQueue("ns3::DropTailQueue", "MaxSize", ns3::StringValue("1000000p"));
  ns3::Ipv4AddressHelper addresses("10.0.0.0", "255.255.255.252");
  ns3::ApplicationContainer sinks;
  for (std::uint32_t i = 0; i < hosts.GetN(); i++, addresses.NewNetwork()) {
    const ns3::NetDeviceContainer devices = link.Install(hosts.Get(i), router.Get(0));
    const ns3::InetSocketAddress address(addresses.Assign(devices).GetAddress(0), kPort);
    ns3::TrafficControlHelper().Uninstall(devices);
    if (i == 0) continue;
    sinks.Add(ns3::PacketSinkHelper("ns3::TcpSocketFactory", address).Install(hosts.Get(i)));
    ns3::BulkSendHelper source("ns3::TcpSocketFactory", address);
    source.SetAttribute("MaxBytes", ns3::UintegerValue(fan_out.bytes));
    source.SetAttribute("SendSize", ns3::UintegerValue(fan_out.bytes));
    source.Install(hosts.Get(0));
  }
  ns3::Ipv4GlobalRoutingHelper::PopulateRoutingTables();
  const Stopwatch loop;
  ns3::Simulator::Run();
  Measurement measured{loop.seconds()};
  for (std::uint32_t i = 0; i < sinks.GetN(); i++)
    measured.work += static_cast<double>(dynamic_cast<ns3::PacketSink&>(*sinks.Get(i)).GetTotalRx());
  return measured;
}

}  // namespace

std::vector<Case> fan_out_by_peers(const FanOut& fan_out) {
  return {{"ns-3's TCP", [=] { return fan_out_in_ns3(fan_out); }}};
}

}  // namespace conclave::bench

#else

std::vector<conclave::bench::Case> conclave::bench::fan_out_by_peers(const FanOut&) {
  return {};
}

#endif
