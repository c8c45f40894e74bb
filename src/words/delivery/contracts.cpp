#include "words/delivery/contracts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace conclave {

namespace {

struct Cell {
  ContractStatus status = ContractStatus::not_offered;
  std::string_view stack{};
  std::string_view reason{};
};

constexpr std::size_t kOrders = 6;
constexpr std::size_t kFaults = 4;
using Table = std::array<std::array<Cell, kFaults>, kOrders>;

constexpr auto holds = ContractStatus::holds;
constexpr auto impossible = ContractStatus::impossible;
constexpr auto not_offered = ContractStatus::not_offered;

constexpr std::string_view kNoRelay =
    "A sender can crash when only some receivers have its messages. `causal` does not relay them, so the other "
    "receivers buffer dependent messages for ever. Causal broadcast over a reliable broadcast that relays would "
    "tolerate such crashes, without a failure detector.";
constexpr std::string_view kInflation =
    "In an asynchronous network with one Byzantine agent, causal order cannot have both strong safety and liveness "
    "(Misra and Kshemkalyani, TPDS 2024). Honest agents propagate forged dependencies, which block their own messages "
    "for ever.";
constexpr std::string_view kHiding = "A Byzantine agent can omit the dependencies of the messages that it sends.";
constexpr std::string_view kVacuous =
    "Safety only: a message is never delivered if it depends on one that was lost when its sender crashed.";
constexpr std::string_view kConsensus =
    "Fault-tolerant total order is consensus. It is live under partial synchrony, from `heal_at` on.";
constexpr std::string_view kStopped = "Between agents that do not crash.";
constexpr std::string_view kHonest = "Between honest agents. A Byzantine agent can affect only its own messages.";

constexpr std::array<Cell, kFaults> between(std::string_view stack) {
  return {Cell{holds, stack}, Cell{holds, stack, kStopped}, Cell{holds, stack}, Cell{holds, stack, kHonest}};
}

// Columns: no crash, crash-stop, crash-recovery, Byzantine.

constexpr std::array<Cell, kFaults> kTotal = {
    Cell{holds, "exactly_once, sequencer"}, Cell{holds, "exactly_once, fifo, atomic_broadcast", kConsensus},
    Cell{holds, "exactly_once, sequencer", "Delivery stalls while the sequencer is down."},
    Cell{holds, "pbft", kConsensus}};

constexpr std::array<Cell, kFaults> kCausal = {Cell{holds, "exactly_once, causal"}, Cell{not_offered, "", kNoRelay},
                                               Cell{holds, "exactly_once, causal"}, Cell{impossible, "", kInflation}};

constexpr Table kAtMostOnce = {
    between("at_most_once"),
    between("fifo"),
    between("per_key"),
    between("exactly_once, dag"),
    {Cell{holds, "exactly_once, causal"}, Cell{holds, "exactly_once, causal", kVacuous},
     Cell{holds, "exactly_once, causal"}, Cell{not_offered, "", kHiding}},
    kTotal,
};
constexpr Table kAtLeastOnce = {
    between("at_least_once"),
    between("exactly_once, fifo"),
    between("exactly_once, per_key"),
    between("exactly_once, dag"),
    kCausal,
    kTotal,
};
constexpr Table kEffectivelyOnce = {
    between("exactly_once"),
    between("exactly_once, fifo"),
    between("exactly_once, per_key"),
    between("exactly_once, dag"),
    kCausal,
    kTotal,
};
constexpr const Table* kTables[] = {&kAtMostOnce, &kAtLeastOnce, &kEffectivelyOnce};

constexpr std::string_view kGuaranteeNames[] = {"at most once", "at least once", "effectively once"};
constexpr std::string_view kOrderNames[] = {"none", "fifo", "per key", "dag", "causal", "total"};
constexpr std::string_view kFaultNames[] = {"no crash", "crash-stop", "crash-recovery", "Byzantine"};
constexpr std::string_view kStatusNames[] = {"holds", "impossible", "not offered"};

template <class Enum>
std::size_t position(Enum value) {
  return static_cast<std::size_t>(value);
}

/// The columns of a row of the matrix.
std::string row_text(std::string_view title, const auto& cell_of) {
  std::string line = fmt::format("  {:<17}", title);
  for (std::size_t order = 0; order < kOrders; order++) line += fmt::format("{:<13}", cell_of(order));
  line.erase(line.find_last_not_of(' ') + 1);
  return line + "\n";
}

}  // namespace

std::string_view name(Guarantee guarantee) {
  return kGuaranteeNames[position(guarantee)];
}
std::string_view name(DeliveryOrder order) {
  return kOrderNames[position(order)];
}
std::string_view name(FaultModel faults) {
  return kFaultNames[position(faults)];
}
std::string_view name(ContractStatus status) {
  return kStatusNames[position(status)];
}

const std::vector<DeliveryContract>& contracts() {
  static const std::vector<DeliveryContract> all = [] {
    std::vector<DeliveryContract> built;
    for (std::size_t guarantee = 0; guarantee < std::size(kTables); guarantee++)
      for (std::size_t order = 0; order < kOrders; order++)
        for (std::size_t faults = 0; faults < kFaults; faults++) {
          const Cell& cell = (*kTables[guarantee])[order][faults];
          built.push_back({static_cast<Guarantee>(guarantee), static_cast<DeliveryOrder>(order),
                           static_cast<FaultModel>(faults), cell.status, cell.stack, cell.reason});
        }
    return built;
  }();
  return all;
}

std::vector<std::string> checks_of(const DeliveryContract& contract) {
  std::vector<std::string> checks{"delivery_integrity", "bounded_buffers"};
  if (contract.guarantee != Guarantee::at_least_once) checks.emplace_back("no_duplication");
  if (contract.guarantee != Guarantee::at_most_once) checks.emplace_back("conservation");
  if (contract.guarantee != Guarantee::at_most_once) checks.emplace_back("sender_belief");
  static constexpr std::string_view kOrderChecks[] = {
      "", "fifo_order", "key_order", "dependency_order", "causal_order", "common_order"};
  const std::string_view order = kOrderChecks[position(contract.order)];
  if (!order.empty()) checks.emplace_back(order);
  return checks;
}

std::string contracts_text() {
  std::string text =
      "contracts: the delivery and ordering guarantees of the layers under each fault model\n\n"
      "  Links may lose, duplicate, delay and reorder messages, but a message that is retransmitted often enough\n"
      "  arrives. Guarantees hold between honest agents. Under crash-recovery, agents restart with their state. An\n"
      "  agent that has lost its state may receive a message twice if the acknowledgement was lost.\n"
      "  Cells: holds, imposs. (impossible) or no (not offered). Numbers refer to the notes below the tables.\n";
  std::vector<std::string> remarks;
  const auto mark = [&](const DeliveryContract& contract) {
    if (contract.reason.empty()) return std::string(name(contract.status));
    auto known = std::find(remarks.begin(), remarks.end(), contract.reason);
    if (known == remarks.end()) known = remarks.insert(remarks.end(), std::string(contract.reason));
    return fmt::format("{}{}",
                       contract.status == holds        ? "holds "
                       : contract.status == impossible ? "imposs. "
                                                       : "no ",
                       known - remarks.begin() + 1);
  };
  for (std::size_t faults = 0; faults < kFaults; faults++) {
    text += "\n" + row_text(kFaultNames[faults], [&](std::size_t order) { return kOrderNames[order]; });
    for (std::size_t guarantee = 0; guarantee < std::size(kTables); guarantee++)
      text += row_text(kGuaranteeNames[guarantee], [&](std::size_t order) {
        return mark(contracts()[(guarantee * kOrders + order) * kFaults + faults]);
      });
  }
  text += "\n";
  for (std::size_t i = 0; i < remarks.size(); i++) text += fmt::format("  {}  {}\n", i + 1, remarks[i]);
  text +=
      "\n  Stacks that provide these guarantees (they wrap any protocol; pbft is itself a protocol, and orders client "
      "requests)\n";
  std::string_view without_crash;
  for (const DeliveryContract& contract : contracts()) {
    if (contract.faults == FaultModel::no_crash) without_crash = contract.stack;
    if (contract.status != holds) continue;
    if (contract.faults == FaultModel::no_crash || contract.stack != without_crash)
      text += fmt::format("  {:<17}{:<9}{:<15}[{}]\n", name(contract.guarantee), name(contract.order),
                          contract.faults == FaultModel::no_crash ? "" : name(contract.faults), contract.stack);
  }
  return text;
}

}  // namespace conclave
