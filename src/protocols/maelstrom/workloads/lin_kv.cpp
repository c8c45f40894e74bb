// A key-value store that must be linearizable: clients share a key, half of them read it, the others write it and
// compare and set it. As in Jepsen, a key is retired after 20 processes have used it. Each process can leave one
// operation with an unknown result, and the cost of checking grows exponentially with their number.

#include <algorithm>

#include "protocols/maelstrom/workload.hpp"

namespace conclave {
namespace {

class LinearizableStoreWorkload final : public Workload {
 public:
  explicit LinearizableStoreWorkload(const WorkloadPlace& place) : shared_(place.shared) {
    const auto together = std::min<std::uint32_t>(place.clients, 2 * static_cast<std::uint32_t>(place.nodes.size()));
    group_ = place.client / together;
    groups_ = (place.clients + together - 1) / together;

    const std::uint32_t rank = place.client % together;
    only_reads_ = together > 1 && rank < together / 2;
    ended_processes_max_ = together < kProcessesPerKey ? kProcessesPerKey - together : 0;
    current_ = &shared_->get<CurrentKey>("key of group " + std::to_string(group_));
  }

  NodeOperation next(Random& draws, Time) override {
    const std::uint64_t key = group_ + groups_ * current_->generation;
    if (only_reads_)
      return {
          .function = "read", .value = {key, nullptr}, .request = {{"type", "read"}, {"key", key}}, .harmless = true};

    const std::uint64_t value = draws.below(kValues);
    if (draws.below(3) == 0)
      return {
          .function = "write", .value = {key, value}, .request = {{"type", "write"}, {"key", key}, {"value", value}}};
    const std::uint64_t from = draws.below(kValues);
    return {.function = "cas",
            .value = {key, {from, value}},
            .request = {{"type", "cas"}, {"key", key}, {"from", from}, {"to", value}}};
  }

  AnswerMeaning answered(const NodeOperation& operation, const Json& answer) override {
    const bool reads = operation.function == "read";
    std::string wrong = reads ? misfit(answer, "read_ok", {"value"}) : misfit(answer, operation.function + "_ok");
    if (!wrong.empty()) return BadAnswer{std::move(wrong)};
    return OperationResult{reads ? Json{operation.value[0], answer["value"]} : operation.value};
  }

  void process_ended() override {
    if (++current_->ended_processes > ended_processes_max_) *current_ = {current_->generation + 1, 0};
  }
  bool has_final_operations() const override { return false; }

 private:
  static constexpr std::uint64_t kValues = 5;
  static constexpr std::uint32_t kProcessesPerKey = 20;

  struct CurrentKey {
    std::uint64_t generation = 0;
    std::uint32_t ended_processes = 0;
  };

  std::shared_ptr<SharedObjects> shared_;
  CurrentKey* current_ = nullptr;
  std::uint32_t ended_processes_max_ = 0;
  std::uint64_t group_ = 0;
  std::uint64_t groups_ = 1;
  bool only_reads_ = false;
};

const bool registered = register_workload<LinearizableStoreWorkload>("lin-kv");

}  // namespace
}  // namespace conclave
