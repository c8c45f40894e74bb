// The workloads `broadcast` and `g-set`. Half of the operations add a unique element, half read the set, and at the end
// each client reads once more. The two differ in the names in their messages, and `broadcast` first announces a
// topology.

#include "protocols/maelstrom/topology.hpp"
#include "protocols/maelstrom/workload.hpp"

namespace conclave {
namespace {

/// The names that one of the two workloads uses in its messages.
struct SetWords {
  const char* add;         ///< the request; its answer ends in _ok
  const char* element;     ///< in a request
  const char* all;         ///< in the answer to a read
  bool classifies_errors;  ///< Maelstrom's client for broadcast does, and that for g-set does not
};

class SetWorkload : public Workload {
 public:
  SetWorkload(const WorkloadPlace& place, const SetWords& words)
      : words_(words), next_(place.client), clients_(place.clients) {}

  NodeOperation next(Random& draws, Time) override {
    if (draws.below(2) == 0) return read();
    const std::uint64_t element = next_;
    next_ += clients_;
    return {.function = words_.add,
            .value = element,
            .request = {{"type", words_.add}, {words_.element, element}},
            .always_indefinite = !words_.classifies_errors};
  }

  AnswerMeaning answered(const NodeOperation& operation, const Json& answer) override {
    const bool reads = operation.function == "read";
    std::string wrong = reads ? misfit(answer, "read_ok", {words_.all}) : misfit(answer, operation.function + "_ok");
    if (wrong.empty() && reads && !answer[words_.all].is_array() && !answer[words_.all].is_null())
      wrong = std::string("`read_ok` whose `") + words_.all + "` is no list";
    if (!wrong.empty()) return BadAnswer{std::move(wrong)};

    if (!reads) return OperationResult{operation.value};
    return OperationResult{answer[words_.all].is_null() ? Json::array() : answer[words_.all]};
  }

  std::optional<NodeOperation> last(Time) override {
    if (std::exchange(done_, true)) return std::nullopt;

    NodeOperation operation = read();
    operation.visits_every_node = true;
    return operation;
  }

 private:
  NodeOperation read() const {
    return {.function = "read", .value = nullptr, .request = {{"type", "read"}}, .harmless = words_.classifies_errors};
  }

  const SetWords words_;
  std::uint64_t next_;
  const std::uint64_t clients_;
  bool done_ = false;
};

class BroadcastWorkload final : public SetWorkload {
 public:
  explicit BroadcastWorkload(const WorkloadPlace& place)
      : SetWorkload(place, {"broadcast", "message", "messages", true}),
        topology_(place.overlay.is_object() ? place.overlay : node_topology(place.options.topology, place.nodes)) {}
  std::optional<Json> preparation() const override { return Json{{"type", "topology"}, {"topology", topology_}}; }

 private:
  const Json topology_;
};

class GrowOnlySetWorkload final : public SetWorkload {
 public:
  explicit GrowOnlySetWorkload(const WorkloadPlace& place) : SetWorkload(place, {"add", "element", "value", false}) {}
};

const bool registered =
    register_workload<BroadcastWorkload>("broadcast") && register_workload<GrowOnlySetWorkload>("g-set");

}  // namespace
}  // namespace conclave
