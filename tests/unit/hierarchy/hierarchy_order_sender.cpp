#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <tuple>
#include <vector>

#include "protocols/hierarchy/team/detail/order_sender.hpp"

namespace conclave {
namespace {

/// A manager whose link is as fast as that of each subordinate.
struct SendingManager {
  /// The task, the bytes of its input, and the number of its transfer or 0, for each order that has left.
  using Sent = std::vector<std::tuple<std::uint32_t, std::uint64_t, std::uint64_t>>;
  static constexpr std::uint64_t kInputBytes = 1'000'000;

  /// The task needs the results of `after`.
  void assign(std::uint32_t task, std::uint32_t to, const std::vector<std::uint32_t>& after) {
    const JobTask work{.after = after, .takes = std::vector<std::uint64_t>(after.size(), kInputBytes)};
    const OrderPtr order = share(HierarchyDelegate{.name = {1, task}, .task = work});
    assignments[agent(to)].assign({.order = order});
    sender.add(agent(to), order);
  }

  /// Ends the transfer of this number, if it is not 0, and sends what can leave.
  Sent step(std::uint64_t ended_transfer = 0, bool completed = true) {
    const auto find = [&](AgentId to) { return OrderSender::Subordinate{to, 0, &assignments[to]}; };
    Outbox out;
    if (ended_transfer == 0) sender.send_pending({}, {}, find, out);
    sender.on_transfer_end({}, {}, {.key = {.id = ended_transfer}, .completed = completed}, find, out);
    Sent sent;
    for (const Effect& effect : out.effects()) {
      const auto* transfer = std::get_if<Transfer>(&effect);
      const auto& order = *(transfer ? transfer->body : std::get<Send>(effect).body)->as<HierarchyDelegate>();
      sent.emplace_back(order.name.task, size_of(order.input), transfer ? transfer->key.id : 0);
    }
    return sent;
  }

  OrderSender sender{OrderSender::Rules{.bandwidth = Bandwidth{8'000'000}}};
  std::map<AgentId, BranchAssignments> assignments;
};

}  // namespace

TEST_CASE("order sender: large inputs leave one after the other, and a small order overtakes them") {
  SendingManager manager;
  manager.assign(1, 1, {0}), manager.assign(2, 2, {0}), manager.assign(3, 2, {});
  CHECK(manager.step() == SendingManager::Sent{{1, 1'000'000, 1}, {3, 0, 0}});
  CHECK_FALSE(manager.assignments[agent(1)].at({1, 1}).is_delivered());
  CHECK(manager.step(1) == SendingManager::Sent{{2, 1'000'000, 2}});
  CHECK(manager.assignments[agent(1)].at({1, 1}).is_delivered());
}

TEST_CASE("order sender: an input travels to a subordinate again only if its transfer has failed") {
  SendingManager manager;
  manager.assign(1, 1, {0}), manager.assign(2, 1, {0}), manager.assign(3, 1, {0});
  CHECK(manager.step() == SendingManager::Sent{{1, 1'000'000, 1}});
  CHECK(manager.step(1, false) == SendingManager::Sent{{2, 1'000'000, 2}});
  CHECK(manager.step(2) == SendingManager::Sent{{3, 0, 0}});
}

TEST_CASE("order sender: the end of an old transfer does not free the link of an emptied sender") {
  SendingManager manager;
  manager.assign(1, 1, {0});
  manager.step();
  manager.sender = manager.sender.emptied();
  manager.assign(2, 2, {0}), manager.assign(3, 3, {0});
  CHECK(manager.step() == SendingManager::Sent{{2, 1'000'000, 2}});
  CHECK(manager.step(1).empty());
}

}  // namespace conclave
