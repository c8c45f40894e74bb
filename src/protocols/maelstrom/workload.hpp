// What a client of programs asks, and what it makes of the answers. One workload a file; each registers itself.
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
  std::uint32_t keys = 10;            ///< in use at a time, of transactions and logs
  std::uint32_t operations_most = 4;  ///< of a transaction
  std::uint32_t writes_per_key = 16;  ///< then another key takes its place
  std::string topology = "grid";
};

/// Where a client stands among all of them.
struct WorkloadPlace {
  std::uint32_t client = 0;
  std::uint32_t clients = 1;
  std::vector<std::string> nodes;  ///< by name
  double rate = 1;                 ///< operations a second, of all clients
  WorkloadOptions options;
  Json overlay{};  ///< with `topology: overlay`, the names of each node's neighbours
  /// Generator state that all clients of the group share.
  std::shared_ptr<SharedObjects> shared = std::make_shared<SharedObjects>();
};

struct NodeOperation {
  std::string function;
  Json value;
  Json request;                    ///< the body of the first message; null if the operation succeeds without one
  bool harmless = false;           ///< one that ends without an answer has changed nothing
  bool always_indefinite = false;  ///< no error code shows that it did not happen
  bool new_process = false;        ///< the client crashes before it, and continues as another process
};

/// What an answer means: the operation has ended, or the next message is due.
struct OperationResult {
  Json value;
};
struct FurtherRequest {
  Json request;
};
/// An answer that is not as it must be.
struct BadAnswer {
  std::string problem;
};
using AnswerMeaning = std::variant<OperationResult, FurtherRequest, BadAnswer>;

class Workload {
 public:
  virtual ~Workload() = default;
  /// A message to send before all else; nothing if there is none.
  virtual std::optional<Json> preparation() const { return std::nullopt; }
  virtual NodeOperation next(Random& draws, Time now) = 0;
  /// Requires an answer to the operation's latest message which is no error.
  virtual AnswerMeaning answered(const NodeOperation& operation, const Json& answer) = 0;
  /// The operation has ended otherwise.
  virtual void gave_up(const NodeOperation& operation) { static_cast<void>(operation); }
  /// The client continues as a new process after an operation with an unknown result.
  virtual void process_ended() {}
  /// Whether last() returns any operation. If not, the test ends without a recovery period.
  virtual bool has_final_operations() const { return true; }
  /// The time to wait after a final operation.
  virtual Duration final_pause(Random&) const { return {}; }
  /// When all is calm; nothing when nothing more is to be asked.
  virtual std::optional<NodeOperation> last(Time now) { return static_cast<void>(now), std::nullopt; }
};

using MakeWorkload = std::function<std::unique_ptr<Workload>(const WorkloadPlace&)>;
std::map<std::string, MakeWorkload, std::less<>>& workloads();
template <class T>
bool register_workload(std::string name) {
  return workloads()
      .emplace(std::move(name), [](const WorkloadPlace& place) { return std::make_unique<T>(place); })
      .second;
}

/// What is wrong with an answer that must be of this type and have these members, and no others; empty if nothing is.
/// Solutions are written against harnesses that are as strict.
std::string misfit(const Json& answer, std::string_view type, std::initializer_list<std::string_view> members = {});

}  // namespace conclave
