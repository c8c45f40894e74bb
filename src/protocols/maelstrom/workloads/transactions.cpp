// Transactions over lists that are appended to, or over registers. Each reads and writes a few keys. No two writes of a
// key have the same value, so a value identifies its writer.

#include "protocols/maelstrom/key_pool.hpp"
#include "protocols/maelstrom/workload.hpp"

namespace conclave {
namespace {

class TransactionWorkload : public Workload {
 public:
  TransactionWorkload(const WorkloadPlace& place, const char* write)
      : write_(write),
        most_(place.options.operations_most),
        shared_(place.shared),
        keys_(shared_->get<ActiveKeys>("keys", place.options.keys, place.options.writes_per_key)) {}

  NodeOperation next(Random& draws, Time) override {
    Json transaction = Json::array();
    for (std::uint64_t left = 1 + draws.below(most_); left > 0; left--) {
      if (draws.below(2) == 0) {
        transaction.push_back({"r", keys_.key_to_read(draws), nullptr});
      } else {
        const ActiveKeys::Write write = keys_.next_write(draws);
        transaction.push_back({write_, write.key, write.value});
      }
    }
    return {.function = "txn", .value = transaction, .request = {{"type", "txn"}, {"txn", transaction}}};
  }

  AnswerMeaning answered(const NodeOperation& operation, const Json& answer) override {
    if (std::string wrong = misfit(answer, "txn_ok", {"txn"}); !wrong.empty()) return BadAnswer{std::move(wrong)};

    const Json& done = answer["txn"];
    bool same = done.is_array() && done.size() == operation.value.size();
    for (std::size_t i = 0; same && i < done.size(); i++) {
      const Json& asked = operation.value[i];
      same = done[i].is_array() && done[i].size() == 3 && done[i][0] == asked[0] && done[i][1] == asked[1] &&
             (asked[0] == "r" ? fits(done[i][2]) : done[i][2] == asked[2]);
    }
    if (!same) return BadAnswer{"`txn_ok` with other operations than were asked: " + exact_json_line(done)};
    return OperationResult{done};
  }

  bool has_final_operations() const override { return false; }

 protected:
  /// Returns true if a read can return this value.
  virtual bool fits(const Json& value) const = 0;

 private:
  const char* const write_;
  const std::uint64_t most_;
  const std::shared_ptr<SharedObjects> shared_;
  ActiveKeys& keys_;
};

class ListAppendWorkload final : public TransactionWorkload {
 public:
  explicit ListAppendWorkload(const WorkloadPlace& place) : TransactionWorkload(place, "append") {}

 protected:
  bool fits(const Json& value) const override { return value.is_null() || value.is_array(); }
};

class RegisterWorkload final : public TransactionWorkload {
 public:
  explicit RegisterWorkload(const WorkloadPlace& place) : TransactionWorkload(place, "w") {}

 protected:
  bool fits(const Json& value) const override { return !value.is_structured(); }
};

const bool registered =
    register_workload<ListAppendWorkload>("txn-list-append") && register_workload<RegisterWorkload>("txn-rw-register");

}  // namespace
}  // namespace conclave
