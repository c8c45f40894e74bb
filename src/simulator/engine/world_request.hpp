// The requests of an executor to the World, which SimGrid carries out.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

namespace conclave {

/// Names something that SimGrid is doing for an agent.
using Ticket = std::uint32_t;

/// What an executor wants of SimGrid, at the instant at which it stopped.
struct StartCompute {
  Ticket ticket;
  std::uint32_t host;
  std::uint64_t flops;
  std::uint32_t threads = 1;  ///< that share the flops
};
struct StartFlow {
  Ticket ticket;
  std::uint32_t from;  ///< host
  std::uint32_t to;    ///< host, another one
  std::uint64_t bytes;
};
struct StopActivity {
  Ticket ticket;
};
struct SwitchHost {
  std::uint32_t host;
  bool on;
};
struct SwitchLink {
  std::string link;
  bool on;
};
/// Agents' links have other limits from now on.
struct LimitLinks {};
using WorldRequest = std::variant<StartCompute, StartFlow, StopActivity, SwitchHost, SwitchLink, LimitLinks>;

}  // namespace conclave
