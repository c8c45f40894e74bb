// The counter workloads. Half of the operations add a number, half read the sum, and at the end each node is read once
// more. A grow-only counter never gets a negative number.

#include "protocols/maelstrom/workload.hpp"

namespace conclave {
namespace {

class CounterWorkload : public Workload {
 public:
  explicit CounterWorkload(std::int64_t least) : least_(least) {}

  NodeOperation next(Random& draws, Time) override {
    if (draws.below(2) == 0) return read();
    const std::int64_t delta = least_ + static_cast<std::int64_t>(draws.below(static_cast<std::uint64_t>(5 - least_)));
    return {
        .function = "add", .value = delta, .request = {{"type", "add"}, {"delta", delta}}, .always_indefinite = true};
  }

  AnswerMeaning answered(const NodeOperation& operation, const Json& answer) override {
    const bool reads = operation.function == "read";
    std::string wrong = reads ? misfit(answer, "read_ok", {"value"}) : misfit(answer, "add_ok");
    if (wrong.empty() && reads && !answer["value"].is_number_integer())
      wrong = "`read_ok` whose `value` is not a 64-bit integer";
    if (!wrong.empty()) return BadAnswer{std::move(wrong)};
    return OperationResult{reads ? answer["value"] : operation.value};
  }

  std::optional<NodeOperation> last(Time) override {
    if (std::exchange(done_, true)) return std::nullopt;

    NodeOperation operation = read();
    operation.visits_every_node = true;
    return operation;
  }

 private:
  static NodeOperation read() { return {.function = "read", .value = nullptr, .request = {{"type", "read"}}}; }

  const std::int64_t least_;
  bool done_ = false;
};

struct GrowOnlyCounterWorkload final : CounterWorkload {
  explicit GrowOnlyCounterWorkload(const WorkloadPlace&) : CounterWorkload(0) {}
};
struct CounterOfBothWorkload final : CounterWorkload {
  explicit CounterOfBothWorkload(const WorkloadPlace&) : CounterWorkload(-5) {}
};

const bool registered =
    register_workload<GrowOnlyCounterWorkload>("g-counter") && register_workload<CounterOfBothWorkload>("pn-counter");

}  // namespace
}  // namespace conclave
