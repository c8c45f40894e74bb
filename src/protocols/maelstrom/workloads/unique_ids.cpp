// The workload `unique-ids`: each answer must hold an id that no other answer holds. Any JSON value can be an id.

#include "protocols/maelstrom/workload.hpp"

namespace conclave {
namespace {

class UniqueIdsWorkload final : public Workload {
 public:
  explicit UniqueIdsWorkload(const WorkloadPlace&) {}

  NodeOperation next(Random&, Time) override {
    return {.function = "generate", .value = nullptr, .request = {{"type", "generate"}}};
  }
  bool has_final_operations() const override { return false; }
  AnswerMeaning answered(const NodeOperation&, const Json& answer) override {
    if (std::string wrong = misfit(answer, "generate_ok", {"id"}); !wrong.empty()) return BadAnswer{std::move(wrong)};
    return OperationResult{answer["id"]};
  }
};

const bool registered = register_workload<UniqueIdsWorkload>("unique-ids");

}  // namespace
}  // namespace conclave
