// The table of delivery contracts. For each guarantee, order and fault model, it names the layers that provide it.
// `conclave explain contracts` prints it. tests/unit/delivery/delivery_contracts.cpp tests each contract that holds,
// and runs a counterexample for each that is impossible.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

enum class Guarantee : std::uint8_t { at_most_once, at_least_once, effectively_once };
enum class DeliveryOrder : std::uint8_t { none, fifo, per_key, dag, causal, total };
/// The faults of agents. In every model links are fair-loss: they may lose, duplicate, delay and reorder messages, but
/// some retransmission arrives.
enum class FaultModel : std::uint8_t {
  no_crash,
  crash_stop,      ///< some agents stop permanently
  crash_recovery,  ///< agents are down for a time, and return with their state
  byzantine        ///< some agents behave arbitrarily
};
enum class ContractStatus : std::uint8_t { holds, impossible, not_offered };

std::string_view name(Guarantee guarantee);
std::string_view name(DeliveryOrder order);
std::string_view name(FaultModel faults);
std::string_view name(ContractStatus status);

struct DeliveryContract {
  Guarantee guarantee;
  DeliveryOrder order;
  FaultModel faults;
  ContractStatus status;
  /// The layers with commas between them, outermost first, or the protocol `pbft`. It may be empty.
  std::string_view stack;
  /// Why the contract is impossible or not offered. For other contracts it is a remark, which may be empty.
  std::string_view reason;
};

/// All combinations, ordered by guarantee, order and faults.
const std::vector<DeliveryContract>& contracts();

/// The checkers that test a contract provided by layers, by their names in a scenario.
std::vector<std::string> checks_of(const DeliveryContract& contract);

/// The table as text: a matrix for each fault model, and a legend.
std::string contracts_text();

}  // namespace conclave
