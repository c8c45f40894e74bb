// Logs: clients append to them, and poll those that they are assigned, as Kafka consumers do. A client commits the
// offsets that it has read, and crashes now and then, which loses its assignment. At the end every client polls all
// logs from the beginning until it has seen the highest known offsets.

#include <algorithm>
#include <map>
#include <utility>

#include "protocols/maelstrom/key_pool.hpp"
#include "protocols/maelstrom/workload.hpp"

namespace conclave {
namespace {

using LogOffsets = std::map<std::string, std::int64_t>;

/// The highest offsets that any client has been told.
struct KnownOffsets {
  LogOffsets highest;
  LogOffsets polled;

  static void raise(LogOffsets& offsets, const std::string& key, std::int64_t offset) {
    std::int64_t& known = offsets.try_emplace(key, offset).first->second;
    known = std::max(known, offset);
  }
};

class LogWorkload final : public Workload {
 public:
  explicit LogWorkload(const WorkloadPlace& place)
      : shared_(place.shared),
        keys_(shared_->get<ActiveKeys>("keys", place.options.keys, place.options.writes_per_key)),
        known_(shared_->get<KnownOffsets>("offsets")) {}

  NodeOperation next(Random& draws, Time now) override {
    const bool crashes = crash_at_ && now >= *crash_at_;
    if (crashes) process_ended();
    if (crashes || !crash_at_) crash_at_ = now + up_to(2 * kCrashEvery, draws);

    NodeOperation operation = draws.below(kAssignOneIn) == 0 ? assign(draws)
                              : draws.below(2) == 0          ? poll()
                                                             : send(draws);
    operation.new_process = crashes;
    return operation;
  }

  AnswerMeaning answered(const NodeOperation& operation, const Json& answer) override {
    if (operation.function == "send") return sent(operation, answer);
    if (operation.function == "assign") return assigned(operation, answer);
    if (read_.is_null()) return polled(answer);
    if (std::string wrong = misfit(answer, "commit_offsets_ok"); !wrong.empty()) return BadAnswer{std::move(wrong)};
    return finish_poll();
  }

  void gave_up(const NodeOperation&) override { read_ = nullptr; }

  void process_ended() override { positions_.clear(); }

  std::optional<NodeOperation> last(Time now) override {
    const bool first = !final_until_;
    if (first) {
      final_until_ = now + kFinalPollsFor;
      targets_ = known_.highest;
    }
    if (targets_.empty() || now >= *final_until_) return std::nullopt;

    if (!positions_.empty() && !first) return poll();

    positions_.clear();
    Json keys = Json::array();
    for (const auto& [key, offset] : targets_) {
      keys.push_back(key);
      positions_[key] = 0;
    }
    return NodeOperation{.function = "assign", .value = std::move(keys), .request = nullptr, .new_process = true};
  }

  Duration final_pause(Random& draws) const override {
    return targets_.empty() ? Duration::zero() : up_to(2 * kFinalPollEvery, draws);
  }

 private:
  static constexpr std::uint64_t kAssignOneIn = 64;
  static constexpr Duration kCrashEvery = std::chrono::seconds(30);
  static constexpr Duration kFinalPollEvery = std::chrono::milliseconds(200);
  static constexpr Duration kFinalPollsFor = std::chrono::seconds(10);

  static Duration up_to(Duration limit, Random& draws) {
    return Duration(static_cast<std::int64_t>(draws.below(static_cast<std::uint64_t>(limit.count()))));
  }

  NodeOperation send(Random& draws) {
    const ActiveKeys::Write write = keys_.next_write(draws);
    const std::string key = std::to_string(write.key);
    return {.function = "send",
            .value = {key, write.value},
            .request = {{"type", "send"}, {"key", key}, {"msg", write.value}}};
  }

  /// Assigns one active log, and in a third of the cases also every log with messages that no client has polled.
  NodeOperation assign(Random& draws) const {
    const std::string active = std::to_string(keys_.key_to_read(draws));
    Json keys = Json::array({active});
    if (draws.below(3) == 0)
      for (const auto& [key, offset] : known_.highest) {
        const auto polled = known_.polled.find(key);
        if (key != active && (polled == known_.polled.end() || polled->second < offset)) keys.push_back(key);
      }
    return {.function = "assign",
            .value = keys,
            .request = {{"type", "list_committed_offsets"}, {"keys", keys}},
            .harmless = true};
  }

  NodeOperation poll() const {
    return {.function = "poll", .value = nullptr, .request = {{"type", "poll"}, {"offsets", positions_}}};
  }

  AnswerMeaning sent(const NodeOperation& operation, const Json& answer) {
    std::string wrong = misfit(answer, "send_ok", {"offset"});
    if (wrong.empty() && !answer["offset"].is_number_integer()) wrong = "`send_ok` whose `offset` is no integer";
    if (!wrong.empty()) return BadAnswer{std::move(wrong)};

    KnownOffsets::raise(known_.highest, operation.value[0].get<std::string>(), answer["offset"].get<std::int64_t>());
    return OperationResult{{operation.value[0], operation.value[1], answer["offset"]}};
  }

  /// A log that was already assigned keeps its position. Any other starts at its committed offset, or at 0.
  AnswerMeaning assigned(const NodeOperation& operation, const Json& answer) {
    std::string wrong = misfit(answer, "list_committed_offsets_ok", {"offsets"});
    if (wrong.empty() && !answer["offsets"].is_object()) wrong = "`offsets` is no object";
    if (!wrong.empty()) return BadAnswer{std::move(wrong)};

    std::map<std::string, std::int64_t> positions;
    for (const Json& key : operation.value) {
      const auto name = key.get<std::string>();
      const auto own = positions_.find(name);
      const Json committed = answer["offsets"].value(name, Json());
      positions[name] = own != positions_.end()         ? own->second
                        : committed.is_number_integer() ? committed.get<std::int64_t>()
                                                        : 0;
    }
    positions_ = std::move(positions);
    return OperationResult{operation.value};
  }

  AnswerMeaning polled(const Json& answer) {
    std::string wrong = misfit(answer, "poll_ok", {"msgs"});
    if (wrong.empty() && !answer["msgs"].is_object()) wrong = "`msgs` is no object";
    if (wrong.empty())
      for (const auto& [key, messages] : answer["msgs"].items())
        for (const Json& each : messages)
          if (!messages.is_array() || !each.is_array() || each.size() != 2 || !each[0].is_number_integer())
            wrong = "`msgs` holds what is no list of [offset, message]";
    if (!wrong.empty()) return BadAnswer{std::move(wrong)};

    read_ = answer["msgs"];
    Json highest = Json::object();
    for (const auto& [key, messages] : read_.items())
      for (const Json& each : messages)
        if (!highest.contains(key) || highest[key] < each[0]) highest[key] = each[0];

    if (highest.empty()) return finish_poll();
    return FurtherRequest{{{"type", "commit_offsets"}, {"offsets", highest}}};
  }

  OperationResult finish_poll() {
    for (const auto& [key, messages] : read_.items())
      for (const Json& each : messages) {
        const auto offset = each[0].get<std::int64_t>();
        KnownOffsets::raise(positions_, key, offset < INT64_MAX ? offset + 1 : offset);
        KnownOffsets::raise(known_.highest, key, offset);
        KnownOffsets::raise(known_.polled, key, offset);
        if (const auto target = targets_.find(key); target != targets_.end() && target->second <= offset)
          targets_.erase(target);
      }
    return {std::exchange(read_, nullptr)};
  }

  const std::shared_ptr<SharedObjects> shared_;
  ActiveKeys& keys_;
  KnownOffsets& known_;
  LogOffsets positions_;  ///< The client's position in each assigned log.
  Json read_;             ///< the messages of the poll that is being committed
  std::optional<Time> crash_at_;
  std::optional<Time> final_until_;
  LogOffsets targets_;  ///< the offsets that the final polls have not reached
};

const bool registered = register_workload<LogWorkload>("kafka");

}  // namespace
}  // namespace conclave
