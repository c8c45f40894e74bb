// The interface of a workload, which makes a client's requests and interprets the answers. Each workload registers
// itself in its own file.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/random.hpp"
#include "core/time.hpp"
#include "words/maelstrom/harness.hpp"
#include "words/maelstrom/json_text.hpp"

namespace conclave {

struct WorkloadOptions {
  std::uint32_t keys = 10;            ///< the keys of transactions and logs that are in use at once
  std::uint32_t operations_most = 4;  ///< the most operations in a transaction
  std::uint32_t writes_per_key = 16;  ///< the writes after which a key is replaced
  std::string topology = "grid";
};

/// A client's position among the clients of its group, and the settings that they share.
struct WorkloadPlace {
  std::uint32_t client = 0;
  std::uint32_t clients = 1;
  std::vector<std::string> nodes;  ///< The names of the nodes.
  double rate = 1;                 ///< operations per second, of all clients together
  WorkloadOptions options;
  Json overlay{};  ///< with `topology: overlay`, the names of each node's neighbours
  /// Generator state that all clients of the group share.
  std::shared_ptr<SharedObjects> shared = std::make_shared<SharedObjects>();
};

struct NodeOperation {
  std::string function;
  Json value;
  Json request;                    ///< the body of the first message; null if the operation succeeds without one
  bool harmless = false;           ///< if it ends without an answer, it has changed nothing
  bool always_indefinite = false;  ///< no error code shows that it did not happen
  bool new_process = false;        ///< the client crashes before it, and continues as another process
  /// For a final operation: the client repeats it at its share of the nodes that have no client.
  bool visits_every_node = false;
};

/// An answer either ends the operation with a result, or requires a further request.
struct OperationResult {
  Json value;
};
struct FurtherRequest {
  Json request;
};
/// An answer that violates the workload's schema.
struct BadAnswer {
  std::string problem;
};
using AnswerMeaning = std::variant<OperationResult, FurtherRequest, BadAnswer>;

class Workload {
 public:
  virtual ~Workload() = default;
  /// Returns the message that each node gets before the first operation, if there is one.
  virtual std::optional<Json> preparation() const { return std::nullopt; }
  virtual NodeOperation next(Random& draws, Time now) = 0;
  /// Interprets an answer. Requires that it answers the operation's latest message and is not an error.
  virtual AnswerMeaning answered(const NodeOperation& operation, const Json& answer) = 0;
  /// Called when the operation has ended without a result.
  virtual void gave_up(const NodeOperation& operation) { static_cast<void>(operation); }
  /// Called when the client continues as a new process, after an operation with an unknown result.
  virtual void process_ended() {}
  /// Whether last() returns any operation. If not, the test ends without a recovery period.
  virtual bool has_final_operations() const { return true; }
  /// The time to wait after a final operation.
  virtual Duration final_pause(Random&) const { return {}; }
  /// Returns the next final operation, which runs after the recovery period, or nothing if there is no further one.
  virtual std::optional<NodeOperation> last(Time /*now*/) { return std::nullopt; }
};

using MakeWorkload = std::function<std::unique_ptr<Workload>(const WorkloadPlace&)>;
std::map<std::string, MakeWorkload, std::less<>>& workloads();
template <class T>
bool register_workload(std::string name) {
  return workloads()
      .emplace(std::move(name), [](const WorkloadPlace& place) { return std::make_unique<T>(place); })
      .second;
}

/// Returns what is wrong with an answer that must have this type and exactly these members, or an empty string.
/// Solutions are written against harnesses that are equally strict.
std::string misfit(const Json& answer, std::string_view type, std::initializer_list<std::string_view> members = {});

}  // namespace conclave
