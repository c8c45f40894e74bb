// The echo workload: the answer must repeat the text of the request.

#include <fmt/format.h>

#include "protocols/maelstrom/workload.hpp"

namespace conclave {
namespace {

class EchoWorkload final : public Workload {
 public:
  explicit EchoWorkload(const WorkloadPlace&) {}

  NodeOperation next(Random& draws, Time) override {
    const std::string words = fmt::format("Please echo {}", draws.below(128));
    return {.function = "echo", .value = words, .request = {{"type", "echo"}, {"echo", words}}};
  }
  bool has_final_operations() const override { return false; }
  AnswerMeaning answered(const NodeOperation&, const Json& answer) override {
    if (std::string wrong = misfit(answer, "echo_ok", {"echo"}); !wrong.empty()) return BadAnswer{std::move(wrong)};
    return OperationResult{answer["echo"]};
  }
};

const bool registered = register_workload<EchoWorkload>("echo");

}  // namespace
}  // namespace conclave
